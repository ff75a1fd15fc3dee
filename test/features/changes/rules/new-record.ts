import { child, root } from "../../../../src/core/address";
import type { Change, RecordFacts } from "../../../../src/features/changes/change";

interface RecordOptions extends Partial<Pick<RecordFacts, "partition" | "timestamp" | "key" | "isUncommitted">> {
  readonly topic?: string;
  readonly value?: string | null;
}

/** The change of a record, by default in partition 0 of the topic `orders`. */
export function newRecord(offset: number, options: RecordOptions = {}): Change {
  const { topic = "orders", partition = 0, key, value = `order ${offset}`, timestamp, isUncommitted = false } = options;
  const fingerprint = JSON.stringify([key, value]);
  return {
    address: child(root("p", "kafka"), "topics", topic, `${partition}`, `${offset}`),
    name: { path: topic, member: `${partition}@${offset}` },
    kind: "added",
    after: { type: "record", value: value === null ? undefined : Buffer.from(value), size: value?.length ?? 0 },
    record: {
      topic,
      partition,
      offset: BigInt(offset),
      timestamp,
      key,
      fingerprint,
      isTombstone: value === null,
      isUncommitted,
    },
  };
}
