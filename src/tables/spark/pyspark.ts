// Writes a question as a PySpark program. It has the same conditions as the plan that we would send, but no second
// attempt, so the cells in doubt do not match.

import type { SparkExpression, SparkLiteral, SparkRead, SparkRelation } from "../../core/contract/spark";
import { quoteSparkName } from "../../core/frameworks/spark-names";
import { listScalarTypes } from "./cell-types";
import { and, call, column, isNot } from "./expressions";
import { findUnread, type ListedTable, planLayout, planRead, type SparkLayout } from "./layout";
import { readGroupKey, readMeasured } from "./plan-count";
import { listSortKeys } from "./plan-rows";
import { type CountQuestion, listLateNames, type RowsQuestion, type SparkQuestion } from "./question";
import { filterRows } from "./select-matches";
import { translateFilter } from "./translate-filter";
import { isCertain } from "./verdict";

const IN_DOUBT =
  "# Values in unusual notations, such as 1e3 in a text or a word in Base64, match only in Cluster Observer.";
const OPERATORS: Readonly<Record<string, string>> = {
  and: "&",
  or: "|",
  "==": "==",
  "<": "<",
  "<=": "<=",
  ">": ">",
  ">=": ">=",
  "+": "+",
  "-": "-",
  "*": "*",
  "/": "/",
};
/** The functions that are methods of a column, and take a plain value. */
const METHODS: Readonly<Record<string, string>> = {
  "<=>": "eqNullSafe",
  in: "isin",
  isnull: "isNull",
  isnotnull: "isNotNull",
  contains: "contains",
  startswith: "startswith",
  like: "like",
  rlike: "rlike",
};
/** The functions of `pyspark.sql.functions` whose arguments are all columns. The others are called by name. */
const FUNCTIONS = new Set([
  "coalesce",
  "isnan",
  "abs",
  "rint",
  "lower",
  "btrim",
  "length",
  "concat",
  "exists",
  "get",
  "size",
  "map_keys",
  "map_values",
  "to_json",
  "try_parse_json",
  "monotonically_increasing_id",
  "count",
  "sum",
  "avg",
  "min",
  "max",
]);

/** The program leaves its answer in `result`. Throws a `Failure` if the question has no translation. */
export function formatPySpark(question: SparkQuestion, listed: ListedTable, fileSystem: string): string {
  const layout = planLayout(listed, planRead(listed, fileSystem), undefined, listLateNames(question, listed.table));
  const verdict = translateFilter(question.filter, listed.table, layout).combine();
  const unread = findUnread(layout);
  const matches = filterRows(layout.input, unread ? and(isNot(unread), verdict.yes) : verdict.yes);
  const plan =
    "by" in question ? planGroups(question, listed, layout, matches) : planSorted(question, listed, layout, matches);
  const hasNanos = layout.columns.some(({ cell }) =>
    listScalarTypes(cell.type).some((type) => type.kind === "time" && type.held === "nanoseconds"),
  );
  const hasPartitions =
    layout.columns.some(({ isPartition }) => isPartition) && layout.input.kind === "read" && !layout.input.schema;
  return [
    "from pyspark.sql import functions as F",
    ...(hasSchema(layout.input) ? ["from pyspark.sql.types import StringType, StructField, StructType"] : []),
    "",
    ...(hasPartitions ? ['spark.conf.set("spark.sql.sources.partitionColumnTypeInference.enabled", "false")'] : []),
    ...(hasNanos ? ['spark.conf.set("spark.sql.legacy.parquet.nanosAsLong", "true")'] : []),
    ...(isCertain(verdict) ? [] : [IN_DOUBT]),
    "result = (",
    ...formatSteps(plan).map((step) => `    ${step}`),
    ")",
    "result.show()",
    "",
  ].join("\n");
}

const hasSchema = (relation: SparkRelation): boolean =>
  relation.kind === "read" ? relation.schema !== undefined : "input" in relation && hasSchema(relation.input);

function planGroups(
  { by, measure, minCount }: CountQuestion,
  { table }: ListedTable,
  layout: SparkLayout,
  input: SparkRelation,
): SparkRelation {
  const measured = measure === undefined ? undefined : readMeasured(measure, table, layout);
  const { min, max, earliest, latest } = measured?.figures ?? {};
  const figures = {
    count: call("count", 1),
    ...(measured?.plainSum && { sum: call("sum", measured.plainSum) }),
    ...(min && max && { min, max }),
    ...(measured?.plainSum && { mean: call("avg", measured.plainSum) }),
    ...(earliest && latest && { earliest, latest }),
  };
  const keys = Object.fromEntries(
    by.map((field) => [field in figures ? `${field}_` : field, readGroupKey(field, layout).value]),
  );
  const groups: SparkRelation = { kind: "group", input, keys, figures };
  const large = minCount > 1 ? filterRows(groups, call(">=", column("count"), BigInt(minCount))) : groups;
  return by.length > 0 ? { kind: "sort", input: large, order: [{ by: column("count"), descending: true }] } : large;
}

