import { l10n, window, workspace } from "vscode";
import { gapText } from "../core/coverage";
import { count, joinSentences, type Text, text, verbatim } from "../core/text";
import { BYTE_ORDER_MARK, csv, markedFields } from "../observer/exports/csv";
import type { ExportedRows } from "../observer/exports/exported-rows";
import { formatFile, suggestFile } from "./file-locations";
import { localize } from "./localize";
import { copy, inform } from "./notifications";

type Format = "csv" | "json";

/** Copies rows, or exports them to a file whose suggested name begins with the title. */
export const deliverRows = (
  records: ExportedRows,
  to: "copy" | "export",
  format: Format,
  title: string,
): Promise<void> =>
  to === "copy" ? copyRows(records, format) : exportRows(records, format, fileName(`${records.prefix ?? ""} ${title}`));

/** A title and the current time, without characters that a file system may refuse. */
export function fileName(title: string): string {
  const name = title.replace(/[^\p{L}\p{N}._-]+/gu, "-").replace(/^[-.]+|[-.]+$/g, "");
  return `${name.toLowerCase()}-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}Z`;
}

/** JSON may group several lines of the table into one object. */
function formatAmount({ lines, jsonLines }: ExportedRows, format: Format): Text {
  if (format === "json" && !jsonLines) return verbatim("JSON");
  return lines.length === 1 ? text("1 line") : text("{0} lines", count(lines.length));
}

async function copyRows(records: ExportedRows, format: Format): Promise<void> {
  const { content, guarded } = written(records, format);
  await copy(content, formatDone(text("Copied {0}.", formatAmount(records, format)), guarded, records));
}

/**
 * Asks for a file and writes it through VS Code, so that it also works for remote folders.
 * @param name suggested name without its extension
 */
async function exportRows(records: ExportedRows, format: Format, name: string): Promise<void> {
  const { content, guarded } = written(records, format);
  const ending = format === "json" && records.jsonLines ? "jsonl" : format;
  const target = await window.showSaveDialog({
    title: l10n.t("Export"),
    defaultUri: suggestFile(`${name}.${ending}`),
    filters: { [ending === "csv" ? "CSV" : "JSON"]: [ending] },
  });
  if (!target) return;
  await workspace.fs.writeFile(
    target,
    new TextEncoder().encode(format === "csv" ? BYTE_ORDER_MARK + content : content),
  );
  const open = l10n.t("Open");
  const chosen = await inform(
    formatDone(text("Exported {0} to {1}.", formatAmount(records, format), formatFile(target)), guarded, records),
    open,
  );
  if (chosen === open) await window.showTextDocument(target);
}

function written(records: ExportedRows, format: Format): { content: string; guarded: number } {
  if (format === "json" && records.jsonLines) return { content: records.jsonLines(), guarded: 0 };
  if (format === "json") return { content: `${JSON.stringify(records.json, undefined, 2)}\n`, guarded: 0 };
  const { text: content, guarded } = csv(records);
  return { content, guarded };
}

export const FROM_REPLICA = text("The data is from a replica, and may be stale.");

/** Mentions what the rows lack, and names that were changed so that a spreadsheet does not run them. */
export function formatDone(
  done: Parameters<typeof localize>[0],
  guarded: number,
  { coverage, fromReplica, notes: own = [] }: Pick<ExportedRows, "coverage" | "fromReplica" | "notes">,
): string {
  const notes = [
    ...own,
    ...(fromReplica ? [FROM_REPLICA] : []),
    ...(coverage?.gaps.map(gapText) ?? []),
    ...(guarded ? [markedFields(guarded)] : []),
  ];
  return localize(notes.reduce(joinSentences, done));
}
