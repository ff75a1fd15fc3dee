import type { Gap } from "../../../core/contract/coverage";
import type { UsageEntry } from "../../../core/contract/usage";
import { gap } from "../../../core/coverage";
import type { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { ByteList } from "../../kit/names/byte-list";
import type { Command } from "../allowed";
import type { Opened } from "../client/connect";
import { isCommandRefused, isKeyDenied, isLost, refusalText } from "../client/refusals";
import { QUESTIONS, whyUnknown } from "../keys/summaries";
import { NO_IDLE_TIME } from "../replicas/origin";
import type { Route } from "../replicas/reads";
import { type BulkReader, numberAt, textAt } from "../values/bulk-reader";
import { TYPES } from "../values/types";

const DENIED = text("Your user is not authorized to access them.");

const MISSING = {
  type: (why: Text) => text("Types are missing: {0}.", why),
  ttl: (why: Text) => text("Expiry times are missing: {0}.", why),
  memory: (why: Text) => text("Sizes are missing: {0}.", why),
  idle: (why: Text) => text("Idle times are missing: {0}.", why),
};

export type Measure = keyof typeof MISSING;

const LENGTHS: ReadonlyMap<string | undefined, Command> = new Map(
  Object.entries(TYPES).flatMap(([type, { length }]) => (length ? [[type, [length]]] : [])),
);

export interface MeasuredKeys {
  readonly entries: readonly UsageEntry[];
  readonly gaps: readonly Gap[];
}

/**
 * Measures one batch of keys. Each key that is left out and each measure that is refused is in a gap.
 * @param refused collects the measures that the server refuses for every key. They are not asked for again.
 */
export async function measureKeys(
  { noTouch, countsUses }: Opened,
  route: Route,
  reader: BulkReader,
  keys: ByteList,
  refused: Set<Measure>,
): Promise<MeasuredKeys> {
  const lacksIdle = !countsUses && route.origin?.isReplica;
  const wanted = ["type", "ttl", "memory", ...(countsUses || lacksIdle ? [] : ["idle" as const])] as const;
  const asked = wanted.filter((measure) => !refused.has(measure));
  const { list, failures } = await askAll(reader, keys, asked);
  const columns = Object.fromEntries(wanted.map((measure) => [measure, asked.indexOf(measure)]));
  const { type: typeColumn = -1, ttl: ttlColumn = -1, memory: memoryColumn = -1, idle: idleColumn = -1 } = columns;
  const readNumber = (first: number, column: number) => (column < 0 ? undefined : numberAt(list, first + column));
  const entries: { -readonly [Name in keyof UsageEntry]: UsageEntry[Name] }[] = [];
  /** The index in `keys` of each entry. */
  const indexes: number[] = [];
  const skipped = new Map<Text, number>();
  /** by measure and kind of failure */
  const missing = new Map<string, Text>(lacksIdle ? [["idle", MISSING.idle(NO_IDLE_TIME)]] : []);
  for (let index = 0; index < keys.length; index++) {
    const first = index * asked.length;
    const errors = failures.size ? asked.map((_, column) => failures.get(first + column)) : undefined;
    const why = errors && explainSkip(errors);
    if (why) {
      skipped.set(why, (skipped.get(why) ?? 0) + 1);
      continue;
    }
    const type = (typeColumn >= 0 && textAt(list, first + typeColumn)) || undefined;
    const ttl = readNumber(first, ttlColumn);
    // It has expired since it was scanned.
    if (type === "none" || ttl === -2) continue;
    errors?.forEach((failure, column) => {
      const measure = asked[column] as Measure;
      if (!failure) return;
      missing.set(`${measure} ${failure.code}`, MISSING[measure](whyUnknown(measure, failure)));
      if (isCommandRefused(failure)) refused.add(measure);
    });
    const bytes = readNumber(first, memoryColumn);
    const idle = readNumber(first, idleColumn);
    entries.push({ name: keys.at(index), type, bytes, length: undefined, ttl, idle: idle && idle * 1_000 });
    indexes.push(index);
  }
  // Without CLIENT NO-TOUCH, asking for the length counts as an access to the key. Even `allowTrace` does not
  // permit that here, since it would reset all the idle times that the analysis reports.
  const rows = noTouch ? [...entries.keys()].filter((row) => LENGTHS.has(entries[row]?.type)) : [];
  const commands = rows.map((row) => LENGTHS.get(entries[row]?.type) as Command);
  const lengths = await reader.sendEach(commands, keys.select(rows.map((row) => indexes[row] as number)));
  rows.forEach((row, at) => {
    (entries[row] as (typeof entries)[number]).length = numberAt(lengths.list, at);
  });
  for (const [at, failure] of lengths.failures) {
    const [name] = commands[at] as Command;
    missing.set(`${name} ${failure.code}`, text("Lengths are missing: {0}.", refusalText(name, failure)));
  }
  return {
    entries,
    gaps: [
      ...[...skipped].map(([why, count]) => gap(why, { count, unit: "keys" })),
      ...[...missing.values()].map((why) => gap(why)),
    ],
  };
}

/** Asks for all measures in one pipeline. The replies for a key follow each other. */
function askAll(reader: BulkReader, keys: ByteList, measures: readonly Measure[]) {
  const questions = measures.map((measure) => QUESTIONS[measure]);
  const commands: Command[] = [];
  const indexes: number[] = [];
  for (let index = 0; index < keys.length; index++)
    for (const question of questions) {
      commands.push(question);
      indexes.push(index);
    }
  return reader.sendEach(commands, keys.select(indexes));
}

/** Why a key is left out, given the failure of each of its measures. */
function explainSkip(errors: readonly (Failure | undefined)[]): Text | undefined {
  const unanswered = errors.find(isLost);
  if (unanswered) return unanswered.what;
  return errors.every(Boolean) && errors.some(isKeyDenied) ? DENIED : undefined;
}
