import { join } from "node:path";
import { type Address, formatAddress } from "../../../core/address";
import type { EditStep } from "../../../core/contract/edit";
import type { ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { text } from "../../../core/text";
import type { Observer } from "../../observer";
import { type LongTask, type Planner, requireEditable } from "../plan-edit";
import type { Selection } from "./export-items";
import { exportToFile } from "./export-items";
import { openImportFile } from "./import-file";
import { planImport } from "./plan-import";
import { withTemporaryFolder } from "./temporary-folder";

/**
 * Calls `use` with a planner that exports a selection and plans its import. The plan and its `rest` read a temporary
 * file, so `use` must not end while they can still be applied.
 */
export function withCopyPlan<T>(
  observer: Observer,
  selection: Selection,
  target: Address,
  options: ImportOptions,
  use: (planner: Planner) => Promise<T>,
): Promise<T> {
  return withTemporaryExport(observer, selection, (read) =>
    use(async (progress, signal) => {
      // Before the export, which may take long and leave a trace.
      requireEditable(observer, target);
      const input = await read(progress, signal);
      return planImport(observer, target, input, { ...options, copiedFrom: selection.places[0] }, signal);
    }),
  );
}

/** Calls `use` with a task that exports a selection to a private file. The file is removed when `use` ends. */
export function withTemporaryExport<T>(
  observer: Observer,
  selection: Selection,
  use: (read: LongTask<ImportInput>) => Promise<T>,
): Promise<T> {
  return withTemporaryFolder((folder) =>
    use(async (progress, signal) => {
      const path = join(folder, "items.jsonl");
      const onExport = (step: EditStep) => progress({ ...step, fraction: step.fraction && step.fraction / 2 });
      const onRead = (fraction: number) =>
        progress({ text: text("Checking the items…"), fraction: (1 + fraction) / 2 });
      await exportToFile(observer, selection, path, onExport, signal);
      return openImportFile(path, signal, { name: formatAddress(selection.places[0]), onRead });
    }),
  );
}
