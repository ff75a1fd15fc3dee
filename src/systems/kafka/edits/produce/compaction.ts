import type { Loss } from "../../../../core/contract/edit";
import { NO_LOSS, ONLY_ADDS, unknownLoss } from "../../../../core/edits/edit-plan";
import { Failure } from "../../../../core/failure";
import { count, text } from "../../../../core/text";
import { fetchTopicConfig } from "../../client/configs";
import type { KafkaEditContext } from "../context";
import type { NewRecord } from "./record-batch";
import { optionalRead } from "./topic-sample";

/** Undefined if the topic's configuration cannot be read. */
export async function isCompacted(context: KafkaEditContext, topic: string): Promise<boolean | undefined> {
  const config = await optionalRead(context, topic, (cluster) => fetchTopicConfig(cluster, topic, ["cleanup.policy"]));
  return config?.find(({ name }) => name === "cleanup.policy")?.value?.includes("compact");
}

export const keyRequired = (topic: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("{0} is compacted and rejects records without a key, so nothing was written.", topic),
  });

/** Further keys are not remembered, so each of their records counts. */
const MAX_REMEMBERED_KEYS = 10_000;
const MAX_REMEMBERED_KEY_BYTES = 1_000;

/** Upper limits for the keys that records overwrite and delete. Records are added in the order of writing. */
export class KeyTally {
  replaced = 0;
  deleted = 0;
  private readonly lastEffects = new Map<string, "replaced" | "deleted">();

  add({ key, value }: Pick<NewRecord, "key" | "value">): this {
    if (!key) return this;
    const effect = value ? "replaced" : "deleted";
    this[effect]++;
    if (this.lastEffects.size >= MAX_REMEMBERED_KEYS || key.length > MAX_REMEMBERED_KEY_BYTES) return this;
    const id = Buffer.from(key).toString("latin1");
    const earlier = this.lastEffects.get(id);
    if (earlier) this[earlier]--;
    this.lastEffects.set(id, effect);
    return this;
  }
}

export interface TopicWrite {
  readonly topic: string;
  readonly compacted: boolean | undefined;
  readonly keys: KeyTally;
}

/** In a compacted topic, a record supersedes all earlier ones with its key. */
export function compactionLoss(writes: readonly TopicWrite[]): Loss {
  const affected = writes.filter(({ compacted, keys }) => compacted !== false && keys.replaced + keys.deleted > 0);
  // A tombstone looks as if it deleted something.
  if (!affected.length) return writes.some(({ keys }) => keys.deleted > 0) ? NO_LOSS : ONLY_ADDS;
  const replaced = count(affected.reduce((sum, { keys }) => sum + keys.replaced, 0));
  const deleted = count(affected.reduce((sum, { keys }) => sum + keys.deleted, 0));
  const topics = affected.map(({ topic }) => topic).join(", ");
  return affected.every(({ compacted }) => compacted)
    ? unknownLoss(
        text(
          "Compaction of {0} discards current values: it overwrites up to {1} and deletes up to {2} of them.",
          topics,
          replaced,
          deleted,
        ),
        text("Kafka cannot look up whether a key has a value."),
      )
    : unknownLoss(
        text(
          "If {0} is compacted, current values are discarded: this overwrites up to {1} and deletes up to {2} of them.",
          topics,
          replaced,
          deleted,
        ),
        text("The setting cleanup.policy could not be read."),
      );
}
