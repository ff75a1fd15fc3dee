import assert from "node:assert/strict";
import { parseExpression } from "../../../src/features/search/expression";
import { isCondition } from "../../../src/webview/panel/search/is-condition";

describe("what is typed into the search box", () => {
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
    ]) {
      assert.ok(isCondition(typed), typed);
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
      "total >",
      "a = 1 and",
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
    assert.deepEqual(texts.filter(isCondition), []);
  });
});
