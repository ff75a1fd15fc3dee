import type { Address } from "../../core/address";
import type { EditOutcome, EditPlan } from "../../core/contract/edit";
import type { RestoreInput } from "../../core/contract/transfer";
import { joinOutcomes, NO_OUTCOME, planLines } from "../../core/edit-plan";
import { Failure, formatReason, hasCode, isFailure, unexpected } from "../../core/failure";
import { inEnglish, text, verbatim } from "../../core/text";
import { formatPlaces } from "../changes/place-names";
import { planEdit, requireEditable } from "../edits/plan-edit";
import type { Observer } from "../observer";
import { openImportFile } from "../transfer/import-file";
import { type Checkpoint, type CheckpointPart, hasSameServer, listPlaces, refuseProduction } from "./checkpoint";
import { getPartFile } from "./checkpoint-store";
import { describeRestore, type PlannedPart, type RestorePlan } from "./restore-texts";
import { type CheckpointCall, exportPart } from "./save-checkpoint";

/** Plans over all connections of a checkpoint, of which one may be applied. */
export interface RestorePlans {
  /** Moves each group back to its offset. */
  readonly rewinding: RestorePlan;
  /** With `skipsNewRecords`; absent if that makes no difference. */
  readonly skipping?: RestorePlan;
}

/** Throws if no access would allow a restore. */
export function assertRestorable(observer: Observer, checkpoint: Checkpoint): void {
  refuseProduction(observer, listPlaces(checkpoint));
  const moved = checkpoint.parts.find((part) => !hasSameServer(observer, part));
  if (!moved) return;
  throw new Failure({
    code: "changed",
    what: text(
      "The connection of {0} is gone, or has another address or user than at the checkpoint.",
      formatPlaces(moved.places),
    ),
    fix: text("Change the connection back, or save a new checkpoint."),
  });
}

/**
 * Changes nothing, and rejects if any connection cannot be planned.
 * @param scratch a folder that the plans read until one has been applied
 */
export async function planRestore(
  call: CheckpointCall,
  checkpoint: Checkpoint,
  scratch: string,
): Promise<RestorePlans> {
  const { observer, signal } = call;
  assertWritable(observer, checkpoint);
  const rewinding: PlannedPart[] = [];
  const skipping: PlannedPart[] = [];
  for (const [index, saved] of checkpoint.parts.entries()) {
    const { places } = saved;
    const savedFile = await openPart(call, getPartFile(checkpoint.folder, index));
    const current = await exportPart(call, places, getPartFile(scratch, index));
    const input = { places, saved: savedFile, current: await openPart(call, getPartFile(scratch, index)) };
    const plan = await planPart(call, places[0], input);
    const isLog = await observer.withChanges(places[0], signal, async ({ kind }) => kind === "log");
    rewinding.push({ saved, current, plan });
    skipping.push({
      saved,
      current,
      plan: isLog ? await planPart(call, places[0], { ...input, skipsNewRecords: true }) : plan,
    });
  }
  let hasBegun = false;
  const join = (parts: readonly PlannedPart[]): RestorePlan => ({
    ...describeRestore(checkpoint, parts),
    async apply(progress, inner) {
      if (hasBegun) throw new Failure({ code: "invalid", what: text("This has already been done.") });
      hasBegun = true;
      return applyRestore({ ...call, progress, signal: inner }, checkpoint, parts);
    },
  });
  const [one, other] = [join(rewinding), join(skipping)];
  return { rewinding: one, skipping: formatLines(one) === formatLines(other) ? undefined : other };
}

const formatLines = (plan: EditPlan): string => planLines(plan).map(inEnglish).join("\n");

function assertWritable(observer: Observer, checkpoint: Checkpoint): void {
  assertRestorable(observer, checkpoint);
  for (const { places } of checkpoint.parts) requireEditable(observer, places[0]);
}

async function openPart({ signal }: CheckpointCall, file: string): Promise<RestoreInput["saved"]> {
  const what = text("The checkpoint is damaged or was deleted, so nothing was restored.");
  const input = await openImportFile(file, signal).catch((error: unknown) => {
    throw isFailure(error) && !hasCode(error, "cancelled")
      ? new Failure({ code: "invalid", what, why: formatReason(error) })
      : error;
  });
  if (input.summary?.isCheckpoint) return input;
  throw new Failure({ code: "invalid", what });
}

const planPart = ({ observer, signal }: CheckpointCall, at: Address, input: RestoreInput): Promise<EditPlan> =>
  planEdit(observer, at, signal, async (source) => {
    if (source.restore) return source.restore(input, signal);
    throw new Failure({ code: "unsupported", what: text("Only Redis, Kafka, MongoDB and HDFS have checkpoints.") });
  });

/** A connection that fails does not stop the others, since restoring again repeats only what still differs. */
async function applyRestore(
  call: CheckpointCall,
  checkpoint: Checkpoint,
  parts: readonly PlannedPart[],
): Promise<EditOutcome> {
  const { observer, store, progress, signal } = call;
  assertWritable(observer, checkpoint);
  const undo = await saveUndoCopy(call, parts);
  const outcomes: EditOutcome[] = [];
  for (const [index, { saved, plan }] of parts.entries()) {
    const left = [text("Not restored: {0}.", formatPlaces(saved.places))];
    const report: typeof progress = (step) =>
      progress({ ...step, fraction: (index + (step.fraction ?? 0)) / parts.length });
    try {
      refuseProduction(observer, saved.places);
      outcomes.push(signal.aborted ? { ...NO_OUTCOME, left } : await plan.apply(report, signal));
    } catch (error) {
      outcomes.push({ ...NO_OUTCOME, failed: [isFailure(error) ? error : unexpected(error)], left });
    }
  }
  // A failure to tidy up must not hide what was written.
  await store.prune(undo, checkpoint).catch(() => {});
  const outcome = joinOutcomes(outcomes);
  if (!outcome.failed.length && !outcome.left.length) return outcome;
  return {
    ...outcome,
    left: [text("To finish, restore the checkpoint again. To go back, restore the newest undo copy."), ...outcome.left],
  };
}

/** Reads the servers once more, since others may have written while the confirmation was open. */
const saveUndoCopy = (call: CheckpointCall, planned: readonly PlannedPart[]): Promise<Checkpoint> =>
  call.store.add(true, async (folder) => {
    const parts: CheckpointPart[] = [];
    for (const [index, { current }] of planned.entries()) {
      const part = await exportPart(call, current.places, getPartFile(folder, index));
      const newGap = part.gaps.find((gap) => !current.gaps.includes(gap));
      if (newGap !== undefined)
        throw new Failure({
          code: "changed",
          what: text("Nothing was restored, because the present state could not be saved."),
          why: verbatim(newGap),
          fix: text("Start again to see a new plan."),
        });
      parts.push(part);
    }
    return { parts, omitted: [] };
  });
