// The table of Kafka's client libraries: how to recognize each, how it behaves by default, and what it calls its settings.
// Causes, remarks and pauses ask this table, and name no client themselves. Each entry names the source of its facts.

/** Kafka's default session timeout: that of Java and librdkafka, and the one that a broker sets in the newer protocols. */
export const DEFAULT_SESSION_MS = 45_000;

/** Whatever is absent is unknown, or does not exist in that library. */
export interface ClientLibrary {
  readonly name?: string;
  /** Where a group without commits starts. */
  readonly startsAt?: "oldest" | "newest";
  /** Whether a record is committed only after its handler has returned, or may be as soon as it is handed out. */
  readonly commits?: "afterHandler" | "onDelivery";
  /**
   * The time within which it usually commits a record that it has delivered. It is given only for a library that commits
   * nothing else. Others also commit the offset at which they start.
   */
  readonly commitDelayMs?: number;
  /**
   * What limits the time of a handler. With "session", the handler holds up the heartbeats. With "none", they go on however
   * long it takes.
   */
  readonly handlerLimit?: "poll" | "session" | "none";
  /** The default of the session timeout. It is given only if that limits the handler. */
  readonly sessionMs?: number;
  /** The default poll timeout of a library that does not send it with its join, so that Kafka cannot record it. */
  readonly unrecordedPollMs?: number;
  /** True if any debugger stops its heartbeats. Otherwise, they go on unless the whole process is held. */
  readonly pauseStopsHeartbeats?: boolean;
  /** True if its plain `close()` does not leave the group. No library leaves as a static member. */
  readonly staysAfterClose?: boolean;
  /** True if no compression codec has to be installed for it. */
  readonly hasAllCodecs?: boolean;
  /** The runtime of its programs. It is absent for librdkafka, which serves many languages, and for Go. */
  readonly runtime?: "node" | "python" | "java";
  readonly settings: ClientSettings;
}

/** Settings and calls, as a program writes them. */
export interface ClientSettings {
  /** Starts a group without commits at the oldest record. */
  readonly earliest?: string;
  /** The session timeout of the classic protocol. In the newer ones, a client that sets it does not start. */
  readonly sessionTimeout?: string;
  /** The longest time between two polls. */
  readonly pollTimeout?: string;
  /** The most records of one poll. */
  readonly pollRecords?: string;
  /** The call with which a handler sends a heartbeat. */
  readonly heartbeat?: string;
  /** The call that leaves the group. */
  readonly leave?: string;
  /** Makes a member notice new partitions, or notice them sooner. */
  readonly discovery?: string;
  /** Keeps a record from being committed on delivery. The handler must then end with `markHandled`. */
  readonly deferCommit?: string;
  readonly markHandled?: string;
}

/** `ConsumerConfig` of kafka-clients 4.3. Spring Kafka uses this client, with its client ID and its settings. */
const JAVA: ClientLibrary = {
  name: "Java",
  startsAt: "newest",
  commits: "afterHandler",
  handlerLimit: "poll",
  hasAllCodecs: true,
  runtime: "java",
  settings: {
    earliest: "auto.offset.reset=earliest",
    sessionTimeout: "session.timeout.ms",
    pollTimeout: "max.poll.interval.ms",
    pollRecords: "max.poll.records",
    leave: "close()",
    discovery: "metadata.max.age.ms",
  },
};

/** `StreamsConfig` and `CloseOptions` of kafka-streams 4.3. */
const KAFKA_STREAMS: ClientLibrary = {
  ...JAVA,
  name: "Kafka Streams",
  startsAt: "oldest",
  staysAfterClose: true,
  settings: { ...JAVA.settings, leave: "close(CloseOptions.groupMembershipOperation(LEAVE_GROUP))" },
};

/** With `group.protocol=streams`, it leaves at every close. */
const KAFKA_STREAMS_PROTOCOL: ClientLibrary = { ...KAFKA_STREAMS, staysAfterClose: false, settings: JAVA.settings };

