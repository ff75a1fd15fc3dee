import type { Decoded } from "../../../core/values/decoded";
import type { Budget } from "../../budget";
import type { Leaf } from "./chunk";
import type { Field } from "./schema";
import { decodeVariant } from "./variant";

/** The values of `field` in `count` rows, from the entries of its leaves. A member that `field` omits needs none. */
export function assemble(field: Field, leaves: readonly Leaf[], count: number, budget: Budget): readonly Decoded[] {
  const values = leaves[0]?.values;
  if (field.shape === "value" && !field.repeated && values?.length === count) return values;
  const assembler = new Assembler(leaves, field.first, budget);
  const rows: Decoded[] = [];
  while (rows.length < count) rows.push(assembler.next(field));
  return rows;
}

/** Goes through what the columns below a field hold, and puts its rows together. */
class Assembler {
  private readonly at: number[];
  private readonly valueAt: number[];

  constructor(
    private readonly leaves: readonly Leaf[],
    /** the place of the first leaf in the row group */
    private readonly base: number,
    private readonly budget: Budget,
  ) {
    this.at = [];
    this.valueAt = [];
  }

  /** The next value of `field`. What is missing is null, and a list without items is a list. */
  next(field: Field): Decoded {
    const there = this.definition(field) >= field.definition;
    if (!field.repeated) return there ? this.one(field) : this.pass(field, null);
    if (!there) return this.pass(field, []);
    const items: Decoded[] = [];
    do items.push(this.one(field));
    while (this.repetition(field) === field.repetition);
    return items;
  }

  private one(field: Field): Decoded {
    this.budget.spend();
    const inner = field.fields[0];
    if (field.shape === "value") return this.value(field);
    if (field.bare && inner) return this.next(inner);
    if (field.shape === "list" && inner) return this.next(inner);
    const items = new Map<Decoded, Decoded>();
    if (field.shape === "struct" || field.shape === "variant") {
      for (const child of field.fields) items.set(child.name, this.next(child));
      return field.shape === "variant" ? decodeVariant(items, this.budget) : items;
    }
    return inner ? asMap(this.next(inner), inner) : items;
  }

  private value(field: Field): Decoded {
    const index = this.valueAt[field.first - this.base] ?? 0;
    this.valueAt[field.first - this.base] = index + 1;
    this.pass(field, null);
    return this.leaves[field.first - this.base]?.values[index] ?? null;
  }

  /** Goes on by one entry in each column below `field`. */
  private pass<T>(field: Field, value: T): T {
    for (let leaf = field.first - this.base; leaf < field.end - this.base; leaf++)
      this.at[leaf] = (this.at[leaf] ?? 0) + 1;
    return value;
  }

  private definition({ first }: Field): number {
    return this.leaves[first - this.base]?.definition[this.at[first - this.base] ?? 0] ?? -1;
  }

  /** of the next entry; 0 begins a row */
  private repetition({ first }: Field): number {
    return this.leaves[first - this.base]?.repetition[this.at[first - this.base] ?? 0] ?? 0;
  }
}

/** Where a key comes twice, the entries themselves: a map would keep only one of them. */
function asMap(entries: Decoded, { fields: [key, value] }: Field): Decoded {
  const pairs = Array.isArray(entries) ? entries.filter((entry) => entry instanceof Map) : [];
  const map = new Map(pairs.map((entry) => [entry.get(key?.name), entry.get(value?.name) ?? null]));
  return map.size === pairs.length ? map : pairs;
}
