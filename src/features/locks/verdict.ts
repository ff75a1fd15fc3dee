import type { ExtendPlan, ReleasePlan } from "../../core/contract/lock-actions";
import type { LockClient } from "../../core/contract/locks";
import { duration, type Text, text } from "../../core/text";
import { bytesOfBinary, type Convention, type HeldLock, shownToken } from "./convention";
import type { LockHistory } from "./lock-history";
import { atMaster, heldIn, type Observation, withClient } from "./observe";
import type { StateWithRule } from "./rules";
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
  readonly recognised;
  readonly asked;
  readonly state;
  readonly rule;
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

  constructor(
    one: LockToJudge,
    { state, rule }: StateWithRule,
    readonly quorum: Quorum | undefined,
    winners: readonly Observation[],
    history: LockHistory,
  ) {
    const [winner] = winners;
    const held = winner && heldIn(winner);
    this.id = one.id;
    this.name = one.bytes;
    if (one.database !== undefined) this.database = one.database;
    this.convention = { id: one.by.id, title: held?.title ?? one.by.title };
    this.confidence = one.confidence;
    this.recognised = one.recognised;
    this.asked = one.asked;
    this.state = state;
    this.rule = rule;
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
  }

  get evidence(): readonly Text[] {
    return listEvidence({ ...this.#one, rule: this.rule, held: this.#held, quorum: this.quorum });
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
  // Changes are made in the connection's own database only.
  if (database !== undefined) return {};
  const held = (winners.length ? winners : observations).flatMap((observation) => {
    const reading = heldIn(observation);
    return reading?.act ? [{ master: observation.master, reading, act: reading.act }] : [];
  });
  const [first] = held;
  if (!first) return {};
  const bytes = (names: readonly string[] = []) => names.map(bytesOfBinary);
  const plan = { name, at: held.map(({ master, act: { guard } }) => ({ master, guard })) };
  const ttl = history.hold?.largestTtl ?? 0;
  const expires = winners.length > 0 && held.every(({ reading }) => reading.ttl !== null);
  return {
    release: { ...plan, remove: bytes(first.act.remove), wake: first.act.wake ?? [] },
    ...(expires && ttl > 0 ? { extend: { ...plan, also: bytes(first.act.also), ttl } } : {}),
  };
}

interface Known {
  /** binary text */
  readonly name: string;
  readonly rule: Text;
  readonly recognised: Text;
  readonly observations: readonly Observation[];
  readonly held: HeldLock | undefined;
  readonly quorum: Quorum | undefined;
}

/** What is known of a lock, as sentences that a person can check with redis-cli: the rule, how it was recognised, the facts. */
function listEvidence({ name: bytes, rule, recognised, observations, held, quorum }: Known): readonly Text[] {
  const name = shownToken(bytes);
  const facts: Text[] = [rule, recognised];
  for (const { master, reading } of observations) {
    if (reading.state === "held") {
      const who = reading.holders.map(({ id }) => id).join(", ");
      facts.push(
        reading.endsWithSession
          ? text("{0}: {1} is held by {2} until it is released or its session ends.", master, name, who)
          : reading.ttl === null
            ? text("{0}: {1} is held by {2} and has no time to live.", master, name, who)
            : text("{0}: {1} is held by {2} for another {3} ms.", master, name, who, Math.round(reading.ttl)),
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
  return [...facts, ...(held?.facts ?? [])];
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
  /** a person or a program has asked for it */
  readonly asked: boolean;
  /** it should be held: its job is being worked on */
  readonly expected: boolean;
  /** of all masters, or of the one that it is on */
  readonly observations: readonly Observation[];
  /** true: the lock spans a quorum of masters; false: the observations are of one master */
  readonly quorum: boolean;
  readonly history: LockHistory | undefined;
  readonly clients: ReadonlyMap<string, readonly LockClient[]>;
}
