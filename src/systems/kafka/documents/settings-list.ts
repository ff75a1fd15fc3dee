// The effective settings of one topic or of all, with the partition count and the replication factor among them.
import { type Address, child, root } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { PlaceSettings, Setting, SettingsList } from "../../../core/contract/settings";
import { gap, mergeGaps } from "../../../core/coverage";
import { text } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { describePermittedConfigs, type TopicConfigResult } from "../client/configs";
import { fetchMetadata, isInternal, isRestricted, needTopic, type Topic } from "../client/metadata";
import { ErrorCode, errorName } from "../client/protocol/errors";
import { requireTarget } from "../target";

/** Each topic adds about 2 KB to a response. */
const TOPICS_PER_REQUEST = 1_000;

const HIDDEN = gap(text("Kafka does not list the topics that your user may not describe, so none counts as missing."));
const DENIED = text("Your user lacks the DescribeConfigs permission, so only partitions and replicas were compared.");
const NO_PARTITIONS = text("Kafka did not report the partitions of a topic.");

export async function listSettings(cluster: Cluster, address: Address): Promise<SettingsList> {
  const target = requireTarget(address);
  const named = "topic" in target ? [await needTopic(cluster, target.topic)] : undefined;
  const topics = named ?? (await fetchMetadata(cluster, "all")).topics.filter((topic) => !isInternal(topic));
  const mayLackPlaces = !named && (await isRestricted(cluster));
  const places: PlaceSettings[] = [];
  const gaps: Gap[] = mayLackPlaces ? [HIDDEN] : [];
  for (let at = 0; at < topics.length; at += TOPICS_PER_REQUEST) {
    const some = topics.slice(at, at + TOPICS_PER_REQUEST);
    const names = some.map(({ name }) => name);
    const configs = await describePermittedConfigs(cluster, names, null);
    for (const topic of some) {
      const config = configs.get(topic.name);
      const why = explainMissing(topic, config);
      if (why) gaps.push(gap(why));
      places.push({
        name: topic.name,
        address: child(root(address.profile, address.connection), "topics", topic.name),
        settings: toSettings(topic, config),
        isWhole: !why,
      });
    }
  }
  return { places, mayLackPlaces, gaps: mergeGaps(gaps) };
}

function explainMissing({ partitions }: Topic, config: TopicConfigResult | undefined): Gap["why"] | undefined {
  const error = config?.error ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (error === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return DENIED;
  if (error) return text("The settings of a topic could not be read: {0}.", errorName(error));
  return partitions.length ? undefined : NO_PARTITIONS;
}

function toSettings({ partitions }: Topic, config: TopicConfigResult | undefined): ReadonlyMap<string, Setting> {
  const settings = new Map<string, Setting>();
  if (partitions.length) {
    // A partition that is being moved has further replicas meanwhile.
    const replicas = partitions.reduce((least, one) => Math.min(least, one.replicas.length), Number.POSITIVE_INFINITY);
    settings.set("partitions", { value: partitions.length, isDefault: false });
    settings.set("replication.factor", { value: replicas, isDefault: false });
  }
  for (const { name, value = null, source } of config?.entries ?? [])
    settings.set(name, { value, isDefault: source === "default" });
  return settings;
}
