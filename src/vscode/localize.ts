import { env, l10n } from "vscode";
import { getUserZone } from "../core/input/shown-zones";
import { type LocaleContext, render, renderAll, type Text } from "../core/text";

/**
 * Renders texts in VS Code's display language, and times in the window's zone. Until that is known, they are in UTC and say so.
 * @param timeZone The zone that a page shows.
 */
export function reader(timeZone = getUserZone()): LocaleContext {
  return {
    timeZone: timeZone ?? "UTC",
    namesZone: timeZone === undefined,
    translate: (message, ...args) => l10n.t(message, ...args),
    locale: env.language,
    now: Date.now(),
    hourCycle: "h23",
  };
}

export const localize = (text: Text): string => render(text, reader());

export const localizeAll = (parts: readonly Text[] | undefined): string | undefined => renderAll(parts, reader());
