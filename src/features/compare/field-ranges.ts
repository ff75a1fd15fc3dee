// Compares where the numbers or times of a field lie. At each edge of a bar, it tests the shares below that edge, so it
// finds a shift, a cut and a new tail alike. A single extreme value is no difference, since samples always differ in those.

import { readTime } from "../../core/input/time";
import { type Text, text, verbatim } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { formatValue } from "../changes/fields";
import { parseAmount } from "../count/amount";
import type { FieldSummary } from "../fields/summary";
import { formatPath } from "../search/format-equals";
import { type Share, toFraction } from "./chance";
import { type DifferenceSide, getOther, mapPair, type Pair, type SideName } from "./difference";
import { countFilled, type FieldTests, measureShift, type SharedField } from "./field-tests";

/** Both ends are inclusive. Times are milliseconds since 1970. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The least and the greatest value of a field of numbers or times. */
export function findSpan({ histogram, min = null, max = null }: FieldSummary): Span | undefined {
  const first = histogram?.bars[0];
  const last = histogram?.bars.at(-1);
  if (!first || !last) return undefined;
  const read = histogram?.of === "times" ? readInstant : readNumber;
  const [from, to] = [read(min), read(max)];
  return { from: Number.isFinite(from) ? from : first.from, to: Number.isFinite(to) ? to : last.to };
}

const readNumber = (value: Decoded): number => Number(parseAmount(value)?.toString());

/** A time without a zone counts as UTC, as in a histogram. */
function readInstant(value: Decoded): number {
  const time = typeof value === "string" ? readTime(value) : undefined;
  return typeof time === "object" ? time.wallClock - (time.offset ?? 0) + time.nanos / 1e6 : Number.NaN;
}

export function addRangeTests(tests: FieldTests, { path, field, items }: SharedField): void {
  const { a, b } = mapPair(field, findSpan);
  if (!a || !b || field.a.histogram?.of !== field.b.histogram?.of) return;
  const spans = { a, b };
  const edges = [field.a, field.b].flatMap(({ histogram }) => histogram?.bars.map(({ from }) => from) ?? []);
  const beyond = ({ to }: Span) => to + Math.max(Math.abs(to) * Number.EPSILON, Number.MIN_VALUE);
  for (const edge of new Set([...edges, a.from, b.from, beyond(a), beyond(b)])) {
    const below = mapPair(field, (one, side) => countBelow(one, spans[side], edge));
    // Within a bar, the values may lie anywhere. So the test gets the shares that are closest to each other.
    const lower: SideName = toFraction(below.a.least) > toFraction(below.b.most) ? "a" : "b";
    const shares: Pair<Share> = mapPair(below, ({ least, most }, side) => (side === lower ? least : most));
    const isApart = toFraction(shares[lower]) > toFraction(shares[getOther(lower)]);
    tests.shares.add(shares.a, isApart ? shares.b : shares.a, () => {
      // The rows worth seeing are the tail that one side has more of.
      const isLowTail = toFraction(shares.a) + toFraction(shares.b) < 1;
      return {
        kind: "field",
        path,
        aspect: "range",
        label: text("range"),
        size: measureShift(shares, items),
        ...mapPair(field, (one, side) =>
          describeRange(one, isLowTail === (side === lower) ? edge : undefined, isLowTail),
        ),
      };
    });
  }
}

/** Bounds for the share of the values below an edge. The values of one list count as one item together. */
function countBelow(field: FieldSummary, span: Span, edge: number): { readonly least: Share; readonly most: Share } {
  let all = 0;
  let least = 0;
  let most = 0;
  for (const { from, to, count } of field.histogram?.bars ?? []) {
    all += count;
    if (to <= edge || span.to < edge) least += count;
    if (Math.max(from, span.from) < edge) most += count;
  }
  const of = Math.min(all, countFilled(field));
  return { least: { count: (least / all) * of, of }, most: { count: (most / all) * of, of } };
}

function describeRange(field: FieldSummary, edge: number | undefined, isLowTail: boolean): DifferenceSide {
  const { min = null, max = null, mean, histogram } = field;
  const ends = text("{0} to {1}", formatValue(min), formatValue(max));
  const shown: Text =
    mean === undefined ? ends : text("{0} (mean {1})", ends, verbatim(`${Number(mean.toPrecision(4))}`));
  const value = new Map<Decoded, Decoded>().set("min", min).set("max", max);
  if (mean !== undefined) value.set("mean", mean);
  const name = field.isAddressable ? formatPath(field.path) : undefined;
  if (edge === undefined || !name) return { shown, value };
  const rounded = Number(edge.toPrecision(15));
  const time = histogram?.of === "times" ? new Date(rounded).toISOString() : undefined;
  const bound = time ? `"${histogram?.zones === "none" ? time.slice(0, -1) : time}"` : `${rounded}`;
  return { shown, value, condition: `${name} ${isLowTail ? "<" : rounded < edge ? ">" : ">="} ${bound}` };
}
