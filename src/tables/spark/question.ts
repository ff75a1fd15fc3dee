// What can be asked of Spark, in the terms of our own queries.

import type { Gap } from "../../core/contract/coverage";
import type { SearchQuery } from "../../core/contract/search";
import type { Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Table } from "../../decoders/table";
import type { CountQuery } from "../../features/count/counter";
import { parseField } from "../../features/search/fields";
import { compileQuery } from "../../features/search/filter";
import { listColumnNames, locateCounted } from "../column-names";
import { isJsonLines } from "./layout";

/** The rows that a question is about. All of its parts have to hold. */
export interface SparkFilter {
  readonly conditions: readonly SearchQuery[];
  /** A text or pattern that any cell must match, as in the filter box of a table. */
  readonly cellPattern?: string;
  /** The fields and values of one group of a count. */
  readonly group?: { readonly by: readonly string[]; readonly values: readonly Decoded[] };
}

export interface CountQuestion extends CountQuery {
  readonly filter: SparkFilter;
  readonly minCount: number;
  readonly limit: number;
}

export interface RowsQuestion {
  readonly filter: SparkFilter;
  /** Without it, the rows come in the order of the table. */
  readonly sort?: { readonly column: string; readonly descending: boolean };
  /** The matches that are skipped. */
  readonly offset: number;
  readonly limit: number;
}

/** What every answer has. */
export interface SparkAnswer {
  readonly gaps: readonly Gap[];
  readonly hint?: Text;
}

export type SparkQuestion = CountQuestion | RowsQuestion;

/** The fields that a question names, as they were written. Throws a `Failure` if a condition is invalid. */
export function listFields(question: SparkQuestion): readonly string[] {
  const { conditions, group } = question.filter;
  const own = "by" in question ? [...question.by, question.measure] : [question.sort?.column];
  const fields = [...own, ...(group?.by ?? [])].filter((field) => field !== undefined);
  for (const { expression, where, timeZone } of conditions)
    compileQuery({ expression, where, timeZone }, [], (path) => {
      fields.push(path);
      return parseField("value.cell");
    });
  return fields;
}

/** The names of JSON lines that a question needs, and that the rows which we have read lack. */
export function listLateNames(question: SparkQuestion, table: Table): readonly string[] {
  const names = listColumnNames(table);
  const unknown = isJsonLines(table) ? listFields(question).filter((field) => !locateCounted(field, names)) : [];
  return [
    ...new Set(unknown.flatMap((field) => parseField(field).inValue?.path[0] ?? (field === "value" ? [] : field))),
  ];
}
