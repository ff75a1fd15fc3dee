// The internal topics and the headers of Kafka Connect.

/** The header with the topic that a dead letter comes from. */
export const CONNECT_ORIGIN_HEADER = "__connect.errors.topic";

/** The usual names of the internal topics. They are settings, so only the records tell for certain. */
export const CONNECT_TOPICS = /(^|[._-])connect([._-]cluster)?[._-](configs?|offsets?|status|statuses)$/;

/** How the keys and values of internal records begin. Applications have keys such as `task-7` too. */
const INTERNAL_RECORDS: readonly (readonly [key: RegExp, value: RegExp])[] = [
  // status.storage.topic
  [/^status-(connector|task)-/, /^\{"state":"[A-Z]+","trace":/],
  [/^status-topic-/, /^\{"topic":\{/],
  // config.storage.topic
  [/^(connector|task)-/, /^\{"properties":\{.*"(connector|task)\.class":/s],
  [/^commit-/, /^\{"tasks":\d+\}/],
  [/^tasks-fencing-/, /^\{"task-count":\d+\}/],
  [/^target-state-/, /^\{"state":"(STARTED|PAUSED)"/],
  [/^restart-connector-/, /^\{"(include-tasks|only-failed)":/],
  [/^logger-cluster-/, /^\{"level":"/],
  // offset.storage.topic: the connector's name and its source partition
  [/^\["[^"]+",\{/, /^\{/],
];

/**
 * Whether a record has the state of Connect's workers, which they write again at each rebalance or reconfiguration.
 * @param value undefined if it was not kept; then only the keys of the status topic are distinctive enough
 */
export function isConnectRecord(key: string, value: Uint8Array | undefined): boolean {
  const shape = INTERNAL_RECORDS.find(([start]) => start.test(key))?.[1];
  return shape !== undefined && (value ? shape.test(Buffer.from(value).toString("latin1")) : key.startsWith("status-"));
}

export interface ConnectStatus {
  readonly connector: string;
  /** The number of the task; absent for the connector itself. */
  readonly task?: number;
  /** `RUNNING`, `FAILED`, `UNASSIGNED` and others; absent after a deletion. */
  readonly state?: string;
  readonly trace?: string;
}

export const isStatusKey = (key: string): boolean =>
  key.startsWith("status-task-") || key.startsWith("status-connector-");

/** Reads a record of the status topic; undefined if it is an application's record with a similar key. */
export function parseConnectStatus(key: string, value: Uint8Array | null): ConnectStatus | undefined {
  const [, own, connector = own, task] = /^status-(?:connector-(.+)|task-(.+)-(\d+))$/s.exec(key) ?? [];
  if (connector === undefined || (value && !isConnectRecord(key, value))) return undefined;
  const unit = { connector, task: task === undefined ? undefined : Number(task) };
  if (!value) return unit;
  try {
    const { state, trace } = JSON.parse(Buffer.from(value).toString());
    return { ...unit, state, trace: typeof trace === "string" ? trace : undefined };
  } catch {
    return undefined;
  }
}
