import type { Loss } from "../../../../core/contract/edit";
import { NO_LOSS, unknownLoss } from "../../../../core/edit-plan";
import { Failure } from "../../../../core/failure";
import { count, text } from "../../../../core/text";
import { fetchTopicConfig } from "../../client/configs";
import type { KafkaEditContext } from "../context";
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

export interface TopicWrite {
  readonly topic: string;
  readonly compacted: boolean | undefined;
  /** in the order of writing */
  readonly records: readonly { readonly key: Uint8Array | null; readonly value: Uint8Array | null }[];
}

/** In a compacted topic, a record supersedes all earlier ones with its key. */
export function compactionLoss(writes: readonly TopicWrite[]): Loss {
  const affected = writes.filter(({ compacted, records }) => compacted !== false && records.some(({ key }) => key));
  if (!affected.length) return NO_LOSS;
  const lastValues = affected.flatMap(({ records }) => {
    const byKey = new Map<string, Uint8Array | null>();
    for (const { key, value } of records) if (key) byKey.set(Buffer.from(key).toString("latin1"), value);
    return [...byKey.values()];
  });
  const tombstones = lastValues.filter((value) => value === null).length;
  const [replaced, deleted] = [count(lastValues.length - tombstones), count(tombstones)];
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
