import { l10n, window } from "vscode";
import { plural, type Text, text } from "../core/text";
import { markedFields } from "../observer/exports/csv";
import type { Exported } from "../observer/exports/write-whole";
import { FROM_REPLICA } from "./deliver-rows";
import { notify } from "./dialogs";
import { suggestFile, toDiskPath } from "./file-locations";
import { localize } from "./localize";
import { withProgress } from "./notifications";

type WriteTable = (path: string, signal: AbortSignal, progress: (rows: number) => void) => Promise<Exported>;

/** Asks for a file, and writes any number of rows to it, with progress that can be cancelled. */
export async function saveTable(name: string, write: WriteTable): Promise<void> {
  const target = await window.showSaveDialog({
    title: l10n.t("Export"),
    defaultUri: suggestFile(name),
    filters: name.endsWith(".csv") ? { CSV: ["csv"] } : { "JSON Lines": ["jsonl"] },
  });
  if (!target) return;
  const path = toDiskPath(target);
  const done = await withProgress(l10n.t("Exporting {0}", name), async (signal, progress) => {
    try {
      return await write(path, signal, (rows) =>
        progress.report({ message: localize(plural(rows, "1 row", "{0} rows")) }),
      );
    } catch (error) {
      if (signal.aborted) return undefined;
      throw error;
    }
  });
  if (!done) return;
  const sentences: Text[] = [plural(done.rows, "Exported 1 row to {1}.", "Exported {0} rows to {1}.", path)];
  const { notes = [] } = done;
  sentences.push(...notes);
  if (done.fromReplica) sentences.push(FROM_REPLICA);
  if (done.guarded) sentences.push(markedFields(done.guarded));
  if (done.problem) sentences.unshift(text("The export may be incomplete or incorrect: {0}", done.problem));
  await notify({ severity: done.problem || notes.length ? "warning" : "info", lines: sentences });
}
