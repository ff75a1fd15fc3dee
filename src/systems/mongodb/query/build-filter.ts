// Turns the constraint of a search into a filter that returns too much rather than too little.
import { isDeepStrictEqual } from "node:util";
import type { Constraint } from "../../../core/contract/constraint";
import { escapePattern } from "../../../core/names/matcher";
import { TYPE } from "../bson/elements";
import type { Fields } from "../bson/write";
import { listDateTests, listKeyTests, listValueTests, toRegex } from "./value-tests";

export interface FilterContext {
  /** The fields of each index that has all documents. */
  readonly indexes: readonly (readonly string[])[];
  /** The paths on which every list must be returned; see `Narrowing.isMasked`. */
  readonly keptLists: ReadonlySet<string>;
  /** True: the name of a document is its `_id`. */
  readonly isNamedById: boolean;
  /** The field of a time series that is always a date. */
  readonly timeField?: string;
}

type FieldConstraint = Extract<Constraint, { readonly values: unknown }>;

/** The schema of a path doubles with each name. */
const MAX_DEPTH = 6;
/** Names that MongoDB reads in another way than a condition does. */
const SPECIAL_NAME = /^(?:\d*|\$.*)$|[\0\ufffd\p{Cs}]/su;

export const isOrdinary = (path: readonly string[]): boolean =>
  path.length > 0 &&
  path.length <= MAX_DEPTH &&
  !path.some((name) => SPECIAL_NAME.test(name)) &&
  !path.includes("length", 1);

/** The paths of the fields that have to exist, with dots. */
export function listPaths(constraint: Constraint): readonly string[] {
  if ("all" in constraint) return constraint.all.flatMap(listPaths);
  if ("any" in constraint) return constraint.any.flatMap(listPaths);
  return "values" in constraint && isOrdinary(constraint.path) ? [constraint.path.join(".")] : [];
}

/** Undefined if the server cannot rule out anything. */
export function buildFilter(constraint: Constraint, context: FilterContext): Fields | undefined {
  if ("all" in constraint) {
    const fields = joinFields(constraint.all, context);
    const parts = [
      followCompoundIndex(fields, context),
      ...fields.map(({ branches }) => ({ $or: branches })),
      ...constraint.all.map((part) => ("values" in part ? undefined : buildFilter(part, context))),
    ];
    const $and = parts.filter((part) => part !== undefined);
    return $and.length ? { $and } : undefined;
  }
  if ("any" in constraint) {
    const $or = constraint.any.map((part) => buildFilter(part, context));
    return $or.every((part) => part !== undefined) ? { $or } : undefined;
  }
  if ("key" in constraint) {
    const tests = context.isNamedById ? listKeyTests(constraint.key) : undefined;
    return tests && { $or: tests.map((test) => ({ _id: test })) };
  }
  if (!isOrdinary(constraint.path)) return undefined;
  if ("values" in constraint) return { $or: listBranches(constraint, context) };
  // Under a collation, `$ne` would also leave out other cases of the text.
  return { [constraint.path.join(".")]: { $not: toRegex(`^${escapePattern(constraint.except)}\\z`) } };
}

function listBranches(
  { path, values }: FieldConstraint,
  { indexes, keptLists, timeField }: FilterContext,
): readonly Fields[] {
  const name = path.join(".");
  // Tests for other types would keep the server from skipping buckets.
  if (name === timeField && values.times.length) return listDateTests(values).map((test) => ({ [name]: test }));
  const branches: Fields[] = listValueTests(values).map((test) => ({ [name]: test }));
  if (keptLists.has(name))
    branches.push(...path.map((_, at) => ({ [path.slice(0, at + 1).join(".")]: { $type: "array" } })));
  if (path.length === 1) return branches;
  const isUnusual = { $nor: [{ $jsonSchema: describeUsualObject(path) }] };
  if (!indexes.some((fields) => fields.includes(name))) return [...branches, isUnusual];
  // No index finds unusual documents, but it has those that lack the path under null.
  const lacking = [{ $exists: false }, { $eq: { type: TYPE.null, bytes: Buffer.alloc(0) } }];
  return [...branches, ...lacking.map((test) => ({ [name]: test, ...isUnusual }))];
}

interface FieldBranches {
  readonly name: string;
  readonly branches: readonly Fields[];
  readonly isEquality: boolean;
}

/**
 * The conditions on fields that must all hold. The two bounds of a range become one branch, since the planner would
 * otherwise scan the index from one of them to its end: (A or S) and (B or S) is (A and B) or S.
 */
function joinFields(parts: readonly Constraint[], context: FilterContext): readonly FieldBranches[] {
  const fields = parts.filter((part) => "values" in part).filter(({ path }) => isOrdinary(path));
  return [...Map.groupBy(fields, ({ path }) => path.join("."))].flatMap(([name, own]) => {
    const all = own.map((field) => ({
      name,
      branches: listBranches(field, context),
      isEquality: field.values.texts !== "any",
    }));
    const [first, second, ...others] = all;
    if (!first || !second || first.isEquality || second.isEquality) return all;
    const isShared = (branch: Fields) =>
      [first, second].every(({ branches }) => branches.some((other) => isDeepStrictEqual(branch, other)));
    const [lower = [], upper = []] = [first, second].map(({ branches }) => branches.filter((one) => !isShared(one)));
    const both = lower.flatMap((one) => upper.map((other) => ({ $and: [one, other] })));
    return [{ ...first, branches: [...both, ...first.branches.filter(isShared)] }, ...others];
  });
}

const SCALAR_TYPES = ["null", "bool", "number", "date", "objectId"];

/**
 * The objects in which MongoDB follows a path as a condition does. A condition also looks into binary data, lists in
 * lists, pairs of `key` and `value`, and names with dots.
 */
function describeUsualObject([name = "", ...rest]: readonly string[]): Fields {
  const patternProperties = { [`^(?:\\$|@type$|${escapePattern(name)}\\.)`]: { not: {} } };
  if (!rest.length) return { patternProperties };
  const inner = describeUsualObject(rest);
  const items = {
    ...inner,
    bsonType: ["object", ...SCALAR_TYPES],
    dependencies: { key: { not: { required: ["value"] } } },
  };
  return {
    patternProperties,
    properties: { [name]: { ...inner, bsonType: ["object", "array", ...SCALAR_TYPES], items } },
  };
}

/**
 * The planner uses only the first field of an index for several `$or`. This repeats their conditions as one `$or`, in
 * which the usual values of each field lead on to the next field. Undefined if no index has two of the fields.
 */
function followCompoundIndex(fields: readonly FieldBranches[], context: FilterContext): Fields | undefined {
  const listLeading = ([first, ...rest]: readonly string[]): readonly FieldBranches[] => {
    const field = fields.find(({ name }) => name === first);
    return field ? [field, ...(field.isEquality ? listLeading(rest) : [])] : [];
  };
  const [longest = []] = context.indexes.map(listLeading).sort((one, other) => other.length - one.length);
  if (longest.length < 2) return undefined;
  const $or = longest
    .map(({ branches }) => branches)
    .reduceRight((later, [usual = {}, ...others]) => [...later.map((next) => ({ $and: [usual, next] })), ...others]);
  return { $or };
}
