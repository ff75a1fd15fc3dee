import { type Budget, doesNotFit } from "../../budget";
import { Reader } from "../../reader";
import { type NextValue, type Stored, valueReader } from "./encodings";
import { RunReader } from "./packed";
import { MAX_PAGE_BYTES, pageBudget, type Sections } from "./page";
import type { Field } from "./schema";

/** For some rows of one column: the levels of each entry, and a value where there is one. */
export interface Entries<Value> {
  readonly definition: readonly number[];
  /** empty where nothing repeats: each entry is a row */
  readonly repetition: readonly number[];
  readonly values: readonly Value[];
}

/** A position in a data page. The next rows continue from it, so a scan decodes each value once. */
export class PageCursor {
  private readonly budget = pageBudget();
  private readonly definitions: RunReader | undefined;
  private readonly repetitions: RunReader | undefined;
  private nextValue: NextValue | undefined;
  /** the repetition level of the next entry, if it was read already */
  private peeked: number | undefined;
  private consumed = 0;
  /** rows of the row group that begin before the position */
  rows: number;

  /** @param before rows that begin before this page; the last of them may continue in it */
  constructor(
    private readonly sections: Sections,
    private readonly field: Field,
    private readonly before: number,
  ) {
    const levels = (bytes: Uint8Array, max: number) =>
      max > 0 ? new RunReader(new Reader(bytes, this.budget), 32 - Math.clz32(max)) : undefined;
    this.definitions = levels(sections.definition, field.definition);
    this.repetitions = levels(sections.repetition, field.repetition);
    this.rows = before;
  }

  get isAtEnd(): boolean {
    return this.consumed >= this.sections.count;
  }

  /** bytes in memory */
  get kept(): number {
    const { repetition, definition, values } = this.sections;
    return repetition.length + definition.length + values.length + MAX_PAGE_BYTES - this.budget.room;
  }

  /** This cursor, or a new one if it has passed `row`. */
  reaching(row: number): PageCursor {
    return row >= this.rows ? this : new PageCursor(this.sections, this.field, this.before);
  }

  /** The entries of the rows from `from` before `to`. A cursor that has thrown must not be used again. */
  read<Value>(from: number, to: number, convert: (stored: Stored) => Value, budget: Budget): Entries<Value> {
    const { field, repetitions, definitions, sections } = this;
    const entries = { definition: [] as number[], repetition: [] as number[], values: [] as Value[] };
    // Bounds the entries that are skipped: a few bytes can claim any number.
    this.budget.fits(repetitions ? sections.count : Math.min(sections.count, from - this.rows));
    for (; this.consumed < sections.count; this.consumed++) {
      const repetition = this.peeked ?? repetitions?.next() ?? 0;
      this.peeked = repetition === 0 && this.rows >= to ? repetition : undefined;
      if (this.peeked !== undefined) break;
      if (repetition === 0) this.rows++;
      // It would continue a row that never began, and be left out.
      else if (this.rows === 0) throw doesNotFit(0);
      const definition = definitions?.next() ?? 0;
      const stored = definition === field.definition ? this.value() : undefined;
      if (this.rows <= from) continue;
      budget.spend();
      entries.definition.push(definition);
      if (repetitions) entries.repetition.push(repetition);
      if (stored !== undefined) entries.values.push(convert(stored));
    }
    return entries;
  }

  private value(): Stored {
    const { values, encoding, cut } = this.sections;
    this.nextValue ??= valueReader(new Reader(values, this.budget), encoding, this.field.element, cut);
    return this.nextValue();
  }
}
