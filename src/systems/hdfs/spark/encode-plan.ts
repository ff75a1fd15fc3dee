// Writes a plan as the messages of Spark's `relations.proto` and `expressions.proto`. Their field numbers are the same
// in Spark 3.5 and 4.

import type {
  SparkColumns,
  SparkExpression,
  SparkLiteral,
  SparkOrder,
  SparkRead,
  SparkRelation,
} from "../../../core/contract/spark";
import { quoteSparkName } from "../../../core/frameworks/spark-names";
import { double, integer, message, string } from "./protobuf";
import { formatSchema } from "./schema";

const GROUP_BY = 1;
const UNION = 2;
const [ASCENDING, DESCENDING, NULLS_LAST] = [1, 2, 2];
const TRY_CAST = 3;

/** The content of a `Plan`. Its only other case is a command, which is how Spark writes. */
export const encodePlan = (relation: SparkRelation): Uint8Array => message(1, encodeRelation(relation));

function encodeRelation(relation: SparkRelation): Uint8Array {
  if (relation.kind === "read") return encodeRead(relation);
  if (relation.kind === "union") {
    const sides = [message(1, encodeRelation(relation.left)), message(2, encodeRelation(relation.right))];
    // The flags keep duplicates, match columns by name, and allow missing ones.
    return message(6, sides, integer(3, UNION), integer(4, true), integer(5, true), integer(6, true));
  }
  const input = message(1, encodeRelation(relation.input));
  switch (relation.kind) {
    case "select":
      return message(3, input, encodeColumns(3, relation.columns));
    case "filter":
      return message(4, input, message(2, encodeExpression(relation.condition)));
    case "sort":
      return message(7, input, relation.order.map(encodeOrder), integer(3, true));
    case "limit":
      return message(8, input, integer(2, relation.rows));
    case "offset":
      return message(13, input, integer(2, relation.rows));
    case "group":
      return message(
        9,
        input,
        integer(2, GROUP_BY),
        encodeColumns(3, relation.keys),
        encodeColumns(4, relation.figures),
      );
  }
}

function encodeRead({ format, paths, options, schema }: SparkRead): Uint8Array {
  const source = [
    string(1, format),
    ...(schema ? [string(2, formatSchema(schema))] : []),
    ...Object.entries(options).map(([name, value]) => message(3, string(1, name), string(2, value))),
    ...paths.map((path) => string(4, path)),
  ];
  return message(2, message(2, source));
}

const encodeOrder = ({ by, descending }: SparkOrder): Uint8Array =>
  message(2, message(1, encodeExpression(by)), integer(2, descending ? DESCENDING : ASCENDING), integer(3, NULLS_LAST));

const encodeColumns = (field: number, columns: SparkColumns): readonly Uint8Array[] =>
  Object.entries(columns).map(([name, value]) =>
    message(field, message(6, message(1, encodeExpression(value)), string(2, name))),
  );

function encodeExpression(expression: SparkExpression): Uint8Array {
  const inner = (field: number, part: SparkExpression) => message(field, encodeExpression(part));
  switch (expression.kind) {
    case "literal":
      return message(1, encodeLiteral(expression.value));
    case "column":
      return message(2, string(1, quoteSparkName(expression.name)));
    case "call":
      return message(
        3,
        string(1, expression.name),
        expression.operands.map((operand) => inner(2, operand)),
      );
    case "cast":
      return message(
        7,
        inner(1, expression.of),
        string(3, expression.type),
        expression.mayFail ? integer(4, TRY_CAST) : [],
      );
    case "lambda":
      return message(10, inner(1, expression.body), message(2, string(1, expression.variable)));
    case "member":
      return message(12, inner(1, expression.of), inner(2, { kind: "literal", value: expression.name }));
    case "variable":
      return message(14, string(1, expression.name));
  }
}

function encodeLiteral(value: SparkLiteral): Uint8Array {
  if (value === null) return message(1, message(1));
  if (typeof value === "boolean") return integer(3, value);
  if (typeof value === "number") return integer(6, value);
  if (typeof value === "bigint") return integer(7, value);
  return typeof value === "string" ? string(13, value) : double(11, value.double);
}
