// Compares the frequent values of a field: which are gone or new, whose shares differ, and how many there are.
import { clip } from "../../core/bytes";
import { count, joinWithComma, plural, type Text, text } from "../../core/text";
import { formatValue } from "../changes/fields";
import { parseAmount } from "../count/amount";
import { whenEqual } from "../fields/conditions";
import type { FieldSummary, TopValue } from "../fields/summary";
import { type Share, toFraction } from "./chance";
import { bySize, type Difference, getOther, mapPair, type Pair, SIDES, type SideName } from "./difference";
import { countFilled, type FieldTests, formatShare, measureShift, type SharedField, toShareSide } from "./field-tests";

/** The most values that one difference names, and that it has for programs and in its condition. */
const MAX_NAMED = 5;
const MAX_LISTED = 20;
const MAX_VALUE_LENGTH = 40;
/** The error of an estimated count. */
const ERROR = 0.03;

/** The frequent values of one side. */
class KnownValues {
  readonly byId: ReadonlyMap<string, TopValue>;
  /** True if a value that is not listed does not occur. */
  readonly isComplete: boolean;
  /** The most items that a value which is not listed can have. */
  private readonly maxUnlisted: number;

  constructor(field: FieldSummary) {
    const { top, distinct } = field;
    const whole = top.filter(({ isCut }) => !isCut);
    this.byId = new Map(whole.map((one) => [identify(one), one]));
    this.isComplete = !distinct.isEstimate && distinct.count === this.byId.size;
    const last = top.at(-1);
    this.maxUnlisted = this.isComplete ? 0 : last ? Math.ceil(last.count * (1 + ERROR)) : countFilled(field);
  }

  /** The least and the most items that can have a value. */
  count(id: string): readonly [least: number, most: number] {
    const known = this.byId.get(id);
    if (!known) return [0, this.maxUnlisted];
    return [known.count, known.isExact ? known.count : Math.ceil(known.count * (1 + ERROR))];
  }

  lacks(id: string): boolean {
    return this.isComplete && !this.byId.has(id);
  }
}

/** The same number has other digits in another format, and the same date another type. */
const identify = ({ value, type }: TopValue): string =>
  (type === "number" && parseAmount(value)?.normalized()) ||
  (type === "boolean" ? `${value}`.toLowerCase() : `"${formatValue(value)}`);

const showValue = ({ value }: TopValue): string => clip(formatValue(value), MAX_VALUE_LENGTH);

/** Numbers with more different values than this are amounts, which have a range. Fewer are codes. */
const MAX_CODES = 20;

/** Returns "allValues" if the field has so few values that the tests cover everything. */
export function addValueTests(tests: FieldTests, shared: SharedField): "allValues" | "someValues" {
  const { path, field, items } = shared;
  const known = mapPair(field, (one) => new KnownValues(one));
  // If a city is gone, the others get its share. They are judged without it, so that it is reported once.
  const remaining = mapPair(known, ({ byId }, side) => {
    const own = field[side].isRepeated ? [] : [...byId].filter(([id]) => known[getOther(side)].lacks(id));
    return own.reduce((left, [, value]) => left - value.count, countFilled(field[side]));
  });
  for (const [id, value] of new Map([...known.b.byId, ...known.a.byId])) {
    const counts = mapPair(known, (one) => one.count(id));
    const whole = mapPair(counts, ([least], side): Share => ({ count: least, of: countFilled(field[side]) }));
    const only = SIDES.find((side) => known[getOther(side)].lacks(id));
    // The values of a type that the other side lacks are reported as that type.
    if (only && !field[getOther(only)].types.some(({ type }) => type === value.type)) continue;
    if (only || (whole.a.count > 0 && whole.b.count > 0))
      tests.values.add(whole.a, whole.b, () => describeOnlyValue(shared, only ?? "a", value, whole));
    if (only) continue;
    const closest = findClosest(counts, remaining);
    tests.shares.add(closest.a, closest.b, () => ({
      kind: "field",
      path,
      aspect: "share",
      label: text("share of {0}", showValue(value)),
      size: measureShift(closest, items),
      ...mapPair(whole, (share, side) => {
        const condition = whenEqual(field[side], value);
        if (share.count > 0) return toShareSide(share, condition);
        return { shown: text("≤ {0}", formatShare({ ...share, count: counts[side][1] })), condition };
      }),
    }));
  }
  const hasAll = known.a.isComplete && known.b.isComplete;
  addDistinctTest(tests, shared);
  return hasAll && SIDES.every((side) => field[side].distinct.count <= MAX_CODES) ? "allValues" : "someValues";
}

