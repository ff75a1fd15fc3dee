import { env, l10n } from "vscode";
import { type LocaleContext, render, renderAll, type Text } from "../core/text";

/** Renders texts in VS Code's display language. */
export function reader(): LocaleContext {
  return {
    translate: (message, ...args) => l10n.t(message, ...args),
    locale: env.language,
    now: Date.now(),
    hourCycle: "h23",
  };
}

export const localize = (text: Text): string => render(text, reader());

export const localizeAll = (parts: readonly Text[] | undefined): string | undefined => renderAll(parts, reader());
