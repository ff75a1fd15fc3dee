import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isFailure } from "../../../src/core/failure";
import { parseExpression } from "../../../src/features/search/expression";
import { classifyRowInput, rowFilter } from "../../../src/tables/row-filter";
import { buildQuery } from "../../../src/vscode/panels/pages/entries/entry-frame";
import type { Choices } from "../../../src/webview/panel/protocol/messages";
import { guessMeaning } from "../../../src/webview/panel/search/meaning";

const NAMES =
  "total,status,金额,headers,items,city,coupon,unit price,a,b,_id,at,n,ts,raw,time,key,value,level,msg,id,user,order,2";
const table = { format: ["parquet"], columns: NAMES.split(",").map((name) => ({ name, type: "any" })) };

/** The meaning on a topic's page, on a Redis key's page, and in a data file. */
const listMeanings = (typed: string) => [
  guessMeaning(typed, undefined),
  buildQuery({ filter: typed } as Choices, "UTC").condition ? "condition" : "text",
  classifyRowInput(typed, table).kind,
];
const assertMeaning = (typed: string, meaning: string) =>
  assert.deepEqual(listMeanings(typed), [meaning, meaning, meaning], typed);

describe("what is typed into a search box", () => {
  it("is a pattern if it has a wildcard, but only where keys are searched", () => {
    const typed = ["cache:*", "user:?:cart", "cache:", "items[*].sku = A"];
    assert.deepEqual(
      typed.map((one) => guessMeaning(one, undefined, true)),
      ["pattern", "pattern", "text", "condition"],
    );
    assert.equal(guessMeaning("cache:*", undefined), "text");
  });

  it("is a condition if it compares fields", () => {
    for (const typed of [
      "total > 100",
      " total>=-1.5 ",
      "status=paid",
      "金额＞100",
      'headers.trace-id != "a b"',
      "$.items[0].sku == 'x'",
      "city contains sak",
      "coupon is not null",
      '"unit price" < 3',
      "(a = 1 or b = 2) and not headers.test",
      "a=1&&b=2",
      '_id = ObjectId("66f000000000000000abc001")',
      '(at > ISODate("2026-03-04") and at < new Date("2026-03-05")) or n = NumberLong(5)',
      'ts >= Timestamp({ t: 9, i: 1 }) and raw = BinData(0, "AA==") and total > Decimal128("1.5")',
      "time > 2026-03-04T10:30",
      ...["key", "value.items.sku", "items[*].sku", "$.items[*].sku", '"value.unit price"', "key.ttl"].map(
        (field) => `${field} = A`,
      ),
      ...["=", "!=", "<", "<=", ">", ">=", "contains"].map((operator) => `total ${operator} 5`),
      ...["text", "number", "boolean", "null"].map((type) => `total is ${type}`),
      ...["true", "null", "9:00", "1h30m", '"2 hours"', '"a\\"b"', "「大 阪」"].map((value) => `a = ${value}`),
      "status:paid and total > 5",
      "status:paid or status:new",
      "status=paid and not coupon",
    ]) {
      assertMeaning(typed, "condition");
      rowFilter(typed, table);
      parseExpression(typed);
    }
  });

  it("is a text otherwise, also with signs in it", () => {
    const texts = [
      "",
      "O-1042",
      "user:42",
      "salt and pepper",
      "not found",
      "coupon",
      "user=bob logged in",
      "request contains invalid characters",
      "YWJjZA==",
      "https://shop.example/?id=7",
      "id=7&page=2",
      "level=error msg=timeout",
      "List<String>",
      "<b>1</b>",
      "a->b",
      "x => y",
      '{"id":7}',
      "order is late",
      `${"not (".repeat(390)}=`,
    ];
    for (const typed of texts) assertMeaning(typed, "text");
  });

  it("is a condition with advice if a value lacks its quotes", () => {
    for (const typed of ["city = New York", "time > 2026-03-04 at noon", "(a=1 or city=New York)"]) {
      assertMeaning(typed, "condition");
      assert.throws(() => parseExpression(typed), /Put a value with spaces in quotes/);
      assert.throws(() => rowFilter(typed, table), /Put a value with spaces in quotes/);
    }
  });

  it("is a condition if a time has spaces but no quotes", () => {
    assertMeaning("time > 2026-03-04 10:30", "condition");
  });

  it("is a condition if it is too long or computes a value, so that the error is shown", () => {
    assertMeaning(Array(2_000).fill("a = 1").join(" or "), "condition");
    assertMeaning("at > new Date(Date.now() - 5)", "condition");
  });

  it("is decided by the columns of a file if it is unfinished or has an unusual name", () => {
    for (const typed of ["total >", "a = 1 an", "a = 1 and", '_id = ObjectId("66', "2 = x"])
      assert.deepEqual(listMeanings(typed), ["text", "text", "condition"], typed);
    assert.deepEqual(listMeanings("totl > 3"), ["condition", "condition", "text"]);
  });

  it("has a meaning whatever it is, and each valid comparison of a field is a condition", async () => {
    const unit = fc.constantFrom(
      ..."a b 1 = < ( ) ! & \" ' : * and or not is null contains f(".split(" "),
      " ",
      " a = 1 ",
      " and ",
    );
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 8 }), (rest) => {
        listMeanings(rest);
        try {
          parseExpression(`a = ${rest}`);
        } catch (error) {
          return isFailure(error);
        }
        return classifyRowInput(`a = ${rest}`, table).kind === "condition";
      }),
      { numRuns: 500 },
    );
  });
});
