import { utf8 } from "../../../../core/bytes";
import type { SendTarget, SentRecord } from "../../../../core/contract/edit";
import { Failure, orFailure } from "../../../../core/failure";
import { ORIGIN_HEADERS } from "../../../../core/frameworks/dead-letters";
import { groupBy } from "../../../../core/group-by";
import { type Text, text } from "../../../../core/text";
import type { Topic } from "../../client/metadata";
import type { KafkaEditContext } from "../context";
import { keyPlacer } from "./key-placement";
import type { SampledRecord } from "./topic-sample";

/** Each source partition by ascending offset, and each record once. Partitions are interleaved by time. */
export function inLogOrder(records: readonly SentRecord[]): readonly SentRecord[] {
  const logs = [...groupBy(records, ({ origin }) => origin).values()].flatMap((own) => [
    ...groupBy(own, ({ topic, partition }) => `${topic}/${partition}`).values(),
  ]);
  const ranked = logs.flatMap((log) => {
    log.sort((one, other) => Number(one.offset - other.offset));
    let rank = 0;
    return log
      .filter(({ offset }, at) => offset !== log[at - 1]?.offset)
      .map((record) => {
        // Producers set the timestamps, so they may run backwards within a partition.
        rank = Math.max(rank, record.time ?? 0);
        return { record, rank };
      });
  });
  return ranked.sort((one, other) => one.rank - other.rank).map(({ record }) => record);
}

export function targetTopic(record: SentRecord, target: SendTarget): string {
  if (target.to === "topic") return target.topic;
  const topic = target.to === "own" ? record.topic : deadLetterSource(record).topic;
  if (topic) return topic;
  throw new Failure({
    code: "invalid",
    what: text("No header of {0} identifies its original topic.", record.name),
    fix: text("Choose a topic instead. Known headers are: {0}.", ORIGIN_HEADERS.join(", ")),
  });
}

function deadLetterSource({ headers }: SentRecord): { readonly topic?: string; readonly partition?: number } {
  const header = headers.find(({ key }) => ORIGIN_HEADERS.includes(utf8(key) ?? ""));
  if (!header?.value) return {};
  const name = utf8(header.key)?.replace(/topic$/, "partition");
  const value = Buffer.from(headers.find(({ key }) => utf8(key) === name)?.value ?? []);
  const topic = utf8(header.value);
  // Spring writes four bytes, the others write digits.
  if (/^\d+$/.test(value.toString())) return { topic, partition: Number(value.toString()) };
  return { topic, partition: value.length === 4 ? value.readUInt32BE() : undefined };
}

/** Whether a record was once written to a topic of this name, so that its consumers have seen its like. */
export const comesFrom = (record: SentRecord, topic: string): boolean =>
  record.topic === topic || deadLetterSource(record).topic === topic;

export interface Routes {
  readonly byPartition: ReadonlyMap<number, readonly SentRecord[]>;
  /** how partitions were chosen for records that cannot keep theirs */
  readonly sideEffects: readonly Text[];
}

/** Assigns records to the partitions of a topic, and keeps their order. */
export async function route(
  context: KafkaEditContext,
  topic: Topic,
  records: readonly SentRecord[],
  readSample: () => Promise<readonly SampledRecord[] | undefined>,
): Promise<Routes> {
  const partitions = topic.partitions.length;
  const kept = new Map<SentRecord, number>();
  for (const [origin, own] of groupBy(records, (record) => record.origin)) {
    const known = own.flatMap((record) => {
      const { topic: name, partition } = record.topic === topic.name ? record : deadLetterSource(record);
      return name === topic.name && partition !== undefined && partition < partitions ? [{ record, partition }] : [];
    });
    if (known.length && origin !== context.origin) {
      // In another cluster, the same number holds the same keys only if the topic has as many partitions.
      const atOrigin = await origin.partitionCount(topic.name, context.signal).catch(orFailure(context.signal));
      if (atOrigin !== partitions) continue;
    }
    for (const { record, partition } of known) kept.set(record, partition);
  }
  const needsSample = partitions > 1 && records.some((record) => record.key && !kept.has(record));
  const place = keyPlacer(partitions, needsSample ? await readSample() : []);
  const reasons = new Set<Text>();
  const byPartition = groupBy(records, (record) => {
    const own = kept.get(record);
    if (own !== undefined) return own;
    if (!record.key) return record.partition % partitions;
    const { partition, why } = place(record.key);
    reasons.add(why);
    return partition;
  });
  return { byPartition, sideEffects: [...reasons].map((why) => text("{0}: {1}", topic.name, why)) };
}
