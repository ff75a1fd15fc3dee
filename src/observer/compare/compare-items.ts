// Compares two single items by their decoded values. Each field that differs is a difference.
import { clip } from "../../core/bytes";
import { gap } from "../../core/coverage";
import { nothingAt } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { formatValue } from "../../features/changes/fields";
import { compareValues } from "../../features/compare/compare-values";
import {
  awaitPair,
  type Difference,
  describeOnlyIn,
  type Findings,
  LargestDifferences,
  mapPair,
  ONLY_IN,
  type Pair,
  type ValueDifference,
} from "../../features/compare/difference";
import { MAX_VALUE_BYTES } from "../decoding/decoded-document";
import {
  compareKeyValues,
  type ItemComparison,
  ItemValues,
  isMaskedAlike,
  MASKED_ON_ONE_SIDE,
  UNDECODED_BYTES,
} from "./item-values";
import type { Subject } from "./subject";

const MAX_SHOWN_LENGTH = 200;

const ONLY_BEGINNING = gap(text("The values are too large to be read whole. Their beginnings are equal."));
const UNREAD = gap(text("The content of a key could not be read."));

export async function compareItems(subjects: Pair<Subject>, limit: number, signal: AbortSignal): Promise<Findings> {
  const values = mapPair(subjects, (subject) => new ItemValues(subject));
  const type = subjects.a.node?.collectionType;
  const isCollection = type !== undefined && type === subjects.b.node?.collectionType;
  const result = await (isCollection ? compareCollections : compareDocuments)(values, signal);
  const found = new LargestDifferences(limit);
  const name = subjects.a.node?.label ?? "";
  const gaps = typeof result === "object" && "why" in result ? [result] : [];
  if (result === "bytes") found.add({ kind: "item", path: name, aspect: "value", label: UNDECODED_BYTES, size: 1 });
  else if ("fields" in result) {
    for (const field of result.fields) found.add(toDifference(field, name));
    if (result.hasUncompared) gaps.push(gap(MASKED_ON_ONE_SIDE));
  }
  const differences = found.list();
  const compared = [text("Compared the decoded values of two items, without their metadata.")];
  return { differences, unlisted: found.total - differences.length, compared, gaps, read: 2 };
}

/** The document of a large collection has several parts, while a scan has all its members. */
async function compareCollections(
  values: Pair<ItemValues>,
  signal: AbortSignal,
): Promise<ItemComparison | typeof UNREAD> {
  const items = await awaitPair(values, async (own) => {
    const { address } = own.side;
    const state = await own.readKey(address, signal);
    if (!state) throw nothingAt(address);
    return { address, state };
  });
  const isRead = Object.values(items).every(({ state }) => state.value ?? state.digest);
  return isRead ? compareKeyValues(values, items, signal) : UNREAD;
}

async function compareDocuments(
  values: Pair<ItemValues>,
  signal: AbortSignal,
): Promise<ItemComparison | typeof UNREAD> {
  const range = { offset: 0, length: MAX_VALUE_BYTES, decoded: true };
  const parts = await awaitPair(
    values,
    async ({ side: { observer, address } }) =>
      (await observer.readInnerValue(address, range, signal)) ?? observer.read(address, range, signal),
  );
  const { a, b } = await awaitPair(values, (own, side) => own.decodePart(own.side.address, parts[side], signal));
  if (a && b) return compareValues({ a, b });
  const addresses = mapPair(values, ({ side }) => side.address);
  if (!isMaskedAlike(values, addresses)) return { fields: [], hasUncompared: true };
  if (Buffer.compare(parts.a.bytes, parts.b.bytes) !== 0 || parts.a.total !== parts.b.total) return "bytes";
  const isCut = Object.values(parts).some(({ bytes, total = 0, next }) => next !== undefined || total > bytes.length);
  return isCut ? ONLY_BEGINNING : gap(text("The values have equal bytes, but cannot be decoded."));
}

function toDifference({ path, before, after, isMasked }: ValueDifference, name: string): Difference {
  const where = { kind: path ? "field" : "item", path: path || name, size: 1 } as const;
  if (isMasked) return { ...where, aspect: "value", label: text("the masked values differ"), isMasked };
  const toSide = (value: Decoded | undefined) =>
    value === undefined ? undefined : { value, shown: verbatim(clip(formatValue(value), MAX_SHOWN_LENGTH)) };
  const only = before === undefined ? "b" : after === undefined ? "a" : undefined;
  const what = only
    ? ({ aspect: ONLY_IN[only], label: describeOnlyIn(only) } as const)
    : ({ aspect: "value", label: text("value") } as const);
  return { ...where, ...what, a: toSide(before), b: toSide(after) };
}
