// The stages with which MongoDB groups the documents that a count cannot tell apart.
//
// The server's equality is looser than ours: 1.5 equals 1.50, and under a collation "a" equals "A". Its paths also skip
// places that ours look into. So it decides no condition and forms no final group. It only joins documents whose
// fields are alike, and the count then judges one document of each group. An unusual document is a group of its own.
import type { FieldUse } from "../../../core/contract/search";
import { MAX_ISO_TIME_MS } from "../../../core/values/decoded";
import { TYPE } from "../bson/elements";
import { type Fields, int64Value, type Written } from "../bson/write";
import { isOrdinary } from "./build-filter";
import { UUID_RANGE, widenBound } from "./value-tests";

export interface GroupContext {
  /** False only if the collection is known to compare texts by their bytes. */
  readonly mayHaveCollation: boolean;
  /** See `Layout.mayRepeat`. */
  readonly mayRepeat: boolean;
}

type Branch = readonly [test: Written, result: Written];

/** The expression of a path doubles with each name, since each may be a list. */
const MAX_DEPTH = 4;
const MAX_USES = 20;
/** The server adds up doubles with up to six decimals. Below `MAX_SUMMED`, they have the 15 digits that a double keeps. */
const POWERS = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000];
const MAX_SUMMED = { double: 1e9, decimal: 1e15 };
/** Two values of these types are equal on the server only if they have the same type and bytes. */
const EXACT_TYPES = ["int", "bool", "null", "date", "objectId", "timestamp"];

export const canGroup = (uses: readonly FieldUse[]): boolean =>
  uses.length <= MAX_USES && uses.every(({ path }) => isOrdinary(path) && path.length <= MAX_DEPTH);

/**
 * Each result has one `document` of its group, the number of `items`, and the lowest `_id` as `first`. If it has a
 * `scale`, the measured numbers of its documents may differ, and have this `sum`, `min` and `max`.
 */
export function buildGroupStages(uses: readonly FieldUse[], context: GroupContext): readonly Fields[] {
  const keys = new KeyBuilder(context);
  const measure = uses.find(({ isMeasure }) => isMeasure);
  const measured = measure && `$${measure.path.join(".")}`;
  const key = [
    ...uses.map((use) => keys.describeObject("$$ROOT", use.path, use)),
    ...(context.mayRepeat ? [{ $isArray: "$_id" }] : []),
  ];
  const common = { items: { $sum: 1 }, first: { $min: "$_id" } };
  if (!measured) return [{ $group: { _id: { key }, document: { $first: "$$ROOT" }, ...common } }];
  const exact = choose(
    [
      [{ $not: "$scale" }, 0],
      [
        hasType("$number", "double"),
        { $divide: [{ $toDecimal: { $toLong: toUnits("$number", "$scale") } }, "$scale"] },
      ],
    ],
    { $toDecimal: "$number" },
  );
  return [
    {
      $replaceRoot: { newRoot: { _id: "$_id", key, document: "$$ROOT", number: measured, scale: findScale(measured) } },
    },
    {
      $group: {
        _id: { key: "$key", scale: "$scale", other: { $cond: ["$scale", 0, keys.describeNumber("$number", 0)] } },
        document: { $first: "$document" },
        ...common,
        scale: { $first: "$scale" },
        sum: { $sum: exact },
        min: { $min: "$number" },
        max: { $max: "$number" },
      },
    },
  ];
}

const choose = (branches: readonly Branch[], otherwise: Written): Written =>
  branches.reduceRight((rest, [test, result]) => ({ $cond: [test, result, rest] }), otherwise);

const hasType = (value: Written, type: string): Fields => ({ $eq: [{ $type: value }, type] });
const isPresent = (value: Written): Fields => ({ $ne: [{ $type: value }, "missing"] });
/** Values of other types than the bounds sort outside of them, and so does NaN. */
const isBetween = (value: string, above: Written, below: Written): Fields => ({
  $and: [{ $gt: [value, above] }, { $lt: [value, below] }],
});
const isFiniteNumber = (value: string): Fields => isBetween(value, Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY);
const toUnits = (value: string, power: Written): Fields => ({ $floor: { $add: [{ $multiply: [value, power] }, 0.5] } });

/**
 * A number that is the same for all values of one type with equally many decimals, since a sum shows as many decimals
 * as its longest number. For a double, it is the power of ten that makes it whole. 0: the sum might not be exact.
 */
function findScale(value: string): Written {
  const isSummed = (type: keyof typeof MAX_SUMMED) => ({
    $and: [hasType(value, type), isBetween(value, -MAX_SUMMED[type], MAX_SUMMED[type])],
  });
  const powers = POWERS.map((power): Branch => [{ $eq: [{ $divide: [toUnits(value, power), power] }, value] }, power]);
  // This is "0.00" for 12.50. With more than six decimals, it has an exponent.
  const zero = { $toString: { $subtract: [value, value] } };
  return choose(
    [
      [{ $in: [{ $type: value }, ["int", "long"]] }, 1],
      [isSummed("double"), choose(powers, 0)],
      [isSummed("decimal"), { $cond: [{ $lt: [{ $indexOfBytes: [zero, "E"] }, 0] }, { $strLenBytes: zero }, 0] }],
    ],
    0,
  );
}

