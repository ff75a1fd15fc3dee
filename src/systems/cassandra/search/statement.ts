// Prepares a user's SELECT for the server. It finds only the table and the selectors, and leaves the rest to Cassandra.
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { quoted } from "../client/select";
import { type CqlToken, formatName, isKeyword, splitCql } from "../cql-tokens";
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
  const tokens = requireOneSelect(typed);
  // FROM is reserved, so no column has this name without quotes.
  const from = tokens.findIndex((token) => isKeyword(token, "FROM"));
  const isQualified = tokens[from + 2]?.written === ".";
  const end = from + (isQualified ? 4 : 2);
  const named = [isQualified ? readName(tokens[from + 1]) : keyspace, readName(tokens[end - 1])];
  const own = `${formatName(keyspace)}.${formatName(table)}`;
  if (from < 0 || !named.every((name) => name !== undefined))
    throw refuse(text("The query names no table."), text("Write {0}.", `FROM ${own}`));
  if (named[0] !== keyspace || named[1] !== table)
    throw refuse(
      text("The query reads {0}, but this is the table {1}.", named.map(formatName).join("."), own),
      text("Run it on that table, or write {0}.", `FROM ${own}`),
    );
  const selectors = tokens.slice(1, from);
  const clauses = tokens.slice(end);
  const rest = pinned.length ? pinPartition(clauses, pinned) : join(clauses);
  return {
    cql: `SELECT ${join(selectors)} FROM ${quoted(keyspace)}.${quoted(table)} ${rest}`.trimEnd(),
    selected: join(selectors) === "*" ? "all" : listSelected(selectors),
    hasAggregate: selectors.some(
      (token, at) => selectors[at + 1]?.written === "(" && AGGREGATES.some((name) => isKeyword(token, name)),
    ),
    allowsFiltering: clauses.some((token) => isKeyword(token, "ALLOW")),
  };
}

/** The tokens without comments and final semicolons. */
function requireOneSelect(typed: string): readonly CqlToken[] {
  const all = splitCql(typed.replace(/^\s*(?:\w+@)?cqlsh(?::\w+)?>/, ""));
  const tokens = all.filter(({ is }) => is !== "comment");
  // An input box joins pasted lines. A comment would then swallow the WHERE, and the query would return other rows.
  if (/^(?:--|\/\/)/.test(all.at(-1)?.written ?? "") && tokens.at(-1)?.written !== ";" && !/[\r\n]/.test(typed))
    throw refuse(
      text("The query is one line, so its comment hides all that follows."),
      text("Remove the comment, or write it as /* … */."),
    );
  while (tokens.at(-1)?.written === ";") tokens.pop();
  const [first] = tokens;
  if (!isKeyword(first, "SELECT")) throw refuse(text("Only a SELECT can be run here."), suggestAlternative(first));
  if (tokens.at(-1)?.is === "unclosed") throw refuse(text("A quote or a comment in the query is not closed."));
  if (tokens.some(({ written }) => written === ";")) throw refuse(text("Only one statement can be run at a time."));
  return tokens;
}

function suggestAlternative(first: CqlToken | undefined): Text {
  if (isKeyword(first, "DESCRIBE") || isKeyword(first, "DESC"))
    return text("The Definition tab of the table shows its CQL.");
  if (isKeyword(first, "COPY")) return text("To get a CSV file, run a SELECT and export its result.");
  return text("Cassandra connections are read-only.");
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
  return isKeyword(clauses[0], "WHERE") ? `${where} AND ${join(clauses.slice(1))}` : `${where} ${join(clauses)}`;
}

/** Tokens that touched each other still do, since they may be parts of one number, UUID or operator. */
const join = (tokens: readonly CqlToken[]): string =>
  tokens
    .map(({ written, at }, index) => {
      const before = tokens[index - 1];
      return before && before.at + before.written.length < at ? ` ${written}` : written;
    })
    .join("");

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
