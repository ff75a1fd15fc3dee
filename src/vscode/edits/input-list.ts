import { l10n, type QuickPickItem, QuickPickItemKind, window } from "vscode";
import { shown } from "../../core/bytes";
import type { Answers, EditInput } from "../../core/contract/edit";
import { size } from "../../core/text";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import type { Asker, ListAsker } from "./ask-inputs";

/**
 * Adds the list of a form's inputs to an asker.
 * @param button the label of the item that ends the form. It comes first, so that Enter accepts the listed answers.
 */
export const withInputList = (asker: Asker, title: string, button: string): ListAsker => ({
  ask: (...question) => asker.ask(...question),
  async list(inputs, answers) {
    const items: (QuickPickItem & { readonly chosen?: EditInput | "done" })[] = [
      { label: `$(check) ${button}`, chosen: "done" },
      { label: "", kind: QuickPickItemKind.Separator },
      ...inputs.map((input) => ({
        label: escapeMarkup(localize(input.label)),
        description: escapeMarkup(formatAnswer(input, answers[input.name])),
        chosen: input,
      })),
    ];
    const placeHolder = l10n.t("Select a field to change it");
    return (await window.showQuickPick(items, { title: escapeMarkup(title), placeHolder, ignoreFocusOut: true }))
      ?.chosen;
  },
});

function formatAnswer({ options }: EditInput, answer: Answers[string]): string {
  if (answer === undefined) return l10n.t("default");
  if (answer instanceof Uint8Array) return localize(size(answer.length));
  const option = options?.find(({ value }) => value === answer);
  return option ? localize(option.label) : shown([answer].flat().join(", "));
}
