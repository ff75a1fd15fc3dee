import { text } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import type { FollowedSnapshot } from "../../../../features/entries/followed-entries";
import { buildQuery, EVERYTHING } from "../../../../webview/panel/search/choices";
import type { PanelKind } from "../../frame/kind";
import type { TabbedKind } from "../../frame/tabs/select-tab";
import type { FieldsHost } from "../search/fields/fields-search";
import { withFields } from "../search/fields/with-fields";

/** Gives the page of a stream the tabs Entries and Fields. Other collections have no tabs. */
export function withStreamFields(kind: PanelKind<FollowedSnapshot>, host: FieldsHost): TabbedKind<FollowedSnapshot> {
  const { id, title, onePer, gone, subscribe, onDidChange, ...entries } = kind;
  const page: TabbedKind<FollowedSnapshot> = {
    id,
    title,
    onePer,
    gone,
    subscribe,
    onDidChange,
    act: entries.act,
    listTabs: () => [{ ...entries, id: "entries", label: text("Entries") }],
    addHeading: ({ tabs, ...frame }, ...request) => ({
      ...frame,
      heading: frame.heading ?? entries.frame(...request).heading,
      ...(tabs && { tabs: { ...tabs, sharesFilter: true } }),
    }),
  };
  return withFields(page, {
    host,
    hasFields: (_address, snapshot) => snapshot?.type === "stream",
    findQuery: ({ query: { find = "", condition } }) => ({
      ...buildQuery({ ...EVERYTHING, text: find, isCondition: condition !== undefined }, false),
      timeZone: condition?.timeZone,
    }),
    nameColumn: (path) => path.replace(/^value\./, ""),
    countItems: (items) => COLLECTION_WORDS.stream.count(items),
  });
}
