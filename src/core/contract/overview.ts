// What a system shows on the Overview of a profile, and on the page of its server.
import type { Address } from "../address";
import type { Text } from "../text";
import type { Missing } from "./lag";

/** A visible page repeats this call every few seconds, so it leaves no trace and reads no stored value. */
export interface OverviewSource {
  /** A metric that the user may not read has no value, and `missing` says why. */
  sample(signal: AbortSignal): Promise<MetricsSample>;
}

export interface MetricsSample {
  /** What the metrics are of: "8.0.2", "3 brokers". */
  readonly about: readonly Text[];
  /** The one that a card draws, and then the four that operators look at first. */
  readonly metrics: readonly [Metric, Metric, Metric, Metric, Metric];
  /** The uptime of the node that started last. It reveals a restart, even if a counter has passed its old value. */
  readonly uptimeMs?: number;
  readonly topics?: TopicCounters;
  readonly routes?: readonly Route[];
  readonly missing: readonly Missing[];
}

export type Metric = Gauge | Counter | HitRate;

interface MetricName {
  readonly id: string;
  readonly label: Text;
  /** Where the system's own tools show it, and what it leaves out. */
  readonly note: Text;
  /** A few words beside the value, without which it would mislead. */
  readonly caveat?: Text;
}

/** A value that is shown as the server reports it. */
export interface Gauge extends MetricName {
  readonly unit: "count" | "bytes" | "percent" | "ms" | "rate";
  /** Undefined: unknown. Null: there is none, such as the hit rate of an interval without reads. */
  readonly value: bigint | number | null | undefined;
  readonly max?: bigint;
}

/** A total that only grows, and is shown as a rate. */
export interface Counter extends MetricName {
  readonly unit: "counter";
  /** One total for each process or topic. Between samples with different keys, the rate is unknown. */
  readonly totals: Totals;
}

/** Two counters, shown as the percentage of hits among the reads since the previous sample. */
export interface HitRate extends MetricName {
  readonly unit: "hitRate";
  readonly hits: Totals;
  readonly misses: Totals;
}

/** A total is undefined if it is unknown. */
export type Totals = ReadonlyMap<string, bigint | undefined>;

export interface TopicCounters {
  /** The row whose children the topics are. */
  readonly parent: Address;
  /** The records that were ever written, by the name of the topic. */
  readonly written: Totals;
}

/** A way that the broker itself sends messages on. */
export interface Route {
  readonly from: RouteEnd;
  readonly to: RouteEnd;
  readonly isDeadLetter?: boolean;
}

export interface RouteEnd {
  readonly kind: "exchange" | "queue";
  /** Of a queue, its ID in Consumer Lag. */
  readonly name: string;
  readonly address: Address;
}

/** What the page of a server has beside its charts. */
export interface ServerPage {
  /** `hasDocument`: the ID is also the path of a JSON document with the same content. */
  readonly tabs?: readonly { readonly id: string; readonly label: Text; readonly hasDocument?: boolean }[];
  /** Commands that take the connection, without the prefix `clusterObserver.`. */
  readonly buttons?: readonly { readonly command: string; readonly label: Text }[];
}
