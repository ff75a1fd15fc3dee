import { l10n, window } from "vscode";
import { text, verbatim } from "../../core/text";
import { ask, type Question } from "../dialogs";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import type { Action } from "../notifications";

interface Confirmation extends Question {
  readonly profile: { readonly name: string; readonly production: boolean };
  /** a further button, which leads to another plan */
  readonly other?: Action;
  /** True if `buttons` accept a side loss or duplicates. None of them is then the default, which Enter would press. */
  readonly losesOtherData?: boolean;
}

/**
 * Asks for confirmation before a server is changed. In a production profile, its name must be typed as well.
 * @returns the one of `buttons` that was confirmed
 */
export async function confirmEdit({
  profile,
  other,
  losesOtherData,
  ...asked
}: Confirmation): Promise<string | undefined> {
  const { question, buttons, footer = [] } = asked;
  const mark = profile.production ? [text("This profile is marked as production.")] : [];
  const chosen = await ask({
    ...asked,
    footer: [...footer, ...mark],
    buttons: losesOtherData
      ? [other?.title ?? l10n.t("Change Nothing"), ...buttons]
      : [...buttons, ...(other ? [other.title] : [])],
  });
  if (other && chosen === other.title) await other.run();
  if (chosen === undefined || !buttons.includes(chosen)) return undefined;
  if (!profile.production) return chosen;
  const name = profile.name.trim();
  const typed = await window.showInputBox({
    title: escapeMarkup(localize(question)),
    prompt: escapeMarkup(localize(text("Type the profile name, {0}, to confirm.", verbatim(name)))),
    ignoreFocusOut: true,
    validateInput: (value) => (value.trim() === name ? undefined : l10n.t("The profile name does not match.")),
  });
  return typed?.trim() === name ? chosen : undefined;
}
