// The rules and their severities. A health rule states its own, since that depends on the evidence.

import type { Finding as HealthFinding } from "../../core/contract/health";
import { type Text, text } from "../../core/text";
import type { VerdictState } from "../lag/snapshot";
import type { LockState, LockStatus } from "../locks/snapshot";

export type Severity = HealthFinding["severity"];

/** Whether something of this severity needs attention, and fails a check. */
export const isProblem = (severity: Severity | undefined): boolean => severity === "error" || severity === "warning";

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
    summary: text("unread Kafka records"),
    fix: text("Check whether the consumer fails at the first unread record, or exits before it commits."),
    quotesData: false,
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

export const findLagSeverity = (state: VerdictState) => (LAG_RULES as Problems<VerdictState>)[state];

export const findLockSeverity = ({ state, warning }: Pick<LockStatus, "state" | "warning">) =>
  (LOCK_RULES as Problems<LockState>)[state] ?? (warning && LOCK_RULES.heldLong);
