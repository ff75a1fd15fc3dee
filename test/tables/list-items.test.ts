// @needs nothing

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parquetMetadata } from "hyparquet";
import { withoutShortcuts } from "../../src/core/shortcuts";
import type { Decoded } from "../../src/core/values/decoded";
import { formatValue } from "../../src/core/values/format-value";
import { openTable } from "../../src/decoders/open-table";
import { bytesSource, type Table } from "../../src/decoders/table";
import { openDirectory } from "../../src/decoders/tables/directory";
import { DeletedRows } from "../../src/decoders/tables/lake/deleted-rows";
import { omitDeletedRows } from "../../src/decoders/tables/lake/live-rows";
import { Counter, type CountQuery } from "../../src/features/count/counter";
import { listColumnNames, locateCounted } from "../../src/tables/column-names";
import { ASK } from "../../src/tables/columns/batch-filter";
import { countRows } from "../../src/tables/count/count-rows";
import { findRows } from "../../src/tables/find-rows";
import { findVector, readBatches, requestPaths } from "../../src/tables/read-batches";
import { rowFilter } from "../../src/tables/row-filter";
import { compileRowQuery } from "../../src/tables/row-query";
import { LIST_FILES, loadListFile } from "../decoders/tables/list-files";
import { filesOf } from "../decoders/tables/memory-files";
import { NEVER, say } from "../support/session";
import { choose, createRandom } from "./random-parquet";

const ROUNDS = 12 * Number(process.env.CLUSTER_OBSERVER_SEEDS ?? 1);

const WITH_ITEMS = [
  ...["items.sku", "items.qty", "items.price", "items.sent.at", "items.sent.ok", "items.parts.n"],
  ...["tags", "sizes", "home.codes", "home.rooms.n", "grid.n"],
];
const OTHERS = ["tier", "home.city", "items.words", "items.length", "items.0.sku", "items.skew", "pairs.Oslo"];
const OPERANDS = ["7", "Oslo", "2026-03-03", "true", "null", '"[]"', "nice"];

const open = (bytes: Buffer | string, name: string) => openTable(bytesSource(Buffer.from(bytes)), name, NEVER);

async function count(table: Table, query: CountQuery, expression = "") {
  const counter = new Counter(query, { expression });
  const { read, gaps } = await countRows(table, counter, NEVER);
  const reasons = gaps.map(({ why, amount }) => `${say(why)} ${amount?.count}`).sort();
  return { ...(await counter.groups.list(1, 999, NEVER)), read, reasons };
}

async function find(table: Table, expression: string) {
  const { filter } = compileRowQuery(table, { expression });
  const found = { rows: [] as number[], undecided: 0 };
  for await (const step of findRows(table, { filter, limit: 999, formatCell: (cell) => formatValue(cell) }, NEVER)) {
    found.rows.push(...step.rows.map(({ index }) => index));
    found.undecided += step.undecided?.rows ?? 0;
  }
  return found;
}

async function compareWays(openAgain: () => Promise<Table>, query: CountQuery, expression: string): Promise<void> {
  const run = async () => [
    await count(await openAgain(), query, expression),
    await find(await openAgain(), expression),
  ];
  assert.deepEqual(await run(), await withoutShortcuts(run), JSON.stringify({ query, expression }));
}

