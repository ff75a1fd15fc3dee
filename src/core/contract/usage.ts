import type { Address } from "../address";
import type { Coverage } from "./coverage";
import type { ReadSource } from "./read-source";

/** Measures the keys below an address: how much memory each takes, when it expires, and how long it has been idle. */
export interface UsageSource {
  /**
   * Runs one short step of the scan, without counting as an access to the keys. Rejects with a `Failure`.
   * @param cursor of the previous step
   */
  measure(address: Address, cursor: string | undefined, signal: AbortSignal): Promise<UsageStep>;
}

export interface UsageStep {
  /** the parent address of the names, and the delimiter between the parts of a name (empty: there is none) */
  readonly top: Address;
  readonly delimiter: string;
  /** unordered; an entry may occur twice */
  readonly entries: readonly UsageEntry[];
  /** absent at the end */
  readonly cursor?: string;
  /** what this step measured and skipped; `of` is the estimate for all steps */
  readonly coverage: Coverage;
  readonly origin?: ReadSource;
}

/** The measurements of one key. A field is absent if the server does not report it. */
export interface UsageEntry {
  /** the last segment of its address */
  readonly name: Uint8Array;
  /** as the system calls it: "hash" */
  readonly type?: string;
  /** in memory or on disk */
  readonly bytes?: number;
  /** the elements of a collection, or the bytes of a string */
  readonly length?: number;
  /** milliseconds until it expires; -1: never */
  readonly ttl?: number;
  /** milliseconds since it was last used */
  readonly idle?: number;
}
