import { type BsonValue, TYPE } from "../bson/elements";
import type { Fields } from "../bson/write";

export const NUMBERS: readonly number[] = [TYPE.double, TYPE.int32, TYPE.int64, TYPE.decimal];

/** The types that `$gt` takes, in MongoDB's sort order. Those of one entry compare with each other. */
const RANKS: readonly (readonly number[])[] = [
  NUMBERS,
  [TYPE.string, TYPE.symbol],
  [TYPE.document],
  [TYPE.binary],
  [TYPE.objectId],
  [TYPE.boolean],
  [TYPE.date],
  [TYPE.timestamp],
];
const LAST_TYPES = [TYPE.regex, TYPE.dbPointer, TYPE.code, TYPE.codeWithScope, TYPE.maxKey];

/** FerretDB 1 cannot store these, and rejects a query that names them. */
const NOT_IN_FERRETDB: readonly number[] = [
  TYPE.decimal,
  TYPE.symbol,
  TYPE.dbPointer,
  TYPE.code,
  TYPE.codeWithScope,
  TYPE.maxKey,
];

/**
 * The condition for the documents that sort after an `_id`. `$gt` matches only values of the same type, so the later
 * types are named. `$expr` compares across types, but MongoDB 4 uses no index bound for it and FerretDB 1 lacks it.
 */
export function afterId(id: BsonValue, isFerretDb1: boolean): Fields {
  const rank = RANKS.findIndex((types) => types.includes(id.type));
  if ((rank < 0 && id.type !== TYPE.null) || isNotANumber(id)) return { $expr: { $gt: ["$_id", { $literal: id }] } };
  const later = [...RANKS.slice(rank + 1).flat(), ...LAST_TYPES];
  const types = isFerretDb1 ? later.filter((type) => !NOT_IN_FERRETDB.includes(type)) : later;
  const ofLaterType = { _id: { $type: types } };
  return id.type === TYPE.null ? ofLaterType : { $or: [{ _id: { $gt: id } }, ofLaterType] };
}

/** Like `afterId`, for the documents that sort before an `_id`. */
export function beforeId(id: BsonValue, isFerretDb1: boolean): Fields {
  const rank = RANKS.findIndex((types) => types.includes(id.type));
  if (rank < 0 || isNotANumber(id)) return { $expr: { $lt: ["$_id", { $literal: id }] } };
  const earlier = [TYPE.null, ...RANKS.slice(0, rank).flat()];
  const tests = isFerretDb1
    ? [{ $type: earlier.filter((type) => !NOT_IN_FERRETDB.includes(type)) }]
    : // The documents of a view may lack an `_id`.
      [{ $type: ["minKey", ...earlier] }, { $eq: Number.NaN }, { $exists: false }];
  return { $or: [{ $lt: id }, ...tests].map((test) => ({ _id: test })) };
}

/** Whether `$gt` alone finds everything from one `_id` up to another. */
export const isComparable = (id: BsonValue, last: BsonValue): boolean =>
  !isNotANumber(id) && RANKS.some((types) => types.includes(id.type) && types.includes(last.type));

/** NaN sorts before all other numbers, but `$gt` NaN matches nothing. */
const isNotANumber = ({ type, bytes }: BsonValue): boolean =>
  type === TYPE.double
    ? bytes.length === 8 && Number.isNaN(bytes.readDoubleLE())
    : type === TYPE.decimal && ((bytes[15] ?? 0) & 0x7c) === 0x7c;
