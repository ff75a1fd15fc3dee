// Splits CQL where Cassandra's lexer (Lexer.g) does, as far as it matters for finding clauses and the end of a statement.

export interface CqlToken {
  /** A "name" is in double quotes. "unclosed" is the beginning of a string, name or comment that never ends. */
  readonly is: (typeof KINDS)[number];
  readonly written: string;
  readonly at: number;
}

/** In the order of the groups of `TOKEN`. The `...` with which cqlsh prompts for a further line counts as a comment. */
const KINDS = ["comment", "string", "name", "unclosed", "word", "symbol"] as const;
const TOKEN =
  /((?:--|\/\/)[^\r\n]*|\/\*.*?\*\/|(?<=\s)\.{3}(?=\s))|((?:'[^']*')+|\$\$.*?\$\$)|((?:"[^"]*")+)|((?:['"]|\$\$|\/\*).*)|(\w+)|(\S)/gs;

export const splitCql = (cql: string): readonly CqlToken[] =>
  Array.from(cql.matchAll(TOKEN), (match) => ({
    is: KINDS.find((_, group) => match[group + 1] !== undefined) ?? "symbol",
    written: match[0],
    at: match.index,
  }));

/** Tokens that touched each other still do, since they may be parts of one number, UUID or operator. */
export const joinCql = (tokens: readonly CqlToken[], write = ({ written }: CqlToken) => written): string =>
  tokens
    .map((token, index) => {
      const before = tokens[index - 1];
      return before && before.at + before.written.length < token.at ? ` ${write(token)}` : write(token);
    })
    .join("");

/** The prompt of cqlsh, with its user and keyspace. */
export const PROMPT = /^\s*(?:(?:[\w.@-]+@)?cqlsh(?::\w+)?>\s*)?/;

/** @param keyword in upper case */
export const isKeyword = (token: CqlToken | undefined, keyword: string): boolean =>
  token?.is === "word" && token.written.toUpperCase() === keyword;

/** A name as a user has to write it. Without quotes, CQL reads it in lower case. */
export const formatName = (name: string): string =>
  /^[a-z][a-z\d_]*$/.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