describe("the items of lists", () => {
  const twice = filesOf({ "a.parquet": loadListFile("lists.parquet"), "b.parquet": loadListFile("lists.parquet") });
  for (const [name, openAgain] of [
    ...LIST_FILES.map((name) => [name, () => open(loadListFile(name), name)] as const),
    ["a directory", () => openDirectory(twice, "/data", NEVER)] as const,
    [
      "a file with deleted rows",
      async () =>
        omitDeletedRows(
          await open(loadListFile("lists.parquet"), "a.parquet"),
          new DeletedRows(Uint8Array.of(5, 255, 0, 66)),
        ),
    ] as const,
  ]) {
    it(`give the results of the plain path in ${name}`, async () => {
      const random = createRandom(name.length);
      const path = () => choose(random, random(6) ? WITH_ITEMS : OTHERS);
      const compare = () =>
        `${path()} ${choose(random, ["=", "=", "!=", "<", ">=", "contains"])} ${choose(random, OPERANDS)}`;
      for (const by of WITH_ITEMS) await compareWays(openAgain, { by: [by], measure: by }, `${by} != 7`);
      for (let round = 0; round < ROUNDS; round++) {
        const query = { by: Array.from({ length: random(3) }, path), measure: random(2) ? path() : undefined };
        const forms = [compare(), `${path()} is null`, `not ${path()}`, `${compare()} or not ${compare()}`];
        await compareWays(openAgain, query, choose(random, forms));
      }
    });

    it(`are vectors that decide a condition without rows in ${name}`, async () => {
      for (const written of WITH_ITEMS) {
        const table = await openAgain();
        await table.rows(0, 20, NEVER);
        const path = locateCounted(written, listColumnNames(table)) ?? assert.fail(written);
        const { filterBatch } = rowFilter(`${written} != Oslo`, table);
        let decided = 0;
        for await (const batch of readBatches(table, { first: 0, ...requestPaths([path]) }, NEVER)) {
          const verdicts = new Uint8Array(batch.count);
          filterBatch?.(batch, verdicts);
          if (findVector(batch, path)?.items) decided += verdicts.filter((verdict) => verdict !== ASK).length;
        }
        assert.equal(decided, { "a directory": 300, "a file with deleted rows": 138 }[name] ?? 150, written);
      }
    });
  }

  it("are found in any item, counted as one list, and summed one by one", async () => {
    const items = ['[{"sku":"a","n":1},null,{"sku":"b","n":2}]', '[{"sku":null,"n":4},{"n":8}]', "[]", "null"];
    const table = await open(items.map((list) => `{"items":${list}}\n`).join(""), "a.jsonl");
    assert.deepEqual((await find(table, "items.sku = b")).rows, [0]);
    assert.deepEqual((await find(table, "items.sku != b")).rows, []);
    const { groups } = await count(table, { by: ["items.sku"], measure: "items.n" });
    assert.deepEqual(
      groups.map(({ values: [skus], count, sum }) => [skus, count, sum]),
      [
        [null, 2, undefined],
        [["a", "b"], 1, "3"],
        [[null], 1, "12"],
      ],
    );
  });

  it("keep the lists apart among hundreds of different items", async () => {
    const lines = Array.from({ length: 1_200 }, (_, n) => `{"a":[${n % 600},${n % 3}]}\n`).join("");
    const { groups } = await count(await open(lines, "a.jsonl"), { by: ["a"] });
    assert.deepEqual(
      groups,
      Array.from({ length: 600 }, (_, n) => ({ values: [[n, n % 3]], count: 2 })),
    );
  });

  it("give the results of the plain path in JSON of any shape", async () => {
    const odd = [
      ...['{"n":7}', '[[{"n":7}],{"n":1}]', '[{"n":[7]}]', '[{"n":{"m":7}}]', '["{\\"n\\":7}"]', '[7,true,{"n":"7"}]'],
      ...['[{"key":"n","value":7}]', '[{"@type":"t","value":{"n":7}}]', '[{"$reference":1}]', '[{"n":7,"n":1}]'],
      ...['[{"n":"\\u0037"}]', '"text"', `[${Array(100_001).fill('{"n":1}')}]`],
    ];
    for (const cell of odd) {
      const usual = '{"a":[{"n":1},{"n":2}]}\n'.repeat(20);
      const lines = `${usual}{"a":${cell}}\n${usual}{"a":${cell}}\n${usual}`;
      await compareWays(() => open(lines, "a.jsonl"), { by: ["a.n"], measure: "a.n" }, "not a.n = 7 or a.n > 2");
    }
  });

  it("give the results of the plain path beside a line that is not JSON, apart from the wording of its gap", async () => {
    const usual = '{"a":[{"n":1},{"n":2}]}\n'.repeat(20);
    const lines = `${usual}{"a":[{"n":7}\n${usual}{"a":[{"n":7},]}\n${usual}`;
    const expression = "not a.n = 7 or a.n > 2";
    const run = async () => {
      const { reasons, ...counted } = await count(
        await open(lines, "a.jsonl"),
        { by: ["a.n"], measure: "a.n" },
        expression,
      );
      // By column it is “A row”, and row by row “The value”.
      const gaps = reasons.map((reason) => reason.replace(/^.* (?=is not valid JSON)/, "")).sort();
      return { ...counted, gaps, found: await find(await open(lines, "a.jsonl"), expression) };
    };
    const fast = await run();
    assert.deepEqual([fast.total, fast.found.undecided], [60, 2]);
    assert.deepEqual(fast, await withoutShortcuts(run));
  });

  it("give the results of the plain path in the public corpus, which has the lists of older writers", async () => {
    const listPaths = (value: Decoded | undefined, path: string, isInList = false): string[] => {
      if (Array.isArray(value)) return value.flatMap((item) => listPaths(item, path, true));
      if (value instanceof Map)
        return [...value].flatMap(([name, cell]) => listPaths(cell, `${path}.${name}`, isInList));
      return isInList ? [path] : [];
    };
    const corpus = readFileSync(join(__dirname, "../decoders/vectors/corpora/parquet.json"), "utf8");
    let compared = 0;
    for (const { file, total } of JSON.parse(corpus) as { file: string; total?: number }[]) {
      if (!total || total > 20) continue;
      const table = await open(Buffer.from(file, "base64"), "a.parquet");
      const names = listColumnNames(table);
      const { rows } = await table.rows(0, total, NEVER);
      for (const path of new Set(rows.flatMap((row) => row.flatMap((cell, at) => listPaths(cell, `${names[at]}`))))) {
        await compareWays(async () => table, { by: [path] }, `${path} != 1 or ${path} is null`);
        compared++;
      }
    }
    assert.ok(compared >= 10, `${compared}`);
  });

  it("report damage in their own pages as the plain path does", async () => {
    const file = loadListFile("lists.parquet");
    const sku = parquetMetadata(new Uint8Array(file).buffer).row_groups[1]?.columns[1]?.meta_data;
    file.fill(0xff, Number(sku?.data_page_offset), Number(sku?.data_page_offset) + 8);
    const run = async () => count(await open(file, "a.parquet"), { by: ["items.sku"] });
    const damaged = await run();
    assert.deepEqual([damaged.total, damaged.read], [100, 150]);
    assert.deepEqual(damaged, await withoutShortcuts(run));
  });
});
