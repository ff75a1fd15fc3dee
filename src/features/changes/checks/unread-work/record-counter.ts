import type { LogPage, LogRange, LogTopic } from "../../../../core/contract/log-changes";
import { countBefore, type NewRecords } from "../../rules/unconsumed";
import { type RecordCount, sumCounts } from "../../rules/unread-work/group-runs";

/** Longer ranges are counted by their offsets. */
const MAX_READ_OFFSETS = 1_000n;
/** Pages that one comparison reads. */
const MAX_READS = 128;

/** Counts the records between two offsets. The new ones are known, and short ranges of others are read. */
export class RecordCounter {
  private readonly known = new Map<string, RecordCount>();
  private readsLeft = MAX_READS;

  /** @param read returns undefined after a failure */
  constructor(
    private readonly records: NewRecords,
    private readonly read: (range: LogRange) => Promise<LogPage | undefined>,
  ) {}

  async count(
    { name: topic, id: topicId }: LogTopic,
    partition: number,
    from: bigint,
    to: bigint,
  ): Promise<RecordCount> {
    const own = this.records.get(topic)?.get(partition) ?? [];
    const [low, high] = [countBefore(own, from), countBefore(own, to)];
    const [first, last] = [own[low]?.record.offset, own[high - 1]?.record.offset];
    const range = { topic, topicId, partition, from, to };
    if (low >= high || first === undefined || last === undefined) return this.readRange(range);
    const head = await this.readRange({ ...range, to: first });
    const tail = await this.readRange({ ...range, from: last + 1n });
    return {
      count: sumCounts([head, tail]) + BigInt(high - low),
      isExact: head.isExact && tail.isExact,
      first: head.count ? head.first : first,
    };
  }

  private async readRange(range: LogRange): Promise<RecordCount> {
    const { topic, partition, from, to } = range;
    const estimate = { count: to - from, isExact: from === to, first: from };
    if (estimate.isExact || estimate.count > MAX_READ_OFFSETS) return estimate;
    const key = `${topic} ${partition} ${from} ${to}`;
    const known = this.known.get(key);
    if (known) return known;
    if (this.readsLeft-- <= 0) return estimate;
    const page = await this.read(range);
    if (!page) {
      // Each further attempt could take the whole timeout, or be logged as denied.
      this.readsLeft = 0;
      return estimate;
    }
    const { records, next } = page;
    const counted = {
      count: BigInt(records.length) + to - next,
      isExact: next === to,
      first: records[0]?.offset ?? next,
    };
    this.known.set(key, counted);
    return counted;
  }
}
