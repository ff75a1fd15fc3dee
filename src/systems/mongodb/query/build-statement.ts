// Turns the arguments and options of a call into a statement.
import { text } from "../../../core/text";
import {
  type BsonElement,
  type BsonValue,
  documentIn,
  numberIn,
  readElements,
  TYPE,
  textIn,
  valueAt,
} from "../bson/elements";
import { encodeDocument, encodeValue, type Fields, joinElements } from "../bson/write";
import { checkMethod, invalid, refuseDistinct } from "./refusals";

/** A `find`, or with `pipeline` an `aggregate`. */
export interface Statement {
  readonly filter?: Buffer;
  readonly projection?: Buffer;
  readonly sort?: Buffer | Fields;
  readonly skip?: number;
  readonly limit?: number;
  readonly pipeline?: readonly Buffer[];
  readonly collation?: Buffer;
  readonly hint?: BsonValue;
  readonly let?: Buffer;
  /** True: the result is the number of matches. */
  readonly isCount?: boolean;
}

export const READS = ["find", "findOne", "aggregate", "countDocuments", "count", "estimatedDocumentCount"];
const OPTIONS = ["sort", "project", "projection", "skip", "limit", "hint", "collation", "count", "let"];
const COUNTS = ["count", "size", "itcount"];
/** These change how a client fetches or prints the results. The connection decides which member is read. */
const IGNORED = [
  ...["pretty", "toArray", "lean", "exec", "batchSize", "maxTimeMS", "allowDiskUse", "comment", "noCursorTimeout"],
  ...["readPreference", "readPref", "readConcern", "cursor", "singleBatch"],
];
const KNOWN = [...OPTIONS, ...COUNTS, ...IGNORED];

export const isOption = ({ name }: BsonElement): boolean => KNOWN.includes(`${name}`);
export const checkOption = (option: string): void => checkMethod(option, KNOWN, OPTIONS);

/** Whose `find` a call is. Its second argument is a projection in the shell, and holds options in Node's driver. */
export type Dialect = "shell" | "driver" | "unknown";

export function buildStatement(method: string, values: readonly BsonValue[], dialect: Dialect = "shell"): Statement {
  const [first, ...rest] = values;
  if (method === "distinct") throw refuseDistinct(textIn(first));
  if (method === "estimatedDocumentCount") return withOptions({ isCount: true }, method, values);
  if (method === "aggregate") {
    // The shell also takes the stages as separate arguments.
    const isList = first?.type === TYPE.array;
    const pipeline = (isList ? readElements(first.bytes) : values).map(toStage);
    return withOptions({ pipeline }, method, isList ? rest : []);
  }
  const filter = first && toFilter(first, method);
  if (!method.startsWith("find")) return withOptions({ filter, isCount: true }, method, rest);
  const [second, ...others] = rest;
  const isProjection = others.length > 0 || !holdsOptions(second, dialect);
  let found = withOptions({ filter }, method, isProjection ? others : rest);
  if (isProjection && second && second.type !== TYPE.null) found = withOption(found, "projection", second);
  return method === "findOne" ? { ...found, limit: 1 } : found;
}

/** Throws a `Failure` if the second argument of `find` may be meant either way. */
function holdsOptions(second: BsonValue | undefined, dialect: Dialect): boolean {
  const fields = second?.type === TYPE.document ? readElements(second.bytes) : [];
  const options = fields.filter((field) => isOption(field) && !["project", ...COUNTS].includes(`${field.name}`));
  if (dialect === "driver") return options.length > 0;
  const doubtful = options.find((field) => dialect === "unknown" || !isUsualProjection(field));
  if (!doubtful) return false;
  throw invalid(
    text(
      "“{0}” in the second argument is an option for Node's driver, but a projected field for mongosh.",
      `${doubtful.name}`,
    ),
    text(
      "Write options as {0}, and a projection as {1}.",
      "find({ … }, {}, { limit: 2 })",
      "find({ … }).project({ … })",
    ),
  );
}

/** Whether a field is included, excluded or computed, and not given a constant or fields of its own. */
function isUsualProjection(field: BsonElement): boolean {
  if (field.type === TYPE.boolean || [0, 1].includes(numberIn(field) ?? -1)) return true;
  // `comment: { text: 1 }` is hardly an option.
  if (field.type === TYPE.document && `${field.name}` === "comment") return true;
  return (firstName(field) || textIn(field)).startsWith("$");
}

export function firstName(value: BsonValue | undefined): string {
  const document = documentIn(value);
  return `${(document && readElements(document)[0]?.name) ?? ""}`;
}

