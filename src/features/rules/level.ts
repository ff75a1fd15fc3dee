import type { Finding as HealthFinding } from "../../core/contract/health";

export type Severity = HealthFinding["severity"];

export type RuleLevel = Severity | "off";

/** The most severe first. */
export const RULE_LEVELS: readonly RuleLevel[] = ["error", "warning", "info", "off"];

/** Whether something of this severity needs attention, and fails a check. */
export const isProblem = (level: RuleLevel | undefined): boolean => level === "error" || level === "warning";

/** A consumer group or a lock. */
export interface Leveled {
  /** The user's level for its problem, if that is not the default. The monitor sets it before it shares a snapshot. */
  level?: RuleLevel;
}

export const countIgnored = (rows: readonly Leveled[]): number => rows.filter(({ level }) => level === "off").length;
