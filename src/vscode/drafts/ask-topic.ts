// The questions of “Change Topic…”.
import { l10n, window } from "vscode";
import { type Address, root } from "../../core/address";
import { text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { askInConnection, formatPromptTitle } from "../command-kit/go-to";
import { escapeMarkup } from "../escape-markup";
import { type Formats, findOriginalTopic } from "./draft-topic";

export const CHANGE_TOPIC = text("Change Topic…");

/** Undefined if the user cancels. */
export async function askTopic(observer: Observer, current: Address, content: string): Promise<string | undefined> {
  const original = findOriginalTopic(content);
  if (original !== undefined && original !== current.path[1]) {
    const home = { label: original, description: l10n.t("the original topic, as a header names it") };
    const chosen = await window.showQuickPick([home, { label: l10n.t("To another topic…") }], {
      title: formatPromptTitle(CHANGE_TOPIC, current),
      ignoreFocusOut: true,
    });
    if (!chosen || chosen === home) return chosen?.label;
  }
  return (await askInConnection(observer, root(current.profile, current.connection), CHANGE_TOPIC))?.path[1];
}

/** The formats to switch to, which may be none. Undefined if the user cancels. */
export async function askFormats(topic: string, others: Formats): Promise<Formats | undefined> {
  if (others.size === 0) return others;
  const detail = escapeMarkup([...others].map(([role, json]) => `${role}: ${json}`).join(", "));
  const chosen = await window.showQuickPick(
    [
      { label: l10n.t("Use the format of {0}", topic), detail, formats: others },
      { label: l10n.t("Keep the format of the draft"), formats: new Map() as Formats },
    ],
    { title: l10n.t("New records of {0} have another format", topic), ignoreFocusOut: true },
  );
  return chosen?.formats;
}
