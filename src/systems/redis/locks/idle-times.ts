import type { Entry, EntryAge, OpenedLock } from "../../../core/contract/locks";
import { isFailure } from "../../../core/failure";
import { aboutKey, type Command, fullName } from "../allowed";
import type { Outcome } from "../client/client";
import type { KeyCommand } from "../client/deployment";
import { isRefusal, Permissions } from "../client/refusals";
import { numberIn, type Reply } from "../client/replies";

/** Sends commands about keys together, and returns an outcome for each. Rejects if the server cannot be reached. */
export type Batch = (commands: readonly KeyCommand[]) => Promise<readonly Outcome[]>;

/** The server counts idle time in whole seconds, so it can report up to this much more than has passed. */
const RESOLUTION_MS = 1_000;
/** How long the idle time of a key without a known expiry waits for its sample. Others wait until the key expires. */
const MAX_AGE_MS = 60_000;
/** Idle times that wait for a sample, in one database. It is the max number of locks that are followed. */
const MAX_KEYS = 20_000;
/** Two expiry times that differ by more than this belong to different writes. Slow responses explain less. */
const MAX_DRIFT_MS = 2_000;
/** The values for which Redis before 8 has one object that all keys share, and with it one idle time. */
const SHARED_INTEGER = /^(?:0|[1-9]\d{0,3})$/;
const KEYS_PER_BATCH = 500;

interface IdleTime {
  /** milliseconds since 1970 by the local clock */
  readonly since: number;
  readonly readAt: number;
  /** when the key expired at that moment; null: never; undefined: not read */
  readonly end: number | null | undefined;
}

/**
 * The idle times of possible locks in one database. Reading a key's value or length resets its idle time on most
 * servers, so it is read first and kept here until the key is sampled.
 */
export class IdleTimes {
  /** by key, one character for each byte */
  private readonly times = new Map<string, IdleTime>();
  private readonly permissions = new Permissions();
  private prunedAt = 0;
  /** false while the server counts uses (LFU) and has no idle times */
  isReported = true;

  /** Reads the idle times of those keys that have none yet. */
  async read(keys: readonly { readonly name: Buffer; readonly ttl?: number | null }[], batch: Batch): Promise<void> {
    if (!this.isReported) return;
    const unread = keys.filter(({ name, ttl }) => {
      const known = this.find(name);
      return !known || (ttl !== undefined && !hasExpiry(known, ttl));
    });
    const readAt = Date.now();
    const seconds = await this.ask(["OBJECT", "IDLETIME"], unread, batch);
    // The response bounds the moment of the reading from above, which keeps the idle time a lower bound.
    const now = Date.now();
    for (const [index, { name, ttl }] of unread.entries()) {
      const idle = seconds[index];
      if (idle === undefined || this.times.size >= MAX_KEYS) continue;
      const since = now - Math.max(0, idle * 1_000 - RESOLUTION_MS);
      this.times.set(name.toString("latin1"), { since, readAt, end: typeof ttl === "number" ? readAt + ttl : ttl });
    }
  }

  /**
   * Reads the idle times of keys whose values are about to be read, if they expire. Only then can a later sample rely on
   * them. Returns those that are new, and are not those of shared integers.
   */
  async readBeforeOpening(names: readonly Buffer[], batch: Batch): Promise<readonly Omit<OpenedLock, "database">[]> {
    if (Date.now() - this.prunedAt > MAX_AGE_MS) this.prune();
    // Half of the room is left to the scan for locks.
    if (!this.isReported || this.times.size >= MAX_KEYS / 2) return [];
    const keys = names.map((name) => ({ name, known: this.find(name) }));
    const ttls = await this.ask(["PTTL"], keys, batch);
    const expiring = keys.map((key, index) => ({ ...key, ttl: ttls[index] ?? -1 })).filter(({ ttl }) => ttl >= 0);
    await this.read(expiring, batch);
    const added = expiring.flatMap(({ name, known }) => {
      const time = this.find(name);
      return time?.end && time !== known ? [{ name, since: time.since, end: time.end }] : [];
    });
    const references = await this.ask(["OBJECT", "REFCOUNT"], added, batch);
    return added.filter((_, index) => references[index] === 1);
  }

  forget(name: Buffer): void {
    if (this.times.size) this.times.delete(name.toString("latin1"));
  }

  /** Returns the ages of the sampled keys that have not been written since their idle time was read, and forgets them. */
  async take(
    sampled: readonly { readonly name: Buffer; readonly entry: Entry }[],
    batch: Batch,
  ): Promise<ReadonlyMap<Entry, EntryAge>> {
    const found = sampled.flatMap(({ name, entry }) => {
      const time = this.find(name);
      this.forget(name);
      return time && "length" in entry && hasExpiry(time, entry.ttl) ? [{ name, entry, since: time.since }] : [];
    });
    this.prune();
    const ages = new Map(found.map(({ entry, since }): [Entry, EntryAge] => [entry, { since, by: "idle" }]));
    const integers = found.filter(({ entry }) => mayBeShared(entry));
    const references = await this.ask(["OBJECT", "REFCOUNT"], integers, batch);
    for (const [index, { entry }] of integers.entries()) if (references[index] !== 1) ages.delete(entry);
    return ages;
  }

  get isEmpty(): boolean {
    return this.times.size === 0;
  }

  private prune(): void {
    for (const [name, time] of this.times) if (isOutdated(time)) this.times.delete(name);
    this.prunedAt = Date.now();
  }

  private find(name: Buffer): IdleTime | undefined {
    const time = this.times.get(name.toString("latin1"));
    return time && !isOutdated(time) ? time : undefined;
  }

  /** One number for each key; undefined if the key is gone or the command is refused. */
  private async ask(
    command: Command,
    keys: readonly { readonly name: Buffer }[],
    batch: Batch,
  ): Promise<readonly (number | undefined)[]> {
    const commandName = fullName(command);
    const numbers: (number | undefined)[] = [];
    while (numbers.length < keys.length && this.permissions.may(commandName)) {
      const chunk = keys.slice(numbers.length, numbers.length + KEYS_PER_BATCH);
      const outcomes = await batch(chunk.map(({ name }) => ({ key: name, command: aboutKey(name, command) })));
      for (const index of chunk.keys()) {
        const outcome = outcomes[index];
        // One unavailable node of a cluster fails only its own keys, as it does in the sample.
        const isUsable = !isFailure(outcome) || isRefusal(outcome);
        const read = (reply: Reply) => (reply === null ? undefined : numberIn(reply));
        numbers.push(isUsable ? this.permissions.learn(commandName, outcome, read) : undefined);
      }
    }
    return numbers;
  }
}

const isOutdated = ({ readAt, end }: IdleTime): boolean => Date.now() > (end ?? readAt + MAX_AGE_MS);

/** Whether a key with this time to live is still the one whose idle time was read. */
function hasExpiry({ end }: IdleTime, ttl: number | null): boolean {
  if (end === undefined) return true;
  return end === null || ttl === null ? end === ttl : Math.abs(Date.now() + ttl - end) <= MAX_DRIFT_MS;
}

const mayBeShared = (entry: Entry): boolean =>
  entry.type === "string" && entry.length <= 4 && SHARED_INTEGER.test(Buffer.from(entry.value).toString("latin1"));
