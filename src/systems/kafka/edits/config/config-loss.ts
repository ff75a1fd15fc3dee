import type { EditPlan } from "../../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../../core/edits/edit-plan";
import { isFailure, orFailure } from "../../../../core/failure";
import { count, joinSentences, plural, size, type Text, text } from "../../../../core/text";
import type { Topic } from "../../client/metadata";
import { fetchExtents, greater, maxRecordCount } from "../../client/offsets";
import { replicaSizes } from "../../client/storage";
import { formatSetting, parsePolicy } from "../../setting-values";
import type { KafkaEditContext } from "../context";
import { fetchCuts, recordsIn, unreadTexts } from "../records/cuts";
import { topicGroups } from "../topic-groups";

/** The values in effect by name; undefined if unknown. */
export type Config = ReadonlyMap<string, string | undefined>;

/** The settings that decide what another change deletes. */
export const CLEANUP_SETTINGS = ["cleanup.policy", "retention.ms", "retention.bytes", "remote.storage.enable"];

/** Lowering one of these lets compaction delete sooner. */
const COMPACTION_SETTINGS = [
  "delete.retention.ms",
  "max.compaction.lag.ms",
  "min.cleanable.dirty.ratio",
  "min.compaction.lag.ms",
  "segment.bytes",
  "segment.ms",
];

interface Effect {
  readonly what: readonly Text[];
  /** why the amount is unknown */
  readonly unknown?: Text;
  /** True if records that the topic has now are already beyond the new limit. */
  readonly deletesNow?: boolean;
}

/** What Kafka deletes after the setting `name` has changed, and would have kept before. */
export async function configLoss(
  context: KafkaEditContext,
  topic: Topic,
  name: string,
  before: Config,
  after: Config,
): Promise<Pick<EditPlan, "destroys" | "sideLosses">> {
  if (after.get(name) === undefined && [...CLEANUP_SETTINGS, ...COMPACTION_SETTINGS].includes(name))
    return {
      destroys: unknownLoss(text("The default may delete records."), text("The broker does not report the default.")),
    };
  const [was, is] = [readPolicy(before), readPolicy(after)];
  const lowered = (setting: string): bigint | undefined => {
    const [old, limit] = [readRetentionLimit(before, setting), readRetentionLimit(after, setting)];
    return limit !== undefined && (old === undefined || limit < old) ? limit : undefined;
  };
  const [maxAge, maxBytes] = [lowered("retention.ms"), lowered("retention.bytes")];
  const effects: Effect[] = [];
  if (maxAge !== undefined) effects.push(await byAge(context, topic, maxAge));
  if (maxBytes !== undefined) effects.push(await bySize(context, topic, maxBytes, isTiered(after)));
  if (is.compacts && !was.compacts) effects.push(await byCompaction(context, topic));
  if (is.compacts && COMPACTION_SETTINGS.includes(name) && Number(after.get(name)) < Number(before.get(name)))
    effects.push({
      what: [text("Compaction deletes replaced records or tombstones sooner.")],
      unknown: DEPENDS_ON_KEYS,
    });
  if (isTiered(before) && !isTiered(after))
    effects.push({
      what: [text("Kafka deletes the records in remote storage.")],
      unknown: text("Brokers report only the size of local data."),
    });
  const what = effects.flatMap((effect) => effect.what);
  const why = effects.flatMap(({ unknown }) => unknown ?? []);
  const expiry = text("{0} has records beyond the new retention, which Kafka may delete within minutes.", topic.name);
  return {
    destroys: why.length ? unknownLoss(what.reduce(joinSentences), why.reduce(joinSentences)) : knownLoss(...what),
    sideLosses: effects.some(({ deletesNow }) => deletesNow) ? [{ kind: "expiry", what: expiry }] : [],
  };
}

const DEPENDS_ON_KEYS = text("It depends on how often keys repeat.");

export const readPolicy = (config: Config) => parsePolicy(config.get("cleanup.policy") ?? "delete");

const isTiered = (config: Config): boolean => config.get("remote.storage.enable")?.toLowerCase() === "true";

/** A retention limit that is in effect; undefined if there is none. */
function readRetentionLimit(config: Config, setting: string): bigint | undefined {
  const value = config.get(setting) ?? "";
  return readPolicy(config).deletes && /^\d+$/.test(value) ? BigInt(value) : undefined;
}

async function byAge(context: KafkaEditContext, topic: Topic, maxAge: bigint): Promise<Effect> {
  const limit = formatSetting("retention.ms", String(maxAge));
  const rule = text("Kafka will delete records older than {0}.", limit);
  const at = greater(BigInt(Date.now()) - maxAge, 0n);
  const cuts = await context
    .look((cluster) => fetchCuts(cluster, topic, { before: "time", at }))
    .catch(orFailure(context.signal));
  if (isFailure(cuts)) return { what: [rule], unknown: cuts.what };
  const { deleted, stored } = recordsIn(cuts);
  if (!deleted) return { what: [text("Kafka will delete records older than {0}: none yet.", limit)] };
  const amount = text(
    "Kafka will delete records older than {0}: now up to {1} of {2}.",
    limit,
    count(deleted),
    count(stored),
  );
  return { what: [amount, ...unreadTexts(cuts, await topicGroups(context, [topic.name]))], deletesNow: true };
}

async function bySize(context: KafkaEditContext, topic: Topic, maxBytes: bigint, isRemote: boolean): Promise<Effect> {
  const limit = formatSetting("retention.bytes", String(maxBytes));
  const rule = text("Kafka will delete the oldest records of each partition that exceeds {0}.", limit);
  if (isRemote) return { what: [rule], unknown: text("Brokers report only the size of local data.") };
  const sizes = await context.look((cluster) => replicaSizes(cluster, topic));
  let [excess, stored] = [0n, 0n];
  for (const { index, leader } of topic.partitions) {
    const bytes = sizes.get(`${leader}/${index}`);
    if (bytes === undefined) return { what: [rule], unknown: text("The size of some partitions could not be read.") };
    excess += greater(bytes - maxBytes, 0n);
    stored += bytes;
  }
  const amount = excess
    ? text("Already over the limit: {0} of {1}.", size(excess), size(stored))
    : text("No partition exceeds it now.");
  return { what: [joinSentences(rule, amount)], deletesNow: excess > 0n };
}

async function byCompaction(context: KafkaEditContext, topic: Topic): Promise<Effect> {
  const { extent } = await context.look((cluster) => fetchExtents(cluster, [topic]));
  const maxRecords = maxRecordCount(topic.partitions.map(({ index }) => extent(topic.name, index)));
  return {
    what: [
      text("Compaction will delete all but the newest record of each key, and all records without a key."),
      ...(maxRecords ? [plural(maxRecords, "The topic has up to 1 record.", "The topic has up to {0} records.")] : []),
    ],
    unknown: DEPENDS_ON_KEYS,
  };
}
