import { same } from "../../../core/collections/same";
import type { FromPanel } from "../../../webview/panel/protocol/messages";
import { EVERYTHING } from "../../../webview/panel/search/choices";

/** Whether a message shows that the user works in a panel. Scrolling, sorting and a row's details are only looking. */
export function startsWork(message: FromPanel): boolean {
  switch (message.type) {
    case "ready":
    case "inSight":
    case "now":
    // The choices of a search come before it.
    case "search":
      return false;
    case "choices": {
      const { filter, facets, search = EVERYTHING } = message.choices;
      return filter !== "" || Object.values(facets).some((values) => values.length > 0) || !same(search, EVERYTHING);
    }
    default:
      return true;
  }
}
