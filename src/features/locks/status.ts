import { text } from "../../core/text";
import type { HeldLock } from "./convention";
import { plainKey } from "./conventions/string-locks";
import { earlier, findCommonAge, findWrittenStart } from "./hold-start";
import { type LockHistory, type Moment, nextHistory } from "./lock-history";
import { heldIn, type Observation, toVote } from "./observe";
import {
  type Count,
  countVotes,
  type HeldFacts,
  type Limits,
  ruleHeld,
  ruleQuorum,
  type StateWithRule,
  warnOfLongHold,
  worse,
} from "./rules";
import type { Sightings } from "./sightings";
import type { LockStatus, Quorum } from "./snapshot";
import { findExemption, type LockToJudge, Verdict } from "./verdict";

interface Judged {
  readonly status: LockStatus;
  readonly history: LockHistory;
}

/** Judges one lock. Without `sightings` it is pure: the same case gives the same status. */
export function judge(one: LockToJudge, limits: Limits, sightings?: Sightings): Judged {
  const { observations } = one;
  const largest =
    one.history?.hold?.largestTtl ?? Math.max(0, ...observations.map((observation) => heldIn(observation)?.ttl ?? 0));
  const count = one.quorum && observations.length > 1 ? countVotes(observations.map(toVote), largest) : undefined;
  const winners = findWinners(observations, count);
  const held = winners[0] && heldIn(winners[0]);
  const moment = buildMoment(one, winners, count);
  const own = nextHistory(one.history, moment);
  const history = sightings && moment.state !== "unknown" ? sightings.follow(one, held, own, limits) : own;
  const ruled = judgeState(one, count, winners, history, limits);
  const quorum = count ? withoutToken(count) : held?.entries && entriesQuorum(held.entries);
  return { status: new Verdict(one, ruled, quorum, winners, history, limits), history };
}

/** The masters that have the holder's value; without a quorum none. */
function findWinners(observations: readonly Observation[], count: Count | undefined): readonly Observation[] {
  if (!count) return observations.filter((observation) => observation.reading.state === "held").slice(0, 1);
  if (count.have < count.need) return [];
  return observations.filter((observation) => heldIn(observation)?.token === count.token);
}

function buildMoment(one: LockToJudge, winners: readonly Observation[], count: Count | undefined): Moment {
  const { observations, history } = one;
  const [winner] = winners;
  const held = winner && heldIn(winner);
  const unsure = count
    ? count.state === "unknown"
    : observations.every((observation) => toVote(observation).is === "unreachable");
  const told = winners.flatMap((observation) => {
    const ttl = heldIn(observation)?.ttl;
    return typeof ttl === "number" ? [{ master: observation.master, ttl, end: observation.at + ttl }] : [];
  });
  const age = findCommonAge(winners);
  const end = told[0]?.end;
  const since = held && !history?.hold && end !== undefined ? one.recall(one, held.token, end) : undefined;
  return {
    at: winner?.at ?? Math.max(...observations.map(({ at }) => at)),
    spread: Math.max(...observations.map(({ spread }) => spread)),
    state: held ? "held" : unsure ? "unknown" : "free",
    holders: held?.holders.map(({ id }) => id) ?? [],
    token: held?.token ?? "",
    names: held?.holders.map(({ id, decoded }) => decoded ?? id).join(", ") ?? "",
    written: winner && held ? held.holders.map((holder) => findWrittenStart(holder, winner.clockOffset)) : [],
    age: since === undefined ? age : earlier({ since, by: "remembered" }, age),
    isReusable: held?.isReusable ?? false,
    told,
    cools: held?.cools ?? false,
    endsWithSession: held?.endsWithSession ?? false,
    ...(held?.origin === undefined ? {} : { origin: held.origin }),
  };
}

function judgeState(
  one: LockToJudge,
  count: Count | undefined,
  winners: readonly Observation[],
  history: LockHistory,
  limits: Limits,
): StateWithRule {
  const { observations, by, expected } = one;
  const blocked = observations.flatMap(({ reading }) => (reading.state === "notLockShaped" ? [reading.why] : []));
  const [why] = blocked;
  if (why && by === plainKey) {
    return { state: "plain", rule: text("It does not appear to be a lock. {0}", why) };
  }
  if (why && observations.length - blocked.length < (count?.need ?? 1)) {
    return {
      state: "notLockShaped",
      rule: text("The name is taken by something that is not a lock, so every attempt to acquire it fails. {0}", why),
    };
  }
  const values = new Set(observations.flatMap((observation) => heldIn(observation)?.token ?? [])).size;
  const byCount = count && ruleQuorum(count, values);
  const [winner] = winners;
  const held = winner && heldIn(winner);
  if (!winner || !held) return byCount ?? ruleFree(observations, expected);
  const ends = winners.flatMap((observation) => heldIn(observation)?.ttl ?? []);
  const facts: HeldFacts = {
    at: winner.at,
    ttl: ends.length ? Math.min(...ends) : null,
    endless: held.endless ?? false,
    endsWithSession: held.endsWithSession ?? false,
    history,
    isReusable: held.isReusable ?? false,
    mayBeHeldLong: () => findExemption(one, held) !== undefined,
  };
  const entries = held.entries && ruleQuorum(entriesQuorum(held.entries), 1 + Math.min(1, held.entries.others));
  const ruled = worse(ruleHeld(facts, limits), byCount ?? entries);
  const warning = warnOfLongHold(ruled.state, facts, limits);
  return warning ? { ...ruled, warning } : ruled;
}

function ruleFree(observations: readonly Observation[], expected: boolean): StateWithRule {
  const away = observations.find(({ reading }) => reading.state === "unreachable" || reading.state === "unreadable");
  if (!away && expected) {
    return {
      state: "stalled",
      rule: text(
        "Its job is active but its lock is gone: the worker has exited or is unresponsive. BullMQ runs the job again once it notices.",
      ),
    };
  }
  if (!away) {
    const [why] = observations.flatMap(({ reading }) => (reading.state === "free" && reading.why) || []);
    return {
      state: "free",
      rule: why ?? text("The key does not exist: the next client to request the lock acquires it."),
    };
  }
  const problem = "problem" in away.reading ? away.reading.problem : undefined;
  return {
    state: "unknown",
    rule: problem ? text("Unknown on {0}: {1}", away.master, problem.why) : text("Unknown on {0}.", away.master),
  };
}

const withoutToken = ({ token: _, ...quorum }: Count): Quorum => quorum;

/** The quorum of a library that counts entries of one server. */
function entriesQuorum({ have, of, others }: NonNullable<HeldLock["entries"]>): Quorum {
  const need = Math.floor(of / 2) + 1;
  const state = have === of ? "whole" : have >= need ? "fragile" : others ? "split" : "residue";
  return { state, have, need, of, unreachable: 0 };
}
