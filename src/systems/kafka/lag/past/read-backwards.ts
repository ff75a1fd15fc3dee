// Kafka reads only forwards. So a log is read in slices of offsets, from the last slice to the first, and the batches of
// each are reversed. In each round, all partitions may read the same number of bytes: a busy one starves no other.
import { TimeSlice } from "../../../../core/deadline";
import { type Failure, isFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { Cluster } from "../../client/cluster";
import { type FetchResult, fetchLogs } from "../../client/fetch";
import { GROUPS_TOPIC } from "../../client/metadata";
import { greater, lesser } from "../../client/offsets";
import { responseFailure } from "../../client/protocol/errors";
import { decompressedRecords, type RecordBatch, readBatchesBefore } from "../../client/records/batch";
import type { GroupLog } from "./group-log";

/** The size of a commit that is assumed until one has been read. */
const COMMIT_BYTES = 128;
const MIN_FETCH_BYTES = 8 * 1024;
/** The bytes of all partitions in one round. */
const MAX_ROUND_BYTES = 2 * 1024 * 1024;
const MAX_BATCH = { unpacked: 16 * 1024 * 1024 };
const GROWTH = 4;

/** The position of the reading in one partition of `__consumer_offsets`. */
export class LogScan {
  /** "done": older batches are absent or not needed · "unreadable": the next batch is damaged or gone */
  state: "reading" | "done" | "unreadable" = "reading";
  failure?: Failure;
  /** The offset and the size of the next request. */
  offset: bigint;
  bytes: number;
  /** The responses in a row that had no room for the next batch. */
  misses = 0;
  private from: bigint;
  private to: bigint;
  private batches: RecordBatch[] = [];

  constructor(
    readonly log: GroupLog,
    readonly partition: number,
    readonly leader: number,
    private readonly start: bigint,
    end: bigint,
    firstBytes = 0,
  ) {
    this.bytes = toFetchSize(firstBytes);
    this.to = end;
    this.offset = this.from = greater(start, end - BigInt(Math.floor(this.bytes / COMMIT_BYTES)));
    if (start >= end) this.state = "done";
  }

  /** Takes the records of a response. Returns true if they complete the slice. */
  collect(records: Uint8Array, isFirst: boolean, maxBytes: number): boolean {
    // An empty response for the first partition of a request means that no record is left.
    const { batches, next = isFirst ? this.to : this.offset } = readBatchesBefore(records, this.to);
    this.batches = this.batches.concat(batches);
    this.misses = next > this.offset ? 0 : this.misses + 1;
    const rest = this.misses ? Infinity : (records.length * Number(this.to - next)) / Number(next - this.offset);
    this.bytes = this.misses ? Math.min(GROWTH * this.bytes, MAX_ROUND_BYTES) : toFetchSize(Math.min(rest, maxBytes));
    this.offset = next;
    return next >= this.to;
  }

  /** Passes the slice to the log, and chooses the one before it. */
  async advance(maxBytes: number, slice: TimeSlice, signal: AbortSignal): Promise<void> {
    const first = lesser(this.from, this.batches[0]?.firstOffset ?? this.from);
    let size = 1;
    for (let batch = this.batches.pop(); batch; batch = this.batches.pop()) {
      const records = batch.count ? decompressedRecords(batch, MAX_BATCH) : batch.packed;
      this.log.addBatch(batch, records instanceof Promise ? await records : records);
      size += batch.size;
      if (slice.isOver) await slice.next(signal);
    }
    const factor = Math.min(GROWTH, maxBytes / size);
    this.offset = this.from = greater(this.start, first - BigInt(Math.ceil(Number(this.to - first) * factor)));
    this.bytes = toFetchSize((size * Number(first - this.from)) / Number(this.to - first));
    this.to = first;
    if (first > this.start) return;
    this.log.finish();
    this.state = "done";
  }
}

/** A little more than the estimate saves a second request. */
const toFetchSize = (bytes: number): number => Math.max(MIN_FETCH_BYTES, Math.ceil(bytes * 1.03) + 1024);

interface ScanLimits {
  /** The start of the period by a broker's clock. */
  readonly since: number;
  readonly bytes: number;
  /** The part of `bytes` that may be older than `since`. */
  readonly earlierBytes: number;
  readonly ms: number;
}

/**
 * Advances the scans until they are done or a limit is reached. A scan whose broker fails gets that `failure`. Returns
 * true if the bytes are spent.
 */
export async function readBackwards(cluster: Cluster, scans: readonly LogScan[], limits: ScanLimits): Promise<boolean> {
  let { bytes, earlierBytes } = limits;
  const stopAt = performance.now() + limits.ms * 0.8;
  const isEarlier = ({ log }: LogScan) => log.oldestAt <= limits.since;
  const isActive = (scan: LogScan) =>
    scan.state === "reading" && !scan.failure && (earlierBytes > 0 || !isEarlier(scan));
  const byLeader = Map.groupBy(scans, ({ leader }) => leader);

  const take = async (scan: LogScan, result: FetchResult | undefined, isFirst: boolean, signal: AbortSignal) => {
    if (typeof result !== "object") scan.state = "unreadable";
    else if ("error" in result) scan.failure = responseFailure(result.error, text("The topic {0}", GROUPS_TOPIC));
    else {
      const round = Math.min(MAX_ROUND_BYTES, bytes / 2, isEarlier(scan) ? earlierBytes / 2 : bytes);
      const share = Math.max(MIN_FETCH_BYTES, round / Math.max(1, scans.filter(isActive).length));
      if (isEarlier(scan)) earlierBytes -= result.records.length;
      if (!scan.collect(result.records, isFirst, share)) return;
      await scan.advance(share, slice, signal);
      if (!scan.log.needsEarlier(limits.since)) scan.state = "done";
    }
  };
  const slice = new TimeSlice();

  const readLeader = async (leader: number, inner: Cluster) => {
    while (bytes > 0 && performance.now() < stopAt) {
      // The first partition of a request gets its batch, however large that is.
      const active = (byLeader.get(leader) ?? []).filter(isActive).sort((one, other) => other.misses - one.misses);
      if (!active.length) return;
      const positions = active.map(({ partition, offset, bytes }) => ({
        topic: GROUPS_TOPIC,
        partition,
        offset,
        bytes,
      }));
      const size = Math.min(bytes, 2 * MAX_ROUND_BYTES);
      const results = await fetchLogs(inner, leader, positions, { bytes: size, isolation: 0 });
      for (const result of results)
        if (typeof result === "object" && "records" in result) bytes -= result.records.length;
      for (const [index, scan] of active.entries()) {
        await take(scan, results[index], index === 0, inner.signal).catch((error: unknown) => {
          if (isFailure(error)) throw error;
          scan.state = "unreadable";
        });
      }
    }
  };
  const { failures } = await cluster.each(byLeader.keys(), readLeader, () => limits.ms);
  for (const scan of scans) if (scan.state === "reading") scan.failure ??= failures.get(scan.leader);
  return bytes <= 0;
}
