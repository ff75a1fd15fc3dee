import { BoundedMap } from "../../core/collections/bounded-map";
import type { PartitionSource } from "../../core/contract/lag";
import { listHeldUp } from "./held-up";
import { nextReadableOffset } from "./sample";
import type { GroupLag, MalformedRecord } from "./snapshot";

/** Records that one snapshot waits for, which are those of at least six groups. The next snapshots read the others. */
const MAX_READS = 18;
const MAX_KEPT = 1_000;
/** After this time, a record is read again, since its schema or the user's rules may have changed. */
const MAX_AGE_MS = 120_000;

interface Reading {
  readonly at: number;
  /** Absent if the record could not be read or decoded. */
  readonly isRead?: boolean;
  readonly found?: MalformedRecord;
}

/** Finds the groups that stand before a record that cannot be decoded, which is trouble long before their stall timeout. */
export class MalformedRecords {
  private readonly kept = new BoundedMap<string, Reading>(MAX_KEPT);

  /** Reads the next records that are not known yet. One that fails is not tried again at once. */
  async read(groups: readonly GroupLag[], source: PartitionSource, now: number, signal: AbortSignal): Promise<void> {
    const due = groups.flatMap(listPositions).filter(({ key }) => {
      const { at } = this.kept.get(key) ?? {};
      return at === undefined || now - at > MAX_AGE_MS;
    });
    await Promise.allSettled(
      due.slice(0, MAX_READS).map(async ({ key, ...position }) => {
        const record = await source.nextRecord(position, signal).catch((error: unknown) => {
          if (!signal.aborted) this.kept.set(key, { ...this.kept.get(key), at: now });
          throw error;
        });
        const [fault] = record?.faults ?? [];
        const name = `${position.topic}/${position.partition}@${record?.offset}`;
        this.kept.set(key, {
          at: now,
          isRead: record?.obstacles.length === 0,
          found: fault && { name, topic: position.topic, fault },
        });
      }),
    );
  }

  /** Rows compute their details on demand, so they are changed in place instead of copied. */
  mark(groups: readonly GroupLag[]): void {
    for (const group of groups) {
      const readings = listPositions(group).flatMap(({ key }) => this.kept.get(key) ?? []);
      const [found] = readings.flatMap((reading) => reading.found ?? []);
      group.isRecordRead = readings.some(({ isRead }) => isRead);
      if (found) group.malformed = found;
    }
  }
}

/** The time in a key tells records at the same position apart, as in a topic that was created again. */
const listPositions = (group: GroupLag) =>
  listHeldUp(group).flatMap(({ sample, verdict }) => {
    const { topic, partition } = sample;
    const offset = nextReadableOffset(sample);
    const key = `${topic}/${partition}@${offset} ${verdict.inputs.nextRecordAt}`;
    return offset === undefined ? [] : { key, topic, partition, offset };
  });
