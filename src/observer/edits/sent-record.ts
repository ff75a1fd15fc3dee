import type { RecordOrigin, SentRecord } from "../../core/contract/edit";
import type { SearchHit } from "../../core/contract/search";

/** The record of a search hit, for sending it again. The hit must have the facts `topic`, `partition` and `offset` */
export function sentRecord({ item, time, outcome }: SearchHit, origin: RecordOrigin): SentRecord {
  const { key, value, headers, facts } = item;
  const topic = String(facts.get("topic"));
  const partition = Number(facts.get("partition"));
  const offset = BigInt(String(facts.get("offset")));
  const name = `${topic}/${partition}@${offset}`;
  return { name, origin, topic, partition, offset, time, outcome, key, value, headers };
}
