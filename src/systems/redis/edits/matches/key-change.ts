import type { EditOutcome, EditStep } from "../../../../core/contract/edit";
import { Failure, isFailure } from "../../../../core/failure";
import { count, plural, type Text, text } from "../../../../core/text";
import { listFirstNames } from "../../../../core/wording/abbreviate-names";
import { portion } from "../../../../core/wording/quantity";
import { Meter, Tally, unsure } from "../../../kit/edits";
import { changedByMany, shownKey } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { type CheckedChange, CheckedWriter, type KeyResult } from "./checked-writer";

const MAX_NAMED_KEYS = 3;

/** A change of many keys that are tested at the write, with the sentences of its report. */
export interface KeyChange<Key extends KeyTarget = KeyTarget> extends CheckedChange<Key> {
  describeDone?(changed: number, all: number): Text;
  /** For the keys that have failed the test. */
  describeDiffering(keys: number, names: Text): Text;
  /** Absent: the command has no effect only on a key that is gone. */
  describeUnaffected?(keys: number): Text;
}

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
  { describeDone, describeDiffering, describeUnaffected = describeGone }: KeyChange<Key>,
): EditOutcome {
  const tally = new Tally();
  const list = (result: KeyResult) => keys.filter((key) => results.get(key) === result);
  const [changed, gone, differing] = [
    list("changed").length,
    list("gone").length + list("unaffected").length,
    list("differs"),
  ];
  const failed = [...results].flatMap(([{ key }, failure]) => (isFailure(failure) ? { key, failure } : []));
  for (const group of Map.groupBy(failed, ({ failure }) => failure.message).values())
    if (group[0]) tally.fail(describeFailure(group[0].failure, nameKeys(group)));
  if (differing.length) tally.warn(describeDiffering(differing.length, nameKeys(differing)));
  const left = keys.length - results.size + failed.filter(({ failure }) => !failure.unconfirmed).length;
  if (left) tally.leave(text("Did not change {0}.", portion(left, keys.length, "keys")));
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
