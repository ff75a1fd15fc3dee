import { groupBy } from "../../../core/collections/group-by";
import type { Position, TopKey } from "../../../core/contract/lag";
import type { CallContext } from "../call-context";
import { withLeader } from "../client/metadata";
import { greater } from "../client/offsets";
import { PartitionLog } from "../client/records/log";
import { formatPart } from "./next-record";

const SAMPLE_OFFSETS = 200n;
const SAMPLE_BYTES = 512 * 1024;

export async function findTopKey(
  { cluster, decoder }: CallContext,
  { offset, ...name }: Position,
): Promise<TopKey | undefined> {
  const piece = await withLeader(cluster, name, (leader) =>
    new PartitionLog(cluster, leader, name).read(greater(offset - SAMPLE_OFFSETS, 0n), offset, SAMPLE_BYTES),
  );
  const records = piece?.entries.flatMap((entry) => (entry.is === "record" ? entry.record : [])) ?? [];
  const byKey = groupBy(records, ({ key }) => key && Buffer.from(key).toString("latin1"));
  const [same = []] = [...byKey.values()].sort((one, other) => other.length - one.length);
  const [record] = same;
  if (!record?.key) return undefined;
  const meanings = await decoder.meanings(name.topic, record, cluster.signal);
  return { key: formatPart(record.key, meanings.key), count: same.length, sampled: records.length };
}