/** The keys of the values whose differences do not matter to a use. */
function listSharedKeys(value: string, { numbers, times, isMeasure }: FieldUse): readonly Branch[] {
  if (isMeasure) return [[isFiniteNumber(value), { measured: { $type: value } }]];
  const toDate = (ms: number) => int64Value(BigInt(Math.round(ms)), TYPE.date);
  // A date is written as a time only from 1970 to 9999.
  const sides = [
    numbers && [Number.NEGATIVE_INFINITY, widenBound(numbers.from, -1)],
    numbers && [widenBound(numbers.to, 1), Number.POSITIVE_INFINITY],
    times && [0, Math.min(times.from - 1, MAX_ISO_TIME_MS)].map(toDate),
    times && [Math.max(times.to + 1, 0), MAX_ISO_TIME_MS].map(toDate),
  ];
  return sides.flatMap(([above, below] = [], side): Branch[] =>
    above && below ? [[isBetween(value, above, below), { side }]] : [],
  );
}

/** Builds expressions that are equal for two values only if a count treats them alike. It mirrors `PathWalk`. */
class KeyBuilder {
  /** A key that no other document has. */
  private readonly unique: Fields;

  constructor(private readonly context: GroupContext) {
    this.unique = { unique: ["$_id", ...(context.mayRepeat ? [{ $rand: {} }, { $rand: {} }] : [])] };
  }

  describeObject(object: string, path: readonly string[], use: FieldUse): Written {
    const [name, ...rest] = path;
    const field = `${object}.${name}`;
    const dotted = rest.map((_, at) => ({ $getField: { field: path.slice(0, at + 2).join("."), input: object } }));
    const detours = [...dotted, ...(object === "$$ROOT" ? [] : [`${object}.@type`])];
    const mapFields = (result: Written) => ({ $map: { input: { $objectToArray: object }, in: result } });
    const hasTag = { $in: [0, mapFields({ $indexOfBytes: ["$$this.k", { $literal: "$" }] })] };
    return choose(
      [
        ...detours.map((detour): Branch => [isPresent(detour), this.unique]),
        [isPresent(field), { field: this.describeValue(field, rest, use) }],
        [hasTag, this.unique],
      ],
      // The count has a hint for a document that has the field under a similar name.
      { names: { $arrayToObject: mapFields(["$$this.k", true]) } },
    );
  }

  private describeValue(value: string, rest: readonly string[], use: FieldUse): Written {
    const variable = `item${rest.length}`;
    const isList = { $isArray: value };
    const items = { $map: { input: value, as: variable, in: this.describeItem(`$$${variable}`, rest, use) } };
    const usual: readonly Branch[] = rest.length
      ? [[hasType(value, "object"), this.describeObject(value, rest, use)]]
      : listSharedKeys(value, use);
    return choose([...usual, [isList, items]], this.describeScalar(value));
  }

  private describeItem(item: string, rest: readonly string[], use: FieldUse): Written {
    if (!rest.length) return this.describeScalar(item);
    // An object with `key` may be a pair, which stands for a field of that name.
    const isUsual = { $and: [hasType(item, "object"), hasType(`${item}.key`, "missing")] };
    const object = this.describeObject(item, rest, { ...use, isMeasure: false });
    return { $cond: [isUsual, object, this.describeScalar(item)] };
  }

  private describeScalar(value: string): Written {
    const isUuid = { $and: [{ $gte: [value, UUID_RANGE.from] }, { $lte: [value, UUID_RANGE.to] }] };
    return choose(
      [
        [hasType(value, "string"), this.describeText(value)],
        [{ $or: [{ $in: [{ $type: value }, EXACT_TYPES] }, isUuid] }, value],
      ],
      this.describeNumber(value, this.unique),
    );
  }

  /** For the numbers that are not 32-bit integers. */
  describeNumber(value: string, otherwise: Written): Written {
    const digits = this.describeText({ $toString: value });
    return choose(
      [
        // Only the digits tell -0.0 from 0.0.
        [hasType(value, "double"), { double: { $cond: [{ $eq: [value, 0] }, digits, value] } }],
        [hasType(value, "long"), { long: value }],
        [hasType(value, "decimal"), { decimal: digits }],
      ],
      otherwise,
    );
  }

  /** A query cannot turn off the collation of a view. But none applies to the names of fields, so the text becomes one. */
  private describeText(value: Written): Written {
    return this.context.mayHaveCollation ? { text: { $arrayToObject: [[[value, true]]] } } : value;
  }
}
