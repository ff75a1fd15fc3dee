// The rules, with their summaries and severities. A health rule states its own severity, since that depends on the evidence.

import { type Text, text } from "../../core/text";
import { isCrashLoop } from "../lag/containers/group-containers";
import type { GroupLag, VerdictState } from "../lag/snapshot";
import type { HoldRule, LockFinding } from "../locks/recording/snapshot";
import type { LockState, LockStatus } from "../locks/snapshot";
import { HEALTH_RULES } from "./health-rules";
import type { RuleLevel, Severity } from "./level";

interface ChangeRule {
  /** The default, which the user's settings can change. */
  readonly severity: Severity;
  /** What the rule looks for, as an item of a list. */
  readonly summary: Text;
  readonly fix: Text;
  /** Whether its sentence has stored data, beside the names of items and formats. */
  readonly quotesData: boolean;
}

export const CHANGE_RULES = {
  "lock-left": {
    severity: "warning",
    summary: text("forgotten locks"),
    fix: text("Release the lock on every path, also after an error or an early return."),
    quotesData: false,
  },
  "no-expiry": {
    severity: "warning",
    summary: text("missing expiry"),
    fix: text("Set the time to live with each write. In Redis, a plain SET removes it."),
    quotesData: false,
  },
  "similar-name": {
    severity: "warning",
    summary: text("misspelled names"),
    fix: text("Correct the name in the code, and delete what was written under it."),
    quotesData: false,
  },
  "duplicate-record": {
    severity: "warning",
    summary: text("duplicate records"),
    fix: text("Look for a retry or a second code path that sends the record again."),
    quotesData: true,
  },
  undecodable: {
    severity: "warning",
    summary: text("malformed strings and records"),
    fix: text("Write the value with the serializer that its readers expect."),
    quotesData: false,
  },
  unconsumed: {
    severity: "warning",
    summary: text("unread messages"),
    fix: text(
      "Check that a consumer reads from there, and whether it fails on one of the unread messages or exits before it commits.",
    ),
    quotesData: false,
  },
  unacknowledged: {
    severity: "warning",
    summary: text("unacknowledged messages"),
    fix: text("Acknowledge each message after it is handled, and move one that keeps failing to a dead-letter queue."),
    quotesData: false,
  },
  "commit-short": {
    severity: "warning",
    summary: text("commits that end one short"),
    fix: text("Commit the offset of the next record: that of the last handled one plus 1."),
    quotesData: false,
  },
  unrouted: {
    severity: "warning",
    summary: text("messages that reached no queue"),
    fix: text("Compare the routing key with the bindings, and bind the queue before the first message."),
    quotesData: false,
  },
  "dead-letter": {
    severity: "warning",
    summary: text("dead letters"),
    fix: text("Correct the cause of the error, and then send the message again."),
    quotesData: true,
  },
  "failed-job": {
    severity: "warning",
    summary: text("failed jobs"),
    fix: text("Correct the cause of the error, and then retry the job."),
    quotesData: true,
  },
  "unserved-queue": {
    severity: "warning",
    summary: text("jobs in a queue without a worker"),
    fix: text("Send the jobs to a queue that a worker serves, or add this queue to a worker."),
    quotesData: true,
  },
  "abandoned-job": {
    severity: "warning",
    summary: text("workers that ended inside a job"),
    fix: text("Find out why the worker ended, and let it finish its jobs before the process exits."),
    quotesData: true,
  },
  "failed-task": {
    severity: "warning",
    summary: text("failed Connect tasks"),
    fix: text("Correct the connector's configuration or its input, and restart the task."),
    quotesData: true,
  },
  "open-transaction": {
    severity: "warning",
    summary: text("transactions that were left open"),
    fix: text(
      "Commit or abort on every path. Until its timeout, the transaction blocks consumers that read only committed records.",
    ),
    quotesData: false,
  },
  "unfinished-output": {
    severity: "warning",
    summary: text("half-written output"),
    fix: text("Find out why the writer stopped, and run it again before anything reads the output."),
    quotesData: false,
  },
  "overwritten-file": {
    severity: "warning",
    summary: text("files overwritten instead of appended to"),
    fix: text("Open the file for appending, or write each run to a file of its own."),
    quotesData: false,
  },
  "changed-shape": {
    severity: "warning",
    summary: text("fields that changed their type or vanished"),
    fix: text(
      "Write the field as its readers expect it. To keep the other fields of an item, update it instead of replacing it.",
    ),
    quotesData: true,
  },
  "missing-value": {
    severity: "warning",
    summary: text("undefined in names and values"),
    fix: text("Look for a misspelled or absent field where the name or value is built."),
    quotesData: true,
  },
  "wrong-unit": {
    severity: "warning",
    summary: text("wrong units of time"),
    fix: text("Check whether the call expects seconds or milliseconds."),
    quotesData: true,
  },
} as const satisfies Record<string, ChangeRule>;

type Problems<State extends string> = Readonly<Partial<Record<State, Exclude<Severity, "info">>>>;

