import { groupBy } from "../../../../core/collections/group-by";
import type { ValueDecoder } from "../../../../core/contract/decoding";
import type { Answers, EditOutcome } from "../../../../core/contract/edit";
import type { MatchTest } from "../../../../core/contract/match-edits";
import { Failure, isFailure } from "../../../../core/failure";
import { count, plural, type Text, text, verbatim } from "../../../../core/text";
import { portion } from "../../../../core/wording/quantity";
import { invalid, Meter, required, Tally, unsure } from "../../../kit/edits";
import { changedByMany, selectedKeys, shownKey } from "../../../kit/keys/edited-key";
import { requireTtl } from "../../../kit/keys/ttl";
import { describeNewTtl } from "../../../kit/keys/ttl-setting";
import { LONG_NAME } from "../../../kit/names/name-tree";
import { matchName } from "../../../kit/search/items";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { longNamesText } from "../../tree/keys";
import { buildTtlCommand, ttlChange } from "../change-key";
import { keyAt, type RedisEditKind } from "../context";
import { deletion } from "../delete";
import { type CheckedChange, CheckedWriter, type KeyResult } from "./checked-writer";
import { recheckKey } from "./recheck";

/** Keys in one transaction. Each value that is tested may take 16 MB. */
const BATCH_SIZES = { withValues: 8, withoutValues: 128 };
const MAX_NAMED_KEYS = 3;

interface KeyChange extends Pick<CheckedChange, "commands"> {
  describeDone(changed: number, all: number): Text;
  /** Absent: the command has no effect only on a key that is gone. */
  describeUnaffected?(keys: number): Text;
}

const DELETE: KeyChange = {
  commands: [(key) => ["UNLINK", key], (key) => ["DEL", key]],
  describeDone: (changed, all) =>
    plural(changed, "1 of {1} keys was deleted.", "{0} of {1} keys were deleted.", count(all)),
};

function parseTtlChange(answers: Answers): KeyChange {
  const ttl = requireTtl(required(answers, "ttl"), () => undefined);
  return {
    commands: [(key) => buildTtlCommand(key, ttl)],
    describeDone: (changed) => describeNewTtl(undefined, changed, ttl),
    ...(ttl === "none" && {
      describeUnaffected: (keys: number) =>
        plural(keys, "1 key had no time to live, or was gone.", "{0} keys had no time to live, or were gone."),
    }),
  };
}

/** The edits of many keys, with their usual forms and plans. They change a key only if it still passes the test. */
export function buildMatchKinds(test: MatchTest, decoder?: ValueDecoder): Readonly<Record<string, RedisEditKind>> {
  const withTest = (kind: RedisEditKind, parseChange: (answers: Answers) => KeyChange): RedisEditKind => ({
    form: kind.form,
    async draft(planning, matches, answers) {
      // A truncated name is that of another key.
      const targets = matches.filter((match) => keyAt(match)?.key.length !== LONG_NAME);
      if (!targets.length) throw invalid(longNamesText());
      const draft = await kind.draft(planning, targets, answers);
      const change = parseChange(answers);
      const keys = selectedKeys(targets, keyAt);
      const databases = [...new Set(keys.map(({ db }) => `db${db}`))];
      return {
        ...draft,
        warnings: [
          ...(targets.length < matches.length ? [longNamesText()] : []),
          ...(databases.length > 1 ? [text("The keys are in several databases: {0}.", databases.join(", "))] : []),
          ...(draft.warnings ?? []),
        ],
        detail: [text("A key that no longer matches is left alone, and so is one that begins to match from now on.")],
        async run(context, progress) {
          const writer = new CheckedWriter(context, {
            ...change,
            batchSize: test.readsValues ? BATCH_SIZES.withValues : BATCH_SIZES.withoutValues,
            passesByName: ({ key }) => matchName(test.filter, key) !== undefined,
            test: (key) => recheckKey(context, key, test, decoder),
          });
          const { results } = writer;
          const meter = new Meter(progress, keys.length);
          await writer.writeAll(keys, (done) =>
            meter.add(done, () => plural(keys.length, "{1} of 1 key", "{1} of {0} keys", count(results.size))),
          );
          return buildOutcome(context, keys, results, change);
        },
      };
    },
  });
  return { delete: withTest(deletion, () => DELETE), setTtl: withTest(ttlChange, parseTtlChange) };
}

const describeGone = (keys: number): Text => plural(keys, "1 key was already gone.", "{0} keys were already gone.");

function buildOutcome(
  context: RedisEditContext,
  keys: readonly KeyTarget[],
  results: ReadonlyMap<KeyTarget, KeyResult>,
  { describeDone, describeUnaffected = describeGone }: KeyChange,
): EditOutcome {
  const tally = new Tally();
  const list = (result: KeyResult) => keys.filter((key) => results.get(key) === result);
  const [changed, gone, differing] = [
    list("changed").length,
    list("gone").length + list("unaffected").length,
    list("differs"),
  ];
  const failed = [...results].flatMap(([{ key }, failure]) => (isFailure(failure) ? { key, failure } : []));
  for (const group of groupBy(failed, ({ failure }) => failure.message).values())
    if (group[0]) tally.fail(describeFailure(group[0].failure, nameKeys(group)));
  if (differing.length)
    tally.warn(
      plural(
        differing.length,
        "1 key no longer matched, and was left alone: {1}.",
        "{0} keys no longer matched, and were left alone: {1}.",
        nameKeys(differing),
      ),
    );
  const left = keys.length - results.size + failed.filter(({ failure }) => !failure.unconfirmed).length;
  if (left) tally.leave(text("Did not change {0}.", portion(left, keys.length, "keys")));
  tally.change(...changedByMany(context, keys));
  return tally.outcome([
    ...(changed ? [describeDone(changed, keys.length)] : []),
    ...(gone ? [describeUnaffected(gone)] : []),
  ]);
}

function nameKeys(keys: readonly Pick<KeyTarget, "key">[]): Text {
  const names = keys.slice(0, MAX_NAMED_KEYS).map(({ key }) => shownKey(key));
  const more = keys.length - names.length;
  return more ? text("{0} and {1} more", names.join(", "), count(more)) : verbatim(names.join(", "));
}

function describeFailure(failure: Failure, names: Text): Failure {
  if (failure.unconfirmed) return unsure(failure, names);
  const { code, what, why, fix } = failure;
  return new Failure({ code, what: text("Not changed: {0}. {1}", names, what), why, fix, cause: failure });
}
