// The result of comparing two places, A and B. Every reader lays out the same differences.
import type { Address } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { FieldChange } from "../changes/fields";

export type SideName = "a" | "b";
export type Pair<T> = Readonly<Record<SideName, T>>;

export const SIDES = ["a", "b"] as const;
export const getOther = (side: SideName): SideName => (side === "a" ? "b" : "a");

export const mapPair = <T, U>(pair: Pair<T>, convert: (one: T, side: SideName) => U): Pair<U> => ({
  a: convert(pair.a, "a"),
  b: convert(pair.b, "b"),
});

/** Runs both sides at once. After a failure, it waits for the other side, so that nothing reads on unobserved. */
export async function awaitPair<T, U>(pair: Pair<T>, read: (one: T, side: SideName) => Promise<U>): Promise<Pair<U>> {
  const { a, b } = mapPair(pair, read);
  await Promise.allSettled([a, b]);
  return { a: await a, b: await b };
}

/** What differs. src/api.ts says what the sides hold for each. */
export type Aspect =
  | "onlyInA"
  | "onlyInB"
  | "value"
  | "type"
  | "count"
  | "present"
  | "nulls"
  | "valuesOnlyInA"
  | "valuesOnlyInB"
  | "share"
  | "distinct"
  | "range";

export const ONLY_IN = { a: "onlyInA", b: "onlyInB" } as const;

export interface Difference extends Partial<Pair<DifferenceSide>> {
  readonly kind: "setting" | "field" | "item" | "total";
  /** The name of the setting or item, or the path of the field. */
  readonly path: string;
  readonly aspect: Aspect;
  /** A few words for what differs: "nulls". */
  readonly label: Text;
  /** The share of the data that is affected, from 0 to 1. It only orders the differences. */
  readonly size: number;
  /** The parts of an item's value that differ. `before` is that of A. */
  readonly fields?: readonly ValueDifference[];
  /** True if an agent may not see how the values differ. */
  readonly isMasked?: boolean;
}

export interface DifferenceSide {
  readonly shown?: Text;
  readonly value?: Decoded;
  /** The item, or the place whose rows `condition` selects. The default is the compared place. */
  readonly address?: Address;
  readonly condition?: string;
}

export interface ValueDifference extends FieldChange<Decoded> {
  /** True if the sides differ only in what is masked. */
  readonly isMasked?: boolean;
}

/** What one step of a comparison has found, such as that of the settings. */
export interface Findings {
  readonly differences: readonly Difference[];
  /** The differences that were counted, but not kept. */
  readonly unlisted?: number;
  /** Sentences that say what was compared, and what was not. */
  readonly compared: readonly Text[];
  readonly gaps: readonly Gap[];
  readonly hints?: readonly Text[];
  /** The number of items, of a part that is read in one step. */
  readonly read?: number;
}

export const describeOnlyIn = (side: SideName): Text => (side === "a" ? text("only in A") : text("only in B"));

/** A difference in one line, without its path: "nulls: 1% in A, 20% in B". */
export function describeDifference({ label, a, b }: Difference): Text {
  if (a?.shown && b?.shown) return text("{0}: {1} in A, {2} in B", label, a.shown, b.shown);
  const only = a?.shown ?? b?.shown;
  return only ? text("{0}: {1}", label, only) : label;
}

/** Says which side a sentence is about. */
export const placeText = (side: SideName, sentence: Text): Text =>
  side === "a" ? text("In A: {0}", sentence) : text("In B: {0}", sentence);

export const placeGaps = (side: SideName, gaps: readonly Gap[]): readonly Gap[] =>
  gaps.map((one) => ({ ...one, why: placeText(side, one.why) }));

const KINDS = ["total", "setting", "item", "field"];

/** The largest first. The rest of the order makes a result the same on every run. */
export const bySize = (one: Difference, other: Difference): number =>
  other.size - one.size ||
  KINDS.indexOf(one.kind) - KINDS.indexOf(other.kind) ||
  (one.path < other.path ? -1 : Number(one.path > other.path));

/** Keeps the largest of any number of differences. */
export class LargestDifferences {
  total = 0;
  private kept: Difference[] = [];

  constructor(private readonly limit: number) {}

  add(difference: Difference): void {
    this.total++;
    if (this.kept.push(difference) > 2 * this.limit + 1_000) this.kept = this.list();
  }

  list(): Difference[] {
    return this.kept.toSorted(bySize).slice(0, this.limit);
  }
}
