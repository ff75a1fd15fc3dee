// The rules and their severities. A health rule states its own, since that depends on the evidence.

import { type Text, text } from "../../core/text";
import type { GroupLag, VerdictState } from "../lag/snapshot";
import type { LockState, LockStatus } from "../locks/snapshot";
import type { Severity } from "./level";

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
    fix: text("Check whether the consumer fails at the first unread record, or exits before it commits."),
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
  "failed-task": {
    severity: "warning",
    summary: text("failed Connect tasks"),
    fix: text("Correct the connector's configuration or its input, and restart the task."),
    quotesData: true,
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
    fix: text("Write the field as its readers expect it, or update them first."),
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

/** The rules of health, in all systems. A cluster that cannot be read is a gap, which no setting hides. */
export const HEALTH_RULES: readonly string[] = `
  address-unreachable at-min-isr at-quorum broker-unreachable busy-script clients-at-limit clients-near-limit
  cluster-down connected-to-replica connection-limit connections-near-limit connections-rejected corrupt-replicas
  datanodes-full decommissioning disk-alarm evictions failed-name-directory failed-volumes file-descriptors
  file-with-missing-blocks fsync-lock last-replica loading log-dir-offline low-auth-replication low-replication
  low-space maintenance master-down master-is-replica master-suspected member-behind members-not-synced memory-alarm
  memory-allocated memory-near-limit min-isr-capped min-isr-unreachable missing-blocks namenode-not-in-profile
  network-partition no-active-namenode no-automatic-failover no-config-primary no-controller no-primary
  no-promotable-replica no-quorum no-redundancy no-replica-set-config no-write-majority node-down node-gone
  node-in-maintenance node-unreachable not-accepting offsets-topic-impossible out-of-memory outstanding-requests
  partition-offline persistence-failed queue-at-risk queue-down queue-minority queue-no-leader queues-unreplicated
  quorum-impossible quorum-lost read-only reassigning replica-link-down replication-exceeds-nodes resource-alarm
  safe-mode schema-disagreement sentinel-no-quorum several-active-namenodes shared-machine slots-migrating
  slots-unassigned slots-unserved slots-without-replica split-view too-few-datanodes too-few-masters
  too-few-replicas unbalanced-bytes unbalanced-connections unbalanced-keys unbalanced-leaders unbalanced-ownership
  unbalanced-queues unbalanced-slots unbalanced-space under-min-isr under-replicated unidentified-node-down
  user-writes-blocked vhost-down writes-refused`
  .trim()
  .split(/\s+/);

export interface StateRule {
  readonly rule: string;
  readonly severity: Severity;
}

/** Gives each state the ID of its rule: `lag-data-loss`, `lock-held-long`. */
const indexRules = (prefix: string, states: Readonly<Record<string, Severity>>): ReadonlyMap<string, StateRule> =>
  new Map(
    Object.entries(states).map(([state, severity]) => [
      state,
      { rule: `${prefix}-${state.replace(/_|(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase()}`, severity },
    ]),
  );

const lagRules = indexRules("lag", LAG_RULES);
const lockRules = indexRules("lock", LOCK_RULES);

export const RULE_IDS: readonly string[] = [
  ...Object.keys(CHANGE_RULES),
  ...[...lagRules.values(), ...lockRules.values()].map(({ rule }) => rule),
  ...HEALTH_RULES,
];

export const listLagRules = ({ verdict }: GroupLag): readonly StateRule[] => [lagRules.get(verdict.state) ?? []].flat();

export const listLockRules = ({ state, warning }: LockStatus): readonly StateRule[] =>
  (warning ? [state, "heldLong"] : [state]).flatMap((one) => lockRules.get(one) ?? []);
