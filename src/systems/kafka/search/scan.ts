// Searches a topic in steps. A step searches each partition up to its next match, and merges the matches by time. The
// batches that are left stay in the session, under the cursor.
//
// Two shortcuts avoid decoding: record-prefilter.ts rules out records by their bytes and a few fields, with
// decoders/schemas/skim/ for registry schemas, and observer/operations/record-lines.ts prints records from their bytes.
// shortcuts.test.ts compares both with full decoding.

import { getOrCreate } from "../../../core/collections/group-by";
import { pause } from "../../../core/deadline";
import type { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { DelayFailure, notDelivered } from "../client/delays";
import { type FetchResult, fetchLogs } from "../client/fetch";
import { EARLIEST, fetchLocalStart, lesser, listOffsets, partitionText } from "../client/offsets";
import { ErrorCode, responseFailure } from "../client/protocol/errors";
import type { RecordBatch } from "../client/records/batch";
import { type Backlog, BacklogMemory, type Backlogs, identifyRange } from "./backlog";
import { BatchOpener } from "./batch-opener";
import { type Hit, MAX_ORDERED_PARTITIONS, mergeHits } from "./hits";
import type { RecordReader } from "./item";
import { PartitionSearch, type SearchCriteria, type StepContext } from "./partition-search";
import { isLeft, type SearchRange } from "./ranges";
import { RecordPrefilter } from "./record-prefilter";
import { Skips } from "./skips";
import { type Chunk, PartitionWindows } from "./window";

/** milliseconds per step; it ends earlier if something is found, so that this is shown soon */
const STEP = 1_000;
/** additional milliseconds per partition, since reading and writing the cursor takes longer */
const STEP_OF_PARTITION = 0.1;
const MAX_THROTTLE_WAIT_MS = 50;
/** bytes per request: for all brokers together, and the most and the least for each */
const ALL_BYTES = 32 * 1024 * 1024;
const [MIN_BYTES, MAX_BYTES] = [1024 * 1024, 8 * 1024 * 1024];
/** For slow connections: a request should take this share of the timeout, but has at least this size. */
const PART_OF_TIMEOUT = 0.1;
const SLOW_BYTES = 128 * 1024;
/** Small batches share one reading of the clock for so many bytes. */
const UNTIMED_BYTES = 4 * 1024;
/** number of partitions per request */
const MAX_PARTITIONS = 500;
/** estimated size of a record, for partitions with few of them */
const RECORD_BYTES = 512n;
/** While so much waits to be searched, no further response is requested, and no further batch is decompressed. */
const MAX_BACKLOG_BYTES = { fetched: 48 * 1024 * 1024, open: 32 * 1024 * 1024 } as const;

export interface ScanOptions extends SearchCriteria {
  readonly limit: number;
  /** the `pace` of the last step */
  readonly pace?: number;
  /** what the last step has left */
  readonly backlogs?: Backlogs;
}

/** One step of a search. Reads from all leaders in parallel, and updates the ranges. */
export class Scan implements StepContext {
  readonly memory = new BacklogMemory();
  readonly skips = new Skips();
  /** whether a quota has slowed this step down */
  isThrottled = false;
  records = 0;
  bytes = 0;
  private readonly begin = performance.now();
  /** bytes per request to a broker, adjusted to the speed of the answers */
  pace: number;
  private share = MAX_BYTES;
  private maxStepMs = STEP;
  private readonly searches = new Map<SearchRange, PartitionSearch>();
  private hasHits = false;
  private searchedBytes = 0;
  /** So many bytes are searched in any case, at first so that the first page does not depend on the machine's speed. */
  private untimedBytes = MAX_BYTES;

  constructor(
    private readonly cluster: Cluster,
    readonly reader: RecordReader,
    readonly criteria: ScanOptions,
  ) {
    this.pace = criteria.pace ?? MAX_BYTES;
  }

  /** Searches each partition up to its first match, and then merges the matches in what was fetched. */
  async run(ranges: readonly SearchRange[]): Promise<readonly Hit[]> {
    const { sink, limit, isNewest } = this.criteria;
    this.maxStepMs = Math.min(STEP + ranges.length * STEP_OF_PARTITION, this.cluster.timeout / 4);
    const leaders = Map.groupBy(ranges, ({ leader }) => leader ?? -1);
    this.share = Math.max(MIN_BYTES, Math.min(MAX_BYTES, Math.floor(ALL_BYTES / leaders.size)));
    // A count takes longer to process a response than to fetch the next, and needs the memory for its groups.
    if (sink) this.share = MIN_BYTES;
    this.pace = Math.min(this.pace, this.share);
    for (const own of leaders.values()) this.createSearches(own);
    await Promise.all([...leaders].map(([leader, own]) => this.readLeader(leader, own)));
    return mergeHits(ranges.map(this.getSearch), limit, isNewest);
  }

  /** What the next step need not fetch; undefined if there is nothing. */
  listBacklogs(): Backlogs | undefined {
    const left = [...this.searches.values()].filter(({ backlog, hasMore }) => backlog.chunks.length && hasMore);
    return left.length ? new Map(left.map(({ range, backlog }) => [identifyRange(range), backlog])) : undefined;
  }

  admit({ size, count, control, codec }: RecordBatch): boolean {
    if (this.memory.open > MAX_BACKLOG_BYTES.open) return false;
    if (this.searchedBytes > this.untimedBytes) {
      if (this.isLate) return false;
      if (codec === "none") this.untimedBytes = this.searchedBytes + UNTIMED_BYTES;
    }
    this.searchedBytes += size;
    if (!control) this.records += count;
    return true;
  }

  private get isLate(): boolean {
    return performance.now() - this.begin > this.maxStepMs;
  }

  private readonly getSearch = (range: SearchRange) => this.searches.get(range) as PartitionSearch;

  /** @param ranges of one leader, which are searched one at a time and can therefore share their buffers */
  private createSearches(ranges: readonly SearchRange[]): void {
    const { filter, sink, backlogs } = this.criteria;
    const opener = new BatchOpener(this.cluster.signal);
    const prefilters = new Map<string, RecordPrefilter>();
    for (const range of ranges) {
      const { topic } = range;
      const left = backlogs?.get(identifyRange(range));
      const backlog: Backlog = left?.chunks.every(({ expiresAt }) => expiresAt > this.begin)
        ? left
        : { chunks: [], opened: 0, open: undefined };
      const getPrefilter = () =>
        getOrCreate(prefilters, topic, () => new RecordPrefilter(topic, this.reader, filter, sink));
      this.searches.set(range, new PartitionSearch(range, backlog, this, opener, getPrefilter));
    }
  }

  private async findHead(search: PartitionSearch): Promise<void> {
    await search.findHead();
    if (search.head) this.hasHits = true;
  }

  private async readLeader(leader: number, ranges: readonly SearchRange[]): Promise<void> {
    // A merge needs a window of each partition.
    const maxBytes = Math.min(this.pace, Math.max(MIN_BYTES, Math.floor(ALL_BYTES / 2 / this.searches.size)));
    const all: PartitionWindows[] = [];
    for (const search of ranges.map(this.getSearch)) {
      const { chunks } = search.backlog;
      if (chunks.length) await this.findHead(search);
      if (!chunks.length) all.push(new PartitionWindows(search.range, this.criteria.isNewest, maxBytes));
    }
    try {
      await this.readWindows(leader, all);
    } finally {
      for (const windows of all) windows.leave();
    }
  }

  private async readWindows(leader: number, all: readonly PartitionWindows[]): Promise<void> {
    let queue = all;
    // Any partition may have the next records, so a merge needs each of them, even if that takes several requests.
    const unasked = new Set(this.searches.size <= MAX_ORDERED_PARTITIONS ? all : []);
    const ask = (isFirst = false): Promise<readonly Chunk[]> | undefined => {
      if (this.memory.fetched > MAX_BACKLOG_BYTES.fetched || (this.isLate && !isFirst)) return undefined;
      // Each broker is asked once in any case, since it may have the newest records. An unfinished window would be lost.
      const isWanted = isFirst || !this.hasHits;
      queue = queue.filter(
        (one) => !one.isDone && canRead(one.range) && (isWanted || one.isUnfinished || unasked.has(one)),
      );
      const picked = this.pick(queue);
      if (!picked.length) return undefined;
      const asked = new Set(picked);
      for (const windows of picked) unasked.delete(windows);
      queue = [...queue.filter((windows) => !asked.has(windows)), ...picked];
      const chunks = this.ask(leader, picked, (unfinished) => {
        queue = [...new Set([...unfinished, ...queue])];
      });
      // A failure is handled when the chunks are awaited, after the current ones were searched.
      chunks.catch(() => {});
      return chunks;
    };
    for (let next = ask(true), isFirst = true; next; isFirst = false) {
      const chunks = await next;
      // Requests the next chunks while these are being searched, unless the first page may have to wait for them.
      next = isFirst ? undefined : ask();
      for (const chunk of chunks) {
        const search = this.getSearch(chunk.range);
        search.add(chunk);
        await this.findHead(search);
      }
      next ??= ask();
    }
  }

  /**
   * The partitions of the next request, enough to fill an answer. Records before and after the last stable offset need
   * separate requests.
   */
  private pick(queue: readonly PartitionWindows[]): readonly PartitionWindows[] {
    const picked: PartitionWindows[] = [];
    let bytes = 0;
    for (const windows of queue) {
      if (picked.length >= MAX_PARTITIONS || bytes >= this.pace) break;
      if (windows.isolation !== queue[0]?.isolation) continue;
      const { low, high } = windows.range;
      bytes += Number(lesser(BigInt(windows.bytes), (high - low) * RECORD_BYTES));
      if (bytes <= this.pace || !picked.length) picked.push(windows);
    }
    return picked;
  }

  private async ask(
    leader: number,
    picked: readonly PartitionWindows[],
    again: (unfinished: readonly PartitionWindows[]) => void,
  ): Promise<readonly Chunk[]> {
    const positions = picked.map(({ range: { topic, partition }, offset, bytes }) => ({
      topic,
      partition,
      offset,
      bytes,
    }));
    const bytes = Math.max(...picked.map((windows) => windows.bytes));
    const limits = { bytes, allBytes: this.pace, isolation: picked[0]?.isolation ?? 1 };
    const begin = performance.now();
    const { responses, failures } = await this.cluster.each([leader], (id, inner) =>
      fetchLogs(inner, id, positions, limits),
    );
    const failure = failures.get(leader);
    if (failure instanceof DelayFailure) this.pace = SLOW_BYTES;
    else this.adapt(limits.allBytes, performance.now() - begin);
    this.isThrottled ||= this.cluster.getThrottle(leader).until > begin;
    if (failure) await this.handleFailure(leader, picked, failure);
    const chunks: Chunk[] = [];
    for (const [at, result] of (responses.get(leader) ?? []).entries()) {
      const windows = picked[at];
      if (!windows) continue;
      const chunk = await this.take(windows, result, at === 0);
      if (chunk) chunks.push(chunk);
    }
    again(picked.filter(({ isUnfinished }) => isUnfinished));
    return chunks;
  }

  private async handleFailure(leader: number, picked: readonly PartitionWindows[], failure: Failure): Promise<void> {
    const { waitMs, isStarved } = this.cluster.getThrottle(leader);
    // A throttle time can exceed the timeout, so it is waited out over several steps.
    if (failure instanceof DelayFailure && !isStarved)
      await pause(Math.min(waitMs, MAX_THROTTLE_WAIT_MS), this.cluster.signal);
    else for (const { range } of picked) range.problem = failure.what;
  }

  private adapt(asked: number, ms: number): void {
    const fit = (asked * this.cluster.timeout * PART_OF_TIMEOUT) / Math.max(1, ms);
    this.pace = Math.max(SLOW_BYTES, Math.min(fit, this.pace * 2, this.share));
  }

  private async take(windows: PartitionWindows, result: FetchResult | undefined, isFirst: boolean) {
    const { range } = windows;
    if (result === "outside") return this.cutOff(windows);
    if (result === "delayed") {
      const local = await fetchLocalStart(this.cluster, range.leader ?? -1, range);
      if (local === undefined || !windows.splitAt(local)) range.problem = notDelivered(partitionText(range)).what;
      return undefined;
    }
    if (result && !("error" in result)) {
      this.bytes += result.records.length;
      try {
        const taken = windows.take(result, isFirst);
        if (taken !== "ended") return taken;
        range.problem = text("{0}: its log has changed since the search began.", partitionText(range));
        return undefined;
      } catch {
        range.problem = text("{0}: the broker's response cannot be read.", partitionText(range));
        return undefined;
      }
    }
    const error = result?.error ?? -1;
    // The next step looks up the new leader.
    if (error === ErrorCode.notLeader || error === ErrorCode.fencedLeaderEpoch) range.leader = undefined;
    else range.problem = responseFailure(error, partitionText(range)).what;
    if (error === ErrorCode.topicDenied) range.isDenied = true;
    return undefined;
  }

  /** Retention has deleted the next records. */
  private async cutOff(windows: PartitionWindows): Promise<Chunk | undefined> {
    const { range } = windows;
    const partitions = [{ index: range.partition, leader: range.leader ?? -1 }];
    const { found } = await listOffsets(this.cluster, [{ name: range.topic, partitions }], EARLIEST, 0);
    const start = found.get(range.topic)?.get(range.partition)?.offset;
    if (start === undefined || start <= windows.offset) {
      range.problem = text("{0}: its log has changed since the search began.", partitionText(range));
      return undefined;
    }
    return windows.cutOff(start);
  }
}

/** Whether this step can read from the partition. */
export const canRead = (range: SearchRange): boolean =>
  isLeft(range) && !range.problem && !range.later && range.leader !== undefined;
