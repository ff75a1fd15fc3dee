// Prepares a user's SELECT for the server. It finds only the table and the selectors, and leaves the rest to Cassandra.
import { clip } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { quoted } from "../client/select";
import { type CqlToken, formatName, isKeyword, joinCql, PROMPT, splitCql } from "../cql-tokens";
import type { InTable } from "../tree/target";

export interface Statement {
  /** It names its keyspace, and has no comments and no semicolon. */
  readonly cql: string;
  /** For each column of the result, the stored column that it is, if any. "all" stands for `SELECT *`. */
  readonly selected: "all" | readonly (string | undefined)[];
  readonly hasAggregate: boolean;
  readonly allowsFiltering: boolean;
}

const AGGREGATES = ["COUNT", "SUM", "AVG", "MIN", "MAX"];

const refuse = (what: Text, fix?: Text): Failure => new Failure({ code: "invalid", what, fix });

/**
 * Throws a `Failure` unless the text is one SELECT of this table.
 * @param pinned the columns that are restricted to a bound value each, to keep the query within a partition
 */
export function parseStatement(typed: string, { keyspace, table }: InTable, pinned: readonly string[] = []): Statement {
  const own = `${formatName(keyspace)}.${formatName(table)}`;
  const tokens = requireOneSelect(typed, own);
  checkPlaceholders(tokens);
  // FROM is reserved, so no column has this name without quotes.
  const from = tokens.findIndex((token) => isKeyword(token, "FROM"));
  const isQualified = tokens[from + 2]?.written === ".";
  const end = from + (isQualified ? 4 : 2);
  const named = [isQualified ? readName(tokens[from + 1]) : keyspace, readName(tokens[end - 1])];
  const isOther = named[0] !== keyspace || named[1] !== table;
  if (from < 0 || (isOther && /^(?:where|limit|order|allow|)$/i.test(tokens[end - 1]?.written ?? "")))
    throw refuse(text("The query names no table."), text("Write {0}.", `FROM ${own}`));
  if (!named.every((name) => name !== undefined))
    throw refuse(
      text("FROM takes the name of one table, without quotes or in double quotes."),
      text("Write {0}.", `FROM ${own}`),
    );
  if (isOther)
    throw refuse(
      text("The query reads {0}, but this is the table {1}.", named.map(formatName).join("."), own),
      text("Run it on that table, or write {0}.", `FROM ${own}`),
    );
  const selectors = tokens.slice(1, from);
  const clauses = tokens.slice(end);
  const rest = pinned.length ? pinPartition(clauses, pinned) : joinCql(clauses);
  return {
    cql: `SELECT ${joinCql(selectors)} FROM ${quoted(keyspace)}.${quoted(table)} ${rest}`.trimEnd(),
    selected: joinCql(selectors) === "*" ? "all" : listSelected(selectors),
    hasAggregate: selectors.some(
      (token, at) => selectors[at + 1]?.written === "(" && AGGREGATES.some((name) => isKeyword(token, name)),
    ),
    allowsFiltering: clauses.some((token) => isKeyword(token, "ALLOW")),
  };
}

/** The tokens without comments and final semicolons. @param table its name with the keyspace */
function requireOneSelect(typed: string, table: string): readonly CqlToken[] {
  const all = splitCql(typed.replace(PROMPT, ""));
  const tokens = all.filter(({ is }) => is !== "comment");
  // An input box joins pasted lines. A comment would then swallow the WHERE, and the query would return other rows.
  if (/^(?:--|\/\/)/.test(all.at(-1)?.written ?? "") && tokens.at(-1)?.written !== ";" && !/[\r\n]/.test(typed))
    throw refuse(
      text("The query is one line, so its comment hides all that follows."),
      text("Remove the comment, or write it as /* … */."),
    );
  while (tokens.at(-1)?.written === ";") tokens.pop();
  if (!isKeyword(tokens[0], "SELECT")) throw refuseOtherStatement(tokens, table);
  if (tokens.at(-1)?.is === "unclosed")
    throw refuse(
      text("A quote or a comment in the query is not closed."),
      text("Close it. Inside a string, write a quote twice: {0}.", "'O''Brien'"),
    );
  const end = tokens.findIndex(({ written }) => written === ";");
  if (end < 0) return tokens;
  throw refuse(
    text("There is more text after the query: {0}", clip(joinCql(tokens.slice(end + 1)), 40)),
    text("A semicolon ends the query, and only one runs at a time. Remove the semicolon or this text."),
  );
}

