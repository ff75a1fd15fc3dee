import type { Gap } from "../core/contract/coverage";
import type { SearchQuery, TableRemark } from "../core/contract/search";
import { gap } from "../core/coverage";
import { closingQuotes, halfWidth } from "../core/input/punctuation";
import { type Text, text } from "../core/text";
import type { Table } from "../decoders/table";
import type { CountQuery } from "../features/count/counter";
import { parseField } from "../features/search/fields";
import { compileQuery } from "../features/search/filter";
import { foldName, joinHints, selectRemarks, type UsedColumn } from "../features/search/remarks";
import { listColumnNames, locateCounted } from "./column-names";

type RemarkedTable = Pick<Table, "columns" | "decimal" | "listRemarks">;
type TypedColumn = UsedColumn & { readonly type?: string };
type Query = SearchQuery & Partial<CountQuery>;

/**
 * What was assumed about a table and what is odd in it, as far as that matters to a query. Call it after reading the
 * rows.
 * @param others Further columns that are read, as by the editor's filter or sort order.
 */
export function explainAssumptions(
  table: RemarkedTable,
  query: Query,
  others: readonly UsedColumn[] = [],
): Text | undefined {
  const used = listUsedColumns(table, query, others);
  const remarks = table.listRemarks?.().filter(({ isGap }) => !isGap) ?? [];
  const usedNames = new Set(used.map(({ name }) => name));
  const unused = used.length > 0 ? listColumnNames(table).filter((name) => !usedNames.has(name)) : [];
  const bySpelling = Map.groupBy(unused, toSpelling);
  return joinHints([
    ...used.map(({ name }) => explainNamesake(name, bySpelling.get(toSpelling(name))?.[0])),
    ...used.map(explainDurationUnit),
    ...selectRemarks(remarks, used, table.decimal),
  ]);
}

/** The files whose numbers a query has misread. Call it like `explainAssumptions`. */
export function listNumberGaps(table: RemarkedTable, query: Query, others: readonly UsedColumn[] = []): readonly Gap[] {
  const remarks = table.listRemarks?.().filter(({ isGap }) => isGap) ?? [];
  return selectRemarks(remarks, listUsedColumns(table, query, others), undefined).map((why) => gap(why));
}

/**
 * The gap of a query with letters that a wrong guess of the encoding would hide. The guess is trusted only if it has
 * given each of these letters, and something has matched. Call it after reading all rows.
 * @param typed Further texts and conditions, as of the editor's filter.
 */
export function listEncodingGaps(
  table: RemarkedTable,
  { text: sought = "", expression = "", where = [] }: SearchQuery,
  typed: readonly string[] | undefined,
  hasMatch: boolean,
): readonly Gap[] {
  const guesses = table.listRemarks?.().filter(({ assumedEncoding }) => assumedEncoding) ?? [];
  if (guesses.length === 0) return [];
  // A column's name was typed as it is shown, so it is no reason for doubt.
  const names = listColumnNames(table).filter(isBeyondAscii);
  const conditions = [expression, ...(typed ?? [])].map((input) =>
    names.reduce((rest, name) => rest.replace(name, ""), input),
  );
  const values = where.map((one) => String("equals" in one ? one.equals : one.contains));
  const written = [sought, ...conditions, ...values].join("");
  if (!isBeyondAscii(written)) return [];
  // Full-width signs and quotes may be the syntax of a condition.
  const letters = [...halfWidth(written)].filter((sign) => isBeyondAscii(sign) && !closingQuotes(sign));
  const doubted = guesses.filter((guess) => !hasMatch || !letters.every((letter) => hasLetter(guess, letter)));
  if (doubted.length === 0) return [];
  const encodings = doubted.map(({ assumedEncoding }) => assumedEncoding).join(", ");
  const why = hasMatch
    ? text(
        "Letters of the query were not found in the assumed encoding {0}. If the text has another one, the result may be wrong.",
        encodings,
      )
    : text("Nothing matches in the assumed encoding {0}. If the text has another one, rows may be missing.", encodings);
  return [gap(why)];
}

const hasLetter = ({ letters }: TableRemark, letter: string): boolean =>
  [letter, letter.toLowerCase(), letter.toUpperCase()].some((form) =>
    form.split("").every((unit) => letters?.has(unit.charCodeAt(0))),
  );

const isBeyondAscii = (written: string): boolean => /\P{ASCII}/u.test(written);

function listUsedColumns(
  table: RemarkedTable,
  { by = [], measure, ...conditions }: Query,
  others: readonly UsedColumn[],
): readonly TypedColumn[] {
  const names = listColumnNames(table);
  const indexes = new Map(names.map((name, index) => [name, index]));
  const { fields } = compileQuery(conditions, [], (name) => ({ ...parseField(name), name }));
  const counted: UsedColumn[] = [
    ...by.map((name) => ({ name })),
    ...(measure === undefined ? [] : [{ name: measure, asNumber: "" }]),
  ];
  return [...fields, ...counted, ...others].flatMap(({ name = "", asNumber }) => {
    const column = indexes.get(name) ?? locateCounted(name, names)?.column;
    const type = table.columns[column ?? -1]?.type;
    // Even the form of its numbers is part of a masked column.
    return column === undefined || type === "masked" ? [] : { name: names[column] ?? "", asNumber, type };
  });
}

/** Names the unit of pandas' durations, which are plain numbers: `took < 60` may have meant seconds. */
function explainDurationUnit({ name, asNumber, type = "" }: TypedColumn): Text | undefined {
  const unit = asNumber === undefined ? undefined : /^duration\[(\w+)\]$/.exec(type)?.[1];
  return unit === undefined ? undefined : text("The durations in “{0}” are numbers in the unit {1}.", name, unit);
}

/** A separator between digits counts: `c1_10` is not `c11_0`. */
const toSpelling = (name: string): string => foldName(name.replace(/(?<=\d)[\s_-]+(?=\d)/g, "."));

/**
 * Points out a column with nearly the same name. Files and JSON lines may spell one column in several ways, which Spark
 * and Hive take for the same.
 */
function explainNamesake(name: string, other: string | undefined): Text | undefined {
  return other === undefined ? undefined : text("“{0}” does not include the separate column “{1}”.", name, other);
}
