// A processor of Kafka Streams may send its whole store at each punctuation, so that unchanged entries repeat by design.
// All records of one such round have the punctuation's timestamp, and each key occurs once.

import { getOrCreate } from "../../../core/collections/group-by";
import { isChangelog } from "../../../core/frameworks/kafka-streams";
import type { Change, RecordFacts } from "../change";

/** The fingerprints of the records with one timestamp, by key. */
type Round = Map<string, RecordFacts["fingerprint"]>;

/** How two rounds differ: "unrelated" unless one has all keys of the other, and "updated" if one of these has another value. */
type Relation = "unrelated" | "same" | "grown" | "updated";

/** Limits the memory if each record has its own timestamp. Repeats beyond these rounds count as duplicates. */
const MAX_ROUNDS = 50_000;

/** The rounds that have a repeated record. */
export class StateRounds {
  /** By topic and timestamp. A timestamp with a repeated or absent key has no round. */
  private readonly rounds = new Map<string, Map<number, Round>>();
  /** By the timestamp of a round: the keys that were written to a store. */
  private readonly stored = new Map<number, Set<string>>();
  private size = 0;

  /** Takes each repeated record, before any is added. */
  prepare({ topic, timestamp }: RecordFacts): void {
    const rounds = getOrCreate(this.rounds, topic, () => new Map<number, Round>());
    if (timestamp === undefined || rounds.has(timestamp) || this.size++ >= MAX_ROUNDS) return;
    rounds.set(timestamp, new Map());
    this.stored.set(timestamp, new Set());
  }

  /** Takes each new record. */
  add(record: RecordFacts): void {
    const { topic, timestamp = Number.NaN } = record;
    const stored = this.stored.get(timestamp);
    if (!stored) return;
    const [{ key }, rounds] = [record, this.rounds.get(topic)];
    const round = rounds?.get(timestamp);
    if (key === undefined || round?.has(key)) rounds?.delete(timestamp);
    else if (round) round.set(key, record.fingerprint);
    else if (isChangelog(topic)) stored.add(key);
  }

  /**
   * The groups of equal records that are only a state that was sent again. A batch that was retried looks the same, so
   * the state must be seen to change beside a repeated record: another key has a new value, or was added to a store.
   * Yields often, for `inSlices`.
   */
  *findRepeatedState<Copies extends readonly Change[]>(
    topic: string,
    groups: Iterable<Copies>,
  ): Generator<void, ReadonlySet<Copies>> {
    const rounds = this.rounds.get(topic);
    const relations = new Map<string, Relation>();
    const found = new Set<Copies>();
    let isState = false;
    for (const copies of groups) {
      const times = copies.map(({ record }) => record?.timestamp ?? Number.NaN).sort((one, other) => one - other);
      const key = copies[0]?.record?.key ?? "";
      let [areRounds, hasChanged] = [true, false];
      for (let at = 1; at < times.length && areRounds; at++) {
        yield;
        const [from, to] = [times[at - 1] as number, times[at] as number];
        const [earlier, later] = [rounds?.get(from), rounds?.get(to)];
        const relation =
          earlier && later ? getOrCreate(relations, `${from} ${to}`, () => relate(earlier, later)) : "unrelated";
        areRounds = relation !== "unrelated";
        hasChanged ||= relation === "updated" || (relation === "grown" && this.isStoredBeside(key, to, later));
      }
      if (areRounds) found.add(copies);
      isState ||= areRounds && hasChanged;
    }
    return isState ? found : new Set();
  }

  /** Whether a store got another key of a round, but not this one. It would get that too if the topic were its input. */
  private isStoredBeside(key: string, timestamp: number, round: Round | undefined): boolean {
    const stored = this.stored.get(timestamp);
    if (!stored || stored.has(key)) return false;
    for (const other of stored) if (round?.has(other)) return true;
    return false;
  }
}

/** Either round may be the smaller one: a store gains and loses keys, and a mark or a comparison may cut a round. */
function relate(earlier: Round, later: Round): Relation {
  const [smaller, larger] = earlier.size <= later.size ? [earlier, later] : [later, earlier];
  let isUpdated = false;
  for (const [key, fingerprint] of smaller) {
    if (!larger.has(key)) return "unrelated";
    isUpdated ||= fingerprint === undefined || fingerprint !== larger.get(key);
  }
  return isUpdated ? "updated" : later.size > earlier.size ? "grown" : "same";
}
