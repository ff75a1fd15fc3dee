// Applies a confirmed restore:
// 1. It saves the undo copy.
// 2. It plans again from that copy, so that it reverts writes since the confirmation too, and only what the copy has.
// 3. It writes. A connection that fails does not stop the others, since restoring again repeats only what still differs.
// 4. It reads the servers once more, and names what still differs.

import type { EditOutcome, RestorePlan } from "../../../core/contract/edit";
import type { RestoreWarning } from "../../../core/contract/restore";
import type { SideLossKind } from "../../../core/contract/side-loss";
import { describeRemaining, formatAmount } from "../../../core/edits/difference-words";
import { formatFirstNames, joinOutcomes, NO_OUTCOME } from "../../../core/edits/edit-plan";
import type { Difference, Differences } from "../../../core/edits/restore-groups";
import { requireAccepted } from "../../../core/edits/side-losses";
import { asFailure, Failure, formatReason } from "../../../core/failure";
import { plural, type Text, text, time } from "../../../core/text";
import { formatPlaces } from "../../../core/wording/place-names";
import { type Checkpoint, type CheckpointPart, refuseProduction } from "./checkpoint";
import { getPartFile } from "./checkpoint-store";
import { type ComparedPart, type CompareOptions, comparePart, exportCurrent, planPart } from "./compare-part";
import { assertWritable, listDifferences, listSideLosses, type PlannedRestore } from "./plan-restore";
import type { CheckpointCall } from "./save-checkpoint";

export interface RestoreOutcome extends EditOutcome {
  /**
   * How the restore has ended:
   * - "restored": The places equal the checkpoint, apart from the exceptions in the plan.
   * - "overtaken": No write has failed, but others have written again, or the result could not be read.
   * - "failed": A write has failed or was canceled. Only then does the next restore count as another attempt at this
   *   one.
   */
  readonly state: "restored" | "overtaken" | "failed";
  /** The undo copy from before the first attempt at this restore; absent if no attempt has changed anything. */
  readonly firstCopy?: Checkpoint;
  /** What to do next, unless all is restored. It is also the last entry of `left`. */
  readonly advice?: Text;
}

/** A part as it was confirmed, and its plan from the undo copy. */
interface Step {
  readonly confirmed: ComparedPart;
  readonly plan: RestorePlan;
}

/**
 * Applies a confirmed restore. Rejects only if nothing was written.
 * @param accepted See `EditPlan.apply`.
 */
export async function applyRestore(
  call: CheckpointCall,
  planned: PlannedRestore,
  accepted: readonly SideLossKind[] = [],
): Promise<RestoreOutcome> {
  const { observer, store } = call;
  const { checkpoint, skipsNewRecords } = planned;
  assertWritable(observer, checkpoint);
  requireAccepted(listSideLosses(planned), accepted);
  const restoredAt = Date.now();
  const earlier = await store.findFirstAttempt(checkpoint);
  await store.saveChoices(
    checkpoint,
    planned.parts.map(({ part }) => part.groups.choices),
  );
  const undo = await saveUndoCopy(call, planned, earlier);
  const written = await planFromCopy(call, planned, undo, accepted).then(
    (steps) => writeAll(call, steps, accepted),
    async (error: unknown) => {
      await store.delete(undo.folder).catch(() => {});
      throw error;
    },
  );
  const remaining: Text[] = [];
  for (const confirmed of planned.parts)
    if (!call.signal.aborted) remaining.push(...(await checkPart(call, confirmed, { skipsNewRecords, restoredAt })));
  const hasFailed = written.failed.length > 0 || call.signal.aborted;
  const state = hasFailed ? "failed" : remaining.length ? "overtaken" : "restored";
  const hasWritten = written.changed.length > 0;
  const firstCopy = earlier ?? (hasWritten ? undo : undefined);
  const tidyUp = async () => {
    if (!hasFailed) await store.finish(checkpoint, firstCopy);
    await (hasWritten ? store.prune(checkpoint) : store.delete(undo.folder));
  };
  // A failure to tidy up must not hide what was written.
  await tidyUp().catch(() => {});
  const outcome = { ...written, state, firstCopy } as const;
  if (state === "restored") return { ...outcome, ...describeSuccess(written, planned) };
  const advice = advise(state, firstCopy);
  return { ...outcome, advice, left: [...written.left, ...remaining, advice] };
}

function describeSuccess(
  { done, warnings = [], changed }: EditOutcome,
  planned: PlannedRestore,
): Pick<EditOutcome, "done" | "warnings"> {
  const kept = listDifferences(planned).filter(({ group, action }) => action === "keep" && !group.isLeftOut);
  return {
    done: changed.length ? done : [text("Nothing was changed.")],
    warnings: [...warnings, ...(kept.length ? [text("Not restored, as the plan said: {0}.", formatAmount(kept))] : [])],
  };
}

function advise(state: RestoreOutcome["state"], firstCopy: Checkpoint | undefined): Text {
  const next =
    state === "failed"
      ? text("To finish, remove the cause and restore again.")
      : text(
          "If another program writes there, stop it before the next restore, or exclude its data in the Changes panel.",
        );
  return firstCopy ? text("{0} To go back, restore the undo copy of {1}.", next, time(firstCopy.savedAt)) : next;
}

