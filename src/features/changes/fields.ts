// Decoded values as short lines of text: their fields, and the fields that differ.
import { clip, shown } from "../../core/bytes";
import { countBy } from "../../core/collections/group-by";
import { type Decoded, Tagged } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";

/** The limits for walking through a value, which may contain itself or share its parts many times. */
const MAX_DEPTH = 12;
const MAX_FIELDS = 10_000;

/** A field with its formatted value. The path is empty for a value without fields. */
export type Field = readonly [path: string, value: string];

/** A field or list element that differs. A side is absent if it exists only on the other. */
export interface FieldChange<Value = string> {
  readonly path: string;
  readonly before?: Value;
  readonly after?: Value;
}

type Fields = ReadonlyMap<Decoded, Decoded>;

const isMap = (value: Decoded | undefined): value is Fields => value instanceof Map;
const isList = (value: Decoded | undefined): value is readonly Decoded[] => Array.isArray(value);

/**
 * Formats a value on one line. Text has quotes only where it could be mistaken for something else, as `"5"` for `5`.
 */
export function formatValue(value: Decoded): string {
  if (value instanceof Uint8Array) return shown(value);
  if (typeof value !== "string") return shown(decodedLine(value));
  return shown(/^(|null|true|false|-?[\d.]+(e[+-]?\d+)?)$|^[\s"]|\s$/.test(value) ? JSON.stringify(value) : value);
}

function joinPath(path: string, key: Decoded): string {
  const name = typeof key === "string" ? shown(key) : formatValue(key);
  return path ? `${path}.${name}` : name;
}

/** Removes the tag that names the format of a binary field, since it is no part of the inner fields' paths. */
const withoutTag = (value: Decoded): Decoded => (value instanceof Tagged && isMap(value.value) ? value.value : value);

/** Lists the fields of a value. Nested maps are flattened, and a list is one field. */
export function listFields(value: Decoded, path = ""): Field[] {
  const fields: Field[] = [];
  const add = (tagged: Decoded, at: string, depth: number): void => {
    const inner = withoutTag(tagged);
    if (!isMap(inner) || inner.size === 0 || depth >= MAX_DEPTH) fields.push([at, formatValue(inner)]);
    else if (fields.length + inner.size > MAX_FIELDS) fields.push([at, formatValue(inner)]);
    else for (const [key, item] of inner) add(item, joinPath(at, key), depth + 1);
  };
  add(value, path, 0);
  return fields;
}

export const formatField = ([path, value]: Field): string => (path ? `${path}: ${value}` : value);

export const diffFields = (one: Decoded, other: Decoded): FieldChange[] =>
  diffValues(one, other).map((change) => mapSides(change, formatValue));

export const mapSides = <Value>(
  { path, before, after }: FieldChange<Decoded>,
  convert: (value: Decoded) => Value,
): FieldChange<Value> => ({
  path,
  ...(before !== undefined && { before: convert(before) }),
  ...(after !== undefined && { after: convert(after) }),
});

/**
 * Lists the fields that differ. Elements of lists are matched by value, so that a new one at the front does not change
 * all others.
 */
export function diffValues(before: Decoded, after: Decoded, path = "", depth = 0): FieldChange<Decoded>[] {
  if (formatValue(before) === formatValue(after)) return [];
  const [one, other] = [withoutTag(before), withoutTag(after)];
  let inner: FieldChange<Decoded>[] = [];
  if (depth < MAX_DEPTH && isMap(one) && isMap(other)) return diffMaps(one, other, path, depth);
  if (depth < MAX_DEPTH && isList(one) && isList(other)) inner = diffLists(one, other, path, depth);
  return inner.length ? inner : [{ path, before, after }];
}

function diffMaps(before: Fields, after: Fields, path: string, depth: number): FieldChange<Decoded>[] {
  const byPath = (map: Fields) => new Map([...map].map(([key, value]) => [joinPath(path, key), value]));
  const [one, other] = [byPath(before), byPath(after)];
  return [...new Set([...other.keys(), ...one.keys()])].flatMap((at) => {
    const [old, now] = [one.get(at), other.get(at)];
    if (old === undefined) return { path: at, after: now ?? null };
    return now === undefined ? { path: at, before: old } : diffValues(old, now, at, depth + 1);
  });
}

function diffLists(
  before: readonly Decoded[],
  after: readonly Decoded[],
  path: string,
  depth: number,
): FieldChange<Decoded>[] {
  const [removed, added] = [subtract(before, after), subtract(after, before)];
  const [old, now] = [removed[0], added[0]];
  if (removed.length === 1 && added.length === 1 && isMap(old) && isMap(now))
    return diffValues(old, now, `${path}[${after.indexOf(now)}]`, depth + 1);
  return [...added.map((item) => ({ path, after: item })), ...removed.map((item) => ({ path, before: item }))];
}

function subtract(list: readonly Decoded[], other: readonly Decoded[]): Decoded[] {
  const left = countBy(other, (item) => [formatValue(item)]);
  return list.filter((item) => {
    const line = formatValue(item);
    const times = left.get(line) ?? 0;
    left.set(line, times - 1);
    return times <= 0;
  });
}

/** The most characters of one value in a preview, so that a long one leaves room for the next. */
const MAX_VALUE_LENGTH = 60;

/** Formats a change as `status: NEW → PAID`, `+ paidAt: 17` or `− coupon: X`. */
export function formatFieldChange({ path, before, after }: FieldChange): string {
  if (before === undefined || after === undefined)
    return `${before === undefined ? "+" : "−"} ${formatField([path, clip(before ?? after ?? "", MAX_VALUE_LENGTH)])}`;
  // Long values are shown from shortly before their first difference.
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const from = same > MAX_VALUE_LENGTH / 2 ? same - 10 : 0;
  const cut = (value: string) => clip(from ? `…${value.slice(from).toWellFormed()}` : value, MAX_VALUE_LENGTH);
  return formatField([path, `${cut(before)} → ${cut(after)}`]);
}

/** How often a field occurs in many values, and what it holds. */
export interface FieldSummary {
  readonly path: string;
  readonly count: number;
  /** The distinct values with their counts, beginning with the most frequent. */
  readonly values: readonly (readonly [value: string, count: number])[];
}

export function summarizeFields(fields: readonly Field[]): FieldSummary[] {
  const counts = new Map<string, Map<string, number>>();
  for (const [path, value] of fields) {
    const values = counts.get(path) ?? new Map<string, number>();
    counts.set(path, values.set(value, (values.get(value) ?? 0) + 1));
  }
  return [...counts].map(([path, values]) => ({
    path,
    count: [...values.values()].reduce((sum, times) => sum + times, 0),
    values: [...values].sort((one, other) => other[1] - one[1]),
  }));
}
