import type { Address } from "../address";
import type { Coverage } from "./coverage";
import type { Origin } from "./origin";

/** Measures what is below an address: how much memory each thing takes, when it expires, and how long it was idle. */
export interface UsageSource {
  /** Reads on for a moment, without counting as a use. Rejects with a `Failure`. @param cursor of the step before */
  measure(address: Address, cursor: string | undefined, signal: AbortSignal): Promise<UsageStep>;
}

export interface UsageStep {
  /** the address that the names are directly below, and what separates the parts of a name; empty: nothing does */
  readonly top: Address;
  readonly delimiter: string;
  /** in no order; one may come twice */
  readonly entries: readonly UsageEntry[];
  /** absent at the end */
  readonly cursor?: string;
  /** what this step measured and skipped; `of` is the estimate for all steps */
  readonly coverage: Coverage;
  readonly origin?: Origin;
}

/** Fields are absent where the server does not tell. */
export interface UsageEntry {
  /** the last segment of its address */
  readonly name: Uint8Array;
  /** as the system calls it: "hash" */
  readonly type?: string;
  /** in memory or on disk */
  readonly bytes?: number;
  /** of a collection its elements, of a string its bytes */
  readonly length?: number;
  /** milliseconds until it expires; -1: never */
  readonly ttl?: number;
  /** milliseconds since it was last used */
  readonly idle?: number;
}