/** Of the shares that the bounds allow, those that are closest to each other. */
function findClosest(counts: Pair<readonly [least: number, most: number]>, of: Pair<number>): Pair<Share> {
  const least = mapPair(counts, ([own], side): Share => ({ count: Math.min(own, of[side]), of: of[side] }));
  const most = mapPair(counts, ([, own], side): Share => ({ count: Math.min(own, of[side]), of: of[side] }));
  if (toFraction(least.a) > toFraction(most.b)) return { a: least.a, b: most.b };
  return toFraction(least.b) > toFraction(most.a) ? { a: most.a, b: least.b } : { a: most.a, b: most.a };
}

function describeOnlyValue(
  { path, field, items }: SharedField,
  side: SideName,
  value: TopValue,
  shares: Pair<Share>,
): Difference {
  return {
    kind: "field",
    path,
    aspect: side === "a" ? "valuesOnlyInA" : "valuesOnlyInB",
    label: side === "a" ? text("values only in A") : text("values only in B"),
    size: shares[side].count / items[side],
    [side]: {
      shown: text("{0} ({1})", showValue(value), formatShare(shares[side])),
      value: value.value,
      condition: whenEqual(field[side], value),
    },
  };
}

/** Joins the values that only one side has into one difference for each field. */
export function joinValueDifferences(single: readonly Difference[]): readonly Difference[] {
  const groups = Map.groupBy(single.toSorted(bySize), ({ aspect, path }) => `${aspect} ${path}`);
  return [...groups.values()].map((all) => {
    const first = all[0] as Difference;
    const side = first.a ? "a" : "b";
    const listed = all.slice(0, MAX_LISTED).flatMap((one) => one[side] ?? []);
    const named = listed.slice(0, MAX_NAMED).flatMap(({ shown }): Text | [] => shown ?? []);
    const names = named.reduce(joinWithComma);
    const more = all.length - named.length;
    const size = all.reduce((sum, one) => sum + one.size, 0);
    return {
      ...first,
      size: Math.min(1, size),
      [side]: {
        shown: more ? plural(more, "{1} and 1 more", "{1} and {0} more", names) : names,
        value: listed.map(({ value = null }) => value),
        condition: listed.flatMap(({ condition }) => condition ?? []).join(" or ") || undefined,
      },
    };
  });
}

/**
 * Finds a field that has far more values on one side, as when a code has become free text. By Good and Turing's estimate,
 * a further item has a new value no more often than the items so far had one. So a larger sample is no difference.
 */
function addDistinctTest(tests: FieldTests, { path, field, items }: SharedField): void {
  if (field.a.isRepeated || field.b.isRepeated) return;
  const fewer: SideName = field.a.distinct.count < field.b.distinct.count ? "a" : "b";
  const [own, other] = [field[fewer], field[getOther(fewer)]];
  const expected: Share = { count: Math.min(own.distinct.count * (1 + ERROR), countFilled(own)), of: countFilled(own) };
  const added: Share = { count: other.distinct.count * (1 - ERROR) - expected.count, of: countFilled(other) };
  if (toFraction(added) <= toFraction(expected)) return;
  tests.shares.add(expected, added, () => ({
    kind: "field",
    path,
    aspect: "distinct",
    label: text("distinct values"),
    size: added.count / items[getOther(fewer)],
    ...mapPair(field, ({ distinct }) => ({
      shown: distinct.isEstimate ? text("about {0}", count(distinct.count)) : count(distinct.count),
      value: distinct.count,
    })),
  }));
}
