import assert from "node:assert/strict";
import * as fc from "fast-check";
import { classifyInput } from "../../../src/core/expression/classify-input";
import { Decimal, type Decoded, Tagged } from "../../../src/core/values/decoded";
import { parseField, readOneValue } from "../../../src/features/search/fields";
import { compileFilter } from "../../../src/features/search/filter";
import { formatEquals } from "../../../src/features/search/format-equals";
import { itemOf } from "./items";

const PIECES = [
  ..."\"'`\\\n\r\t\0*%,; ()[]{}=“”１é😀bnx07",
  "\\n",
  "\\x41",
  "0x",
  "null",
  " or ",
  "Long(",
  "2026-03-04",
];
const texts = fc.string({ unit: fc.constantFrom(...PIECES), maxLength: 6 });
const names = fc.constantFrom("a", "not", "unit price", 'a"b', "a\\n", "dc:title", "a*", "金额（元）", "a-");

/** Asserts that the condition for a field of the first JSON matches it, and not the second. */
async function assertSelects(field: string, own: string, other: string): Promise<void> {
  const item = itemOf({ value: own });
  const expression = formatEquals(field, (await readOneValue(parseField(field), item)).value);
  assert.match(expression ?? "", /^.+$/, own);
  assert.ok(classifyInput(expression ?? "").isCondition, expression);
  const filter = compileFilter({ expression });
  assert.equal(typeof (await filter.matches(item)), "string", expression);
  assert.notEqual(typeof (await filter.matches(itemOf({ value: other }))), "string", expression);
}

describe("the condition for a value", () => {
  it("matches any text, and not a longer one", () =>
    fc.assert(
      fc.property(names, texts, fc.constantFrom("", "'", "`", '"'), (name, inner, quote) => {
        const toJson = (end: string) => JSON.stringify({ [name]: `${quote}${inner}${quote}${end}` });
        return assertSelects(name, toJson(""), toJson("q"));
      }),
      { numRuns: 500 },
    ));

  it("tells a 64-bit integer from its neighbor", () =>
    fc.assert(
      fc.property(fc.bigInt(-(2n ** 63n), 2n ** 64n), (id) => assertSelects("id", `{"id":${id}}`, `{"id":${id + 1n}}`)),
    ));

  it("matches any JSON value, also through a list", async () => {
    await assertSelects("items.sku", '{"items":[{"sku":"A"},{"sku":"B"}]}', '{"items":[{"sku":"A"}]}');
    await fc.assert(
      fc.property(fc.json({ maxDepth: 2 }), (json) => assertSelects("a", `{"a":${json}}`, '{"a":"another"}')),
    );
  });

  it("is written as a user would type it", () => {
    const values: Decoded[] = [
      "paid",
      null,
      true,
      new Decimal("12.50"),
      new Tagged("oid", "66f0"),
      Uint8Array.of(0, 255),
    ];
    assert.deepEqual(
      values.map((value) => formatEquals("a", value)),
      ['a = "paid"', "a is null", "a = true", "a = 12.50", 'a = "66f0"', 'a = "0x00ff"'],
    );
  });

  it("is undefined if no expression can say it", () => {
    assert.equal(formatEquals("a", "x".repeat(10_000)), undefined);
    assert.equal(formatEquals("a\nb", 1), undefined);
    assert.equal(formatEquals("value", new Map([["a", 1]])), undefined);
  });
});
