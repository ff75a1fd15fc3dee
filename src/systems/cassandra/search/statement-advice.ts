// Advice on a SELECT that the server has rejected. Its own words often name the token after the mistake, as in
// "no viable alternative at input". Advice comes only after a rejection, because newer servers accept more.

import { Failure, isFailure } from "../../../core/failure";
import { findNearestName } from "../../../core/names/nearest-name";
import { inEnglish, type Text, text } from "../../../core/text";
import type { Columns } from "../client/schema";
import { formatName, joinCql, splitCql } from "../cql-tokens";

const lacks = (feature: string, form: string): Text =>
  text("This server's CQL has no {0} here. Write {1}.", feature, form);

/** Each pattern is tested on the statement with its strings and quoted names emptied. */
const ADVICE: readonly (readonly [found: RegExp, fix: Text])[] = [
  [/[^\s!-~µ]/, text("Outside a string, CQL takes only ASCII. Check for curly quotes and full-width signs.")],
  [/`/, text("Put a name in double quotes, and a value in single quotes.")],
  [/(?:[=<>]|\bIN ?\(|\bCONTAINS) ?""/i, text("Put a name in double quotes, and a value in single quotes.")],
  [
    /\bJOIN\b|\( ?SELECT\b|\bUNION\b/i,
    text("CQL reads one table, without joins or subqueries. Run a query on each table."),
  ],
  [/==/, lacks("==", "=")],
  [/\bIN ?\[/i, lacks("IN […]", "IN (…)")],
  [/\bWHERE \w+ ?= ?(?:''|[\w-]+) ?,/i, text("Join conditions with AND.")],
  [/\.{3}/, text("A log has cut off this query. Take the whole query from the program that sent it.")],
  [/&&/, lacks("&&", "AND")],
  [/^SELECT TOP \d/i, lacks("TOP", "… LIMIT 10")],
  [/\bOFFSET \d|\bLIMIT \d+ ?,/i, text("CQL cannot skip rows. Use a higher LIMIT, or a range of a clustering column.")],
  [/\bBETWEEN\b/i, lacks("BETWEEN", "n >= 1 AND n <= 9")],
  [
    /\b(?:OR|NOT|IS|LIKE)\b|<>|!=/i,
    text("Search with a condition instead of a SELECT. It takes {0} on any column.", "or, not, !=, is null, contains"),
  ],
  [
    /[=<>] ?(?:\d{4}-\d\d-\d\d|(?!(?:true|false|null|nan|infinity)\b)[a-z]\w*(?:-\w+){0,3}(?: (?!\()|$))/i,
    text("Put a text or a time in single quotes."),
  ],
  [
    /\bALLOW FILTERING .|\bLIMIT \d+ (?:WHERE|ORDER|GROUP)\b|\bORDER BY [^=]{0,200}\bWHERE\b/i,
    text("Write the clauses in this order: {0}.", "WHERE, GROUP BY, ORDER BY, LIMIT, ALLOW FILTERING"),
  ],
];

/** Adds advice to the server's rejection of a statement. Any other error is returned as it is. */
export function withAdvice(error: unknown, cql: string, { partition, clustering, fixed, regular }: Columns): unknown {
  if (!isFailure(error) || error.code !== "invalid" || !error.why) return error;
  const names = [...partition, ...clustering, ...fixed, ...regular].map(({ name }) => name);
  const fix = findAdvice(cql, inEnglish(error.why), names);
  return fix ? new Failure({ code: error.code, what: error.what, why: error.why, fix }) : error;
}

function findAdvice(cql: string, reason: string, columns: readonly string[]): Text | undefined {
  const [, unknown] = /Undefined column name "?(\w+)/.exec(reason) ?? [];
  if (unknown) {
    const nearest = findNearestName(unknown, columns);
    return nearest === undefined ? undefined : text("Write {0}.", formatName(nearest));
  }
  if (/Invalid STRING constant .* of type (?:\w*uuid|\w*int|double|float|decimal|boolean)\b/.test(reason))
    return text("Write a number, a UUID or a boolean without quotes.");
  // The server explains other rejections, such as a missing ALLOW FILTERING, well enough.
  if (!/line \d+:|Unsupported|LIKE/.test(reason)) return undefined;
  const outline = joinCql(splitCql(cql), ({ is, written }) =>
    is === "string" ? "''" : is === "name" ? '""' : written,
  );
  return ADVICE.find(([found]) => found.test(outline))?.[1];
}
