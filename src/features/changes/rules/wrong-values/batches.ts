// Judges siblings that do not fit in memory together. The rules tell a mistake from a habit by how frequent it is, so
// each batch must resemble the whole run.
import { countBy, getOrCreate } from "../../../../core/collections/group-by";
import type { Change } from "../../change";
import { MIN_SIBLINGS } from "../evidence";
import type { FlatValue } from "./flat-value";
import { FIELD_RULES, findFaults } from "./judge-values";
import { spread } from "./kinds";
import { RepeatIndex } from "./repeat-index";
import { findRepeatedValues, isRepeatSuspect } from "./repeated-value";
import type { Fault, Siblings } from "./siblings";

/** Neighbors stay together in a block, since records that were not kept are read in pages. */
const BLOCK_SIZE = 250;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/** The share of a batch that may join the next one, as ordinary values and again as rare ones. */
const CARRIED_SHARE = 1 / 20;

/** Reorders items so that each long stretch has some from all parts of the run. */
export function mixBlocks<T>(items: readonly T[]): T[] {
  return Array.from({ length: Math.ceil(items.length / BLOCK_SIZE) }, (_, block) => block)
    .sort((one, other) => ((one * GOLDEN_RATIO) % 1) - ((other * GOLDEN_RATIO) % 1))
    .flatMap((block) => items.slice(block * BLOCK_SIZE, (block + 1) * BLOCK_SIZE));
}

/** Applies the rules to each batch of some siblings, and unites the faults that have the same symptom. */
export class BatchJudge {
  readonly subject: string;
  /** Absent if these values may repeat. */
  readonly repeats?: RepeatIndex;
  private readonly faults = new Map<string, { readonly first: Fault; readonly changes: Set<Change> }>();
  private carried: readonly FlatValue[] = [];

  constructor(private readonly place: Omit<Siblings, "columns" | "written">) {
    this.subject = place.subject;
    if (isRepeatSuspect(place.type, place.subject)) this.repeats = new RepeatIndex(place.older, place.run);
  }

  /** Run it with `inSlices`. */
  *add(batch: readonly FlatValue[]): Generator<void, void> {
    const written = [...this.carried, ...batch];
    for (const fault of findFaults({ ...this.place, written }, FIELD_RULES)) {
      yield;
      if (!fault) continue;
      const key = JSON.stringify([fault.rule, { ...fault.symptom, shapes: undefined }]);
      const { changes } = getOrCreate(this.faults, key, () => ({ first: fault, changes: new Set<Change>() }));
      for (const change of fault.changes) changes.add(change);
    }
    this.carried = chooseCarried(written);
    if (this.repeats) yield* this.repeats.add(batch);
  }

  /** @param all the changes of all batches, in the order in which a fault lists them */
  *listFaults(all: readonly Change[]): Iterable<Fault | undefined> {
    for (const { first, changes } of this.faults.values())
      yield { ...first, changes: all.filter((change) => changes.has(change)) };
    const written = this.repeats?.collected ?? [];
    if (written.length) yield* findFaults({ ...this.place, written }, [findRepeatedValues]);
  }
}

/**
 * The last batch may be tiny, and then needs ordinary values to compare with. Rare ones are carried too, since some
 * rules need several alike.
 */
function chooseCarried(values: readonly FlatValue[]): FlatValue[] {
  const max = Math.ceil(values.length * CARRIED_SHARE);
  const sizes = countBy(values, ({ fields }) => [`${fields.size}`]);
  const odd = values.filter(({ fields }) => (sizes.get(`${fields.size}`) ?? 0) < MIN_SIBLINGS);
  const suspects = values.filter(({ cells }) => cells.some(({ placeholder }) => placeholder));
  // Frequent placeholders must keep their share.
  const rare = [...odd.slice(0, max), ...(suspects.length < max ? suspects : [])];
  return [...new Set([...spread(values, Math.max(max, 2 * MIN_SIBLINGS)), ...rare])];
}
