import { type Address, child } from "../../../core/address";
import { encodeUtf8 } from "../../../core/bytes";
import { chunks } from "../../../core/collections/chunks";
import type { ItemState } from "../../../core/contract/changes";
import type { Coverage, Gap } from "../../../core/contract/coverage";
import type { DocumentPart } from "../../../core/contract/document";
import type { LoggedRecord, LogOffsets, LogRange, LogTopic, TopicList } from "../../../core/contract/log-changes";
import { coverageOf, mergeGaps, placeGap } from "../../../core/coverage";
import { formatReason, isFailure, orFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import type { Change, MarkedItem, Side } from "../change";
import { MarkBudget } from "../copy";
import { RecordChange, type RecordOrigin } from "../packed/record-change";
import { RecordStore } from "../packed/record-store";
import { neverExisted, TOO_MANY_CHANGES } from "./copy-mark";
import { type PartitionChanges, readNewRecords, toPageRange, type WithLog } from "./new-records";
import type { Comparison, PlaceMark, Reading } from "./place-mark";

/** Number of partitions that are read in parallel. */
const MAX_PARALLEL_READS = 8;
/** The offsets at the mark of a partition that was created since. */
const EMPTY: LogOffsets = { start: 0n, stable: 0n, end: 0n };

/** Marks a place by the offsets of its partitions. Rejects with a `Failure` if nothing can be read. */
export async function takeLogMark(address: Address, withLog: WithLog, { signal }: Reading): Promise<PlaceMark> {
  const takenAt = Date.now();
  const marked = await withLog(signal, (log, inner) => log.listTopics(address, true, inner));
  return new LogMark(address, takenAt, withLog, marked);
}

export class LogMark implements PlaceMark {
  /** counts topics */
  readonly coverage: Coverage;
  /** The last page that was read on demand, since the next record is usually wanted next. */
  private page?: { readonly range: LogRange; readonly records: ReadonlyMap<bigint, LoggedRecord> };
  /** The topics that were deleted and created again, whose older records are gone. */
  private readonly replaced = new Set<string>();

  constructor(
    readonly address: Address,
    readonly takenAt: number,
    private readonly withLog: WithLog,
    private readonly marked: TopicList,
  ) {
    this.coverage = coverageOf(marked.topics.length, ...listGaps(marked.topics));
  }

  *listMarked(): Iterable<MarkedItem> {
    for (const { address, name } of [...this.marked.topics, ...this.marked.otherTopics])
      yield { address, name: { path: name }, state: { type: "topic" } };
  }

  markAgain(reading: Reading): Promise<PlaceMark> {
    return takeLogMark(this.address, this.withLog, reading);
  }

  async compare(reading: Reading): Promise<Comparison> {
    const topics = await this.listTopics(this.address, reading);
    const before = new Map(this.marked.topics.map((topic) => [topic.name, topic]));
    const pairs = topics.flatMap((now) => {
      const then = before.get(now.name);
      before.delete(now.name);
      if (now.problem || then?.problem) return [];
      const isReplaced = then?.id !== undefined && now.id !== undefined && then.id !== now.id;
      if (isReplaced) this.replaced.add(now.name);
      const results: PartitionChanges[] = [];
      return { now, old: isReplaced ? undefined : then, replaced: isReplaced ? then : undefined, results };
    });
    const store = new RecordStore(reading.budget);
    const reads = pairs.flatMap(({ now, old, results }) =>
      [...now.partitions].flatMap(([partition, offsets]) => {
        const marked = old?.partitions.get(partition) ?? EMPTY;
        if ("why" in marked || "why" in offsets || isUnchanged(marked, offsets)) return [];
        const size = Math.max(0, Math.min(Number(offsets.end - offsets.start), Number(offsets.end - marked.end)));
        // If a transaction that was open at the mark has ended, its records may have become visible.
        const from = offsets.stable > marked.stable ? marked.stable : marked.end;
        const range = { topic: now.name, topicId: now.id, partition, from, to: offsets.end };
        return { results, size, marked, offsets, origin: { store, topicAddress: now.address, range } };
      }),
    );
    reading.expect?.(
      reads.reduce((sum, { size }) => sum + size, 0),
      TOO_MANY_CHANGES,
    );
    const planned = reads.map(({ origin }) => origin.range).filter(({ from, to }) => from < to);
    for (const some of chunks(reads, MAX_PARALLEL_READS)) {
      const found = await Promise.all(
        some.map(({ origin, marked, offsets }) => this.comparePartition(origin, marked, offsets, reading, planned)),
      );
      for (const [at, result] of found.entries()) some[at]?.results.push(result);
    }

    const changes = pairs.flatMap(({ now, old, replaced, results }) => {
      const own = results.flatMap((result) => result.changes);
      if (replaced) return [buildTopicChange(now, replaced, now, REPLACED)].concat(own);
      // New records show a new topic or partition well enough, and each of them stays exactly one change.
      return own.length || old?.partitions.size === now.partitions.size ? own : [buildTopicChange(now, old, now)];
    });
    const gaps = pairs.flatMap(({ results }) => results.flatMap((result) => result.gaps));
    for (const gone of before.values()) {
      // A list of all topics silently omits those that the user may no longer describe.
      const found = await this.listTopics(gone.address, reading).catch(orFailure(reading.signal));
      if (isFailure(found)) gaps.push(placeGap(gone.address, formatReason(found)));
      else if (found.length)
        gaps.push(placeGap(gone.address, text("The topic {0} changed while it was being read.", gone.name)));
      else changes.push(buildTopicChange(gone, gone, undefined));
    }
    const absent =
      topics.length || this.marked.topics.length || this.address.path.length < 2
        ? undefined
        : neverExisted(this.address);
    return { changes, coverage: coverageOf(changes.length, absent, ...listGaps(topics), ...mergeGaps(gaps)) };
  }

  async readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined> {
    if (side === "before" || !(change instanceof RecordChange)) {
      const bytes = change[side]?.value;
      return bytes && { bytes, total: bytes.length, language: "json" };
    }
    const content = change.content ?? (await this.readRecord(change, signal));
    if (!content) return undefined;
    const { key, value, headers } = content;
    return {
      bytes: value ?? new Uint8Array(),
      total: value?.length ?? 0,
      source: { name: change.topic, role: "value", headers, recordKey: key },
      ...(value === null && { isNull: true }),
    };
  }

  /** About `limit` of the last committed records before the mark, as if they were new. Offsets find them whatever their times. */
  async readLastRecords(name: string, limit: number, signal: AbortSignal): Promise<readonly Change[]> {
    const topic = this.marked.topics.find((one) => one.name === name);
    if (!topic || this.replaced.has(name)) return [];
    const filled = [...topic.partitions]
      .flatMap(([partition, offsets]) =>
        "why" in offsets || offsets.stable <= offsets.start ? [] : { partition, ...offsets },
      )
      .slice(0, MAX_PARALLEL_READS);
    const store = new RecordStore(new MarkBudget());
    const pages = filled.map(async ({ partition, start, stable }) => {
      const from = stable - BigInt(Math.ceil(limit / filled.length));
      const range = { topic: name, topicId: topic.id, partition, from: from > start ? from : start, to: stable };
      const { records } = await this.withLog(signal, (log, inner) => log.read(range, inner));
      return records.map((record) => new RecordChange({ store, topicAddress: topic.address, range }, record, false));
    });
    return (await Promise.all(pages)).flat();
  }

  private async listTopics(address: Address, { signal }: Reading): Promise<readonly LogTopic[]> {
    return (await this.withLog(signal, (log, inner) => log.listTopics(address, false, inner))).topics;
  }

  /** Undefined if the record has been removed meanwhile. */
  private async readRecord({ origin: { range }, offset }: RecordChange, signal: AbortSignal) {
    const cached = this.page?.range === range ? this.page.records.get(offset) : undefined;
    if (cached) return cached;
    const page = await this.withLog(signal, (log, inner) => log.read(toPageRange(range, offset), inner));
    this.page = { range, records: new Map(page.records.map((record) => [record.offset, record])) };
    return this.page.records.get(offset);
  }

  private async comparePartition(
    origin: RecordOrigin,
    marked: LogOffsets,
    now: LogOffsets,
    reading: Reading,
    planned: readonly LogRange[],
  ): Promise<PartitionChanges> {
    const { topic, partition } = origin.range;
    const address = origin.topicAddress;
    if (now.end < marked.end) {
      const why = text(
        "Partition {0} of the topic {1} is shorter than at the mark, so its new records are unknown.",
        partition,
        topic,
      );
      return { changes: [], gaps: [placeGap(address, why)] };
    }
    const { changes, gaps } = await readNewRecords(this.withLog, origin, marked, reading, planned);
    if (now.start <= marked.start || marked.start === marked.end) return { changes, gaps };
    const trimmed: Change = {
      address: child(address, `${partition}`),
      name: { path: topic, member: `${partition}` },
      kind: "changed",
      before: describe("partition", `{"firstOffset":${marked.start}}`),
      after: describe("partition", `{"firstOffset":${now.start}}`),
      note: text("The records before offset {0} were deleted, by retention or on request.", now.start),
    };
    return { changes: [trimmed].concat(changes), gaps };
  }
}

const REPLACED = text("It was deleted and created again.");

const isUnchanged = (one: LogOffsets, other: LogOffsets): boolean =>
  one.start === other.start && one.stable === other.stable && one.end === other.end;

const describe = (type: string, json: string): ItemState => ({ type, value: encodeUtf8(json) });

function buildTopicChange({ address, name }: LogTopic, before?: LogTopic, after?: LogTopic, note?: Text): Change {
  const [one, other] = [before, after].map(
    (topic) => topic && describe("topic", JSON.stringify({ id: topic.id, partitions: topic.partitions.size })),
  );
  const kind = !before ? "added" : after ? "changed" : "deleted";
  return { address, name: { path: name }, kind, before: one, after: other, note };
}

/** The topics and partitions whose offsets are unknown. */
const listGaps = (topics: readonly LogTopic[]): readonly Gap[] =>
  mergeGaps(
    topics.flatMap(({ address, problem, partitions }) =>
      problem
        ? [placeGap(address, problem)]
        : [...partitions.values()].flatMap((offsets) => ("why" in offsets ? { ...offsets, place: address } : [])),
    ),
  );
