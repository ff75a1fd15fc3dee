// @needs nothing

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runJson, runMain } from "./run-main";

describe("the fields of local files", () => {
  let folder: string;

  function write(name: string, rows: readonly object[]): string {
    mkdirSync(join(folder, name, ".."), { recursive: true });
    writeFileSync(join(folder, name), rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
    return join(folder, name);
  }

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "fields-"));
  });

  after(() => rmSync(folder, { recursive: true }));

  const ORDERS = Array.from({ length: 6_000 }, (_, id) => ({
    id,
    status: id % 4 ? "paid" : "new",
    amount: id === 1_234 ? "7.50" : id % 100,
    tags: id === 5 ? undefined : ["a"],
    stock: { [`sku-${id}`]: id % 3 },
  }));

  it("have the types and nulls that a condition finds in CSV", async () => {
    const file = join(folder, "stock.csv");
    writeFileSync(file, "id,qty,note,ok\n1,5,x,true\n2,6,,false\n3,n/a,y,true\n4,7.5,z,\n5, 8,,TRUE\n6,007,x,no\n");
    const expected = {
      "qty is text": 2,
      "qty is number": 4,
      "note is null": 2,
      "note is text": 4,
      "ok is boolean": 4,
      "qty is number and qty > 5": 3,
    };
    for (const [expression, total] of Object.entries(expected))
      assert.equal((await runMain(["count", file, "--expression", expression])).stdout, `${total}\n`, expression);
  });

  it("can have an empty name", async () => {
    const file = write("unnamed.jsonl", [{ "": 1 }, { a: 2 }]);
    assert.equal((await runMain(["count", file, "--expression", '"" is number'])).stdout, "1\n");
  });

  it("have a mean whose decimals are true also for large integers", async () => {
    const file = join(folder, "large.jsonl");
    writeFileSync(file, '{"n":9007199254740992}\n{"n":9007199254740993}\n');
    assert.match((await runMain(["count", file, "--measure", "n"])).stdout, / 9007199254740992\.50\n/);
  });

  it("are a table, with the oddities below it", async () => {
    const { code, stdout, stderr } = await runMain(["fields", write("orders.jsonl", ORDERS)]);
    const lines = stdout.split("\n").map((line) => line.trim().replace(/ {2,}/g, " | "));
    assert.deepEqual(lines.slice(2, 5), [
      "status | 100% | string | 2 | paid 75% · new 25%",
      "! | amount | 100% | number · 1 string | 101 | 0 – 99",
      "tags | >99.9% | list of string | 1 | a 100%",
    ]);
    assert.match(stdout, /id .* ~\d+ +0 – 5999\n/);
    assert.match(
      stdout,
      /\n! “amount” is text once, but a number 5,999 times\.\n {2}Example: .*orders\.jsonl, row 1234\n$/,
    );
    assert.deepEqual([code, stderr], [0, "6 fields in all 6,000 items.\n"]);
  });

  it("have paths that a condition and a count take", async () => {
    const file = write("orders.jsonl", ORDERS);
    const { rows } = await runJson("fields", file, "--expression", "stock.* = 2 and amount is number");
    const { types, ...figures } = rows.at(-1);
    assert.deepEqual(figures, {
      path: "stock.*",
      present: 2_000,
      nulls: 0,
      distinct: 1,
      min: 2,
      max: 2,
      top: [{ value: 2, count: 2_000 }],
    });
    assert.deepEqual([types[0].type, types[0].count, types[0].row], ["number", 2_000, 2]);
    assert.equal((await runJson("count", file, "--measure", "stock.*")).rows[0].sum, "6000");
  });

  it("name the column and the file whose type differs, and so do a read and a sum", async () => {
    write("mixed/a.jsonl", [{ id: 1, amount: 1.5 }]);
    write("mixed/b.jsonl", [{ id: 2.5, amount: "2.5" }]);
    const directory = join(folder, "mixed");
    const warning = /The column “amount” is text in \S*b\.jsonl, but number in \S*a\.jsonl\./;
    const { oddities } = JSON.parse((await runMain(["fields", directory, "--json"])).stdout);
    assert.deepEqual([oddities.length, oddities[0].kind, oddities[0].path], [1, "filesDisagree", "amount"]);
    assert.match(oddities[0].text, warning);
    for (const args of [["read"], ["read", "--jsonl"], ["count", "--measure", "amount"]])
      assert.match((await runMain([...args, directory])).stderr, warning, args.join(" "));
    assert.doesNotMatch((await runMain(["count", directory, "--measure", "id"])).stderr, warning);
  });
});
