import assert from "node:assert/strict";
import { parseCondition } from "../../../src/cli/flag-values";
import type { SearchQuery } from "../../../src/core/contract/search";
import { compileFilter } from "../../../src/features/search/filter";
import { say } from "../../support/session";
import { itemOf } from "./items";

/** The JSON texts among `values` that match as the field `x`, and the hint after all of them. */
async function select(query: string | SearchQuery, values: readonly string[]) {
  const filter = compileFilter(typeof query === "string" ? { expression: query } : query);
  const hits: string[] = [];
  for (const value of values)
    if (typeof (await filter.matches(itemOf({ value: value ? `{"x":${value}}` : "{}" }))) === "string")
      hits.push(value);
  return { hits, hint: say(filter.explainAbsentFields?.(true)) };
}

const where = (typed: string): SearchQuery => ({ where: [parseCondition("--where", typed)] });

describe("equality", () => {
  it("compares numbers by their value, in `where` as in an expression", async () => {
    const equal = ["1500", "1500.0", "1.5e3", '"1500.0"', '{"$numberDecimal":"1500.00"}'];
    for (const query of ["x = 1500", where("x=1500"), { where: [{ field: "x", equals: 1500n }] }])
      assert.deepEqual((await select(query, [...equal, "1500.01", "150"])).hits, equal);
  });

  it("takes a code such as 01234 for a number only in an expression", async () => {
    const [plain, codes] = [
      ["1234", '"1234"'],
      ['"01234"', '"+1234"', '"0x4d2"'],
    ];
    for (const query of [where("x=1234"), { where: [{ field: "x", equals: 1234 }] }])
      assert.deepEqual((await select(query, [...plain, ...codes])).hits, plain);
    assert.deepEqual((await select("x = 1234", [...plain, ...codes])).hits, [...plain, ...codes]);
    assert.deepEqual((await select(where("x=0.5"), ['"0.5"'])).hits, ['"0.5"']);
  });

  it("has a literal that occurs in every spelling of a longer number", async () => {
    const { literal, matches } = compileFilter({ expression: "x = 471100" });
    // The literal rules nothing out until an item has had the field.
    await matches(itemOf({ value: '{"x":1}' }));
    const equal = ["471100", "471100.0", "4.711e5", "47.11E+4", "4711e2", "0.4711e6", '"0471100"', '"0X7303C"'];
    assert.deepEqual((await select("x = 471100", equal)).hits, equal);
    for (const value of equal) assert.ok((literal?.next(Buffer.from(value), 0) ?? -1) >= 0, value);
    assert.equal(literal?.next(Buffer.from('{"x":471200}'), 0), -1);
  });

  it("keeps the spelling of a quoted number for text", async () => {
    for (const query of ['x = "1.10"', where("x=1.10"), { where: [{ field: "x", equals: "1.10" }] }])
      assert.deepEqual((await select(query, ['"1.10"', '"1.1"', "1.1"])).hits, ['"1.10"', "1.1"]);
    assert.deepEqual((await select(where("x=007"), ['"007"', '"7"'])).hits, ['"007"']);
  });

  it("tells null from the text null, and points to the other one", async () => {
    const values = ["null", '"null"', ""];
    for (const query of ["x = null", where("x=null")]) {
      const { hits, hint } = await select(query, values);
      assert.deepEqual(hits, ["null"]);
      assert.match(hint, /“x” also has the other one/);
    }
    const { hits, hint } = await select('x = "null"', values);
    assert.deepEqual([hits, /the other one/.test(hint)], [['"null"'], true]);
    assert.deepEqual((await select("x != null", values)).hits, ['"null"']);
    const isTombstone = async (value: string | null) =>
      (await compileFilter({ expression: "value = null" }).matches(itemOf({ value }))) !== undefined;
    assert.deepEqual([await isTombstone(null), await isTombstone("null")], [true, false]);
  });

  it("takes the cell null of a CSV file for both", async () => {
    const cells = new Map([["x", "null"]]);
    const row = { ...itemOf({ value: "" }), shape: "padded" as const, decoded: async () => cells };
    for (const query of [
      { expression: "x = null" },
      { expression: 'x = "null"' },
      { expression: "x is null" },
      { expression: "not x" },
      { expression: "not x > 2026-03-04" },
      where("x=null"),
      { where: [{ field: "x", equals: "null" }] },
    ])
      assert.equal(typeof (await compileFilter(query).matches(row)), "string");
  });

  it("takes a date of MongoDB before 1970 for a time", async () => {
    const [old, recent] = [
      `{"$date":{"$numberLong":"${Date.UTC(1960, 5, 1, 12)}"}}`,
      '{"$date":"1985-06-01T12:00:00.000Z"}',
    ];
    for (const query of ["x = 1960-06-01", "x < 1970-01-01", "x != 1985-06-01", where("x=1960-06-01T12:00:00Z")])
      assert.deepEqual((await select(query, [old, recent])).hits, [old]);
  });

  it("tells hashes apart that a double cannot", async () => {
    const [one, other] = ["01", "02"].map((end) => `0x${"ab".repeat(19)}${end}`);
    assert.deepEqual((await select(`x = ${one}`, [`"${one}"`, `"${other}"`])).hits, [`"${one}"`]);
    assert.deepEqual((await select(`x > ${one}`, [`"${one}"`, `"${other}"`])).hits, [`"${other}"`]);
    assert.deepEqual((await select("x = 0e12345", ['"0e12345"', '"0e99999"'])).hits, ['"0e12345"']);
    assert.deepEqual((await select("x = 1e999", ["1e999", '"Infinity"'])).hits, ["1e999"]);
  });

  it("says when it matches values that a count keeps apart", async () => {
    for (const [query, one, other] of [
      ["x = 7", '"7"', "7"],
      ["x = 7", '"007"', '"7"'],
      ["x = true", '"true"', "true"],
      ["x = None", '"None"', "null"],
      ["x = abc", '"abc"', '{"$oid":"abc"}'],
    ] as const)
      assert.ok((await select(query, [one, one, other])).hint.includes(`takes ${one} and ${other} as equal`), query);
    assert.equal((await select("x = 7", ["7", "7.0", '{"$numberLong":"7"}', '"8"'])).hint, "");
    assert.equal((await select("x = 2026-03-04", ['"2026-03-04T10:00:00"', '"2026-03-04T11:00:00"'])).hint, "");
  });

  it("has no such hint if the query tells the types apart itself", async () => {
    const values = ["1234", '"1234"', '"01234"'];
    assert.equal((await select("x = 1234 and value.x is number", values)).hint, "");
    assert.equal((await select("x = 1234 and x is text", values.slice(0, 2))).hint, "");
    assert.match((await select("x = 1234 and x is text", values)).hint, /takes "01234" and "1234" as equal/);
    assert.match((await select("x = 1234 and not y is number", values)).hint, /as equal/);
  });

  it("selects each group of a count by its type", async () => {
    const values = ["7", '{"$numberLong":"7"}', '"7"', "true", "null", ""];
    for (const [expression, expected] of Object.entries({
      "x = 7 and x is number": ["7", '{"$numberLong":"7"}'],
      "x = 7 and x is text": ['"7"'],
      "x IS BOOLEAN": ["true"],
      "x is null": ["null", ""],
      "x is not null": values.slice(0, 4),
    }))
      assert.deepEqual((await select(expression, values)).hits, expected, expression);
    assert.throws(() => compileFilter({ expression: "x is string" }), /null, boolean, number, text/);
  });
});

describe("a text in PHP's serialized values", () => {
  const isFound = async (text: string) =>
    (await compileFilter({ text }).matches(itemOf({ value: 'a:1:{s:4:"tags";a:1:{i:0;b:1;}}' }))) !== undefined;

  it("is found as it is decoded, but not in the names that show a list as pairs", async () => {
    assert.deepEqual(await Promise.all(["true", "b:1", "key", "value"].map(isFound)), [true, true, false, false]);
  });
});
