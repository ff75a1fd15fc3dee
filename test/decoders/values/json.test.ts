import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Decimal, type Decoded, NumberLiteral } from "../../../src/core/values/decoded";
import { decodedJson } from "../../../src/core/values/decoded-json";
import { Budget, DecodeError, LimitError } from "../../../src/decoders/budget";
import { decodeJson, parseJson } from "../../../src/decoders/values/json";
import { canonical } from "../canonical";
import { survives } from "../spoiled";

const decode = (text: string, budget = new Budget()): Decoded => decodeJson(Buffer.from(text), budget);

describe("JSON", () => {
  it("agrees with JSON.parse about what is JSON", async () => {
    const both = (json: string) => {
      let wanted: unknown;
      try {
        wanted = JSON.parse(json);
      } catch {
        assert.throws(() => parseJson(json), DecodeError, json);
        return;
      }
      assert.deepEqual(JSON.parse(decodedJson(parseJson(json))), wanted);
    };
    const wrong = [
      "",
      " ",
      "{",
      "[1,]",
      "{a:1}",
      "01",
      "1.",
      ".5",
      "+1",
      "tru",
      "nulll",
      '"\t"',
      '"\\x"',
      '"',
      "[1 2]",
      "1 2",
      '{"a"}',
      "'a'",
      "NaN",
      "-",
    ];
    for (const json of wrong) both(json);
    await fc.assert(fc.property(fc.json({ maxDepth: 3 }), both));
    await fc.assert(
      fc.property(fc.json({ maxDepth: 3 }), fc.nat(), (json, at) => both(json.slice(0, at % json.length))),
    );
  });

  it("keeps every digit as it was written", () => {
    const written = [
      "1797000000123456789, -9223372036854775808, 18446744073709551616, 9007199254740993, 9007199254740991",
      "1.50, 0.1, 123.456, -0.25, 0.10000000000000000555, 1e400, 1E5, -0, 0, -1, 1.0, 0.0000001, 1e21, 1e-7",
      "123456789012345, 12345678901234.5, 1234567890123456, 0.000001, 0.30000000000000004, 100, -10",
    ].join(", ");
    const value = decode(`[${written}]`);
    assert.equal(canonical(value), `[${written.replaceAll(" ", "")}]`);
    assert.deepEqual(decode("[1.5, 1.50, 9007199254740993, 9007199254740992]"), [
      1.5,
      new NumberLiteral("1.50"),
      9007199254740993n,
      9007199254740992n,
    ]);
  });

  it("writes any number as it was written", async () => {
    const number = fc.stringMatching(/^-?(0|[1-9]\d{0,17})(\.\d{1,18})?([eE][+-]?\d{1,3})?$/);
    await fc.assert(fc.property(number, (written) => assert.equal(canonical(decode(written)), written)));
  });

  it("keeps the order of names, and names that occur twice", () => {
    const value = decode('{"b": 1, "2": 2, "1": 3, "__proto__": 4}');
    assert.ok(value instanceof Map);
    assert.deepEqual([...value.keys()], ["b", "2", "1", "__proto__"]);
    assert.equal(
      canonical(decode('{"a": 1, "b": 2, "a": 3}')),
      '[{"key":"a","value":1},{"key":"b","value":2},{"key":"a","value":3}]',
    );
  });

  it("names the byte that does not fit", () => {
    const cases: Readonly<Record<string, number>> = {
      "": 0,
      "[1, 2": 5,
      '{"ä": x}': 7,
      "[1,]": 3,
      "01": 1,
      "1.": 1,
      "-": 1,
      '"a\nb"': 2,
      '"\\x"': 0,
      '{"a" 1}': 5,
      "{a: 1}": 1,
      "1 2": 2,
      tru: 0,
    };
    for (const [text, at] of Object.entries(cases))
      assert.throws(
        () => decode(text),
        (error) => error instanceof DecodeError && error.at === at,
        text,
      );
    assert.throws(() => decodeJson(Buffer.from('"a\xff"', "latin1"), new Budget()), { at: 2 });
  });

  it("stops where it is too much", () => {
    assert.throws(() => decode("[".repeat(100_000)), LimitError);
    assert.throws(() => decode(`[${"1,".repeat(100)}1]`, new Budget({ values: 100 })), LimitError);
    assert.ok(decode("9".repeat(1_000_000)) instanceof Decimal);
  });

  it("throws nothing but its own error at spoiled bytes", () => {
    survives(Buffer.from('{"id": 123, "text": "a\\u00e9\\n", "list": [1.5, -2e10, null, true, {"ä": []}]}'), (input) =>
      decodeJson(input, new Budget({ values: 1000 })),
    );
  });
});
