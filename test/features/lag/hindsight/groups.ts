// The consumer groups of the trial: what each one does, and what must be said about it afterwards.
import type { LagEvent } from "../../../../src/features/lag/past/story";

/** "abort": it aborts the transactions with its commits · "hold": it leaves such a transaction open */
export type Mode = "work" | "hang" | "pause" | "down" | "abort" | "hold";

/** The log is compacted between "earlyEnd" and "trouble". */
export type Phase = "early" | "earlyEnd" | "trouble" | "recovery";

export interface Group {
  readonly id: string;
  readonly client: "java" | "librdkafka" | "kafkajs";
  readonly topic: (typeof TOPICS)[number];
  /** "strict": fails on a malformed record · "too-low": commits a record's own offset · "checkpoints": never joins */
  readonly style: "plain" | "strict" | "transactional" | "too-low" | "checkpoints";
  readonly config: Readonly<Record<string, string>>;
  readonly modes: Readonly<Partial<Record<Phase, Mode>>>;
  readonly outcome: "healthy" | "stuck" | "crashing" | "blocked";
  /** The event that a group which is healthy again must list. */
  readonly event?: LagEvent["kind"];
}

export const TOPICS = ["steady", "seldom", "seldom-txn", "one-busy", "stamped-2020", "open-txn"] as const;
export const CLIENT_ID = "app";

const NEW_PROTOCOL = { "group.protocol": "consumer" };

function group(client: Group["client"], name: string, more: Partial<Group> = {}): Group {
  const id = `${client}-${name}`;
  return { id, client, topic: "steady", style: "plain", config: {}, modes: {}, outcome: "healthy", ...more };
}

function listCommonGroups(client: Group["client"], prefix = "", config: Group["config"] = {}): Group[] {
  return [
    group(client, `${prefix}healthy`, { config }),
    group(client, `${prefix}hangs`, { config, modes: { trouble: "hang" }, outcome: "stuck" }),
    group(client, `${prefix}paused`, { config, modes: { trouble: "pause" }, outcome: "stuck" }),
    group(client, `${prefix}crashes`, { config, style: "strict", outcome: "crashing" }),
    group(client, `${prefix}was-down`, { config, modes: { trouble: "down", recovery: "work" }, event: "outage" }),
  ];
}

export const ROLLING = group("java", "rolling-restart", { event: "restarts" });
export const RESET = group("java", "reset", { event: "reset" });

export const GROUPS: readonly Group[] = [
  ...(["java", "librdkafka", "kafkajs"] as const).flatMap((client) => [
    ...listCommonGroups(client),
    group(client, "seldom", { topic: "seldom" }),
    group(client, "seldom-txn", { topic: "seldom-txn" }),
  ]),
  ...listCommonGroups("java", "new-", NEW_PROTOCOL),
  ROLLING,
  RESET,
  group("java", "was-paused", { modes: { trouble: "pause", recovery: "work" }, event: "stall" }),
  group("java", "stamped-2020", { topic: "stamped-2020" }),
  group("java", "open-txn", { topic: "open-txn", config: { "isolation.level": "read_committed" }, outcome: "blocked" }),
  group("java", "down-before-compaction", { modes: { early: "down", earlyEnd: "work" } }),
  group("librdkafka", "paused-before-compaction", { modes: { early: "pause" }, outcome: "stuck" }),
  group("librdkafka", "new-crashes", { config: NEW_PROTOCOL, style: "strict", outcome: "crashing" }),
  group("librdkafka", "down", { modes: { trouble: "down" }, outcome: "stuck" }),
  group("librdkafka", "txn-commits", { style: "transactional" }),
  group("librdkafka", "txn-aborts", { style: "transactional", modes: { trouble: "abort" }, outcome: "stuck" }),
  group("librdkafka", "txn-holds", { style: "transactional", modes: { trouble: "hold" }, outcome: "stuck" }),
  group("librdkafka", "too-low", { topic: "one-busy", style: "too-low" }),
  group("librdkafka", "checkpoints", { style: "checkpoints" }),
];
