import type { Address } from "../../core/address";
import type { Balance, Finding, HealthSample, NodeSample } from "../../core/contract/health";
import type { Text } from "../../core/text";

/** The health states, worst first. */
export const HEALTH_STATES = ["unavailable", "degraded", "unknown", "available"] as const;
export type HealthState = (typeof HEALTH_STATES)[number];

/**
 * What is counted if nodes share a machine. "machine": there are several, and each fails with all its nodes ·
 * "node": there is only one, as in development, and its own failure is not counted
 */
export type FailureUnit = "machine" | "node";

/** The verdict on one sample. */
export interface Health extends Pick<HealthSample, "takenAt" | "quorums" | "missing"> {
  readonly state: HealthState;
  /**
   * The state that determines its color, rank and notification. It is worse than `state` if that is unknown but a node
   * is down, or if that is available but a node may have failed.
   */
  readonly level: HealthState;
  /** further failures, in the worst case, after which all data can still be read and written; absent: unknown */
  readonly tolerates?: number;
  /** of `tolerates`; absent: no machine is known to have several nodes */
  readonly failureUnit?: FailureUnit;
  /** ids of the nodes whose failure alone stops some reads or writes */
  readonly critical: readonly string[];
  /** false: further nodes may be critical, since some information is missing */
  readonly isCriticalComplete: boolean;
  /** "Degraded: broker 3 is down; the next failure stops writes to orders" */
  readonly summary: Text;
  /** `summary` for the views, which also names the setup: "single node", "all nodes on one machine" */
  readonly headline: Text;
  /** true: the whole system is known to be one node, so its failure tolerance says nothing */
  readonly isSingleNode: boolean;
  /** true: the system is known to have one node for each role, so every node is critical by design */
  readonly hasOneNodePerRole?: boolean;
  /** true: no sample could be read; `headline` and the only finding both give the cause */
  readonly isUnread?: boolean;
  readonly nodes: readonly NodeHealth[];
  /** the most severe first */
  readonly findings: readonly Finding[];
  /** The number of findings that the user's settings leave out. */
  readonly ignored?: number;
  readonly balance: readonly JudgedBalance[];
}

export interface HealthSnapshot extends Health {
  readonly connection: Address;
  /** the newest first */
  readonly events: readonly HealthEvent[];
}

/** A change between two samples. */
export interface HealthEvent {
  /** when it was noticed, in milliseconds since 1970 */
  readonly at: number;
  readonly text: Text;
  readonly severity: Finding["severity"] | "ok";
}

export interface NodeHealth extends NodeSample {
  /** what stops if this node fails */
  readonly stops: Subjects;
}

export const nodeLabel = ({ alias, id }: NodeSample): string => alias ?? id;

/** The first few subjects of requirements, and their total number, which may be thousands. */
export interface Subjects {
  readonly first: readonly Text[];
  readonly total: number;
}

export interface JudgedBalance extends Balance {
  /** the node that is furthest from the mean, if that is far enough to matter; `factor` is its value over the mean */
  readonly outlier?: { readonly node: string; readonly factor: number };
}
