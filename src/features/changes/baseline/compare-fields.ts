import { same } from "../../../core/collections/same";
import { findBestMatch } from "./patterns";
import { type FieldShape, type Shape, unite, type ValueType } from "./shape";

/** A side is undefined if it lacks the field. */
export interface FieldDifference {
  readonly kind: "field";
  readonly name: string;
  readonly expected: FieldShape | undefined;
  readonly actual: FieldShape | undefined;
}

/** The types that also allow a type. A decimal is a number, but another number is no decimal, since it may be rounded. */
const WIDER_TYPES: Readonly<Partial<Record<ValueType, readonly ValueType[]>>> = {
  "positive number": ["number"],
  zero: ["number", "decimal"],
  "negative number": ["number"],
  "positive decimal": ["number", "decimal", "positive number"],
  "negative decimal": ["number", "decimal", "negative number"],
};

export const allowsValueType = ({ types }: FieldShape, type: ValueType): boolean =>
  types.some((allowed) => allowed === type || allowed === "any" || WIDER_TYPES[type]?.includes(allowed));

/**
 * If the run wrote no value, only its counts differ.
 * @param isWhole false: some values were not read, so a field that was not seen may still be there
 */
export function compareFields(shape: Shape, seen: Shape, isWhole: boolean): readonly FieldDifference[] {
  const { fields: expected } = shape;
  if (!expected || !seen.fields) return [];
  // With another total, each field that only some values have would repeat that difference.
  const comparesCounts = isWhole && VALUE_COUNTS.every((name) => same(shape.counts.get(name), seen.counts.get(name)));
  const found = Map.groupBy(seen.fields, ([path]) => findBestMatch(expected.keys(), path) ?? path);
  const isAllowed = (wanted: FieldShape | undefined, field: FieldShape | undefined): boolean => {
    if (!field) return wanted?.presence === "optional" || !isWhole;
    if (!wanted || !field.types.every((type) => allowsValueType(wanted, type))) return false;
    if (wanted.presence === "all") return field.presence === "all";
    return wanted.presence === "optional" || !comparesCounts || (wanted.count ?? field.count) === field.count;
  };
  return unite(expected.keys(), found.keys())
    .sort()
    .flatMap((name): readonly FieldDifference[] => {
      const parts = found.get(name)?.map(([, field]) => field);
      const [wanted, actual] = [expected.get(name), parts?.reduce(uniteFields)];
      return isAllowed(wanted, actual) ? [] : [{ kind: "field", name, expected: wanted, actual }];
    });
}

const VALUE_COUNTS = ["written", "membersWritten"] as const;

/** Two fields of the same values, which one wildcard matches. */
export const uniteFields = (one: FieldShape, other: FieldShape): FieldShape => ({
  types: unite(one.types, other.types),
  presence: [one, other].some(({ presence }) => presence === "all")
    ? "all"
    : one.presence === other.presence
      ? one.presence
      : "some",
});
