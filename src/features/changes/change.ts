import type { Address } from "../../core/address";
import type { ItemName, ItemState } from "../../core/contract/changes";
import type { Coverage } from "../../core/contract/coverage";
import type { Text } from "../../core/text";

/**
 * The most changes of one comparison. A mark may have more items, but rules and views keep several references to each
 * change.
 */
export const MAX_CHANGES = 500_000;

export type ChangeKind = "added" | "changed" | "deleted";

/**
 * An item that differs from its state at the mark, or a record that was written since. Its members may be getters that
 * unpack them: compare the changes themselves, not their addresses, and use `copyChange` instead of spreading one.
 */
export interface Change {
  readonly address: Address;
  readonly name: ItemName;
  readonly kind: ChangeKind;
  /** The state at the mark. It is absent if the item was added. */
  readonly before?: ItemState;
  /** The state at the comparison. It is absent if the item was deleted. */
  readonly after?: ItemState;
  /** A sentence about what the kind and the values do not show, such as "Its time to live was removed." */
  readonly note?: Text;
  /** True if the item is gone, and its time to live has ended since the mark. */
  readonly isExpired?: boolean;
  /** The facts of a new record of a log. Other changes have none. */
  readonly record?: RecordFacts;
}

/** What is known of every new record, even if its value is not kept. */
export interface RecordFacts {
  /** The name of the topic. It equals the change's `name.path`, and is cheaper to read. */
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  /** The record's timestamp, in milliseconds since 1970. */
  readonly timestamp?: number;
  /** The beginning of the key as printable text, without decoding. It is absent if the record has no key. */
  readonly key?: string;
  /**
   * An ID that the records of one comparison share if they have the same key and value. It is absent if there is no
   * other such record.
   */
  readonly fingerprint?: number | string;
  /** The attempt according to the record's headers, which tells its retries apart. It is absent if they count none. */
  readonly attempt?: string;
  readonly isTombstone: boolean;
  /**
   * True if the record's transaction is still open and may be aborted, so that the record does not count as written.
   */
  readonly isUncommitted: boolean;
}

export type Side = "before" | "after";

/** The result of one comparison with a mark. */
export interface ChangeReport {
  /** The start of the comparison, in milliseconds since 1970. */
  readonly comparedAt: number;
  /** The changes of one place after another, in the order in which they were read. */
  readonly changes: readonly Change[];
  /** How much the comparison has read. The gaps include those of the mark. */
  readonly coverage: Coverage;
}

/** An item that existed at the mark. The items of a log are its topics. */
export interface MarkedItem {
  readonly address: Address;
  readonly name: ItemName;
  readonly state?: ItemState;
}

/** Wraps a function whose result is the same for all records of a topic, so that consecutive records share one call. */
export function cacheByTopic<T>(derive: (change: Change) => T): (change: Change) => T {
  let last: { readonly topic: string; readonly result: T } | undefined;
  return (change) => {
    const topic = change.record?.topic;
    if (topic === undefined) return derive(change);
    if (last?.topic !== topic) last = { topic, result: derive(change) };
    return last.result;
  };
}
