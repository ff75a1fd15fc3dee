import type { Gap } from "../../../core/contract/coverage";
import type { LoggedRecord, LogPage, LogRange, TransactionEnd } from "../../../core/contract/log-changes";
import { gap } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { fetchUnsortedMetadata, type PartitionName } from "../client/metadata";
import { fetchExtents, greater, lesser, needExtent, partitionText } from "../client/offsets";
import type { Piece, RecordEntry } from "../client/records/log";
import { ReadAhead } from "../client/records/read-ahead";

const PAGE_BYTES = 512 * 1024;

/** Prepares `readPage` for ranges that will be read in this order. Any failure is left to those reads. */
export async function planPages(cluster: Cluster, ranges: readonly LogRange[]): Promise<ReadAhead> {
  const names = [...new Set(ranges.map(({ topic }) => topic))];
  const metadata = ranges.length > 1 ? await fetchUnsortedMetadata(cluster, names).catch(() => undefined) : undefined;
  return new ReadAhead(
    ranges.flatMap(({ topic: name, partition, from }) => {
      const topic = metadata?.topics.get(name);
      return topic?.partitions[partition]?.index === partition ? { topic, partition, offset: from } : [];
    }),
  );
}

/** Reads the beginning of a range. Each offset is a record, a marker, aborted, or part of a gap. */
export function readPage(cluster: Cluster, range: LogRange, readAhead = new ReadAhead([])): Promise<LogPage> {
  const { topic, topicId, partition, from, to } = range;
  const name = { topic, partition };
  return readAhead.withLog(cluster, name, async (log, { id }) => {
    const { leader } = log;
    if (topicId !== undefined && id !== undefined && id !== topicId) throw logChanged(range);
    const piece = await log.read(from, to, PAGE_BYTES);
    if (piece && piece.next > from) return toPage(piece, range);
    const extents = await fetchExtents(cluster, [{ name: topic, partitions: [{ index: partition, leader }] }]);
    const next = lesser(needExtent(extents, name, leader).start, to);
    if (next <= from) throw logChanged(range);
    const why = text("New records of {0} were deleted before they could be read.", topic);
    return { records: [], transactionEnds: [], next, gaps: [skipOffsets(why, next - from)] };
  });
}

function toPage({ entries, next: afterPiece }: Piece, { topic, from, to }: LogRange): LogPage {
  const next = lesser(afterPiece, to);
  const records: LoggedRecord[] = [];
  const transactionEnds: TransactionEnd[] = [];
  const gaps: Gap[] = [];
  let missing = Number(next - from);
  for (const entry of entries) {
    if (entry.is === "unreadable") {
      const offsets = lesser(entry.last + 1n, next) - greater(entry.offset, from);
      gaps.push(skipOffsets(entry.failure.what, offsets));
      missing -= Number(offsets);
      continue;
    }
    missing--;
    if (entry.is === "record") {
      if (entry.outcome !== "aborted") records.push(toRecord(entry));
    } else if (entry.end && entry.producerId !== undefined)
      transactionEnds.push({ offset: entry.offset, producer: entry.producerId, isCommit: entry.end === "commit" });
  }
  if (missing > 0) gaps.push(skipOffsets(text("New records of {0} were removed by compaction.", topic), missing));
  return { records, transactionEnds, next, gaps };
}

const toRecord = ({ record, outcome, transactional, producerId }: RecordEntry): LoggedRecord => ({
  offset: record.offset,
  timestamp: record.timestamp < 0n ? undefined : Number(record.timestamp),
  key: record.key,
  value: record.value,
  headers: record.headers,
  producer: transactional ? producerId : undefined,
  isHeldBack: outcome === "unstable",
});

export const skipOffsets = (why: Text, count: bigint | number): Gap =>
  gap(why, { count: Number(count), unit: "offsets" });

export const logChanged = (range: PartitionName): Failure =>
  new Failure({ code: "notFound", what: text("{0}: its log was truncated or replaced.", partitionText(range)) });
