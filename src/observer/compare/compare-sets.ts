// Reads the fields of both sides with the collector of Fields, and compares the two summaries.
import type { Coverage } from "../../core/contract/coverage";
import { hasConditions } from "../../core/contract/search";
import { count, joinSentences, type Text, text } from "../../core/text";
import { compareFields } from "../../features/compare/compare-fields";
import {
  awaitPair,
  type Difference,
  type Findings,
  mapPair,
  type Pair,
  placeGaps,
  SIDES,
} from "../../features/compare/difference";
import type { FieldCollector } from "../../features/fields/collector";
import type { CountedPlace } from "../count/count-place";
import { collectPlace } from "../fields/collect-place";
import { createCollector } from "../fields/create-collector";
import type { Query } from "../search/query";
import { NO_FINDINGS, type PartComparison } from "./part";
import { listPartitionColumns, type Subject } from "./subject";

/**
 * A field with more values than this is compared by its most frequent ones, so a rare value that is gone goes unnoticed.
 * @limit Views | Values of a field that a comparison checks | {count}
 */
const MAX_VALUES = 1_000;

/** Which items of both sides count. */
export interface Selection extends Pick<Query, "conditions" | "chain"> {
  readonly source: Pick<Query["source"], "from" | "to" | "format">;
}

export interface SetOptions {
  readonly selection: Selection;
  readonly allowTrace: Pair<boolean>;
  /** True if the number of items is a difference too. In a log, it only says how much is still kept. */
  readonly comparesRows: boolean;
}

class SetReading {
  readonly collector: FieldCollector;
  place: CountedPlace | undefined;

  constructor(
    readonly subject: Subject,
    private readonly selection: Selection,
    private readonly allowTrace: boolean,
  ) {
    this.collector = createCollector(selection.conditions, subject.mask);
  }

  get isDone(): boolean {
    return this.place !== undefined && !this.place.resume;
  }

  /** Whether all items were seen, although some could not be decoded. */
  get isWhole(): boolean {
    return this.isDone && this.coverage.gaps.every(({ state, amount }) => state === "final" && amount);
  }

  get coverage(): Coverage {
    return this.place?.coverage ?? { read: 0, gaps: [] };
  }

  async step(endsAt: number, signal: AbortSignal): Promise<void> {
    if (this.place) {
      this.place = (await this.place.resume?.(endsAt, signal)) ?? this.place;
      return;
    }
    const { observer, address, kind, node, keys, paths, mask, screen } = this.subject;
    const source = { ...this.selection.source, keys, paths, entries: kind === "stream" };
    const query = { ...this.selection, source, item: node, isTable: kind === "files" };
    const request = { query, endsAt, allowTrace: this.allowTrace, screen };
    this.place = await collectPlace(observer, address, this.collector, request, signal, mask);
  }
}

export class SetComparison implements PartComparison {
  private readonly readings: Pair<SetReading>;

  constructor(
    subjects: Pair<Subject>,
    private readonly options: SetOptions,
  ) {
    this.readings = mapPair(subjects, (one, side) => new SetReading(one, options.selection, options.allowTrace[side]));
  }

  get isDone(): boolean {
    return this.readings.a.isDone && this.readings.b.isDone;
  }

  get read(): number {
    return this.readings.a.coverage.read + this.readings.b.coverage.read;
  }

  async step(endsAt: number, signal: AbortSignal): Promise<void> {
    await awaitPair(this.readings, (reading) => reading.step(endsAt, signal));
  }

  report(): Findings {
    const { a, b } = this.readings;
    if (!a.place || !b.place) return NO_FINDINGS;
    const isUnfinished = !a.isWhole || !b.isWhole;
    const summaries = mapPair(this.readings, ({ collector }) => collector.summarize(isUnfinished ? 0 : MAX_VALUES));
    const items = mapPair(summaries, (summary) => summary.items);
    const { differences, notes } = compareFields(summaries, {
      isUnfinished,
      isLive: !this.options.comparesRows,
      partitionColumns: new Set(
        [a, b].flatMap(({ subject }) => (subject.kind === "files" ? listPartitionColumns(subject.address) : [])),
      ),
    });
    // A skipped item may be the one that the other side has more.
    const hasTotal = this.options.comparesRows && this.isDone && !a.coverage.gaps.length && !b.coverage.gaps.length;
    const hints = [a.place.hint, b.place.hint].filter((hint) => hint !== undefined);
    return {
      differences: [...(hasTotal && items.a !== items.b ? [describeTotals(items)] : []), ...differences],
      compared: [...this.describeScope(items, hasTotal, isUnfinished), ...notes],
      hints,
      gaps: SIDES.flatMap((side) => placeGaps(side, this.readings[side].coverage.gaps)),
    };
  }

  private describeScope(items: Pair<number>, hasTotal: boolean, isUnfinished: boolean): readonly Text[] {
    const numbers = [count(items.a), count(items.b)];
    const rows = hasTotal ? [text("Compared the number of rows.")] : [];
    if (items.a === 0 || items.b === 0)
      return [...rows, text("There are no fields to compare, with {0} items in A and {1} in B.", ...numbers)];
    const { conditions, source } = this.options.selection;
    const fields = isUnfinished
      ? text(
          "Compared the fields, types and nulls of the {0} items in A and {1} in B that were read, but not their values.",
          ...numbers,
        )
      : text(
          "Compared the fields of {0} items in A and {1} in B by their types, nulls, frequent values and ranges.",
          ...numbers,
        );
    const isNarrowed = hasConditions(conditions) || source.from || source.to;
    return [
      ...rows,
      joinSentences(fields, text("What chance explains is left out.")),
      ...(isNarrowed ? [text("Only the items that match the condition and range were compared.")] : []),
      ...(this.readings.a.subject.kind === "keys" && this.readings.b.subject.kind === "keys"
        ? []
        : [text("Single items were not matched with each other.")]),
    ];
  }
}

const describeTotals = (items: Pair<number>): Difference => ({
  kind: "total",
  path: "rows",
  aspect: "count",
  label: text("number"),
  size: Math.abs(items.a - items.b) / Math.max(items.a, items.b),
  ...mapPair(items, (value) => ({ value, shown: count(value) })),
});