/** Its `CONFIGURATION.md`. It stores an offset as it hands out the record, and commits it from a native thread. */
const LIBRDKAFKA: ClientLibrary = {
  name: "librdkafka",
  startsAt: "newest",
  commits: "onDelivery",
  commitDelayMs: 6_000,
  handlerLimit: "poll",
  hasAllCodecs: true,
  settings: {
    earliest: "auto.offset.reset=earliest",
    sessionTimeout: "session.timeout.ms",
    pollTimeout: "max.poll.interval.ms",
    leave: "close()",
    discovery: "topic.metadata.refresh.interval.ms",
    deferCommit: "enable.auto.offset.store=false",
    markHandled: "store_offsets()",
  },
};

/** `consumer/group.py` of kafka-python 3.0. Its heartbeats come from a Python thread, which a debugger holds too. */
const KAFKA_PYTHON: ClientLibrary = {
  name: "kafka-python",
  startsAt: "newest",
  commits: "afterHandler",
  handlerLimit: "poll",
  pauseStopsHeartbeats: true,
  runtime: "python",
  settings: {
    earliest: 'auto_offset_reset="earliest"',
    sessionTimeout: "session_timeout_ms",
    pollTimeout: "max_poll_interval_ms",
    pollRecords: "max_poll_records",
    leave: "close()",
    discovery: "metadata_max_age_ms",
  },
};

/**
 * `consumer/group_coordinator.py` of aiokafka 0.15. While the handler awaits, tasks commit the delivered records, send
 * heartbeats, and leave at the poll timeout. A handler that blocks the event loop loses the session instead.
 */
const AIOKAFKA: ClientLibrary = {
  ...KAFKA_PYTHON,
  name: "aiokafka",
  commits: "onDelivery",
  handlerLimit: "session",
  sessionMs: 10_000,
  unrecordedPollMs: 300_000,
  settings: {
    ...KAFKA_PYTHON.settings,
    leave: "stop()",
    deferCommit: "enable_auto_commit=False",
    markHandled: "commit()",
  },
};

/** `consumer/index.js` and `consumer/runner.js` of KafkaJS 2.2. */
const KAFKAJS: ClientLibrary = {
  name: "KafkaJS",
  startsAt: "newest",
  commits: "afterHandler",
  commitDelayMs: 1_000,
  handlerLimit: "session",
  sessionMs: 30_000,
  pauseStopsHeartbeats: true,
  runtime: "node",
  settings: {
    earliest: "fromBeginning: true",
    sessionTimeout: "sessionTimeout",
    heartbeat: "heartbeat()",
    leave: "disconnect()",
  },
};

/** Go's clients send heartbeats from a goroutine, and Delve holds all goroutines. */
const GO = { handlerLimit: "none", pauseStopsHeartbeats: true, hasAllCodecs: true } as const;

/** `pkg/kgo/config.go` of franz-go 1.22. It commits the records of the poll before the last. */
const FRANZ_GO: ClientLibrary = {
  ...GO,
  name: "franz-go",
  startsAt: "oldest",
  commits: "afterHandler",
  settings: {
    earliest: "kgo.ConsumeStartOffset(kgo.NewOffset().AtStart())",
    sessionTimeout: "kgo.SessionTimeout",
    leave: "Close()",
    discovery: "kgo.MetadataMaxAge",
  },
};

/** `reader.go` of kafka-go 0.4. `ReadMessage` commits a record before it returns it. */
const KAFKA_GO: ClientLibrary = {
  ...GO,
  name: "kafka-go",
  startsAt: "oldest",
  commits: "onDelivery",
  settings: {
    earliest: "StartOffset: kafka.FirstOffset",
    sessionTimeout: "SessionTimeout",
    leave: "Close()",
    discovery: "WatchPartitionChanges",
    deferCommit: "FetchMessage()",
    markHandled: "CommitMessages()",
  },
};

/** `config.go` of Sarama 1.62. It commits what the handler has marked. */
const SARAMA: ClientLibrary = {
  ...GO,
  name: "Sarama",
  startsAt: "newest",
  commits: "afterHandler",
  settings: {
    earliest: "Consumer.Offsets.Initial = OffsetOldest",
    sessionTimeout: "Consumer.Group.Session.Timeout",
    leave: "Close()",
    discovery: "Metadata.RefreshFrequency",
  },
};

/** A client that we do not recognize gets the facts of its group, and no setting. */
const UNKNOWN: ClientLibrary = { settings: {} };

