import { isFailure, orFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { brokerName, type Cluster } from "./cluster";
import { findDeniedConfigs } from "./metadata";
import { ErrorCode, responseFailure } from "./protocol/errors";
import { type Fields, MalformedError } from "./protocol/schema";

export interface ConfigEntry {
  readonly name: string;
  /** The setting's value. It is absent if the setting is secret or has no value. */
  readonly value?: string;
  /** Where the value was set: for the topic, for the broker, for the cluster, in a file, or by default. */
  readonly source: ConfigSource;
}

export type ConfigSource = "topic" | "broker" | "cluster" | "file" | "default" | "other";

const SOURCES: readonly ConfigSource[] = ["other", "topic", "broker", "cluster", "file", "default"];
export const TOPIC = 2;
const BROKER = 4;

/**
 * Fetches the settings of a topic, sorted by name.
 * @param keys The names of the wanted settings, or null for all.
 */
export async function fetchTopicConfig(
  cluster: Cluster,
  topic: string,
  keys: readonly string[] | null = null,
): Promise<readonly ConfigEntry[]> {
  const response = await cluster.ask("DescribeConfigs", buildRequest(TOPIC, topic, keys));
  return readConfig(response, text("The configuration of the topic {0}", topic));
}

/**
 * Fetches the settings of a topic, sorted by name, each with the broker's description in HTML. Older brokers send no
 * descriptions.
 */
export async function fetchDocumentedConfig(cluster: Cluster, topic: string) {
  const request = { ...buildRequest(TOPIC, topic, null), includeDocumentation: true };
  const response = await cluster.ask("DescribeConfigs", request);
  const entries = readConfig(response, text("The configuration of the topic {0}", topic));
  const configs = response.list("results").flatMap((result) => result.list("configs"));
  const described = new Map(configs.map((config) => [config.string("name"), config.optionalString("documentation")]));
  return entries.map((entry) => ({ ...entry, documentation: described.get(entry.name) }));
}

export interface TopicSetting extends ConfigEntry {
  /** The value that applies if the topic does not set its own. It is absent if the broker does not report it. */
  readonly inherited?: string;
}

/** Fetches the settings of a topic, sorted by name, with the values that a reset would restore. */
export async function fetchTopicSettings(cluster: Cluster, topic: string): Promise<readonly TopicSetting[]> {
  const response = await cluster.ask("DescribeConfigs", { ...buildRequest(TOPIC, topic, null), includeSynonyms: true });
  const entries = readConfig(response, text("The configuration of the topic {0}", topic));
  const configs = response.list("results").flatMap((result) => result.list("configs"));
  const inherited = new Map(configs.map((config) => [config.string("name"), inheritedValue(config)]));
  const needsBroker = entries.some(({ name, source }) => source === "topic" && COARSE_DEFAULTS.has(name));
  const coarse = needsBroker ? await coarseDefaults(cluster) : undefined;
  return entries.map((entry) => ({
    ...entry,
    inherited: entry.source === "topic" ? (inherited.get(entry.name) ?? coarse?.get(entry.name)) : entry.value,
  }));
}

const MS_PER_UNIT: Readonly<Record<string, bigint>> = { hours: 3_600_000n, minutes: 60_000n };

/** The value of a broker setting in the unit of the topic setting. */
function inTopicUnit(name: string, value: string | undefined): string | undefined {
  const factor = MS_PER_UNIT[/\.(hours|minutes)$/.exec(name)?.[1] ?? ""];
  if (value === undefined || !factor || !/^-?\d+$/.test(value)) return value;
  return value.startsWith("-") ? "-1" : String(BigInt(value) * factor);
}

/** The value of the first synonym that the topic has not set. Kafka lists synonyms in the order of precedence. */
const inheritedValue = (config: Fields): string | undefined =>
  config
    .list("synonyms")
    .filter((synonym) => SOURCES[synonym.number("source")] !== "topic")
    .map((synonym) => inTopicUnit(synonym.string("name"), synonym.optionalString("value")))
    .find((value) => value !== undefined);

/** The broker settings behind a topic setting, in the order of precedence. Kafka 4.3 omits these from the synonyms. */
const COARSE_DEFAULTS: ReadonlyMap<string, readonly string[]> = new Map([
  ["retention.ms", ["log.retention.minutes", "log.retention.hours"]],
  ["segment.ms", ["log.roll.hours"]],
  ["segment.jitter.ms", ["log.roll.jitter.hours"]],
]);

/**
 * Reads the values for `COARSE_DEFAULTS` from a broker. Returns undefined if that fails, for example without
 * permission.
 */
async function coarseDefaults(cluster: Cluster): Promise<ReadonlyMap<string, string | undefined> | undefined> {
  const [broker] = cluster.brokers;
  if (broker === undefined) return undefined;
  const keys = [...COARSE_DEFAULTS.values()].flat();
  const config = await fetchBrokerConfig(cluster, broker, keys).catch(orFailure(cluster.signal));
  if (isFailure(config)) return undefined;
  const valueOfKey = (key: string) => inTopicUnit(key, config.find(({ name }) => name === key)?.value);
  return new Map([...COARSE_DEFAULTS].map(([name, own]) => [name, own.map(valueOfKey).find(Boolean)]));
}

/** Fetches some settings of many topics in one request, by topic. Topics whose settings cannot be read are left out. */
export async function fetchTopicConfigs(
  cluster: Cluster,
  topics: readonly string[],
  keys: readonly string[],
): Promise<ReadonlyMap<string, readonly ConfigEntry[]>> {
  const results = await describeTopicConfigs(cluster, topics, keys);
  return new Map(results.filter(({ error }) => !error).map(({ topic, entries }) => [topic, entries]));
}

export interface TopicConfigResult {
  readonly topic: string;
  /** Kafka's error code, which may be `NONE`. */
  readonly error: number;
  readonly entries: readonly ConfigEntry[];
}

/** Fetches some settings of many topics in one request, with the error code of each topic. */
export async function describeTopicConfigs(
  cluster: Cluster,
  topics: readonly string[],
  keys: readonly string[] | null,
): Promise<readonly TopicConfigResult[]> {
  const fields = {
    ...buildRequest(TOPIC, "", keys),
    resources: topics.map((resourceName) => ({ resourceType: TOPIC, resourceName, configurationKeys: keys })),
  };
  const response = await cluster.ask("DescribeConfigs", fields);
  return response.list("results").map((result) => ({
    topic: result.string("resourceName"),
    error: result.number("errorCode"),
    entries: readEntries(result),
  }));
}

/**
 * Returns the results of `describeTopicConfigs` by topic. It does not ask for what would be denied, since a broker logs
 * each denial.
 */
export async function describePermittedConfigs(
  cluster: Cluster,
  topics: readonly string[],
  keys: readonly string[] | null,
): Promise<ReadonlyMap<string, TopicConfigResult>> {
  if (!topics.length) return new Map();
  const denied = await findDeniedConfigs(cluster, topics);
  const permitted = topics.filter((topic) => !denied.has(topic));
  const results = [
    ...(permitted.length ? await describeTopicConfigs(cluster, permitted, keys) : []),
    ...[...denied].map((topic) => ({ topic, error: ErrorCode.TOPIC_AUTHORIZATION_FAILED, entries: [] })),
  ];
  return new Map(results.map((result) => [result.topic, result]));
}

/**
 * Fetches the settings of a broker, sorted by name. Only that broker knows them.
 * @param keys The names of the wanted settings, or null for all.
 */
export async function fetchBrokerConfig(
  cluster: Cluster,
  id: number,
  keys: readonly string[] | null = null,
): Promise<readonly ConfigEntry[]> {
  const response = await cluster.askNode(id, "DescribeConfigs", buildRequest(BROKER, String(id), keys));
  return readConfig(response, text("The configuration of {0}", brokerName(cluster, id)));
}

const buildRequest = (resourceType: number, resourceName: string, configurationKeys: readonly string[] | null) => ({
  resources: [{ resourceType, resourceName, configurationKeys }],
  includeSynonyms: false,
  includeDocumentation: false,
});

function readConfig(response: Fields, what: Text & object): readonly ConfigEntry[] {
  const [result] = response.list("results");
  if (!result) throw new MalformedError("no configuration in the answer");
  const error = result.number("errorCode");
  if (error) throw responseFailure(error, what, result.optionalString("errorMessage"));
  return readEntries(result);
}

const readEntries = (result: Fields): readonly ConfigEntry[] =>
  result
    .list("configs")
    .map((entry) => ({
      name: entry.string("name"),
      value: entry.optionalString("value"),
      source: SOURCES[entry.number("configSource")] ?? "other",
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));

export const POLICY = "cleanup.policy";
