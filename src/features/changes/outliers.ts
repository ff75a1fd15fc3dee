// The few items of a group that differ from the rest. Unlike a finding, an outlier is no claim that something is wrong.

import { getOrCreate, largestGroup } from "../../core/collections/group-by";
import { type Text, text, verbatim } from "../../core/text";
import { CELL_TITLES, type CellType, describeContrast } from "./cell-types";
import type { Field } from "./fields";
import { findPlaceholder } from "./placeholders";

export interface Sample {
  readonly name: string;
  readonly fields: readonly Field[];
  /** As in `ItemState`. */
  readonly type?: string;
  readonly isTombstone?: boolean;
}

export interface Outlier {
  readonly path: string;
  /** of the first such item; absent if it lacks the field */
  readonly value?: string;
  /** the name of that item */
  readonly name: string;
  /** number of items that differ in the same way */
  readonly count: number;
  /** The names of all those items. */
  readonly names: readonly string[];
  /** How they differ: "text, but a number in 35 others". It quotes no value. */
  readonly reason: Text;
}

type Entry = Pick<Outlier, "name" | "value">;

/** The factor between two neighboring numbers from which they may have different units. */
const MIN_GAP = 20;

const isFew = (some: number, all: number): boolean => some > 0 && some * 5 <= all;

const TOMBSTONE = text("a tombstone");
/** What a program writes if it serializes the value of a tombstone. */
const NULL_AS_TEXT = text("the text “null”");

/** Finds the few items of another kind, and fields that a few lack, or hold with another type, sign or order of magnitude. */
export function findOutliers(all: readonly Sample[]): Outlier[] {
  // An item of another kind is named once, not for each field that it lacks.
  const values = all.filter(({ isTombstone }) => !isTombstone);
  const [ofType, rareTypes] = setApart(values, ({ type }) => type);
  const [ofForm, rareForms] = setApart(ofType, isPlain);
  const usual = largestGroup(ofForm, getForm);
  const [model] = usual;
  if (!model) return [];
  const contrast = (odd: Text) => describeContrast(odd, CELL_TITLES[getForm(model)], usual.length);
  const tombstones = all.filter(({ isTombstone }) => isTombstone).map(({ name }) => ({ name }));
  const describeType = ([odd]: readonly Sample[]) =>
    text(
      "{0}: {1}",
      text("type"),
      describeContrast(verbatim(odd?.type ?? ""), verbatim(model.type ?? ""), ofType.length),
    );
  return [
    ...toOutlier("", isFew(tombstones.length, all.length) ? tombstones : [], contrast(TOMBSTONE)),
    ...[...Map.groupBy(rareTypes, ({ type }) => type).values()].flatMap((same) =>
      toOutlier(
        "",
        same.map(({ name }) => ({ name })),
        describeType(same),
      ),
    ),
    ...[...Map.groupBy(rareForms, getForm)].flatMap(([form, same]) =>
      toOutlier(
        "",
        same.map((one) => ({ name: one.name, value: getPlainValue(one) })),
        contrast(same.every((one) => getPlainValue(one) === '"null"') ? NULL_AS_TEXT : CELL_TITLES[form]),
      ),
    ),
    ...compareFields(ofForm),
  ];
}

/** Splits off the samples that differ from the most frequent kind, if they are few. */
function setApart(
  all: readonly Sample[],
  getKind: (sample: Sample) => unknown,
): [readonly Sample[], readonly Sample[]] {
  const usual = largestGroup(all, getKind);
  if (!usual[0] || !isFew(all.length - usual.length, all.length)) return [all, []];
  const kind = getKind(usual[0]);
  return [usual, all.filter((one) => getKind(one) !== kind)];
}

const getPlainValue = ({ fields }: Sample): string | undefined => fields.find(([path]) => !path)?.[1];

/** The type of a whole value. */
function getForm(sample: Sample): CellType {
  const value = getPlainValue(sample);
  return value === undefined ? "object" : value === "{}" ? "empty" : getType(value);
}

const toOutlier = (path: string, few: readonly Entry[], reason: Text): Outlier[] =>
  few[0] ? [{ path, ...few[0], count: few.length, names: few.map(({ name }) => name), reason }] : [];

const isPlain = ({ fields }: Sample): boolean => fields.some(([path]) => !path);

function compareFields(samples: readonly Sample[]): Outlier[] {
  const byPath = new Map<string, Map<Sample, Entry>>();
  for (const sample of samples)
    for (const [path, value] of sample.fields)
      getOrCreate(byPath, path, () => new Map()).set(sample, { name: sample.name, value });
  return [...byPath].flatMap(([path, present]) => {
    const entries = [...present.values()];
    const missing = isFew(samples.length - present.size, samples.length)
      ? samples.filter((sample) => !present.has(sample)).map(({ name }) => ({ name }))
      : [];
    const [low, high] = findDistantNumbers(entries);
    return [
      ...toOutlier(path, missing, describeContrast(CELL_TITLES.absent, text("present"), present.size)),
      ...findRareTypes(path, entries),
      ...toOutlier(path, findRareNegatives(entries), text("negative, unlike most others")),
      ...toOutlier(path, low, text("far smaller than most others")),
      ...toOutlier(path, high, text("far larger than most others")),
    ];
  });
}

/** @param value as `formatValue` writes it */
function getType(value = ""): CellType {
  if (value === "null") return "null";
  if (value === '""') return "empty";
  if (findPlaceholder(value)?.token === value) return "placeholder";
  if (value === "true" || value === "false") return "boolean";
  if (/^\[.*[\]…]/.test(value) && !/^\[[A-Z]/.test(value)) return "list";
  if (value === "{}") return "object";
  return Number.isNaN(Number(value)) ? "string" : "number";
}

function findRareTypes(path: string, entries: readonly Entry[]): Outlier[] {
  const byType = [...Map.groupBy(entries, ({ value }) => getType(value))];
  const [usual, majority] = byType.reduce((one, other) => (other[1].length > one[1].length ? other : one));
  return byType
    .filter(([, same]) => isFew(same.length, entries.length))
    .flatMap(([type, same]) =>
      type === usual
        ? []
        : toOutlier(path, same, describeContrast(CELL_TITLES[type], CELL_TITLES[usual], majority.length)),
    );
}

/** Numbers in text count too, since a Redis hash has no others. */
const parseNumber = ({ value }: Entry): number => Number(value?.replace(/^"|"$/g, ""));

function findRareNegatives(entries: readonly Entry[]): Entry[] {
  const numbers = entries.filter((entry) => Number.isFinite(parseNumber(entry)));
  const negatives = numbers.filter((entry) => parseNumber(entry) < 0);
  return isFew(negatives.length, numbers.length) ? negatives : [];
}

/** Zero has no order of magnitude. */
function findDistantNumbers(entries: readonly Entry[]): readonly [low: Entry[], high: Entry[]] {
  const sorted = entries
    .map((entry) => ({ entry, size: Math.abs(parseNumber(entry)) }))
    .filter(({ size }) => size > 0 && size < Number.POSITIVE_INFINITY)
    .sort((one, other) => one.size - other.size);
  const gaps = sorted.flatMap(({ size }, at) => (size >= MIN_GAP * (sorted[at - 1]?.size ?? size) ? at : []));
  const low = gaps.findLast((at) => isFew(at, sorted.length)) ?? 0;
  const high = gaps.find((at) => isFew(sorted.length - at, sorted.length)) ?? sorted.length;
  const ordered = sorted.map(({ entry }) => entry);
  return [ordered.slice(0, low), ordered.slice(high)];
}
