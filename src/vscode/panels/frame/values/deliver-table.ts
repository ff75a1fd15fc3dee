// The question of “Copy…” and “Export…”, and what each of its answers writes.
import { l10n, type QuickPickItem, QuickPickItemKind } from "vscode";
import { coverageOf, coverageWarning } from "../../../../core/coverage";
import { plural, text } from "../../../../core/text";
import { BYTE_ORDER_MARK } from "../../../../observer/exports/csv";
import type { TableFormat } from "../../../../observer/exports/export-table";
import { writeWhole } from "../../../../observer/exports/write-whole";
import type { ShownColumns } from "../../../../webview/panel/shown-columns";
import type { Action } from "../../../../webview/shared/heading";
import { pickOne } from "../../../command-kit/command";
import { deliverRows, fileName, formatDone } from "../../../deliver-rows";
import { localize, reader } from "../../../localize";
import { copy } from "../../../notifications";
import { saveTable } from "../../../save-table";
import type { Matches } from "../kind";
import { ShownExport } from "./shown-export";
import type { Delivery } from "./shown-table";

interface Choice extends QuickPickItem {
  run?(): Promise<void>;
}

const FORMATS: readonly (readonly [TableFormat, string])[] = [
  ["csv", "CSV"],
  ["jsonl", "JSON Lines"],
];

/**
 * Asks for a form, and copies or exports the rows in it.
 * @param others the page's own exports
 * @returns the ID of the one among `others` that the user has chosen, which the caller runs
 */
export async function deliverTable(
  { extent, shown, fixed }: Delivery,
  to: "copy" | "export",
  others: readonly Action[],
  title: string,
): Promise<string | undefined> {
  const listed = localize(extent);
  const name = fileName(`${fixed.prefix ?? ""} ${title}`);
  const offerShown = (columns: ShownColumns, matches: Matches, description: string): Choice[] =>
    FORMATS.map(([format, label]) => {
      const table = new ShownExport(matches, columns, { format, locale: reader().locale, say: localize });
      const run = () =>
        to === "copy" ? copyShown(table, fixed.fromReplica) : saveShown(table, `${name}.${format}`, fixed.fromReplica);
      return { label, description, run };
    });
  const offerFixed = (format: "csv" | "json", description?: string): Choice => ({
    label: format.toUpperCase(),
    description,
    run: () => deliverRows(fixed, to, format, title),
  });
  const items: (Choice & { readonly id?: string })[] = [
    ...(shown
      ? [
          { label: l10n.t("As shown"), kind: QuickPickItemKind.Separator },
          ...(shown.all && to === "export" ? offerShown(shown, shown.all, l10n.t("All matches")) : []),
          ...offerShown(shown, shown.listed, listed),
          { label: l10n.t("Other forms"), kind: QuickPickItemKind.Separator },
          ...(fixed.jsonExtras ? [offerFixed("json", localize(fixed.jsonExtras))] : []),
        ]
      : [offerFixed("csv"), offerFixed("json")]),
    ...others.map(({ id, label, title: description }) => ({ id, label, description })),
  ];
  const chosen = await pickOne(items, { title: to === "copy" ? l10n.t("Copy") : l10n.t("Export") });
  await chosen?.run?.();
  return chosen?.id;
}

async function copyShown(table: ShownExport, fromReplica: boolean | undefined): Promise<void> {
  const content = await table.toText();
  const { rows, guarded, gaps, notes } = table;
  const done = text("Copied {0}.", plural(rows, "1 row", "{0} rows"));
  await copy(content, formatDone(done, guarded, { coverage: coverageOf(rows, ...gaps), fromReplica, notes }));
}

const saveShown = (table: ShownExport, name: string, fromReplica: boolean | undefined): Promise<void> =>
  saveTable(name, async (path, signal, progress) => {
    async function* format(): AsyncGenerator<string> {
      if (name.endsWith(".csv")) yield BYTE_ORDER_MARK;
      yield* table.format(path, signal, progress);
    }
    await writeWhole(path, format, () => table.lacksColumn, signal);
    const { rows, guarded, gaps, notes } = table;
    return { rows, guarded, fromReplica, notes, problem: coverageWarning(coverageOf(rows, ...gaps)) };
  });
