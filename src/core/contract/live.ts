import type { Address } from "../address";
import type { Node, PageRequest } from "./system";

/** The rows that a tree shows below one expanded row. */
export interface ShownLevel extends Pick<PageRequest, "limit" | "filter"> {
  readonly parent: Address;
  readonly nodes: readonly Node[];
}

/**
 * How a tree learns whether a level has changed.
 * - A revision differs whenever the rows may differ. It is made of offsets, counters or modification times.
 * - "list": nothing is cheaper than the listing, which is small enough to repeat.
 * - "never": the listing is too large to repeat, or leaves a trace. The tree shows its age.
 */
export type LevelSignal = { readonly revision: string } | "list" | "never";

/**
 * Returns a signal for each level, in the same order. A visible tree calls it every few seconds with all expanded levels
 * of a connection, so that they can share requests. A level that is gone or denied is no failure: its signal makes the
 * tree list it, which reports the cause.
 */
export type ProbeLevels = (levels: readonly ShownLevel[], signal: AbortSignal) => Promise<readonly LevelSignal[]>;
