// Runs the programs of “Copy as PySpark” with the real PySpark, and compares their results with our own.

import assert from "node:assert/strict";
import type { Table } from "../../src/decoders/table";
import { listColumnNames } from "../../src/tables/column-names";
import { compareKeys, sortKeys } from "../../src/tables/sort-key";
import type { RowsQuestion, SparkQuestion } from "../../src/tables/spark/question";
import { NEVER } from "../support/session";
import { askHere, byValue } from "./engines";
import { runPySpark } from "./own-spark";

interface Result {
  readonly error?: string;
  readonly rows: readonly { readonly id: number; readonly count: number; readonly sum: string | null }[];
}

/** A program that warns of unusual notations may lack rows, and must have no others. */
export async function comparePySpark(
  url: string,
  table: Table,
  copied: readonly { readonly question: SparkQuestion; readonly program: string }[],
): Promise<void> {
  const results: Result[] = JSON.parse(
    await runPySpark(["run_programs.py", url], JSON.stringify(copied.map(({ program }) => program))),
  );
  for (const [at, { question, program }] of copied.entries()) {
    const { error, rows } = results[at] as Result;
    const context = `${JSON.stringify(question)}\n${program}`;
    assert.equal(error, undefined, `${error}\n${context}`);
    const isExact = !program.includes("# ");
    const { lines } = await askHere(table, { ...question, limit: 1_000_000 });
    if (!("by" in question)) {
      const ours = lines.map((line) => Number(JSON.parse(line).id));
      const theirs = rows.map(({ id }) => id);
      assert.deepEqual(theirs.toSorted(), ours.filter((id) => isExact || theirs.includes(id)).sort(), context);
      await assertSorted(table, question, theirs, context);
    } else if (isExact) {
      // Its sum of doubles has 18 decimal places.
      const describe = (count: unknown, sum: string) => `${count} ${sum && Number(sum).toPrecision(12)}`;
      const ours = lines.map((line) => describe(line.split(" ")[0], line.split(" ")[1] ?? ""));
      assert.deepEqual(rows.map(({ count, sum }) => describe(count, byValue(sum))).sort(), ours.sort(), context);
    }
  }
}

/** Rows with equal values may come in any order. */
async function assertSorted(
  table: Table,
  { sort }: RowsQuestion,
  ids: readonly number[],
  context: string,
): Promise<void> {
  if (!sort) return;
  const [id, column] = ["id", sort.column].map((name) => listColumnNames(table).indexOf(name)) as [number, number];
  const toKey = sortKeys(table, column);
  const keys = new Map(
    (await table.rows(0, 1_000_000, NEVER)).rows.map((row) => [Number(row[id]), toKey(row[column])]),
  );
  const sorted = ids.toSorted((one, other) =>
    compareKeys(keys.get(one) ?? toKey(null), keys.get(other) ?? toKey(null), sort.descending),
  );
  assert.deepEqual(ids, sorted, context);
}
