import type { OpenBatch } from "./open-batch";
import type { SearchRange } from "./ranges";
import type { Chunk } from "./window";

/** estimated memory of the objects that describe a batch */
const BATCH_OBJECT_BYTES = 150;

/** What was fetched and verified of a range, but not yet searched. It does not depend on the filter, which may change between steps. */
export interface Backlog {
  /** in the order of the search */
  readonly chunks: Chunk[];
  /** number of batches of the first chunk that have been opened */
  opened: number;
  open: OpenBatch | undefined;
}

/** By `identifyRange`. */
export type Backlogs = ReadonlyMap<string, Backlog>;

export const identifyRange = ({ topic, partition, start }: SearchRange): string => `${partition} ${start} ${topic}`;

/** The memory of the backlogs of one search. */
export class BacklogMemory {
  /** bytes of the responses, each of which stays in memory until its last chunk is searched */
  fetched = 0;
  /** bytes of the open batches */
  open = 0;
  private readonly chunkCounts = new Map<ArrayBufferLike, number>();

  count({ responses, batches }: Chunk, change: 1 | -1): void {
    this.fetched += change * batches.length * BATCH_OBJECT_BYTES;
    for (const response of responses) {
      const before = this.chunkCounts.get(response) ?? 0;
      if (before + change > 0) this.chunkCounts.set(response, before + change);
      else this.chunkCounts.delete(response);
      if (before === 0 || before + change === 0) this.fetched += change * response.byteLength;
    }
  }
}
