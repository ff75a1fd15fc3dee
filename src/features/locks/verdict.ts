import type { ExtendPlan, ReleasePlan } from "../../core/contract/lock-actions";
import type { LockClient } from "../../core/contract/locks";
import { isLibraryLock } from "../../core/frameworks/library-locks";
import { suggestsElection, suggestsLock } from "../../core/frameworks/lock-names";
import { duration, type Text, text } from "../../core/text";
import { bytesOfBinary, type Convention, type HeldLock, shownToken } from "./convention";
import { SET_NX_LOCK } from "./conventions/plain-lock";
import { unknownConvention } from "./conventions/string-locks";
import { explainStart } from "./hold-start";
import { masterName } from "./labels";
import { type LockHistory, oftenRunsToExpiry, oldestStart } from "./lock-history";
import { atMaster, heldIn, type Observation, withClient } from "./observe";
import { type Limits, measureHold, type StateWithRule } from "./rules";
import type { Confidence, Holder, LockAtMaster, LockStatus, Quorum } from "./snapshot";

/**
 * The status of a lock. The details that only an open row needs are computed on access, since there may be ten thousand
 * locks.
 */
export class Verdict implements LockStatus {
  readonly id;
  readonly name;
  readonly database?: string;
  readonly convention;
  readonly confidence;
  readonly isGuess;
  readonly recognised;
  readonly asked;
  readonly state;
  readonly rule;
  readonly warning?: Text;
  readonly heldForMs?: number;
  readonly heldSince?: number;
  readonly holders: readonly Holder[];
  readonly ttlMs?: number | null;
  readonly expiresAt?: number;
  readonly endsWithSession?: boolean;
  readonly largestTtlMs?: number;
  readonly acquiredCount?: number;
  readonly fencing?: string;
  readonly waiters;
  readonly timeline;
  readonly #one: LockToJudge;
  readonly #held: HeldLock | undefined;
  readonly #winners: readonly Observation[];
  readonly #history: LockHistory;
  readonly #limits: Limits;

  constructor(
    one: LockToJudge,
    { state, rule, warning }: StateWithRule,
    readonly quorum: Quorum | undefined,
    winners: readonly Observation[],
    history: LockHistory,
    limits: Limits,
  ) {
    const [winner] = winners;
    const held = winner && heldIn(winner);
    this.id = one.id;
    this.name = one.bytes;
    if (one.database !== undefined) this.database = one.database;
    this.convention = { id: one.by.id, title: held?.title ?? one.by.title };
    this.confidence = one.confidence;
    const namesLibrary = !one.by.isPlain && this.convention.title !== SET_NX_LOCK;
    this.isGuess = one.by !== unknownConvention && (one.confidence === "guess" || (one.isLibraryGuess && namesLibrary));
    this.recognised = one.recognised;
    this.asked = one.asked;
    this.state = state;
    this.rule = rule;
    if (warning) this.warning = warning;
    const start = held && history.hold && oldestStart(history.hold);
    if (winner && start) {
      this.heldForMs = measureHold(history, winner.at);
      this.heldSince = Math.round(start.since);
    }
    const clients = winner && one.clients.get(winner.master);
    this.holders = held
      ? clients?.length
        ? held.holders.map((holder) => withClient(holder, clients))
        : held.holders
      : [];
    Object.assign(this, held ? computeExpiry(winners) : timesUnread(one.observations));
    if (held?.endsWithSession) this.endsWithSession = true;
    if (held && history.hold?.largestTtl) this.largestTtlMs = history.hold.largestTtl;
    if (held?.acquiredCount !== undefined) this.acquiredCount = held.acquiredCount;
    if (held?.fencing !== undefined) this.fencing = held.fencing;
    this.waiters = held?.waiters ?? ("unknown" as const);
    this.timeline = history.timeline;
    this.#one = one;
    this.#held = held;
    this.#winners = winners;
    this.#history = history;
    this.#limits = limits;
  }

  get mayBeHeldLong(): boolean {
    return this.#held !== undefined && findExemption(this.#one, this.#held) !== undefined;
  }

