import { DigestMap } from "../../../kit/transfer/digest-map";
import type { FileRecord } from "../lines";

/** They take about 70 MB. */
const MAX_KEYS = 1_000_000;

/**
 * Finds keys that end with an older record than their newest. A key is in several partitions after its topic has grown,
 * and a file need not interleave those by time. Within one partition, the order of the log is right whatever the times say.
 */
export class KeyOrder {
  /** the number of keys whose last record is older than an earlier one from another partition */
  outdated = 0;
  /** true: there are more keys than were followed */
  isPartial = false;
  private keys = 0;
  /** Of each key's newest record. The partition is stored as `~partition` while the key is outdated. */
  private readonly times = new DigestMap();
  private readonly partitions = new DigestMap();

  /** @param lane the partition that gets the record */
  add({ key, partition, timestamp }: FileRecord, lane: number): void {
    if (!key || partition === undefined || timestamp === undefined) return;
    const id = Buffer.from(key.buffer, key.byteOffset, key.length);
    const stored = this.partitions.get(id, lane);
    if (stored === undefined && ++this.keys > MAX_KEYS) {
      this.isPartial = true;
      return;
    }
    const wasOutdated = stored !== undefined && stored < 0;
    const newest = wasOutdated ? ~stored : (stored ?? partition);
    const isOutdated = newest !== partition && Number(timestamp) < (this.times.get(id, lane) ?? 0);
    this.outdated += Number(isOutdated) - Number(wasOutdated);
    this.partitions.set(id, isOutdated ? ~newest : partition, lane);
    if (!isOutdated) this.times.set(id, Number(timestamp), lane);
  }
}
