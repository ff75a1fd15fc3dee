// The conditions that find the items behind each figure of a field. Each is undefined if no condition finds exactly
// those. It has no `or` outside of parentheses, so it can be joined to another one with `and`.
import { formatEquals, formatPath } from "../search/format-equals";
import type { Bar, FieldSummary, TopValue, TypeCount } from "./summary";

type Write = (name: string) => string | undefined;

/** A condition takes `time` for a time, even where it is a column. */
const toTested = (path: string): string => (path === "time" ? "value.time" : path);

function writeFor({ path, isAddressable }: FieldSummary, write: Write): string | undefined {
  const name = isAddressable ? formatPath(toTested(path)) : undefined;
  return name && write(name);
}

const hasType = ({ types }: FieldSummary, wanted: TypeCount["type"]): boolean =>
  types.some(({ type }) => type === wanted);

/** Unlike `is null`, it does not hold for a missing field. */
const writeNull = ({ isUntyped }: FieldSummary, name: string): string =>
  isUntyped ? `(${name} = "" or ${name} = null)` : `${name} = null`;

/** The items that have the field, even as null. */
export const whenPresent = (field: FieldSummary): string | undefined =>
  writeFor(field, (name) =>
    field.nulls ? `(${name} is not null or ${writeNull(field, name)})` : `${name} is not null`,
  );

export const whenMissing = (field: FieldSummary): string | undefined =>
  writeFor(field, (name) => (field.nulls ? `${name} is null and not ${writeNull(field, name)}` : `${name} is null`));

export const whenNull = (field: FieldSummary): string | undefined => writeFor(field, (name) => writeNull(field, name));

export function whenOfType(field: FieldSummary, type: TypeCount["type"]): string | undefined {
  // A condition on the whole value sees JSON as its text.
  const isWhole = field.path === "value" && (hasType(field, "object") || hasType(field, "list"));
  if (type === "masked" || isWhole) return undefined;
  return writeFor(field, (name) => `${name} is ${type === "string" ? "text" : type}`);
}

export function whenEqual(field: FieldSummary, { value, type, isCut }: TopValue): string | undefined {
  if (isCut) return undefined;
  return writeFor(field, (name) => {
    // A time is equal to all times within its last unit.
    const isTime = typeof value === "string" && (type === "date" || /^\d{4}-\d\d-\d\d/.test(value));
    if (isTime && field.histogram?.of === "times" && !field.isRepeated && field.histogram.zones !== "some")
      return restrict(field, [type], `${name} >= "${value}" and ${name} <= "${value}"`);
    const equality = formatEquals(toTested(field.path), value);
    return equality && restrict(field, [type], equality);
  });
}

/** A field with several values has no such condition, since each comparison could hold for another of them. */
export function whenInBar(field: FieldSummary, { from, to }: Bar): string | undefined {
  const { histogram, isRepeated } = field;
  if (!histogram || isRepeated || histogram.zones === "some") return undefined;
  const write = (bound: number) => {
    if (histogram.of === "numbers") return `${bound}`;
    const time = new Date(bound).toISOString();
    return `"${histogram.zones === "all" ? time : time.slice(0, -1)}"`;
  };
  const types = histogram.of === "numbers" ? (["number"] as const) : (["string", "date"] as const);
  return writeFor(field, (name) => restrict(field, types, `${name} >= ${write(from)} and ${name} < ${write(to)}`));
}

/** Adds a test of the type if the field has others, since `7` is also equal to "7". */
function restrict(field: FieldSummary, types: readonly TopValue["type"][], condition: string): string | undefined {
  const own = types.filter((type): type is TypeCount["type"] & typeof type => type !== "null" && hasType(field, type));
  const hasOthers = field.types.some(({ type }) => type !== "list" && !types.some((wanted) => wanted === type));
  if (!hasOthers || (field.isUntyped && types[0] !== "number")) return condition;
  const tests = own.map((type) => whenOfType(field, type));
  if (tests.includes(undefined)) return undefined;
  return `${tests.length > 1 ? `(${tests.join(" or ")})` : tests[0]} and ${condition}`;
}
