import type { EditOutcome, EditStep } from "../../../../core/contract/edit";
import { Failure, isFailure } from "../../../../core/failure";
import { count, plural, type Text, text } from "../../../../core/text";
import { listFirstNames } from "../../../../core/wording/abbreviate-names";
import { portion } from "../../../../core/wording/quantity";
import { Meter, Tally, unsure } from "../../../kit/edits";
import { changedByMany, shownKey } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { type CheckedChange, CheckedWriter, type KeyCheck, type KeyResult } from "../../transactions/checked-writer";

const MAX_NAMED_KEYS = 20;

/** A change of many keys that are tested at the write, with the sentences of its report. */
export interface KeyChange<Key extends KeyTarget = KeyTarget> extends CheckedChange<Key> {
  describeDone?(changed: number, all: number): Text;
  /** For the keys that have failed the test. */
  describeDiffering(keys: number, names: Text): Text;
  /** Absent: the command has no effect only on a key that is gone. */
  describeUnaffected?(keys: number): Text;
  /** True: a key that the command does not affect is as the user wants it, and counts as changed. */
  readonly countsUnaffected?: boolean;
}

/** Makes the test of a search's matches, on the connection that writes. */
export type CheckKeys = (context: RedisEditContext) => KeyCheck<KeyTarget>;

export const UNTESTED: KeyCheck<KeyTarget> = {
  // WATCH compares each key with all earlier ones of its batch.
  batchSize: 500,
  passesByName: () => true,
  test: async (keys) => keys.map(() => "matches"),
};

/** A check that all keys must pass under WATCH: `first` unless their name decides it, and then `second`. */
export const combineTests = (first: KeyCheck<KeyTarget>, second: KeyCheck<KeyTarget>["test"]): KeyCheck<KeyTarget> => ({
  batchSize: first.batchSize,
  passesByName: () => false,
  async test(keys) {
    const tested = keys.filter((key) => !first.passesByName(key));
    const verdicts = new Map((await first.test(tested)).map((verdict, at) => [tested[at], verdict]));
    const passed = keys.filter((key) => (verdicts.get(key) ?? "matches") === "matches");
    for (const [at, verdict] of (await second(passed)).entries()) verdicts.set(passed[at], verdict);
    return keys.map((key) => verdicts.get(key) ?? "differs");
  },
});

export const describeUnmatched = (keys: number, names: Text): Text =>
  plural(
    keys,
    "1 key no longer matched, and was left alone: {1}.",
    "{0} keys no longer matched, and were left alone: {1}.",
    names,
  );

export async function runKeyChange<Key extends KeyTarget>(
  context: RedisEditContext,
  keys: readonly Key[],
  change: KeyChange<Key>,
  progress: (step: EditStep) => void,
): Promise<{ readonly outcome: EditOutcome; readonly results: ReadonlyMap<Key, KeyResult> }> {
  const writer = new CheckedWriter(context, change);
  const { results } = writer;
  const meter = new Meter(progress, keys.length);
  await writer.writeAll(keys, (done) =>
    meter.add(done, () => plural(keys.length, "{1} of 1 key", "{1} of {0} keys", count(results.size))),
  );
  return { outcome: buildOutcome(context, keys, results, change), results };
}

/** Whether the server may have run the command for a key. */
export const mayBeChanged = (result: KeyResult | undefined): boolean =>
  result === "changed" || (isFailure(result) && result.unconfirmed);

const describeGone = (keys: number): Text => plural(keys, "1 key was already gone.", "{0} keys were already gone.");

function buildOutcome<Key extends KeyTarget>(
  context: RedisEditContext,
  keys: readonly Key[],
  results: ReadonlyMap<Key, KeyResult>,
  { describeDone, describeDiffering, describeUnaffected = describeGone, countsUnaffected }: KeyChange<Key>,
): EditOutcome {
  const tally = new Tally();
  const list = (result: KeyResult) => keys.filter((key) => results.get(key) === result);
  const unaffected = list("unaffected").length;
  const changed = list("changed").length + (countsUnaffected ? unaffected : 0);
  const gone = list("gone").length + (countsUnaffected ? 0 : unaffected);
  const differing = list("differs");
  const failed = [...results].flatMap(([{ key }, failure]) => (isFailure(failure) ? { key, failure } : []));
  for (const group of Map.groupBy(failed, ({ failure }) => failure.message).values())
    if (group[0]) tally.fail(describeFailure(group[0].failure, nameKeys(group)));
  if (differing.length) tally.warn(describeDiffering(differing.length, nameKeys(differing)));
  const left = keys.length - results.size + failed.filter(({ failure }) => !failure.unconfirmed).length;
  if (left && (keys.length > 1 || !failed.length))
    tally.leave(text("Did not change {0}.", portion(left, keys.length, "keys")));
  tally.change(...changedByMany(context, keys));
  return tally.outcome([
    ...(changed && describeDone ? [describeDone(changed, keys.length)] : []),
    ...(gone ? [describeUnaffected(gone)] : []),
  ]);
}

function nameKeys(keys: readonly Pick<KeyTarget, "key">[]): Text {
  const names = keys.slice(0, MAX_NAMED_KEYS).map(({ key }) => shownKey(key));
  return listFirstNames(names, keys.length);
}

function describeFailure(failure: Failure, names: Text): Failure {
  if (failure.unconfirmed) return unsure(failure, names);
  const { code, what, why, fix } = failure;
  return new Failure({ code, what: text("Not changed: {0}. {1}", names, what), why, fix, cause: failure });
}
