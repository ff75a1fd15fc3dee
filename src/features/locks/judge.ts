import type { Missing } from "../../core/contract/lag";
import type { Entry, LockClient, LockSample, MasterSample, Notice } from "../../core/contract/locks";
import { TimeSlice } from "../../core/deadline";
import { type Text, text } from "../../core/text";
import { binary, type Reads } from "./convention";
import { bullmq } from "./conventions/job-locks";
import { plainKey, unknownConvention } from "./conventions/string-locks";
import { type LockHistory, noted } from "./lock-history";
import { type Entries, masterStatus, observe } from "./observe";
import { LIMITS, type Limits } from "./rules";
import { isNamedLikeLock } from "./scan-filter";
import { LOCK_STATES, type LockSnapshot, type LockStatus, type TimelineEntry } from "./snapshot";
import { judge } from "./status";
import type { Tracked, Tracker } from "./tracker";
import type { LockToJudge } from "./verdict";

export interface LockToRead {
  readonly lock: Tracked;
  readonly reads: Reads;
}

interface Taken {
  readonly tracker: Tracker;
  readonly asked: readonly LockToRead[];
  readonly sample: LockSample;
  readonly missing: readonly Missing[];
  readonly coverage: LockSnapshot["coverage"];
  /** Reads these locks again, with the conventions that are known now. */
  again(asked: readonly LockToRead[]): Promise<LockSample>;
}

/** Turns samples into snapshots, and remembers what is needed to compare them. */
export class LockJudge {
  private histories: ReadonlyMap<string, LockHistory> = new Map();
  /** the ids of a name's statuses */
  private ids: ReadonlyMap<string, readonly string[]> = new Map();
  /** the locks that should have been held by the last sample */
  private expected: ReadonlySet<string> = new Set();
  private readonly limits: Limits;

  constructor(limits: Partial<Limits> = {}) {
    this.limits = { ...LIMITS, ...limits };
  }

  async take(taken: Taken, signal: AbortSignal): Promise<LockSnapshot> {
    const { tracker, asked, sample } = taken;
    const sampled = await this.recognised(taken, sampledLocks(asked, sample), signal);
    const clients = new Map(sample.masters.map(({ id, clients = [] }) => [id, clients]));
    const histories = new Map<string, LockHistory>();
    const ids = new Map<string, readonly string[]>();
    const locks: LockStatus[] = [];
    // A single sample proves nothing: the job may have ended or begun between two commands.
    const expected = new Set(sampled.flatMap(expectedBy));
    for (const name of expected) tracker.expect(name, bullmq);
    const before = this.expected;
    this.expected = expected;
    const slice = new TimeSlice();
    for (const one of sampled) {
      if (slice.isOver) await slice.next(signal);
      // A key from a scan that no convention recognises is no lock and is left out, unless it could not be read.
      const known = one.lock.by !== undefined || one.lock.given !== undefined || isHidden(one);
      const { name, by, given } = one.lock;
      const isShown = known && (given !== undefined || by?.expects === undefined);
      const missed = one.lock.database === undefined && expected.has(name) && before.has(name);
      const judged = isShown
        ? buildCases(one, this.histories, clients, missed).map((lock) => judge(lock, this.limits))
        : [];
      for (const { status, history } of judged) {
        histories.set(status.id, history);
        locks.push(status);
      }
      if (one.lock.database === undefined) {
        ids.set(
          name,
          judged.map(({ status }) => status.id),
        );
      }
      const free = judged.every(({ status }) => status.state === "free");
      if (one.found.some((found) => found !== undefined)) {
        tracker.settle(one.lock, { free, known, there: isThere(one), now: sample.takenAt });
      }
    }
    this.histories = histories;
    this.ids = ids;
    const { masters } = sample;
    const away = masters.flatMap(({ id, problem }) =>
      problem ? [{ what: text("The locks on {0}", id), why: problem.why }] : [],
    );
    return {
      takenAt: sample.takenAt,
      masters: masters.map(masterStatus),
      locks: sorted(locks),
      ...(taken.coverage ? { coverage: taken.coverage } : {}),
      missing: [...away, ...sample.missing, ...taken.missing],
    };
  }

  /** Recognises new locks. Those that turn out to be of another convention are read again, with all of its entries. */
  private async recognised(
    taken: Taken,
    sampled: readonly SampledLock[],
    signal: AbortSignal,
  ): Promise<readonly SampledLock[]> {
    const { tracker } = taken;
    const changed = sampled.filter((one) => needsRecognition(one) && tracker.recognise(one.lock, byKey(one)));
    if (!changed.length || signal.aborted) return sampled;
    const asked = changed.map(({ lock }) => ({ lock, reads: tracker.reads(lock) }));
    const second = await taken.again(asked);
    const fresh = new Map(sampledLocks(asked, second).map((one) => [one.lock, one]));
    return sampled.map((one) => fresh.get(one.lock) ?? one);
  }

  notice({ name, at, what, master }: Notice): void {
    const histories = new Map(this.histories);
    for (const id of this.ids.get(binary(name)) ?? []) {
      const history = histories.get(id);
      if (!history) continue;
      const entry = {
        at,
        what: classifyNotice(what, history),
        source: "event",
        text: NOTICES[what].say(master),
      } as const;
      histories.set(id, { ...history, timeline: noted(history.timeline, entry) });
    }
    this.histories = histories;
  }
}

