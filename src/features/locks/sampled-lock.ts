import { isDeepStrictEqual } from "node:util";
import type { Entry, LockSample, LockSource, MasterSample } from "../../core/contract/locks";
import { TimeSlice } from "../../core/deadline";
import { binary, type Reads } from "./convention";
import type { Entries } from "./observe";
import { isNamedLikeLock } from "./scan-filter";
import type { Tracked } from "./tracker";

/** What one sample holds about one followed name, before it is judged. */
export interface SampledLock {
  readonly lock: Tracked;
  readonly reads: Reads;
  /** the master samples that it was read in */
  readonly masters: readonly MasterSample[];
  /** in the order of the masters; undefined for one that did not respond */
  readonly found: readonly (Entries | undefined)[];
}

export function sampledLocks(
  asked: readonly { lock: Tracked; reads: Reads }[],
  { masters }: LockSample,
): readonly SampledLock[] {
  return asked.map(({ lock, reads }, index) => ({
    lock,
    reads,
    masters,
    found: masters.map(({ locks }) => {
      const one = locks[index];
      return one && { entries: one.entries, subscribers: one.subscribers ?? [], age: one.age };
    }),
  }));
}

/** The entries by key, for each master that responded. */
export function byKey({ reads, found }: SampledLock): readonly ReadonlyMap<string, Entry>[] {
  return found.flatMap((one) => {
    if (!one) return [];
    const pairs = reads.entries.map(({ key }, index): [string, Entry] => [key, one.entries[index] ?? { type: "none" }]);
    return [new Map(pairs)];
  });
}

/** Whether a master has anything that could be read under the lock's names. */
export const isThere = ({ found }: SampledLock): boolean =>
  found.some((one) => one?.entries.some(({ type }) => type !== "none" && type !== "failed"));

/** Whether there is a key that is named like a lock but may not be read. */
export const isHidden = ({ lock, found }: SampledLock): boolean =>
  isNamedLikeLock(lock.name) && found.some((one) => one?.entries.some(({ type }) => type === "failed"));

/** Whether entries exist that the lock's convention does not recognise, so that another convention may apply. */
export function needsRecognition({ lock, found }: SampledLock): boolean {
  const there = found.filter((one) => one?.entries.some(({ type }) => type !== "none" && type !== "failed"));
  const { by } = lock;
  return there.length > 0 && !(by && there.some((one) => one && by.recognise(lock.name, one.entries)));
}

/** Decodes each value of a plain lock once. */
export async function decodeValues(
  sampled: readonly SampledLock[],
  known: ReadonlyMap<string, string | undefined>,
  decode: LockSource["decode"],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string | undefined>> {
  const decoded = new Map<string, string | undefined>();
  if (!decode) return decoded;
  const slice = new TimeSlice();
  for (const { lock, found } of sampled) {
    if (!lock.by?.isPlain) continue;
    for (const one of found) {
      const entry = one?.entries[0];
      if (entry?.type !== "string" || entry.value.length < entry.length) continue;
      const value = binary(entry.value);
      if (decoded.has(value)) continue;
      decoded.set(value, known.has(value) ? known.get(value) : await decode(lock.bytes, entry.value, signal));
      if (slice.isOver) await slice.next(signal);
    }
  }
  return decoded;
}

/** A source reports an age only with its first read, so a second read takes it over if the entry is the same. */
export function keepAges(again: SampledLock, first: SampledLock | undefined): SampledLock {
  const found = again.found.map((one, index) => {
    const before = first?.found[index];
    if (!one || one.age || !before?.age) return one;
    return isSameEntry(before.entries[0], one.entries[0]) ? { ...one, age: before.age } : one;
  });
  return { ...again, found };
}

function isSameEntry(first: Entry | undefined, second: Entry | undefined): boolean {
  if (!first || !second || !("length" in first) || !("length" in second)) return false;
  if ((second.ttl ?? 0) > (first.ttl ?? 0)) return false;
  return isDeepStrictEqual({ ...first, ttl: 0 }, { ...second, ttl: 0 });
}
