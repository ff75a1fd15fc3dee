import assert from "node:assert/strict";
import { compileFilter } from "../../../src/features/search/filter";
import { say } from "../../support/session";
import { itemOf } from "./items";

async function search(expression: string, values: readonly (string | Uint8Array)[]) {
  const filter = compileFilter({ expression });
  const results = [];
  for (const value of values) results.push(await filter.matches(itemOf({ value })));
  const hits = results.filter((result) => typeof result === "string").length;
  const isComplete = results.every((result) => typeof result !== "object");
  return { hits, isComplete, hint: say(filter.explainAbsentFields?.(hits > 0)) };
}

describe("a comparison that meets no value of its operand's kind", () => {
  const DEBEZIUM = ['{"after":{"total":null}}', '{"after":{"total":"BOI="}}', '{"after":{"total":"B9A="}}'];

  for (const operator of [">", "=", "!="])
    it(`shows one of the values, and stays complete: ${operator}`, async () => {
      const { isComplete, hint } = await search(`after.total ${operator} 10`, DEBEZIUM);
      assert.equal(hint, '“after.total” has values that cannot be compared with “10”, such as "BOI=".');
      assert.ok(isComplete);
    });

  it("shows an object, and bytes where a number is wanted", async () => {
    assert.match((await search("total = paid", ['{"total":{"units":5}}'])).hint, /such as \{"units":5\}/);
    assert.match((await search("value = 1772620200", [Buffer.from("69a809a8", "hex")])).hint, /such as \{"base64"/);
  });

  it("shows a number or a word where a Boolean is wanted", async () => {
    assert.match((await search("paid = true", ['{"paid":1}', '{"paid":"Y"}'])).hint, /such as 1\.$/);
    assert.equal((await search("paid = true", ['{"paid":1}', '{"paid":"False"}'])).hint, "");
  });

  it("shows a date that Jackson has written as a list", async () =>
    assert.match((await search("due = 2026-03-04", ['{"due":[2026,3,4]}'])).hint, /such as \[2026, ?3, ?4\]/));

  it("says nothing if another value could be compared, whichever comes first", async () => {
    const values = ['{"total":"n/a"}', '{"total":5}'];
    for (const ordered of [values, values.toReversed()])
      for (const expression of ["total > 10", "total = 10", 'total = "10"', "total = paid"])
        assert.deepEqual(await search(expression, ordered), { hits: 0, isComplete: true, hint: "" });
  });
});

describe("an object of an unknown class", () => {
  // Python: pickle.dumps({"total": shop.Money()}, 2), with the attribute cents = 5
  const MONEY = Buffer.from(
    "80027d71005805000000746f74616c71016373686f700a4d6f6e65790a7102298171037d7104580500000063656e747371054b057362732e",
    "hex",
  );

  it("gets a hint beside values that can be compared, and leaves the result complete", async () => {
    const { hits, isComplete, hint } = await search("total > 1", ['{"total":7}', MONEY]);
    assert.deepEqual([hits, isComplete], [1, true]);
    assert.match(hint, /such as \{"\$shop\.Money"/);
  });

  it("is skipped if it is compared with a date", async () => {
    for (const operator of ["=", "<"])
      assert.equal((await search(`total ${operator} 2026-03-04`, [MONEY])).isComplete, false);
  });
});

describe("a path that leads back into its object", () => {
  it("is undecided where the document of a collection has ended the cycle", async () => {
    const order = '{"id":7,"line":{"order":{"$omitted":"contains itself"}}}';
    assert.equal((await search("line.order.id = 7", [order])).isComplete, false);
  });
});

describe("a search for a key", () => {
  it("points out a key that has the text as one of its parts", async () => {
    const windowed = Buffer.concat([Buffer.from("ana"), Buffer.from("0000019b7c9f0000", "hex")]);
    for (const [key, hint] of [
      [windowed, /^Some keys only contain “ana”, such as \{"key":"ana","start":/],
      ['{"customer":"ana"}', /such as \{"customer":"ana"\}/],
      ['{"customer":"banana"}', /^$/],
      ["banana", /^$/],
    ] as const) {
      const filter = compileFilter({ key: "ana" });
      assert.equal(await filter.matches(itemOf({ key })), undefined);
      assert.match(say(filter.explainAbsentFields?.(false)), hint);
    }
  });
});

describe("a list that begins with the name of a class", () => {
  it("is not taken for Jackson's type information if it lists classes or reports an error", async () => {
    for (const list of [
      ["java.lang.Long", "java.lang.String"],
      ["java.util.NoSuchElementException", "No value present"],
      ["shop.Job", "FAILED"],
    ])
      assert.equal((await search(`names = ${list[0]}`, [JSON.stringify({ names: list })])).hits, 1, list[0]);
  });

  it("is a number if it names a class of numbers", async () => {
    assert.equal((await search("id is number", ['{"id":["java.lang.Long",5]}'])).hits, 1);
  });

  it("can still be followed as it is stored", async () => {
    assert.equal((await search("tags[1] = gift", ['{"tags":["java.util.ArrayList",["gift"]]}'])).hits, 1);
  });
});
