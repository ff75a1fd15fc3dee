import type { Address } from "../../core/address";
import type { ItemName, ItemState } from "../../core/contract/changes";
import type { Coverage } from "../../core/contract/coverage";
import type { Text } from "../../core/text";

/** The limit of one comparison. It is below that of a mark, since rules and views keep several references to each change. */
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
  /** absent if it was added */
  readonly before?: ItemState;
  /** absent if it was deleted */
  readonly after?: ItemState;
  /** what the kind and the values do not show: "The time to live was removed." */
  readonly note?: Text;
  /** true: it is gone, and its time to live has ended since the mark */
  readonly isExpired?: boolean;
  /** only for a new record of a log */
  readonly record?: RecordFacts;
}

/** What is known of every new record, even if its value is not kept. */
export interface RecordFacts {
  /** Equal to `name.path`, and cheaper to read. */
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  /** milliseconds since 1970 */
  readonly timestamp?: number;
  /** the beginning of the key as printable text, not decoded; absent if the record has no key */
  readonly key?: string;
  /** Equal for the records of one comparison that have the same key and value; absent if there is no other such record. */
  readonly fingerprint?: number | string;
  /** Tells the retries of one record apart; absent if its headers count no attempts. */
  readonly attempt?: string;
  readonly isTombstone: boolean;
  /** true: its transaction is still open and may be aborted, so no rule counts it */
  readonly isUncommitted: boolean;
}

export type Side = "before" | "after";

/** The result of one comparison with a mark. */
export interface ChangeReport {
  /** milliseconds since 1970 */
  readonly comparedAt: number;
  /** by place, and in each in the order of reading */
  readonly changes: readonly Change[];
  /** has the gaps of the mark, too */
  readonly coverage: Coverage;
}

/** An item that existed at the mark. Of a log, these are the topics. */
export interface MarkedItem {
  readonly address: Address;
  readonly name: ItemName;
  readonly state?: ItemState;
}

/** Wraps a function whose result is the same for all records of a topic, so that it runs once for each run of them. */
export function cacheByTopic<T>(derive: (change: Change) => T): (change: Change) => T {
  let last: { readonly topic: string; readonly result: T } | undefined;
  return (change) => {
    const topic = change.record?.topic;
    if (topic === undefined) return derive(change);
    if (last?.topic !== topic) last = { topic, result: derive(change) };
    return last.result;
  };
}