const WRITES = ["INSERT", "UPDATE", "DELETE", "TRUNCATE", "BEGIN", "CREATE", "ALTER", "DROP", "GRANT", "REVOKE"];

/** The commands that cqlsh runs itself. A copied session often has one before its query. */
const SHELL_COMMANDS = [
  ...["CAPTURE", "CLEAR", "CLS", "CONSISTENCY", "ELAPSED", "EXIT", "EXPAND", "HELP", "HISTORY"],
  ...["LOGIN", "PAGING", "QUIT", "SERIAL", "SHOW", "SOURCE", "TRACING"],
];

function refuseOtherStatement(tokens: readonly CqlToken[], table: string): Failure {
  const fix = suggestAlternative(tokens, table);
  if (fix) return refuse(text("Only a SELECT can be run here, not {0}.", tokens[0]?.written.toUpperCase() ?? ""), fix);
  return refuse(
    text("Only a SELECT can be run here."),
    tokens.some(({ written }) => /^["']?\s*select\b/i.test(written))
      ? text("Remove the text or the quotes around the SELECT.")
      : text("Begin the query with SELECT."),
  );
}

/** Undefined unless the first word begins a statement of CQL or cqlsh. */
function suggestAlternative(tokens: readonly CqlToken[], table: string): Text | undefined {
  const begins = (...keywords: readonly string[]) => keywords.some((keyword) => isKeyword(tokens[0], keyword));
  if (begins("USE"))
    return text(
      "Remove it, since the query runs in the keyspace of this table. Write only {0}.",
      `SELECT … FROM ${table}`,
    );
  if (begins(...SHELL_COMMANDS)) return text("It is a command of cqlsh. Remove it, and write only the SELECT.");
  if (begins(...WRITES) || (begins("COPY") && tokens.some((token) => isKeyword(token, "FROM"))))
    return text("Cassandra connections are read-only.");
  if (begins("COPY")) return text("To get a CSV file, run a SELECT and export its result.");
  if (begins("DESCRIBE", "DESC")) return text("The Definition tab of the table shows its CQL.");
  return begins("LIST") ? text("Run it in cqlsh.") : undefined;
}

/** Code and logs have a query with its bind markers. The server would only say that the number of values is wrong. */
function checkPlaceholders(tokens: readonly CqlToken[]): void {
  const at = tokens.findIndex(
    ({ written }, index) =>
      written === "?" || (/^[:%]$/.test(written) && /^(?:[=<>(,]|in|limit)$/i.test(tokens[index - 1]?.written ?? "")),
  );
  if (at < 0) return;
  const marker = joinCql(tokens.slice(at, at + (tokens[at]?.written === "?" ? 1 : 2)));
  throw refuse(text("The query has the placeholder “{0}”.", marker), text("Put the value in its place."));
}

function pinPartition(clauses: readonly CqlToken[], pinned: readonly string[]): string {
  const isRestricted = clauses.some(
    (token, at) => pinned.includes(readName(token) ?? "") && /^(?:[=<>]|in)$/i.test(clauses[at + 1]?.written ?? ""),
  );
  if (isRestricted)
    throw refuse(
      text("This query runs within one partition."),
      text("Leave out the conditions on {0}, or run it on the table.", pinned.join(", ")),
    );
  const where = `WHERE ${pinned.map((name) => `${quoted(name)} = ?`).join(" AND ")}`;
  return isKeyword(clauses[0], "WHERE") ? `${where} AND ${joinCql(clauses.slice(1))}` : `${where} ${joinCql(clauses)}`;
}

function readName(token: CqlToken | undefined): string | undefined {
  if (token?.is === "name") return token.written.slice(1, -1).replaceAll('""', '"');
  return token?.is === "word" ? token.written.toLowerCase() : undefined;
}

function listSelected(tokens: readonly CqlToken[]): readonly (string | undefined)[] {
  if (isKeyword(tokens[0], "JSON") || isKeyword(tokens[0], "DISTINCT")) return [];
  const selectors: CqlToken[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (token.is === "symbol") depth += Number("([{<".includes(token.written)) - Number(")]}>".includes(token.written));
    if (token.written === "," && depth === 0) selectors.push([]);
    else selectors.at(-1)?.push(token);
  }
  return selectors.map(([first, second]) => (!second || isKeyword(second, "AS") ? readName(first) : undefined));
}
