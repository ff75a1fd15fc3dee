import type { Entry } from "../../../core/contract/locks";
import { text, verbatim } from "../../../core/text";
import {
  binary,
  type Convention,
  combinedToken,
  describeOtherValue,
  FREE,
  holder,
  type InterpretedLock,
  notShaped,
  readString,
  shape,
  shownToken,
  stringGuard,
  wholeString,
} from "../convention";
import type { Holder, HolderPart } from "../snapshot";

const VALUE = /^(.+)_(\d+)_([0-9a-f]{32})$/s;
const WAITING = "_WRITERWAITING";

/** DistributedLock.Redis (Medallion): the name as given, with `<machine>_<pid>_<guid>`, the same on a quorum. */
export const medallion: Convention = {
  id: "medallion",
  title: verbatim("Medallion DistributedLock"),
  quorum: true,
  reads: (name) => ({ entries: [{ key: name, as: "string" }] }),
  recognise(_, [entry]) {
    if (!VALUE.test(wholeString(entry) ?? "")) return undefined;
    return shape("The value is <machine>_<pid>_<guid>, as written by {0}.", "Medallion DistributedLock");
  },
  read: (name, [entry]) => readString(name, entry, parseHolderParts),
};

/**
 * Medallion's read-write lock: the readers in the set `<name>.readers`, the active or waiting writer in
 * `<name>.writer`.
 */
export const medallionReadWrite: Convention = {
  id: "medallion-read-write",
  title: verbatim("Medallion reader-writer lock"),
  unrecordedCommand: "SADD",
  quorum: true,
  parseLockName: (name) => /^(.+)\.(?:readers|writer)$/s.exec(name)?.[1],
  reads: (name) => ({
    entries: [
      { key: `${name}.writer`, as: "string" },
      { key: `${name}.readers`, as: "set" },
    ],
  }),
  recognise(_, [writer, readers]) {
    const values = [parseWriter(wholeString(writer)), ...(readers?.type === "set" ? readers.members.map(binary) : [])];
    if (!values.some((value) => VALUE.test(value ?? ""))) return undefined;
    return shape(
      "Its entries, named .readers and .writer, hold <machine>_<pid>_<guid>, as written by {0}.",
      "Medallion DistributedLock",
    );
  },
  read(name, [writer, readers]): InterpretedLock {
    const other = [writer, readers].find(
      (entry, index) => entry && entry.type !== "none" && entry.type !== ["string", "set"][index],
    );
    if (other) return notShaped(describeOtherValue(other));
    const value = writer?.type === "string" ? binary(writer.value) : undefined;
    const waits = value?.endsWith(WAITING) ?? false;
    const reading = readers?.type === "set" ? readers.members.map((member) => parseHolder(binary(member), "read")) : [];
    const writing = value !== undefined && !waits ? [parseHolder(value, "write")] : [];
    const holders = [...writing, ...reading];
    if (!holders.length) return FREE;
    return {
      state: "held",
      holders,
      token: combinedToken(holders),
      ttl: writing.length && writer?.type === "string" ? writer.ttl : readers?.type === "set" ? readers.ttl : null,
      acquiredCount: holders.length,
      waiters: waits ? { count: 1, exact: false, order: [{ id: shownToken(parseWriter(value) ?? "") }] } : "unknown",
      facts: waits
        ? [
            text(
              "A writer is waiting for the readers to finish (the value of {0} ends in {1}).",
              shownToken(`${name}.writer`),
              WAITING,
            ),
          ]
        : [],
      ...(writing.length && value !== undefined && wholeString(writer) !== undefined
        ? { act: { guard: stringGuard(`${name}.writer`, value) } }
        : {}),
    };
  },
};

const parseWriter = (value: string | undefined): string | undefined =>
  value?.endsWith(WAITING) ? value.slice(0, -WAITING.length) : value;

const parseHolder = (value: string, mode: "read" | "write"): Holder => holder(value, parseHolderParts(value), { mode });

function parseHolderParts(value: string): readonly HolderPart[] {
  const [, machine, pid] = VALUE.exec(value) ?? [];
  if (machine === undefined || pid === undefined) return [];
  return [
    { part: "host", value: shownToken(machine) },
    { part: "pid", value: pid },
  ];
}

const NAME = /^rueidislock:(\d+):(.*)$/s;
/** Entries per lock with the library's default (KeyMajority 2). A larger setting cannot be seen from outside. */
const KEYS = 3;

const rueidisKey = (name: string, index: number): string => `rueidislock:${index}:${NAME.exec(name)?.[2] ?? ""}`;

/** rueidislock: 2m−1 entries `rueidislock:<i>:<name>` with 24 random bytes; who has a majority of them holds the lock. */
export const rueidislock: Convention = {
  id: "rueidislock",
  title: verbatim("rueidislock"),
  parseLockName: (name) => (NAME.test(name) ? rueidisKey(name, 0) : undefined),
  reads: (name) => ({
    entries: Array.from({ length: KEYS }, (_, index) => ({ key: rueidisKey(name, index), as: "string" as const })),
  }),
  recognise(name, entries) {
    if (!NAME.test(name) || !entries.some((entry) => wholeString(entry)?.length === 24)) return undefined;
    return shape("Its entries are named rueidislock:<number>: and hold 24 bytes, as written by {0}.", "rueidislock");
  },
  read(_, entries): InterpretedLock {
    const best = largest(entries);
    if (!best) {
      const other = entries.find((entry) => entry.type !== "none" && entry.type !== "string");
      return other ? notShaped(describeOtherValue(other)) : FREE;
    }
    const [value, mine] = best;
    const taken = entries.filter((entry) => entry.type === "string").length;
    const ends = mine.flatMap(({ ttl }) => (ttl === null ? [] : [ttl]));
    return {
      state: "held",
      holders: [holder(value, [{ part: "token", value: shownToken(value) }])],
      token: value,
      ttl: ends.length === mine.length ? Math.min(...ends) : null,
      waiters: "unknown",
      facts: [
        text("{0} of {1} entries have its value; {1} is the library's default (KeyMajority 2).", mine.length, KEYS),
      ],
      entries: { have: mine.length, of: KEYS, others: taken - mine.length },
    };
  },
};

type StringEntry = Extract<Entry, { type: "string" }>;

/** The value that the most entries have. */
function largest(entries: readonly Entry[]): readonly [value: string, entries: readonly StringEntry[]] | undefined {
  const strings = entries.filter((entry) => entry.type === "string");
  const groups = Map.groupBy(strings, ({ value }) => binary(value));
  return [...groups].sort(([, one], [, other]) => other.length - one.length)[0];
}
