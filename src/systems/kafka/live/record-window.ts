import type { Gap } from "../../../core/contract/coverage";
import type { Node, PageRequest } from "../../../core/contract/system";
import type { Partition, PartitionName, Topic } from "../client/metadata";

export interface RecordRow {
  readonly offset: bigint;
  readonly node: Node;
  /** true: the row changes when a transaction ends */
  readonly isUnstable: boolean;
  /** set if it is a batch that cannot be read */
  readonly gap?: Gap;
}

export interface RecordRows {
  /** newest first */
  readonly rows: readonly RecordRow[];
  /** the offset before which there may be more records */
  readonly older?: bigint;
  readonly areDecoded: boolean;
  /** downloaded for them */
  readonly bytes: number;
}

/** The rows that a tree shows below a partition, so that a poll fetches only the new records. It keeps no values. */
export interface RecordWindow extends RecordRows {
  readonly logId: string;
  readonly end: bigint;
  /** the number of rows that were requested */
  readonly limit: number;
  /** `performance.now()` when all rows were last read, which took `bytes` */
  readonly readAt: number;
  readonly lastPoll?: { readonly at: number; readonly bytes: number };
}

export const getWindowKey = ({ topic, partition }: PartitionName): string => `${topic}/${partition}`;

/** Differs if an offset may now hold another record: the topic was recreated, or a new leader has truncated the log. */
export const getLogId = ({ id }: Topic, { leader, leaderEpoch }: Partition): string => `${id} ${leader} ${leaderEpoch}`;

/** The offset before which the rows of a window are final. */
export const findStableEnd = ({ rows, end }: RecordWindow): bigint =>
  rows.findLast(({ isUnstable }) => isUnstable)?.offset ?? end;

/**
 * Puts the rows that were read from a window's stable end before its own.
 * @param start the first offset of the log
 */
export function prependRows(added: RecordRows, window: RecordWindow, start: bigint, limit: number): RecordRows {
  // They do not reach the window.
  if (added.older !== undefined) return added;
  const stableEnd = findStableEnd(window);
  const all = [...added.rows, ...window.rows.filter(({ offset }) => offset >= start && offset < stableEnd)];
  const rows = all.slice(0, limit);
  const older = all.length > limit ? rows.at(-1)?.offset : window.older;
  return {
    rows,
    older: older !== undefined && older > start ? older : undefined,
    areDecoded: added.areDecoded,
    bytes: window.bytes,
  };
}

export const appendPage = (window: RecordWindow, page: RecordRows, { limit, isPoll }: PageRequest): RecordWindow => ({
  ...window,
  rows: [...window.rows, ...page.rows],
  older: page.older,
  areDecoded: window.areDecoded && page.areDecoded,
  bytes: window.bytes + page.bytes,
  limit: window.limit + limit,
  ...(isPoll && window.lastPoll && { lastPoll: { ...window.lastPoll, bytes: window.lastPoll.bytes + page.bytes } }),
});
