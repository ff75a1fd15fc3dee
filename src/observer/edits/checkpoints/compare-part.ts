import type { RestorePlan } from "../../../core/contract/edit";
import type { RestoreComparison, RestoreInput } from "../../../core/contract/restore";
import type { ImportInput } from "../../../core/contract/transfer";
import type { RestoreGroups } from "../../../core/edits/restore-groups";
import { ServerChanged } from "../../../core/edits/server-changed";
import { Failure, formatReason, hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { guardApply, requireEditable } from "../plan-edit";
import { openImportFile } from "../transfer/import-file";
import type { CheckpointPart } from "./checkpoint";
import { noCheckpoints } from "./checkpoint";
import { getPartFile } from "./checkpoint-store";
import { type CheckpointCall, exportPart, findRestoreSource } from "./save-checkpoint";

/** One connection's share of a restore. */
export interface RestorePart extends Pick<RestoreInput, "saved" | "identity"> {
  readonly places: CheckpointPart["places"];
  readonly groups: RestoreGroups;
}

/** A part, and how its server differs from it. */
export interface ComparedPart extends RestoreComparison {
  readonly part: RestorePart;
  /** Why some of the present state could not be read. */
  readonly gaps: readonly string[];
}

export type CompareOptions = Pick<RestoreInput, "skipsNewRecords" | "restoredAt">;

/** Exports the present state of a part. Rejects if another server than the accepted one responds. */
export async function exportCurrent(call: CheckpointCall, part: RestorePart, file: string): Promise<CheckpointPart> {
  const current = await exportPart(call, part.places, file);
  if (current.identity !== part.identity) throw new ServerChanged();
  return current;
}

/** Compares a part with an export of its present state. The plan reads that file when it is applied. */
export async function planPart(
  call: CheckpointCall,
  part: RestorePart,
  file: string,
  options: CompareOptions,
): Promise<RestorePlan> {
  const { observer, progress, signal } = call;
  const [at] = part.places;
  const connection = requireEditable(observer, at);
  const source = await findRestoreSource(call, at);
  if (!source) throw noCheckpoints();
  progress({ text: text("{0}: {1}", at.connection, text("Comparing…")) });
  const plan = await source.plan({ ...part, ...options, current: await openPartFile(call, file) }, signal);
  return { ...plan, apply: guardApply(observer, at, connection, plan) };
}

/** Compares a part with its server, through a file that is removed afterwards. */
export function comparePart(call: CheckpointCall, part: RestorePart, options: CompareOptions): Promise<ComparedPart> {
  return call.store.withDraft(async (folder) => {
    const file = getPartFile(folder, 0);
    const { gaps } = await exportCurrent(call, part, file);
    const { differences, warnings, sideLosses, hasNewRecords, doubt } = await planPart(call, part, file, options);
    return { part, gaps, differences, warnings, sideLosses, hasNewRecords, doubt };
  });
}

export async function openPartFile({ signal }: CheckpointCall, file: string): Promise<ImportInput> {
  const what = text("The checkpoint is damaged or was deleted, so nothing was restored.");
  const input = await openImportFile(file, signal).catch((error: unknown) => {
    throw isFailure(error) && !hasCode(error, "cancelled")
      ? new Failure({ code: "invalid", what, why: formatReason(error) })
      : error;
  });
  if (input.summary?.isCheckpoint) return input;
  throw new Failure({ code: "invalid", what });
}