const STREAMS_CLIENT_ID = /-StreamThread-\d/;
const KAFKA_GO_CLIENT_ID = /^(.+)@\S* \(github\.com\/segmentio\/kafka-go\)$/;

/** The libraries by their default client IDs. */
const BY_CLIENT_ID: readonly (readonly [RegExp, ClientLibrary])[] = [
  [/^rdkafka$/, LIBRDKAFKA],
  [STREAMS_CLIENT_ID, KAFKA_STREAMS],
  [/^kafkajs$/, KAFKAJS],
  [/^kafka-python-/, KAFKA_PYTHON],
  [/^aiokafka-/, AIOKAFKA],
  [/^kgo$/, FRANZ_GO],
  [/segmentio\/kafka-go/, KAFKA_GO],
  [/^sarama$/, SARAMA],
];

/** KafkaJS' default assignor hands out the leader's topics to all members, whatever they subscribe to. */
const KAFKAJS_ASSIGNOR = "RoundRobinAssigner";

/** The assignors that only one library has. */
const BY_ASSIGNOR = new Map<unknown, ClientLibrary>([
  [KAFKAJS_ASSIGNOR, KAFKAJS],
  ["stream", KAFKA_STREAMS],
]);

/** What a member shows of its library, besides its client ID. */
export interface ClientSigns {
  /** The protocol of its group, such as `classic` or `streams`. */
  readonly groupType?: string;
  readonly assignor?: unknown;
  /** That of a static member, with which Java's default client ID ends instead of a number. */
  readonly instanceId?: string;
  /** See `imitatesJava`. */
  readonly imitatesJava?: boolean;
}

const hasJavaId = (clientId: string, instanceId?: string): boolean =>
  /^consumer-.+-\d+$/.test(clientId) ||
  (Boolean(instanceId) && clientId.startsWith("consumer-") && clientId.endsWith(`-${instanceId}`));

export function identifyLibrary(clientId: string, signs: ClientSigns = {}): ClientLibrary {
  if (signs.groupType === "streams") return KAFKA_STREAMS_PROTOCOL;
  const found = BY_ASSIGNOR.get(signs.assignor) ?? BY_CLIENT_ID.find(([pattern]) => pattern.test(clientId))?.[1];
  return found ?? (hasJavaId(clientId, signs.instanceId) && !signs.imitatesJava ? JAVA : UNKNOWN);
}

/** How a member of a classic group has written its subscription. */
export interface SubscriptionForm {
  readonly version: number;
  /** True if its user data has no bytes, rather than being null. */
  readonly hasEmptyUserData: boolean;
}

/**
 * Whether a client ID only looks like Java's default, `consumer-GROUP-NUMBER`. A Java client with that default writes at
 * least version 1 of a subscription, and null if it has no user data. The clients of Python and librdkafka write no bytes.
 */
export function imitatesJava(
  group: string,
  { clientId, instanceId }: { readonly clientId: string; readonly instanceId?: string },
  form: SubscriptionForm | undefined,
): boolean {
  if (!hasJavaId(clientId, instanceId)) return false;
  return !clientId.startsWith(`consumer-${group}-`) || form?.version === 0 || form?.hasEmptyUserData === true;
}

export const isStreamsClient = (clientId: string): boolean => STREAMS_CLIENT_ID.test(clientId);

/** The name of the library whose assignor this is, if it ignores what the members subscribe to. */
export const findBlindAssignor = (assignor: string | undefined): string | undefined =>
  assignor === KAFKAJS_ASSIGNOR ? KAFKAJS.name : undefined;

/** The default rebalance timeout of Sarama and franz-go. Other clients send their poll timeout in its place. */
const GO_REBALANCE_TIMEOUT_MS = 60_000;

/** Whether a member's rebalance timeout limits the time between its polls. An unrecognized one may be a client of Go. */
export const limitsPolls = ({ handlerLimit }: ClientLibrary, rebalanceTimeoutMs: number): boolean =>
  handlerLimit ? handlerLimit === "poll" : rebalanceTimeoutMs !== GO_REBALANCE_TIMEOUT_MS;

/** kafka-go's default client ID is `program@machine (github.com/segmentio/kafka-go)`, of which the program is kept. */
export const shortenClientId = (clientId: string): string => KAFKA_GO_CLIENT_ID.exec(clientId)?.[1] ?? clientId;
