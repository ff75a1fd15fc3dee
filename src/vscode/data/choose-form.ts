import { l10n, type QuickPickItem, QuickPickItemKind } from "vscode";
import { plural } from "../../core/text";
import { pickOne } from "../command-kit/command";
import { localize } from "../localize";
import type { ExportForm, FormQuestion } from "./conversation";

type Item = QuickPickItem & { readonly form?: ExportForm };

/** The question of “Copy…” and “Export…”. Undefined if the user cancels. */
export async function chooseForm({ to, rows, offersWhole }: FormQuestion): Promise<ExportForm | undefined> {
  const all = offersWhole ? l10n.t("All matches") : l10n.t("All rows");
  const description = rows === undefined ? all : localize(plural(rows, "1 row", "{0} rows"));
  const items: Item[] = [
    { label: l10n.t("As shown"), kind: QuickPickItemKind.Separator },
    { label: "CSV", description, form: { format: "csv" } },
    { label: "JSON Lines", description, form: { format: "jsonl" } },
  ];
  if (offersWhole)
    items.push(
      { label: l10n.t("Other forms"), kind: QuickPickItemKind.Separator },
      { label: l10n.t("{0} (Unfiltered, Unsorted)", "CSV"), form: { format: "csv", isWhole: true } },
      { label: l10n.t("{0} (Unfiltered, Unsorted)", "JSON Lines"), form: { format: "jsonl", isWhole: true } },
    );
  return (await pickOne(items, { title: to === "copy" ? l10n.t("Copy") : l10n.t("Export") }))?.form;
}
