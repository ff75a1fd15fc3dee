// Reduces the snapshots of Consumer Lag and Lock Status to what a row of one line needs.

import type { Missing } from "../../core/contract/lag";
import { missingGap } from "../../core/coverage";
import { type Text, text } from "../../core/text";
import { isCrashLoop } from "../lag/containers/group-containers";
import { countFailedJobs, formatQueueName, jobFigures } from "../lag/job-rows";
import { type GroupLag, getDeadLetters, isHeldByRebalance, isMeasuring, type LagSnapshot } from "../lag/snapshot";
import { listHoldProblems } from "../locks/attach-findings";
import type { HoldRule, LockFinding } from "../locks/recording/snapshot";
import { isExcused, type LockSnapshot, type LockStatus } from "../locks/snapshot";
import { findHoldLevel, findLagLevel, LAG_RULES, LOCK_RULES, listLockRules } from "../rules/catalog";
import { isProblem, type RuleLevel, type Severity } from "../rules/level";

type RuledState = keyof typeof LAG_RULES | keyof typeof LOCK_RULES;
export type TroubleState =
  | RuledState
  | HoldRule
  | "failed"
  | "deadLetters"
  | "exiting"
  | "exited"
  | "malformed"
  | "silent"
  | "rebalancing"
  | "oftenExpires"
  | "awaited"
  | "measuring"
  | "unknown";

/** A group, queue or lock that is not known to be well. */
export interface TroubleFinding {
  /** the ID of its row in the panel */
  readonly id: string;
  readonly state: TroubleState;
  readonly severity: Severity;
  /** how many it counts for; absent: 1 */
  readonly amount?: number;
  /** The milliseconds that a group has been stalled, unless that is only a lower bound. */
  readonly stalledFor?: number;
  /** Set for a bug in the use of locks. `id` is then that of its first lock. */
  readonly bug?: LockFinding;
}

export interface Findings {
  /** the number of groups, queues or locks */
  readonly rows: number;
  /** worst first within a severity */
  readonly findings: readonly TroubleFinding[];
  /** what was not read */
  readonly gaps: readonly Text[];
  /** True: the server's past is being read, which may add findings in a moment. */
  readonly isProvisional?: boolean;
}

const HINTS: readonly TroubleState[] = ["silent", "rebalancing", "exited", "oftenExpires", "awaited"];

/** Whether a state breaks no rule, but is worth a look. */
export const isHint = (state: TroubleState): boolean => HINTS.includes(state);

const isRuled = (state: string): state is RuledState => state in LAG_RULES || state in LOCK_RULES;

const formatMissing = (missing: Missing): Text => missingGap(missing).why;

/** Nothing if the user has lowered or ignored the rule. */
const atLevel = (level: RuleLevel | undefined, finding: Omit<TroubleFinding, "severity">): TroubleFinding[] =>
  level === "error" || level === "warning" ? [{ ...finding, severity: level }] : [];

function judgeGroup(group: GroupLag): TroubleFinding[] {
  const { id } = group.sample;
  const { state, stalledFor, isLowerBound } = group.verdict;
  const level = findLagLevel(group);
  if (getDeadLetters(group)) return atLevel(level, { id, state: "deadLetters" });
  if (isCrashLoop(group) && state !== "DATA_LOSS") return atLevel(level, { id, state: "exiting" });
  if (group.ownAction) return [];
  if (state === "STALLED" && stalledFor && !isLowerBound) return atLevel(level, { id, state, stalledFor });
  if (isRuled(state)) return atLevel(level, { id, state });
  if (group.malformed) return atLevel(level, { id, state: "malformed" });
  if (group.containers?.note?.kind === "exit") return [{ id, state: "exited", severity: "info" }];
  if (state === "SILENT") return [{ id, state: "silent", severity: "info" }];
  if (isHeldByRebalance(group.verdict)) return [{ id, state: "rebalancing", severity: "info" }];
  if (state !== "UNKNOWN") return [];
  return [{ id, state: isMeasuring(group.verdict) ? "measuring" : "unknown", severity: "info" }];
}

function judgeFailedJobs({ sample }: GroupLag): TroubleFinding[] {
  const amount = countFailedJobs(sample);
  return amount ? [{ id: sample.id, state: "failed", severity: "warning", amount }] : [];
}

function judgeLock(lock: LockStatus): TroubleFinding[] {
  if (isExcused(lock)) return [];
  const state = lock.warning ? "heldLong" : lock.state;
  if (isRuled(state)) return atLevel(lock.level ?? listLockRules(lock)[0]?.severity, { id: lock.id, state });
  if (state === "unknown") return [{ id: lock.id, state, severity: "info" }];
  return lock.oftenExpires && !lock.finding ? [{ id: lock.id, state: "oftenExpires", severity: "info" }] : [];
}

const judgeBug = (bug: LockFinding): TroubleFinding => ({
  id: bug.locks[0]?.id ?? "",
  state: bug.rule,
  severity: findHoldLevel(bug) === "error" ? "error" : "warning",
  bug,
});

/** A long wait adds nothing to a problem of the same lock, and is expected while its holder is paused. */
function judgeWaits(
  { locks, awaited = [] }: Pick<LockSnapshot, "locks" | "awaited">,
  found: readonly TroubleFinding[],
): TroubleFinding[] {
  if (!awaited.length) return [];
  const problems = found.filter(({ severity }) => isProblem(severity));
  const explained = new Set(
    [...problems, ...problems.flatMap(({ bug }) => bug?.locks ?? []), ...locks.filter(isExcused)].map(({ id }) => id),
  );
  return awaited.filter(({ id }) => !explained.has(id)).map(({ id }) => ({ id, state: "awaited", severity: "info" }));
}

/** @param hasJobs whether the snapshot's `unchecked` is about job queues, and not about connectors */
export function findInGroups({ groups, missing, unchecked = [], past }: LagSnapshot, hasJobs: boolean): Findings {
  const own = groups.filter(({ sample }) => sample.kind !== "jobs");
  const gaps = [...missing, ...(hasJobs ? [] : unchecked)].map(formatMissing);
  for (const { sample } of own) if (sample.query && sample.problem) gaps.push(sample.problem.why);
  return { rows: own.length, findings: own.flatMap(judgeGroup), gaps, isProvisional: past?.state === "reading" };
}

export function findInJobs({ groups, unchecked = [] }: LagSnapshot): Findings {
  const own = groups.filter(({ sample }) => sample.kind === "jobs");
  const uncounted = own.flatMap(({ sample }) => jobFigures(sample) ?? []).find(({ failed }) => failed === undefined);
  return {
    rows: own.length,
    findings: [...own.flatMap(judgeGroup), ...own.flatMap(judgeFailedJobs)],
    gaps: [
      ...unchecked.map(formatMissing),
      ...(uncounted ? [text("The number of failed jobs in {0} is unknown.", formatQueueName(uncounted))] : []),
    ],
  };
}

export function findInLocks(snapshot: Partial<LockSnapshot> & Pick<LockSnapshot, "locks" | "missing">): Findings {
  const { locks, missing, coverage } = snapshot;
  // The scan of a large keyspace is always under way. After one complete round, it only looks for new locks.
  const isPartial = coverage?.gaps.some(({ state }) => state !== "scanning" || coverage.completeAt === undefined);
  const found = [...listHoldProblems(snapshot).map(judgeBug), ...locks.flatMap(judgeLock)];
  return {
    rows: locks.length,
    findings: [...judgeWaits(snapshot, found), ...found],
    gaps: [...(coverage && isPartial ? [coverage.text] : []), ...missing.map(formatMissing)],
  };
}