  get oftenExpires(): boolean {
    return oftenRunsToExpiry(this.#history);
  }

  get reasons(): readonly Text[] {
    const exemption = this.#held && findExemption(this.#one, this.#held);
    const { hold } = this.#history;
    const start = this.#held && hold && oldestStart(hold);
    return [
      this.recognised,
      ...(start ? [explainStart(start, this.heldForMs ?? 0)] : []),
      ...(exemption ? [exemption] : []),
      ...explainLimit(this, this.#held, this.#limits),
      ...(this.#held?.facts ?? []),
    ];
  }

  get evidence(): readonly Text[] {
    const [recognised = this.recognised, ...others] = this.reasons;
    return [this.rule, recognised, ...listReadings(this.#one, this.#held, this.quorum), ...others];
  }

  get masters(): readonly LockAtMaster[] {
    return this.#one.observations.map((observation) =>
      atMaster(observation, this.#one.clients.get(observation.master) ?? []),
    );
  }

  get release(): ReleasePlan | undefined {
    return planLockActions(this.#one, this.#winners, this.#history).release;
  }

  get extend(): ExtendPlan | undefined {
    return planLockActions(this.#one, this.#winners, this.#history).extend;
  }
}

/** Why a long hold of this lock is no reason for a warning; undefined if it is one. */
export function findExemption(lock: LockToJudge, held: HeldLock): Text | undefined {
  const { by, name, confidence, isWatched, hasActiveJob } = lock;
  if (by.isHeldLong || held.isHeldLong || hasActiveJob || isLibraryLock(name, held.ttl))
    return text("Locks of this kind are meant to be held long, so it gets no warning.");
  if (suggestsElection(name))
    return text("Its name suggests a leader election, so it gets no warning for a long hold.");
  if (confidence !== "guess" || isWatched || suggestsLock(name)) return undefined;
  return text("It may be a session or a token, so it gets no warning for a long hold unless you watch it.");
}

function explainLimit({ state, warning }: LockStatus, held: HeldLock | undefined, limits: Limits): readonly Text[] {
  if (state === "stuck")
    return [text("A lock counts as stuck when it is renewed for more than {0}.", duration(limits.stuckAfter))];
  if (!warning) return [];
  return [
    text(
      "A lock gets a warning when it is held for {0} without a renewal. The setting clusterObserver.locks.warnAfter changes this limit.",
      duration(limits.warnAfter),
    ),
    ...(held?.cools ? [text("A finished job can also keep its lock on purpose, for lockAtLeastFor.")] : []),
  ];
}

/** The time to live of a single-server lock whose value could not be read. */
function timesUnread([observation, ...others]: readonly Observation[]): { ttlMs?: number | null; expiresAt?: number } {
  if (others.length || observation?.reading.state !== "unreadable" || observation.reading.ttl === undefined) return {};
  const { ttl } = observation.reading;
  return ttl === null ? { ttlMs: null } : { ttlMs: ttl, expiresAt: Math.round(observation.at + ttl) };
}

/** The shortest time to live on the masters that have the holder's value. */
function computeExpiry(winners: readonly Observation[]): { ttlMs: number | null; expiresAt?: number } {
  let [min, end]: [number | undefined, number] = [undefined, 0];
  for (const observation of winners) {
    const ttl = heldIn(observation)?.ttl;
    if (typeof ttl !== "number" || (min !== undefined && ttl >= min)) continue;
    [min, end] = [ttl, observation.at + ttl];
  }
  return min === undefined ? { ttlMs: null } : { ttlMs: min, expiresAt: Math.round(end) };
}

/**
 * Plans the possible actions: on the masters of the quorum's holder, or on all masters with a value if nobody has a
 * quorum.
 */
function planLockActions(
  { bytes: name, database, observations }: LockToJudge,
  winners: readonly Observation[],
  history: LockHistory,
): { release?: ReleasePlan; extend?: ExtendPlan } {
  const held = (winners.length ? winners : observations).flatMap((observation) => {
    const reading = heldIn(observation);
    return reading?.act ? [{ master: observation.master, reading, act: reading.act }] : [];
  });
  const [first] = held;
  if (!first) return {};
  const bytes = (names: readonly string[] = []) => names.map(bytesOfBinary);
  const plan = {
    name,
    ...(database === undefined ? {} : { database }),
    at: held.map(({ master, act: { guard } }) => ({ master, guard })),
  };
  const ttl = history.hold?.largestTtl ?? 0;
  const expires = winners.length > 0 && held.every(({ reading }) => reading.ttl !== null);
  return {
    release: { ...plan, remove: bytes(first.act.remove), wake: first.act.wake ?? [] },
    ...(expires && ttl > 0 ? { extend: { ...plan, also: bytes(first.act.also), ttl } } : {}),
  };
}

/** What was read of a lock, as sentences that a person can check with the system's own tool. */
function listReadings(
  { name: bytes, database, observations }: LockToJudge,
  held: HeldLock | undefined,
  quorum: Quorum | undefined,
): readonly Text[] {
  const name = shownToken(bytes);
  const facts: Text[] = [];
  for (const { master: id, reading } of observations) {
    const master = masterName(id, { database });
    if (reading.state === "held") {
      const who = reading.holders.map(({ id, decoded }) => decoded ?? id).join(", ");
      facts.push(
        reading.endsWithSession
          ? text("{0}: {1} is held by {2} until it is released or its session ends.", master, name, who)
          : reading.ttl === null
            ? text("{0}: {1} is held by {2} and has no time to live.", master, name, who)
            : text("{0}: {1} is held by {2} for another {3}.", master, name, who, duration(reading.ttl)),
      );
    } else if (reading.state === "free" && !reading.why) facts.push(text("{0}: {1} does not exist.", master, name));
    else if ("problem" in reading && reading.problem) {
      facts.push(text("Unknown on {0}: {1}", master, reading.problem.why));
    }
  }
  if (held?.fencing !== undefined) facts.push(text("Its fencing token is {0}.", held.fencing));
  if (quorum?.validityMs !== undefined) {
    facts.push(
      text(
        "It is valid for another {0}: the shortest time to live minus 1% and 2 ms for clock drift.",
        duration(quorum.validityMs),
      ),
    );
  }
  return facts;
}

/** One lock to judge: its assumed convention, and what was read on each master. */
export interface LockToJudge {
  /** unique among the cases of a sample: that of the status */
  readonly id: string;
  /** binary text, and the same as bytes */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** undefined: the connection's own */
  readonly database: string | undefined;
  readonly by: Convention;
  readonly confidence: Confidence;
  readonly recognised: Text;
  readonly isLibraryGuess: boolean;
  /** a person or a program has asked for it */
  readonly asked: boolean;
  readonly isWatched: boolean;
  /** A queue lists its job as active. */
  readonly hasActiveJob: boolean;
  /** It must be held, since its job was active before and after it was read. */
  readonly expected: boolean;
  /** of all masters, or of the one that it is on */
  readonly observations: readonly Observation[];
  /** true: the lock spans a quorum of masters; false: the observations are of one master */
  readonly quorum: boolean;
  readonly history: LockHistory | undefined;
  /** asks the `HoldMemory` */
  recall(lock: Pick<LockToJudge, "name" | "database">, token: string, end: number): number | undefined;
  readonly clients: ReadonlyMap<string, readonly LockClient[]>;
}
