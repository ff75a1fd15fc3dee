import type { Address } from "../../../core/address";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import { throwIfAborted } from "../../../core/deadline";
import { type Failure, isFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { Meter } from "../../kit/edits";
import type { RedisEditContext } from "../keys/edit-context";
import { watchEvictions } from "./eviction";
import { KeyWriter } from "./key-writer";
import { chooseReplacement } from "./replacement";

export interface WriteJob {
  /** The number of keys, including those that are skipped. */
  readonly total: number;
  readonly changed: readonly Address[];
  /** How to go on after a stop; absent if the caller says that. */
  readonly advice?: Text;
  /** Queues the writes, and calls `flush` after each page. */
  feed(writer: KeyWriter, flush: () => Promise<void>): Promise<void>;
}

/** Runs the writes of an import or a restore. However they end, the outcome says what was written. */
export async function runWrites(
  { opened, signal }: RedisEditContext,
  { total, changed, advice, feed }: WriteJob,
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const describeEvictions = await watchEvictions(opened, signal);
  const writer = new KeyWriter(opened.deployment, await chooseReplacement(opened, signal));
  const { report } = writer;
  const meter = new Meter(progress, total);
  const others: Failure[] = [];
  let shown = 0;
  try {
    await feed(writer, async () => {
      throwIfAborted(signal);
      await writer.flush();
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
    left: [...(await describeEvictions()), ...left],
    changed: report.hasChanged ? changed : [],
  };
}
