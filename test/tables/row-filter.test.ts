import assert from "node:assert/strict";
import { english, render } from "../../src/core/text";
import { Decimal } from "../../src/core/values/decoded";
import type { Row } from "../../src/decoders/table";
import { rowFilter } from "../../src/tables/row-filter";

const names = ["total", "key", "value", "time", "unit price", "a.b", "金额（元）"];
const table = { format: ["parquet"], columns: names.map((name) => ({ name, type: "any" })) };
const rows: readonly Row[] = [
  [new Decimal("300.00"), "a", 2n ** 60n, 4, "9", new Map([["c", [1, 2]]]), 1],
  [new Decimal("300.01"), "?id=5", 2n ** 60n + 1n, 6, "10", null, 2],
  [null, "key=a", 1, 8, "1,50", "2026-03-04T23:30:00Z", 3],
];

async function truths(input: string) {
  const filter = rowFilter(input, table);
  const all = await Promise.all(rows.map((row) => filter.test(row, false)));
  return `${filter.kind} ${all.map((truth) => (typeof truth === "boolean" ? Number(truth) : "?")).join("")}`;
}

describe("the filter of a table", () => {
  for (const [input, expected] of Object.entries({
    "total > 300": "condition 010",
    "not (total>300) and key = a": "condition 100",
    "total and key:a and time < 9": "condition 100",
    "value = 1152921504606846977": "condition 010",
    "$.total = null": "condition 001",
    "time > 5": "condition 011",
    '"unit price" > 9': "condition 01?",
    "a.b.c[1] = 2": "condition 100",
    "a.b = 2026-03-04": "condition ?01",
    "“金额（元）”＞2": "condition 001",
    "key contains ID": "condition 010",
    "300": "text 110",
    key: "text 001",
    "id=5": "text 010",
    "*key=a*": "text 001",
  }))
    it(`reads ${input}`, async () => assert.equal(await truths(input), expected));

  it("says why input with an operator is searched as text", () => {
    const hints = ["totl > 3", "unit price > 3", "net price > 3", "Oslo"].map((input) => rowFilter(input, table).hint);
    assert.deepEqual(
      hints.map((hint) => hint && render(hint, english())),
      [
        "No column is named “totl”. Did you mean “total”?",
        'In a condition, put this name in quotes: "unit price".',
        "A condition starts with a column name. Put a name with spaces in quotes.",
        undefined,
      ],
    );
  });

  it("ignores the padding of names and cells in CSV, unless the condition has it too", async () => {
    const padded = { format: ["csv"], columns: ["id ", " city"].map((name) => ({ name, type: "text" })) };
    const inputs = ["city = Bergen", 'city = " Bergen"', "id > 0 and city > A", 'city = "Bergen "', "city != Bergen"];
    const results = inputs.map((input) => rowFilter(input, padded).test(["1 ", " Bergen"], false));
    assert.deepEqual(await Promise.all(results), [true, true, true, false, false]);
    const exact = rowFilter("city = Bergen", { ...padded, format: ["parquet"] });
    assert.equal(await exact.test(["1", " Bergen"], false), false);
  });

  it("gives the cause of an invalid condition", () => {
    assert.throws(() => rowFilter("total >", table), /Position 8: a value is missing\. Example: total > 300/);
    assert.throws(() => rowFilter("total > 1 and ky = 2", table), /No column is named “ky”/);
  });

  it("cannot decide by a cell that was not read", async () => {
    const filter = rowFilter("not total > 300", table);
    assert.equal(await filter.test([undefined], false), true);
    assert.equal(typeof (await filter.test([undefined], true)), "object");
  });
});
