// How a baseline's file writes counts, times to live and fields. Its JSON Schema uses the same expressions.
import { ANY, type FieldShape, type Range, type TtlShape, VALUE_TYPES, type ValueType } from "./shape";
import { TTL_UNITS } from "./ttl";

const listOf = (item: string): string => `(?:${item})(?: *\\| *(?:${item}))*`;

const DURATION = `\\d{1,12}(?:${Object.keys(TTL_UNITS).join("|")})`;

export const SYNTAX = {
  count: /^(?:any|\d{1,15}|\d{1,15} *\.\.(?: *\d{1,15})?)$/,
  type: new RegExp(`^${listOf("[\\w-]+(?: [\\w-]+)?")}$`),
  ttl: new RegExp(`^${listOf(`none|kept|${DURATION}(?: *\\.\\. *${DURATION})?`)}$`),
  field: new RegExp(`^${listOf(VALUE_TYPES.join("|"))}(?: *\\((?:in some|in [1-9]\\d{0,14}|optional)\\))?$`),
} as const;

const splitList = (written: string): string[] => written.split("|").map((item) => item.trim());

function parseRange(written: string, parse: (end: string) => number): Range | undefined {
  const [first = "", last = first] = written.split("..").map((end) => end.trim());
  const [min, max] = [parse(first), last ? parse(last) : Number.POSITIVE_INFINITY];
  return min <= max ? { min, max } : undefined;
}

const formatRange = ({ min, max }: Range, format: (end: number) => string): string =>
  min === max ? format(min) : `${format(min)}..${Number.isFinite(max) ? format(max) : ""}`;

/** Each parser returns undefined for text that is invalid. */
export const parseCount = (written: string): Range | undefined =>
  !SYNTAX.count.test(written) ? undefined : written === "any" ? ANY : parseRange(written, Number);

export const formatCount = (range: Range): string =>
  range.min === 0 && !Number.isFinite(range.max) ? "any" : formatRange(range, String);

export const parseTypes = (written: string): readonly string[] | undefined =>
  SYNTAX.type.test(written) ? splitList(written) : undefined;

export const formatTypes = (types: readonly string[]): string => types.toSorted().join(" | ");

const parseDuration = (written: string): number =>
  Number.parseInt(written, 10) * TTL_UNITS[written.replace(/\d+/, "") as keyof typeof TTL_UNITS];

function formatDuration(ms: number): string {
  const [unit, size] = Object.entries(TTL_UNITS).find(([, one]) => ms >= one && ms % one === 0) ?? ["s", TTL_UNITS.s];
  return `${ms / size}${unit}`;
}

export function parseTtl(written: string): TtlShape | undefined {
  if (!SYNTAX.ttl.test(written)) return undefined;
  const items = splitList(written);
  const ranges = items.filter((item) => /^\d/.test(item)).map((item) => parseRange(item, parseDuration));
  if (ranges.length > 1 || ranges.includes(undefined)) return undefined;
  return { none: items.includes("none"), kept: items.includes("kept"), range: ranges[0] };
}

export const formatTtl = ({ none, kept, range }: TtlShape): string =>
  [range && formatRange(range, formatDuration), kept && "kept", none && "none"].filter(Boolean).join(" | ");

export function parseField(written: string): FieldShape | undefined {
  if (!SYNTAX.field.test(written)) return undefined;
  const [types = "", remark] = written.split("(");
  const [count] = remark?.match(/\d+/) ?? [];
  return {
    types: splitList(types) as ValueType[],
    ...(count && { count: Number(count) }),
    presence: remark === undefined ? "all" : remark.startsWith("optional") ? "optional" : "some",
  };
}

export function formatField({ types, presence, count }: FieldShape): string {
  const remark = presence === "all" ? "" : presence === "optional" ? " (optional)" : ` (in ${count ?? "some"})`;
  return VALUE_TYPES.filter((type) => types.includes(type)).join(" | ") + remark;
}