const ENDS: ReadonlySet<TimelineEntry["what"]> = new Set(["released", "expired", "gone"]);

/**
 * Chooses the timeline event for a notice. Some libraries rewrite a lock to extend it, so a write is an acquisition
 * only if nobody held the lock.
 */
function classifyNotice(what: Notice["what"], { hold, timeline }: LockHistory): TimelineEntry["what"] {
  const last = timeline.at(-1);
  const isHeld = hold && !(last && ENDS.has(last.what));
  return what === "written" && isHeld ? "state" : NOTICES[what].what;
}

const NOTICES: Readonly<Record<Notice["what"], { what: TimelineEntry["what"]; say(master: string): Text }>> = {
  written: { what: "acquired", say: (master) => text("{0}: it was written.", master) },
  extended: { what: "renewed", say: (master) => text("{0}: it was given a new time to live.", master) },
  deleted: { what: "released", say: (master) => text("{0}: it was deleted.", master) },
  expired: { what: "expired", say: (master) => text("{0}: it expired.", master) },
  evicted: { what: "gone", say: (master) => text("{0}: it was evicted to make room.", master) },
};

function sorted(locks: readonly LockStatus[]): readonly LockStatus[] {
  const rank = new Map(LOCK_STATES.map((state, index) => [state, index]));
  return [...locks].sort(
    (one, other) => (rank.get(one.state) ?? 0) - (rank.get(other.state) ?? 0) || (one.id < other.id ? -1 : 1),
  );
}

interface SampledLock {
  readonly lock: Tracked;
  readonly reads: Reads;
  /** the master samples that it was read in */
  readonly masters: readonly MasterSample[];
  /** in the order of the masters; undefined for one that did not respond */
  readonly found: readonly (Entries | undefined)[];
}

function sampledLocks(
  asked: readonly { lock: Tracked; reads: Reads }[],
  { masters }: LockSample,
): readonly SampledLock[] {
  return asked.map(({ lock, reads }, index) => ({
    lock,
    reads,
    masters,
    found: masters.map(({ locks }) => {
      const one = locks[index];
      return one && { entries: one.entries, subscribers: one.subscribers ?? [] };
    }),
  }));
}

/** The entries by key, for each master that responded. */
function byKey({ reads, found }: SampledLock): readonly ReadonlyMap<string, Entry>[] {
  return found.flatMap((one) => {
    if (!one) return [];
    const pairs = reads.entries.map(({ key }, index): [string, Entry] => [key, one.entries[index] ?? { type: "none" }]);
    return [new Map(pairs)];
  });
}

/** Whether a master has anything that could be read under the lock's names. */
const isThere = ({ found }: SampledLock): boolean =>
  found.some((one) => one?.entries.some(({ type }) => type !== "none" && type !== "failed"));

/** The locks that should be held by what was read of a queue. */
const expectedBy = ({ lock, found }: SampledLock): readonly string[] =>
  lock.by?.expects ? found.flatMap((one) => (one && lock.by?.expects?.(lock.name, one.entries)) ?? []) : [];

/** Whether there is a key that is named like a lock but may not be read. */
const isHidden = ({ lock, found }: SampledLock): boolean =>
  isNamedLikeLock(lock.name) && found.some((one) => one?.entries.some(({ type }) => type === "failed"));

/** Whether entries exist that the lock's convention does not recognise, so that another convention may apply. */
function needsRecognition({ lock, found }: SampledLock): boolean {
  const there = found.filter((one) => one?.entries.some(({ type }) => type !== "none" && type !== "failed"));
  const { by } = lock;
  return there.length > 0 && !(by && there.some((one) => one && by.recognise(lock.name, one.entries)));
}

/**
 * The cases to judge for one name: a single one for a quorum lock, otherwise one for each master that has the key,
 * since those locks are independent of each other.
 */
function buildCases(
  { lock, masters, found }: SampledLock,
  histories: ReadonlyMap<string, LockHistory>,
  clients: ReadonlyMap<string, readonly LockClient[]>,
  expected: boolean,
): readonly LockToJudge[] {
  const by = lock.by ?? (lock.asked === "key" ? plainKey : unknownConvention);
  const observations = masters.map((master, index) => observe(by, lock.name, master, found[index]));
  const { id, name, bytes, database, confidence, recognised, asked } = lock;
  const common = { name, bytes, by, confidence, recognised, clients, asked: asked !== undefined, expected, database };
  const whole: LockToJudge = {
    ...common,
    id,
    observations,
    quorum: by.quorum === true && masters.length > 1,
    history: histories.get(id),
  };
  if (by.quorum || masters.length === 1) return [whole];
  const own = observations
    .map((observation) => ({
      ...common,
      id: `${id}@${observation.master}`,
      observations: [observation],
      quorum: false,
    }))
    .map((one) => ({ ...one, history: histories.get(one.id) }))
    .filter(
      ({ observations: [observation], history }) =>
        history || (observation && !["free", "unreachable"].includes(observation.reading.state)),
    );
  return own.length ? own : [whole];
}