/** The stages that have a result whenever they get a document. */
const KEEPING_STAGES = [
  "$group",
  "$sort",
  "$sortByCount",
  "$limit",
  "$project",
  "$set",
  "$addFields",
  "$lookup",
  "$count",
];

/** The filter that has matched nothing if a statement has no result; undefined if another stage may be the cause. */
export function findDecidingFilter({ filter, pipeline }: Statement): Buffer | undefined {
  if (!pipeline) return filter;
  const keepsAll = pipeline.slice(1).every((stage) => KEEPING_STAGES.some((name) => valueAt(stage, name)));
  return keepsAll ? documentIn(valueAt(pipeline[0], "$match")) : undefined;
}

const COMMON_STAGE = /^\$(?:match|group|project|sort|sortByCount|limit|unwind|lookup|count|sample|addFields|set)$/;

function toFilter(value: BsonValue, method: string): Buffer {
  if (value.type === TYPE.objectId) return encodeDocument({ _id: value });
  if (value.type === TYPE.array || COMMON_STAGE.test(firstName(value)))
    throw invalid(
      text("This is a pipeline or one of its stages, and not a filter."),
      text("Write {0}.", "aggregate([{ $match: { … } }, …])"),
    );
  return toDocument(value, method, 'find({ _id: "O-7" })');
}

function toStage(value: BsonValue): Buffer {
  if (firstName(value).startsWith("$")) return value.bytes;
  throw invalid(
    text("Each stage of a pipeline is a document with an operator, such as $match."),
    text("Example: {0}", '[{ $match: { status: "paid" } }, { $limit: 5 }]'),
  );
}

function withOptions(statement: Statement, method: string, [options, other]: readonly BsonValue[]): Statement {
  if (other) throw invalid(text("{0} has too many arguments.", method));
  const elements = options ? readElements(toDocument(options, method, `${method}(…, { hint: "_id_" })`)) : [];
  return withOptionFields(statement, elements);
}

/** Logs have options that are not set as `undefined` or `null`. */
export const withOptionFields = (statement: Statement, fields: readonly BsonElement[]): Statement =>
  fields
    .filter(({ type }) => type !== TYPE.null)
    .reduce((before, field) => withOption(before, `${field.name}`, field), statement);

export function withOption(statement: Statement, option: string, value: BsonValue | undefined): Statement {
  checkOption(option);
  if (IGNORED.includes(option)) return statement;
  if (option === "hint") return { ...statement, hint: value };
  if (option === "collation")
    return { ...statement, collation: toDocument(value, option, '.collation({ locale: "en" })') };
  if (option === "let") return { ...statement, let: toDocument(value, option, "{ let: { min: 5 } }") };
  if (COUNTS.includes(option)) {
    if (value && value.type !== TYPE.boolean)
      throw invalid(text("{0} has too many arguments.", option), text("Write {0}.", "find({ … }).count()"));
    return { ...statement, isCount: true };
  }
  const name = option === "project" ? "projection" : option;
  const given =
    name === "sort"
      ? toSort(value)
      : name === "projection"
        ? toDocument(value, option, "find({}, { total: 1 })")
        : toCount(value, option);
  const { pipeline } = statement;
  if (pipeline)
    return {
      ...statement,
      pipeline: [...pipeline, encodeDocument({ [name === "projection" ? "$project" : `$${name}`]: given })],
    };
  // A limit of 0 and an empty projection mean none.
  return { ...statement, [name]: (typeof given === "number" ? given : readElements(given).length) ? given : undefined };
}

/** Node's driver, and so mongosh, also takes words for the directions. */
function toSort(value: BsonValue | undefined): Buffer {
  const fields = readElements(toDocument(value, "sort", ".sort({ total: -1 })")).map((field) => {
    if (field.type !== TYPE.string) return field;
    const [word, ascending] = /^(?:(1|asc|ascending)|-1|desc|descending)$/i.exec(textIn(field)) ?? [];
    if (!word) throw invalid(text("The direction of a sort is 1 or -1."));
    return { ...field, ...encodeValue(ascending ? 1 : -1) };
  });
  return joinElements(fields);
}

function toDocument(value: BsonValue | undefined, method: string, example: string): Buffer {
  if (value?.type === TYPE.document) return value.bytes;
  throw invalid(text("{0} needs a document in braces.", method), text("Example: {0}", example));
}

function toCount(value: BsonValue | undefined, method: string): number {
  const number = numberIn(value) ?? -1;
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw invalid(text("{0} needs a whole number that is not negative.", method), text("Example: {0}", `.${method}(10)`));
}