const saveUndoCopy = (call: CheckpointCall, { checkpoint, parts }: PlannedRestore, earlier?: Checkpoint) =>
  call.store.add({ isUndo: true, restored: checkpoint.id, firstCopy: earlier?.id }, async (folder) => {
    const saved: CheckpointPart[] = [];
    for (const { part } of parts) {
      const current = await exportCurrent(call, part, getPartFile(folder, saved.length));
      saved.push({ ...current, ...part.groups.choices });
    }
    return { parts: saved, omitted: [] };
  });

/** Plans each part again from the undo copy. Rejects if a plan now has a loss that the user has not confirmed. */
async function planFromCopy(
  call: CheckpointCall,
  { parts, skipsNewRecords }: PlannedRestore,
  undo: Checkpoint,
  accepted: readonly SideLossKind[],
): Promise<Step[]> {
  const steps: Step[] = [];
  for (const confirmed of parts) {
    const plan = await planPart(call, confirmed.part, getPartFile(undo.folder, steps.length), { skipsNewRecords });
    requireAccepted(plan.sideLosses, accepted);
    const known = new Set(confirmed.warnings.map(identifyWarning));
    const loss = plan.warnings.find((warning) => warning.level === "loss" && !known.has(identifyWarning(warning)));
    if (loss)
      throw new Failure({
        code: "changed",
        what: text("Nothing was restored, because the plan has changed since it was confirmed."),
        why: loss.text,
        fix: text("Start again to see a new plan."),
      });
    steps.push({ confirmed, plan });
  }
  return steps;
}

/** Identifies a warning by its sentence and names, but not its numbers, which change while programs write. */
const identifyWarning = ({ text: sentence }: RestoreWarning): string =>
  JSON.stringify(
    "message" in sentence ? [sentence.message, sentence.args.filter((one) => typeof one === "string")] : "",
  );

/**
 * Applies the plan of each step, and joins the outcomes.
 * @param steps The steps to apply. The array is emptied, so that a large plan is not in memory during the check.
 */
async function writeAll(
  { observer, progress, signal }: CheckpointCall,
  steps: Step[],
  accepted: readonly SideLossKind[],
): Promise<EditOutcome> {
  const outcomes: EditOutcome[] = [];
  const total = steps.length;
  let late = 0;
  const lateNames: string[] = [];
  for (const [index, { confirmed, plan }] of steps.splice(0).entries()) {
    if (plan.differences.count(...CHANGES, "expire") === 0) continue;
    const { places } = confirmed.part;
    const left = [text("Not restored: {0}.", formatPlaces(places))];
    const report: typeof progress = (step) => progress({ ...step, fraction: (index + (step.fraction ?? 0)) / total });
    try {
      refuseProduction(observer, places);
      outcomes.push(signal.aborted ? { ...NO_OUTCOME, left } : await plan.apply(report, signal, undefined, accepted));
      const names = listUnconfirmed(plan.differences, confirmed.differences);
      lateNames.push(...names);
      late += Math.max(names.length, plan.differences.count(...CHANGES) - confirmed.differences.count(...CHANGES));
    } catch (error) {
      outcomes.push({ ...NO_OUTCOME, failed: [asFailure(error)], left });
    }
  }
  const outcome = joinOutcomes(outcomes);
  if (late === 0 || outcome.changed.length === 0) return outcome;
  const note = plural(
    late,
    "1 item was written after the plan, and was reverted too. The undo copy has it.",
    "{0} items were written after the plan, and were reverted too. The undo copy has them.",
  );
  const named = lateNames.length ? [text("Changed since the plan: {0}.", formatFirstNames(lateNames))] : [];
  return { ...outcome, warnings: [...(outcome.warnings ?? []), note, ...named] };
}

/** The names of the items that the confirmed plan did not have, or had with other content. A plan names only its first items. */
function listUnconfirmed({ all }: Differences, confirmed: Differences): readonly string[] {
  return all.flatMap(({ group, action, noun, items }) => {
    if (group.isLeftOut || !CHANGES.some((change) => change === action)) return [];
    const before = confirmed.all.find((one) => one.group === group && one.action === action && one.noun === noun);
    const known = new Map(before?.items.map((item) => [item.name, item]));
    const hasAll = known.size === (before?.count ?? 0);
    return items.flatMap(({ name, version }) => {
      const old = known.get(name);
      return (old ? old.version !== version : hasAll) ? [name] : [];
    });
  });
}

/** The actions that change more than a time to live. */
const CHANGES = ["delete", "trash", "replace", "move", "add"] as const;

/** Compares a part again after the writes, and describes the differences that the plan had not announced. */
async function checkPart(
  call: CheckpointCall,
  confirmed: ComparedPart,
  options: CompareOptions,
): Promise<readonly Text[]> {
  const name = formatPlaces(confirmed.part.places);
  const unchecked = (why: Text | string) => [text("The result in {0} could not be checked. {1}", name, why)];
  try {
    call.observer.allowRetry();
    const { differences, gaps } = await comparePart(call, confirmed.part, options);
    const remaining = differences.all.filter((one) => !one.group.isLeftOut && !isAnnounced(one, confirmed.differences));
    const [gap] = confirmed.gaps.length ? [] : gaps;
    return [...(remaining.length ? [describeRemaining(name, remaining)] : []), ...(gap ? unchecked(gap) : [])];
  } catch (error) {
    return unchecked(formatReason(asFailure(error)));
  }
}

const isAnnounced = ({ group, action, noun, count }: Difference, { all }: Differences): boolean =>
  action === "keep" &&
  all.some((one) => one.group === group && one.action === action && one.noun === noun && one.count >= count);
