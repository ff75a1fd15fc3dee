import { Failure, isFailure } from "../../../core/failure";
import { halfWidth } from "../../../core/input/punctuation";
import { checkQueryLength } from "../../../core/input/query-length";
import { text } from "../../../core/text";
import { findRefused } from "../allowed";
import { createQueryParser } from "../bson/parse";

/** Also attempts at a query, such as `status: "paid"` or `db.c.find(…)`, which as names would silently match nothing. */
const QUERY = /^[\s[]*[{「]|\.(?:find|findOne|aggregate)\(|[=<>]|:[\s{\p{Quotation_Mark}]/u;
/** The `$` key of a Chinese keyboard, at the start of a common operator. */
const WIDE_DOLLAR =
  /[＄￥¥](?=(?:eq|ne|[gl]te?|n?in|and|n?or|not|exists|type|regex|options|all|size|elemMatch)\p{Quotation_Mark}?\s*[:：])/gu;

/** Whether a filter is a query for documents, `{ status: "paid" }`, and not a part of a name. */
export const isQuery = (filter: string | undefined): filter is string => QUERY.test(halfWidth(filter ?? ""));

/** Reads a query. Throws a failure "invalid" if it cannot be read, or would make the server run JavaScript. */
export function parseQuery(filter: string): Buffer {
  checkQueryLength(filter);
  const query = parsed(filter);
  if (findRefused(query) === "code") throw refuseCode();
  return query;
}

export const withDollars = (typed: string): string => typed.replace(WIDE_DOLLAR, "$");

export function refuseCode(): Failure {
  return new Failure({
    code: "forbidden",
    what: text("Queries with JavaScript ({0}) are not sent.", "$where, $function, $accumulator"),
    fix: text("Use MongoDB's own operators, such as {0}.", "$expr"),
  });
}

function parsed(filter: string): Buffer {
  try {
    return createQueryParser(withDollars(filter)).wholeDocument();
  } catch (error) {
    if (!isFailure(error)) throw error;
    throw new Failure({
      code: "invalid",
      what: text("The filter is invalid."),
      why: error.what,
      fix: text("Use mongosh syntax: {0}", '{ status: "paid", total: { $gt: 100 } }'),
    });
  }
}
