import type { Address } from "../../../core/address";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import { throwIfAborted } from "../../../core/deadline";
import { requireAccepted } from "../../../core/edits/side-losses";
import { type Failure, isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { Meter } from "../../kit/edits";
import type { RedisEditContext } from "../keys/edit-context";
import { CheckedWrites } from "./checked-writes";
import { EvictionWatch, foreseeEviction, mayEvict, type NeededRoom } from "./eviction";
import { KeyWriter } from "./key-writer";
import { PlannedKeys } from "./planned-keys";
import { chooseReplacement } from "./replacement";

export interface WriteJob {
  /** The number of keys, including those that are skipped. */
  readonly total: number;
  readonly changed: readonly Address[];
  /** How to go on after a stop; absent if the caller says that. */
  readonly advice?: Text;
  /** The keys that the job replaces or deletes. Without them, it may only add keys. */
  readonly planned?: PlannedKeys;
  /** If set, the job begins only if that fits, since the server may have filled up after the plan. */
  readonly needed?: NeededRoom;
  /** Queues the writes, and calls `flush` after each page. */
  feed(writer: KeyWriter, flush: () => Promise<void>): Promise<void>;
}

/** Runs the writes of an import or a restore. However they end, the outcome says what was written. */
export async function runWrites(
  context: RedisEditContext,
  { total, changed, advice, planned = new PlannedKeys(), needed, feed }: WriteJob,
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const { opened, signal, accepted = [] } = context;
  const stopsAtEviction = !accepted.includes("evictions") && (await mayEvict(opened, signal));
  if (stopsAtEviction && needed) requireAccepted((await foreseeEviction(opened, needed, signal)).sideLosses);
  const evictions = await EvictionWatch.begin(opened, signal);
  const writer = new KeyWriter(
    opened.deployment,
    new CheckedWrites(context, planned),
    await chooseReplacement(opened, signal),
  );
  const { report } = writer;
  const meter = new Meter(progress, total);
  const others: Failure[] = [];
  let shown = 0;
  try {
    await feed(writer, async () => {
      throwIfAborted(signal);
      await writer.flush(stopsAtEviction ? () => evictions.assertNone(signal) : undefined);
      meter.add(report.settled - shown, () => text("{0} of {1} keys", count(report.settled), count(total)));
      shown = report.settled;
    });
    await writer.finish();
  } catch (error) {
    if (!isFailure(error)) throw error;
    if (!signal.aborted && error !== report.stoppedBy) others.push(error);
  } finally {
    await writer.close();
  }
  const { done, warnings, failed, left } = report.describe(total, advice);
  return {
    done,
    warnings,
    failed: [...failed, ...others],
    // A notification shows only the first few of these.
    left: [...(await evictions.describe()), ...left],
    changed: report.hasChanged ? changed : [],
  };
}