function planSorted(
  { sort }: RowsQuestion,
  { table }: ListedTable,
  layout: SparkLayout,
  input: SparkRelation,
): SparkRelation {
  const { rank, keys = [] } = sort ? listSortKeys(sort.column, table, layout) : {};
  const order = [...(rank ? [{ by: rank }] : []), ...keys.map((by) => ({ by, descending: sort?.descending }))];
  const sorted: SparkRelation = sort ? { kind: "sort", input, order } : input;
  if (!layout.json) return sorted;
  const partitions = layout.columns
    .filter(({ isPartition }) => isPartition)
    .map(({ name, cell }) => [name, cell.value]);
  return { kind: "select", input: sorted, columns: { value: layout.json.line, ...Object.fromEntries(partitions) } };
}

function formatSteps(relation: SparkRelation): readonly string[] {
  if (relation.kind === "read") return formatRead(relation);
  const named = (columns: Readonly<Record<string, SparkExpression>>) =>
    Object.entries(columns)
      .map(([name, value]) =>
        value.kind === "column" && value.name === name ? format(value) : `${operand(value)}.alias(${quote(name)})`,
      )
      .join(", ");
  const after = (input: SparkRelation, ...steps: readonly string[]) => [...formatSteps(input), ...steps];
  switch (relation.kind) {
    case "filter":
      return after(relation.input, `.where(${format(relation.condition)})`);
    case "select":
      return after(relation.input, `.select(${named(relation.columns)})`);
    case "group":
      return after(relation.input, `.groupBy(${named(relation.keys)})`, `.agg(${named(relation.figures)})`);
    case "sort":
      return after(
        relation.input,
        `.orderBy(${relation.order.map(({ by, descending }) => `${operand(by)}.${descending ? "desc" : "asc"}_nulls_last()`).join(", ")})`,
      );
    default:
      throw new Error(`A copied query has no step “${relation.kind}”.`);
  }
}

function formatRead({ format: name, paths, options, schema }: SparkRead): readonly string[] {
  const fields = schema?.map((field) => `StructField(${quote(field.name)}, StringType())`);
  const pairs = Object.entries(options).map(([option, value]) => `${option}=${quote(value)}`);
  return [
    `spark.read.format(${quote(name)})`,
    ...(fields ? [`.schema(StructType([${fields.join(", ")}]))`] : []),
    ...(pairs.length > 0 ? [`.options(${pairs.join(", ")})`] : []),
    `.load(${paths.length === 1 ? quote(paths[0] ?? "") : `[${paths.map(quote).join(", ")}]`})`,
  ];
}

/** A string of Python. JSON's escapes mean the same there. Invisible characters are escaped too, so that an editor keeps them. */
const quote = (value: string): string =>
  JSON.stringify(value).replace(/(?! )[\p{C}\p{Z}]/gu, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, "0")}` : `\\u${code.padStart(4, "0")}`;
  });

function formatLiteral(value: SparkLiteral): string {
  if (value === null) return "None";
  if (typeof value === "boolean") return value ? "True" : "False";
  if (typeof value === "string") return quote(value);
  if (typeof value !== "object") return `${value}`;
  return Number.isFinite(value.double) ? `${value.double}`.replace(/^-?\d+$/, "$&.0") : `float("${value.double}")`;
}

const isOperation = (expression: SparkExpression): boolean =>
  expression.kind === "call" && (expression.name in OPERATORS || expression.name === "not");

/** An expression that can stand before a dot or beside an operator. */
const operand = (expression: SparkExpression): string =>
  isOperation(expression) ? `(${format(expression)})` : format(expression);

/** An argument where PySpark takes a plain value as a literal. */
const argument = (expression: SparkExpression): string =>
  expression.kind === "literal" ? formatLiteral(expression.value) : operand(expression);

function format(expression: SparkExpression): string {
  switch (expression.kind) {
    case "literal":
      return `F.lit(${formatLiteral(expression.value)})`;
    case "column":
      return `F.col(${quote(/^\w+$/.test(expression.name) ? expression.name : quoteSparkName(expression.name))})`;
    case "member":
      return `${operand(expression.of)}[${quote(expression.name)}]`;
    case "cast":
      return `${operand(expression.of)}.${expression.mayFail ? "try_cast" : "cast"}(${quote(expression.type)})`;
    case "lambda":
      return `lambda ${expression.variable}: ${format(expression.body)}`;
    case "variable":
      return expression.name;
    case "call":
      return formatCall(expression.name, expression.operands);
  }
}

function formatCall(name: string, operands: readonly SparkExpression[]): string {
  const [first = column(""), ...others] = operands;
  if (name === "not") return `~${operand(first)}`;
  if (name in OPERATORS) return [operand(first), ...others.map(argument)].join(` ${OPERATORS[name]} `);
  if (name in METHODS) return `${operand(first)}.${METHODS[name]}(${others.map(argument).join(", ")})`;
  if (FUNCTIONS.has(name)) return `F.${name}(${operands.map(format).join(", ")})`;
  if (name !== "when") return `F.call_function(${[quote(name), ...operands.map(format)].join(", ")})`;
  const steps = ["F"];
  for (let at = 0; at < operands.length; at += 2) {
    const [one, other] = operands.slice(at, at + 2) as [SparkExpression, SparkExpression?];
    steps.push(other ? `when(${format(one)}, ${argument(other)})` : `otherwise(${argument(one)})`);
  }
  return steps.join(".");
}
