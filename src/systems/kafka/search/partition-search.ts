import { type Address, child } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type {
  CountItem,
  PrintRecord,
  RecordPrinter,
  SearchFilter,
  SearchSink,
  Undecided,
} from "../../../core/contract/search";
import { isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { greater, lesser } from "../client/offsets";
import type { RecordBatch } from "../client/records/batch";
import { batchFailure } from "../client/records/log";
import { type Backlog, type BacklogMemory, identifyRange } from "./backlog";
import type { BatchOpener } from "./batch-opener";
import type { Head, Hit, HitSource } from "./hits";
import type { RecordReader } from "./item";
import type { OpenBatch } from "./open-batch";
import { PartitionReader } from "./partition-reader";
import { isWaiting, type SearchRange } from "./ranges";
import type { RecordPrefilter } from "./record-prefilter";
import type { Skips } from "./skips";
import type { FetchedBatch } from "./window";

/** Limits for the records that are prefiltered at once. A page that ends among them has the rest prefiltered again. */
const BLOCK = { records: 128, bytes: 256 * 1024 } as const;
/** So many bytes without a match move a range on in time. One record with a stray time must not. */
const STRETCH_BYTES = 8 * 1024;
const MAX_EXACT = BigInt(Number.MAX_SAFE_INTEGER);

const DELETED = text("Records were deleted during the search, before they could be read.");
const UNSTABLE = text("Records are not counted until the open transaction in their partition ends.");

export interface SearchCriteria {
  readonly filter: SearchFilter;
  readonly sink?: SearchSink;
  readonly printer?: RecordPrinter;
  /** the address of the list of topics */
  readonly topics: Address;
  readonly isNewest: boolean;
  /** milliseconds since 1970: the first time that matches, and the first one after it that does not */
  readonly from?: bigint;
  readonly to?: bigint;
}

/** What the partitions of one step share. */
export interface StepContext {
  readonly criteria: SearchCriteria;
  readonly reader: RecordReader;
  readonly skips: Skips;
  readonly memory: BacklogMemory;
  /** Counts a batch as read. Returns false if it has to wait for a later step. */
  admit(batch: RecordBatch): boolean;
}

/** For each sink and range, the first offset that was not counted. A cursor cannot hold it: a failed step has none. */
const PROGRESS = new WeakMap<SearchSink, Map<string, { next: bigint }>>();

function findProgress(sink: SearchSink, range: SearchRange): { next: bigint } {
  const ranges = getOrCreate(PROGRESS, sink, () => new Map<string, { next: bigint }>());
  return getOrCreate(ranges, identifyRange(range), () => ({ next: range.start }));
}

/** Searches the backlog of a range up to its next match, and moves the range past what it has searched. */
export class PartitionSearch implements HitSource {
  head: Head | undefined;
  readonly reader: PartitionReader;
  /** the indexes of the records in the current block that may match, with the next one at the end */
  private readonly candidates: number[] = [];
  /** the offsets that the range had left when the block was prefiltered, relative to the batch */
  private readonly wanted = { low: 0, high: 0 };
  private readonly counted: { next: bigint } | undefined;
  private print: PrintRecord | undefined;
  private isStopped = false;
  private ownPrefilter: RecordPrefilter | undefined;

  constructor(
    readonly range: SearchRange,
    readonly index: number,
    readonly backlog: Backlog,
    private readonly step: StepContext,
    private readonly opener: BatchOpener,
    private readonly getPrefilter: () => RecordPrefilter,
  ) {
    const { sink, isNewest } = step.criteria;
    this.reader = new PartitionReader(range, backlog, isNewest, step.memory);
    this.counted = sink && findProgress(sink, range);
    for (const chunk of backlog.chunks) step.memory.count(chunk, 1);
    if (backlog.open) step.memory.countOpen(backlog.open, 1);
  }

  get hasMore(): boolean {
    return isWaiting(this.range);
  }

  /** Created at its first use, since a step reaches only a few of thousands of topics. */
  private get prefilter(): RecordPrefilter {
    this.ownPrefilter ??= this.getPrefilter();
    return this.ownPrefilter;
  }

  takeHead(hits: Hit[]): void {
    const hit = this.head?.hit;
    if (!hit) return;
    hits.push(hit);
    this.step.criteria.printer?.reserveLine();
    this.passHead(this.backlog.open as OpenBatch, hit.record.offset);
  }

  printHead(): boolean {
    const open = this.backlog.open as OpenBatch;
    const { printer, topics } = this.step.criteria;
    const record = this.opener.cursor.read(open.bytes, open.starts[this.candidates.at(-1) as number] as number);
    const offset = open.batch.firstOffset + BigInt(record.offsetDelta);
    const time = Number((this.head as Head).time);
    const isFinal = open.outcome === "plain" || open.outcome === "committed";
    this.print ??= printer?.open(child(topics, this.range.topic, `${this.range.partition}`));
    if (!isFinal || record.mayNameSchema || time < 0 || offset > MAX_EXACT) return false;
    if (!this.print?.(record, Number(offset), time)) return false;
    this.passHead(open, offset);
    if (this.candidates.length && this.findCandidate(open)) this.setHead(open);
    return true;
  }

  async findHead(needsHit = false): Promise<void> {
    if (!this.backlog.chunks.length) return;
    const { backlog, opener, prefilter } = this;
    const { filter, sink, printer } = this.step.criteria;
    if (needsHit) this.head = undefined;
    while (!this.head && !this.isStopped) {
      if (opener.slice.isOver) await opener.slice.next(opener.signal);
      let { open } = backlog;
      if (!open) {
        const fetched = this.takeBatch();
        if (!fetched) return;
        const opening = opener.open(fetched);
        open = this.enter(opening instanceof Promise ? await opening : opening);
      }
      try {
        if (!this.findCandidate(open)) {
          if (open.low >= open.high) this.close(open);
          continue;
        }
        if (printer && !needsHit && !prefilter.hasRules) return this.setHead(open);
        const record = opener.copyRecord(open.batch);
        const item = this.step.reader.createItem(this.range, record, prefilter.projected);
        const found = await filter.matches(item);
        const result = sink && typeof found === "string" ? await sink.prepare(item) : found;
        if (item.unanswered) return this.stop(item.unanswered);
        if (prefilter.lacksSchema) await prefilter.loadSchemas(record);
        if (typeof result === "string") {
          opener.keepRecord();
          this.setHead(open, { range: this.range, record, item: item.reset(), found: result, outcome: open.outcome });
          this.pass(record.offset + 1n, record.offset);
        } else this.settle(open, record, result);
      } catch (error) {
        if (opener.signal.aborted) throw error;
        if (isFailure(error)) return this.stop(error.what);
        this.skip(open.batch, open.batch.firstOffset, batchFailure(this.range, open.batch, error).what);
        this.close(open);
      }
    }
  }

  /** Stops at the record of the cursor. */
  private setHead(open: OpenBatch, hit?: Hit): void {
    const { cursor } = this.opener;
    this.head = { time: cursor.readTimestamp(open.batch), bytes: cursor.end - cursor.start, hit };
    this.reach(Number(this.head.time));
    this.opener.keepBatch(open);
  }

  /** Notes how far the range is searched in time. It never goes back, since the clocks of producers differ a little. */
  private reach(time: number): void {
    const { range } = this;
    this.backlog.stretch.bytes = 0;
    if (range.reached === undefined || time < range.reached === this.step.criteria.isNewest) range.reached = time;
  }

  private extendStretch({ maxTimestamp, size, codec }: RecordBatch): void {
    // A batch without a codec is unreadable, and has no time.
    if (!codec) return;
    const { stretch } = this.backlog;
    const time = Number(maxTimestamp);
    if (!stretch.bytes || time > stretch.time === this.step.criteria.isNewest) stretch.time = time;
    stretch.bytes += size;
    if (stretch.bytes >= STRETCH_BYTES) this.reach(stretch.time);
  }

  private passHead(open: OpenBatch, offset: bigint): void {
    this.head = undefined;
    this.pass(offset, offset + 1n);
    this.dropCandidate(open);
  }

  private stop(problem: Text): void {
    this.range.problem = problem;
    this.isStopped = true;
  }

  /** Moves the range to `low` if the newest come first, and otherwise to `high`. */
  private pass(low: bigint, high: bigint): void {
    const { range } = this;
    if (this.step.criteria.isNewest) range.high = greater(range.low, lesser(range.high, low));
    else range.low = lesser(range.high, greater(range.low, high));
  }

  /** Reports the offsets of a batch from `from` on as unread. */
  private skip({ lastOffset }: RecordBatch, from: bigint, why: Text): void {
    this.step.skips.addUnread(this.range, from, lastOffset + 1n, why);
    this.pass(from, lastOffset + 1n);
  }

  /** The next batch whose records are wanted. */
  private takeBatch(): FetchedBatch | undefined {
    const { backlog, range, step } = this;
    const { isNewest, sink, from } = step.criteria;
    for (let chunk = backlog.chunks[0]; chunk; chunk = backlog.chunks[0]) {
      const { batches, low, high } = chunk;
      while (backlog.opened < batches.length) {
        const fetched = batches[isNewest ? batches.length - 1 - backlog.opened : backlog.opened] as FetchedBatch;
        const { batch, outcome } = fetched;
        if (!step.admit(batch)) return undefined;
        backlog.opened++;
        if (batch.appendTime !== undefined) range.isAppended = true;
        const isEarly = from !== undefined && batch.codec && batch.maxTimestamp < from;
        if (batch.control || !batch.count || isEarly || (sink && outcome === "aborted")) continue;
        if (!sink || outcome !== "unstable") return fetched;
        this.skip(batch, batch.firstOffset, UNSTABLE);
      }
      if (chunk.isDeleted) step.skips.addUnread(range, low, high, DELETED);
      this.pass(low, high);
      step.memory.count(chunk, -1);
      backlog.chunks.shift();
      backlog.opened = 0;
    }
    if (backlog.problem) Object.assign(range, backlog.problem);
    return undefined;
  }

  private enter(open: OpenBatch): OpenBatch {
    this.backlog.open = open;
    this.step.memory.countOpen(open, 1);
    if (open.damage && this.step.criteria.isNewest) this.skipDamage(open);
    return open;
  }

  private close(open: OpenBatch): void {
    if (open.damage) this.skipDamage(open);
    this.pass(open.batch.firstOffset, open.endOffset);
    this.extendStretch(open.batch);
    this.backlog.open = undefined;
    this.step.memory.countOpen(open, -1);
    if (this.candidates.length) this.candidates.length = 0;
  }

  private skipDamage({ batch, lastDelta, damage }: OpenBatch): void {
    this.skip(batch, batch.firstOffset + BigInt(lastDelta + 1), batchFailure(this.range, batch, damage).what);
  }

  /**
   * Moves the cursor to the next record of a block that only the filter can decide, and counts those before it whose
   * fields suffice. Returns false at the end of the block.
   */
  private findCandidate(open: OpenBatch): boolean {
    const { candidates, counted, wanted, prefilter } = this;
    if (!candidates.length) this.prefilterBlock(open);
    if (!candidates.length) return false;
    const { batch, bytes, starts } = open;
    const { cursor } = this.opener;
    const { sink } = this.step.criteria;
    const { low, high } = wanted;
    const uncounted = counted ? open.toDelta(counted.next) : 0;
    let lastCounted = -1;
    for (; candidates.length; this.dropCandidate(open)) {
      const { offsetDelta } = cursor.read(bytes, starts[candidates.at(-1) as number] as number);
      if (offsetDelta < low || offsetDelta >= high || !this.isInTime(batch) || prefilter.excludes(cursor)) continue;
      if (!prefilter.projected || offsetDelta < uncounted || !sink?.addProjected?.(prefilter.projected)) break;
      lastCounted = offsetDelta;
    }
    if (counted && lastCounted >= 0)
      counted.next =
        lastCounted === batch.lastOffsetDelta ? open.endOffset : batch.firstOffset + BigInt(lastCounted + 1);
    return candidates.length > 0;
  }

  private prefilterBlock(open: OpenBatch): void {
    const { candidates } = this;
    const { isNewest } = this.step.criteria;
    const { starts, low, high } = open;
    let count = Math.min(BLOCK.records, high - low);
    let first = isNewest ? high - count : low;
    while (count > 1 && (starts[first + count] as number) - (starts[first] as number) > BLOCK.bytes) {
      count >>= 1;
      if (isNewest) first = high - count;
    }
    this.prefilter.select(open, first, first + count, candidates);
    this.wanted.low = open.toDelta(this.range.low);
    this.wanted.high = open.toDelta(this.range.high);
    if (!isNewest && candidates.length > 1) candidates.reverse();
    if (!candidates.length) this.passRecords(open, first, first + count);
  }

  private dropCandidate(open: OpenBatch): void {
    const index = this.candidates.pop() as number;
    this.passRecords(open, index, index + 1);
  }

  private passRecords(open: OpenBatch, low: number, high: number): void {
    if (this.step.criteria.isNewest) open.high = low;
    else open.low = high;
  }

  private isInTime(batch: RecordBatch): boolean {
    const { from, to } = this.step.criteria;
    if (from === undefined && to === undefined) return true;
    const timestamp = this.opener.cursor.readTimestamp(batch);
    return (from === undefined || timestamp >= from) && (to === undefined || timestamp < to);
  }

  /** Moves past a record that is no hit. */
  private settle(
    open: OpenBatch,
    { offset, timestamp }: Hit["record"],
    result: Undecided | CountItem | undefined,
  ): void {
    const { counted, range } = this;
    if (typeof result === "object") {
      this.step.skips.addUndecided(result.why);
      this.pass(offset, offset + 1n);
    } else if (result && counted && offset >= counted.next) {
      const locate = () => ({
        address: child(this.step.criteria.topics, range.topic, `${range.partition}`, `${offset}`),
      });
      result(undefined, { time: Number(timestamp), locate });
      counted.next = offset + 1n;
    }
    this.dropCandidate(open);
  }
}