/** The verdicts of consumer groups that are problems. */
export const LAG_RULES = {
  DATA_LOSS: "error",
  STOPPED: "error",
  STALLED: "error",
  TXN_BLOCKED: "warning",
  FALLING_BEHIND: "warning",
  REWOUND: "warning",
} as const satisfies Problems<VerdictState>;

const LAG_SUMMARIES: Readonly<Record<keyof typeof LAG_RULES, Text>> = {
  DATA_LOSS: text("records deleted before they were read"),
  STOPPED: text("waiting records without a consumer"),
  STALLED: text("consumers that make no progress"),
  TXN_BLOCKED: text("consumers blocked by an open transaction"),
  FALLING_BEHIND: text("lag that grows or stays high"),
  REWOUND: text("committed offsets that moved backwards"),
};

/** The states of locks that are problems. A lock that is held long keeps its state, and has a `warning`. */
export const LOCK_RULES = {
  split: "error",
  notLockShaped: "error",
  leaked: "error",
  stuck: "warning",
  stalled: "warning",
  fragile: "warning",
  residue: "warning",
  heldLong: "warning",
} as const satisfies Problems<LockState | "heldLong">;

const LOCK_SUMMARIES: Readonly<Record<keyof typeof LOCK_RULES, Text>> = {
  split: text("locks split between holders without a quorum"),
  notLockShaped: text("other data under the name of a lock"),
  leaked: text("locks without a time to live"),
  stuck: text("locks renewed for too long"),
  stalled: text("active jobs without their lock"),
  fragile: text("locks with a quorum, but not on every master"),
  residue: text("locks left on a minority of masters"),
  heldLong: text("locks held for too long"),
};

/** The bugs in the use of locks, which the state of one lock does not show. */
const HOLD_SUMMARIES: Readonly<Record<HoldRule, Text>> = {
  "lock-expired-in-use": text("locks that expired while in use"),
  "lock-released-by-other": text("locks released by another client"),
  "lock-deadlock": text("holders that wait for each other"),
  "lock-not-released": text("locks that are not released while others wait"),
  "lock-unsafe": text("locks that are acquired in an unsafe way"),
};

export const HOLD_RULE_IDS: readonly string[] = Object.keys(HOLD_SUMMARIES);

/** The default severity, which is lower for a bug that is only probable. */
export const findHoldSeverity = ({ doubt }: LockFinding): Severity => (doubt ? "warning" : "error");

export const findHoldLevel = (finding: LockFinding): RuleLevel => finding.level ?? findHoldSeverity(finding);

export interface StateRule {
  readonly rule: string;
  readonly severity: Severity;
}

/** The ID of the rule for a state: `lag-data-loss`, `lock-held-long`. */
const toRuleId = (prefix: string, state: string): string =>
  `${prefix}-${state.replace(/_|(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase()}`;

const indexRules = (prefix: string, states: Readonly<Record<string, Severity>>): ReadonlyMap<string, StateRule> =>
  new Map(Object.entries(states).map(([state, severity]) => [state, { rule: toRuleId(prefix, state), severity }]));

const lagRules = indexRules("lag", LAG_RULES);
const lockRules = indexRules("lock", LOCK_RULES);

export const LAG_RULE_IDS: readonly string[] = [...lagRules.values()].map(({ rule }) => rule);
export const LOCK_RULE_IDS: readonly string[] = [...lockRules.values()].map(({ rule }) => rule);

/** What each rule looks for, by its ID. */
export const RULE_SUMMARIES: readonly (readonly [rule: string, summary: Text])[] = [
  ...Object.entries(CHANGE_RULES).map(([rule, { summary }]) => [rule, summary] as const),
  ...Object.entries(LAG_SUMMARIES).map(([state, summary]) => [toRuleId("lag", state), summary] as const),
  ...Object.entries(LOCK_SUMMARIES).map(([state, summary]) => [toRuleId("lock", state), summary] as const),
  ...Object.entries(HOLD_SUMMARIES),
  ...Object.entries(HEALTH_RULES),
];

export const RULE_IDS: readonly string[] = RULE_SUMMARIES.map(([rule]) => rule);

/**
 * The rule that a group breaks, if any. Two facts show a stall before its verdict can: a container that keeps exiting, and a
 * malformed record at which the group stands. The record is only a warning, since the consumer may yet get past it.
 */
export function listLagRules(group: Pick<GroupLag, "verdict" | "containers" | "malformed">): readonly StateRule[] {
  const own = lagRules.get(group.verdict.state);
  const rule = toRuleId("lag", "STALLED");
  if (own?.severity !== "error" && isCrashLoop(group)) return [{ rule, severity: LAG_RULES.STALLED }];
  return own ? [own] : group.malformed ? [{ rule, severity: "warning" }] : [];
}

/** How serious a group's problem is, after the user's settings. It is undefined if the group has none. */
export const findLagLevel = (group: GroupLag): RuleLevel | undefined => group.level ?? listLagRules(group)[0]?.severity;

export const listLockRules = ({ state, warning }: LockStatus): readonly StateRule[] =>
  (warning ? [state, "heldLong"] : [state]).flatMap((one) => lockRules.get(one) ?? []);
