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
    it(`shows one of the values: ${operator}`, async () => {
      const { isComplete, hint } = await search(`after.total ${operator} 10`, DEBEZIUM);
      assert.equal(hint, '“after.total” has values that cannot be compared with “10”, such as "BOI=".');
      // A word is not equal to a number, but it has no place in their order.
      assert.equal(isComplete, operator !== ">");
    });

  it("shows an object, and bytes where a number is wanted", async () => {
    assert.match((await search("total = paid", ['{"total":{"units":5}}'])).hint, /such as \{"units":5\}/);
    assert.match((await search("value = 1772620201", [Buffer.from("f9a809a8", "hex")])).hint, /such as \{"base64"/);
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

describe("a value that cannot be compared, beside some that can", () => {
  const count = async (expression: string, values: readonly string[]) => {
    const filter = compileFilter({ expression });
    const results = await Promise.all(values.map((value) => filter.matches(itemOf({ value }))));
    const [hits, skipped] = ["string", "object"].map((type) => results.filter((one) => typeof one === type).length);
    return [hits, skipped, /such as (.*)\.$/.exec(say(filter.explainAbsentFields?.(true)))?.[1]];
  };
  const TOTALS = ['{"total":20}', '{"total":{"amount":20}}', '{"total":{"amount":3}}', '{"total":null}', "{}"];

  it("may be bytes that stand for the number", async () => {
    for (const [sign, hits] of Object.entries({ "=": 1, "!=": 1 })) {
      const result = await search(`value ${sign} 50`, ["50", "7", Buffer.from("2\0")]);
      assert.deepEqual([result.hits, result.isComplete], [hits, false]);
    }
  });

  it("is not one of Go's nullable values", async () => {
    const notes = ['"gift","Valid":true', '"rush","Valid":true', '"","Valid":false'];
    const values = notes.map((note) => `{"note":{"String":${note}}}`);
    for (const expression of ["note = gift", "note != gift", "note is null", "note.Valid = false"])
      assert.deepEqual(await count(expression, values), [1, 0, undefined], expression);
  });

  it("is counted and shown, and stays out under not", async () => {
    assert.deepEqual(await count("total > 5", TOTALS), [1, 2, '{"amount":20}']);
    assert.deepEqual(await count("not total > 5", TOTALS), [2, 2, '{"amount":20}']);
    assert.deepEqual(await count("total > 5", ['{"total":20}', '{"total":"BOI="}', '{"total":true}']), [
      1,
      2,
      '"BOI="',
    ]);
  });

  it("may only be equal if it has the operand's text", async () => {
    assert.deepEqual(
      await count(
        "total = 4711",
        TOTALS.map((one) => one.replace("20", "4711")),
      ),
      [1, 1, '{"amount":4711}'],
    );
    const cities = ['{"city":"Oslo"}', '{"city":{"name":"Oslo"}}', '{"city":{"name":"Bergen"}}'];
    assert.deepEqual(await count("city = Oslo", cities), [1, 1, '{"name":"Oslo"}']);
  });

  it("is no missing value, however that is written", async () => {
    const values = ["20", '""', '"n/a"', '"NULL"', '"-"', String.raw`"\\N"`, "[]", "{}"].map(
      (one) => `{"total":${one}}`,
    );
    assert.deepEqual(await count("total > 5", values), [1, 0, undefined]);
  });
});

describe("a null", () => {
  const CITIES = ['{"city":"Oslo"}', '{"city":"Lyon"}', '{"city":null}', "{}"];

  it("matches no comparison with a value, like a missing field", async () => {
    const EXPECTED = {
      "city != Oslo": 1,
      "not city = Oslo": 3,
      "city contains l": 2,
      "city != null": 2,
      "city = null": 1,
    };
    for (const [expression, hits] of Object.entries(EXPECTED))
      assert.deepEqual([expression, (await search(expression, CITIES)).hits], [expression, hits]);
  });
});

describe("an object that stands for a scalar or a list", () => {
  const ORDER = JSON.stringify({
    due: { year: 2026, month: 3, day: 2 },
    opens: { hours: 9, minutes: 30, seconds: 0, nanos: 0 },
    rate: { value: "1.25" },
    at: { date: "2026-03-01 10:30:00.000000", timezone_type: 3, timezone: "Europe/Berlin" },
    Tags: { $id: "2", $values: ["gift"] },
    Lines: { $id: "3", $values: [{ $id: "4", Sku: "A" }] },
    Payer: { $ref: "1" },
  });

  it("matches by its content, and still by its fields", async () => {
    const byContent = [
      "due = 2026-03-02",
      "due > 2026-03-01",
      "opens > 9:00",
      "rate > 1",
      "rate = 1.250",
      "at = 2026-03-01T09:30Z",
      "Tags = gift",
      "Lines.Sku = A",
    ];
    for (const expression of [
      ...byContent,
      "due.day = 2",
      'rate.value = "1.25"',
      "Tags.$values = gift",
      "Tags.$id = 2",
    ])
      assert.deepEqual(
        [expression, await search(expression, [ORDER])],
        [expression, { hits: 1, isComplete: true, hint: "" }],
      );
    for (const expression of ["not due < 2026-03-03", "rate > 2", "at = 2026-03-01T10:30Z", "Tags = sale"])
      assert.deepEqual(
        [expression, await search(expression, [ORDER])],
        [expression, { hits: 0, isComplete: true, hint: "" }],
      );
  });

  it("is undecided behind a reference of .NET", async () =>
    assert.equal((await search("Payer.Name = Ada", [ORDER])).isComplete, false));

  it("keeps the keys of a PHP list that has holes", async () => {
    const value = 'a:1:{s:5:"items";a:2:{i:0;a:1:{s:3:"sku";s:1:"A";}i:2;a:1:{s:3:"sku";s:1:"B";}}}';
    const EXPECTED = { "items.sku = B": 1, "items[2].sku = B": 1, "items[1].sku = B": 0, "items.key = 2": 1 };
    for (const [expression, hits] of Object.entries(EXPECTED))
      assert.deepEqual([expression, (await search(expression, [value])).hits], [expression, hits]);
  });
});

describe("an object of an unknown class", () => {
  // Python: pickle.dumps({"total": shop.Money()}, 2), with the attribute cents = 5
  const MONEY = Buffer.from(
    "80027d71005805000000746f74616c71016373686f700a4d6f6e65790a7102298171037d7104580500000063656e747371054b057362732e",
    "hex",
  );

  it("is skipped beside values that can be compared", async () => {
    const { hits, isComplete, hint } = await search("total > 1", ['{"total":7}', MONEY]);
    assert.deepEqual([hits, isComplete], [1, false]);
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
      ["java.util.Set", "Order"],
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
