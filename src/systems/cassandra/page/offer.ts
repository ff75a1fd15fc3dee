// What the page of a table or partition has, as far as its address tells.
import type { Address } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { PageOffer, PlaceOffer } from "../../../core/contract/place-page";
import { text, verbatim } from "../../../core/text";
import { formatName, PROMPT } from "../cql-tokens";
import { parseRowSet } from "../tree/target";

/** Other statements than SELECT count as queries so that they are refused, and not searched for as text. */
const STATEMENTS = [
  /select(?:\s*\*|\s+\S)/,
  /(?:--|\/\/).*\sselect\s/,
  // A SELECT with a typo, in quotes, or after other text, as in a driver's log.
  /s\w{3,6}\s+\*\s+from\s/,
  /(?:["'`]|(?:tracing|(?:serial\s+)?consistency|expand|paging)\s[\w\s]+;\s*|.{0,300}?(?:\bcql\b[\w ]*:? \[?|\d (?:bound )?values\] ))select\s.*\sfrom\s/,
  /insert\s+into\s/,
  /update\s+[\w."]+\s+(?:set|using)\s/,
  /delete\s+(?:from\s|\S[^;]*\sfrom\s+[\w."]+\s+(?:where|using)\s)/,
  /truncate\s+(?:table\s+)?[\w."]+\s*(?:;|$)/,
  /begin\s+(?:\w+\s+)?batch\b/,
  /(?:create|alter|drop|desc|describe)\s+(?:tables?|keyspaces?|(?:custom\s+)?index|materialized|type|role|function)\b/,
  /(?:use|desc|describe)\s+[\w."]+\s*;/,
  /(?:grant|revoke)\s+\w+\s+(?:permissions?\s+)?on\s/,
  /copy\s+[\w."]+\s*(?:\([^)]*\)\s*)?\b(?:to|from)\s+(?:'|std)/,
];
const COMMENTS = /(?:(?:(?:--|\/\/).*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/)\s*)*/;
const START = new RegExp(
  `${PROMPT.source}${COMMENTS.source}(?:${STATEMENTS.map(({ source }) => source).join("|")})`,
  "i",
);

const PAGE: PageOffer = {
  label: text("Rows"),
  tabs: [
    { id: "columns", label: text("Columns") },
    { id: "indexes", label: text("Indexes"), isOptional: true },
    { id: "definition", label: text("Definition") },
  ],
};

const MAX_KEY_LENGTH = 80;

export function describePlace(address: Address): PlaceOffer | undefined {
  const target = parseRowSet(address);
  if (!target) return undefined;
  const { table, partition } = target;
  const language = { name: "CQL", start: START, example: `SELECT * FROM ${formatName(table)} LIMIT 10` };
  if (partition === undefined)
    return { name: verbatim(shown(table)), kind: text("Table"), icon: "table", language, page: PAGE };
  const name = verbatim(shown(`${table}/${clip(partition, MAX_KEY_LENGTH)}`));
  return { name, kind: text("Partition"), icon: "list-ordered", language, page: PAGE };
}
