// The rules and their severities. A health rule states its own, since that depends on the evidence.
import type { Finding as HealthFinding } from "../../core/contract/health";
import type { VerdictState } from "../lag/snapshot";
import type { LockState, LockStatus } from "../locks/snapshot";

export type Severity = HealthFinding["severity"];

/** Whether something of this severity needs attention, and fails a check. */
export const isProblem = (severity: Severity | undefined): boolean => severity === "error" || severity === "warning";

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
