/**
 * The commands of the program with the Kafka clients, one line of JSON each. Each names the Java class that runs it.
 */

interface Named {
  /** the id that `change` and `end` refer to */
  readonly name: string;
}

interface Configured {
  /** of Java's client: `group.id`, `isolation.level`, … */
  readonly config: Readonly<Record<string, string>>;
}

interface Records {
  readonly topic: string;
  readonly count: number;
  readonly partition?: number;
  /** used in turn; default: numbers */
  readonly values?: readonly string[];
  /** of the values; default: text */
  readonly encoding?: "base64";
  /** used in turn; default: none */
  readonly keys?: readonly string[];
  /** milliseconds since 1970: timestamps are spread from then until now */
  readonly since?: number;
}

export interface Place {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** A member of a classic group or of one by KIP-848: Consuming.java */
export interface Consume extends Named, Configured {
  readonly do: "consume";
  readonly topics: readonly string[];
  /** true: assigns itself partition 0 of each topic, and commits without joining the group */
  readonly assign?: boolean;
  /** records per second; default: unlimited */
  readonly rate?: number;
  /** number of polls after which it stops committing; default: never */
  readonly commits?: number;
  /** false: a member that is busy with one record */
  readonly polling?: boolean;
  /** milliseconds of one poll (500) */
  readonly poll?: number;
  /** starts again at the beginning after the last record */
  readonly restart?: boolean;
  /** milliseconds that it takes to give partitions back */
  readonly revoke?: number;
  /** whether to wait for its partitions before answering (true) */
  readonly wait?: boolean;
}

export interface ChangeConsumer extends Named, Pick<Consume, "rate" | "commits" | "polling"> {
  readonly do: "change";
  /** continues from these offsets and commits them */
  readonly seek?: readonly Place[];
  /** true: it keeps polling, but fetches nothing */
  readonly paused?: boolean;
}

/** A consumer that fails on a record that is no JSON, and is restarted: Crashing.java */
export interface Crash extends Named, Configured {
  readonly do: "crash";
  readonly topic: string;
  /** milliseconds before each restart */
  readonly backoff: number;
}

/** A producer with an open transaction: Transacting.java */
export interface Transact extends Named, Configured, Records {
  readonly do: "transact";
}

export interface End extends Named {
  readonly do: "end";
  /** false: it disappears without leaving its group */
  readonly leave?: boolean;
  /** how the transaction ends ("abort") */
  readonly outcome?: "commit" | "abort";
}

/** Commits or aborts a transaction and opens the next one. */
export interface ChangeTransaction extends Named, Pick<End, "outcome"> {
  readonly do: "change";
}

/** Sharing.java and Streaming.java: they process `most` records and then stop. */
export interface Work extends Named, Configured {
  readonly do: "share" | "streams";
  readonly topics: readonly string[];
  /** absent: all */
  readonly most?: number;
}

/** Feeds.java */
export interface Fill extends Records {
  readonly do: "fill";
}

/** Feeds.java */
export interface Feed extends Named, Omit<Records, "count" | "since" | "partition"> {
  readonly do: "feed";
  /** records per second over all partitions */
  readonly rate: number;
  /** number of partitions, written in turn (1) */
  readonly partitions?: number;
  /** milliseconds between writes (500) */
  readonly every?: number;
}

/** Stops a feed. */
export interface Dry extends Named {
  readonly do: "dry";
}

export type Command = Consume | ChangeConsumer | Crash | Transact | ChangeTransaction | End | Work | Fill | Feed | Dry;
