import assert from "node:assert/strict";
import * as fc from "fast-check";
import { isFailure } from "../../../src/core/failure";
import { parseGeneratedJson } from "../../../src/systems/kit/search/read-value";
import { decimalText, parseDecimal } from "../../../src/systems/mongodb/bson/decimal";
import { decodeValue } from "../../../src/systems/mongodb/bson/decoded";
import { type BsonValue, TYPE } from "../../../src/systems/mongodb/bson/elements";
import { formatJson, jsonOfValue } from "../../../src/systems/mongodb/bson/json";
import { parseDocument, parseValue } from "../../../src/systems/mongodb/bson/parse";
import {
  arrayValue,
  binaryValue,
  doubleValue,
  int64Value,
  joinElements,
  stringValue,
} from "../../../src/systems/mongodb/bson/write";
import { idText, parseId } from "../../../src/systems/mongodb/documents/id";

/** Any value that JSON can say exactly. */
const { value } = fc.letrec<{ value: BsonValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, depthSize: "small" },
    fc.string({ unit: "binary" }).map((text) => stringValue(Buffer.from(text))),
    fc.double({ noNaN: true }).map(doubleValue),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map((number) => int64Value(number)),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map((number) => int64Value(number, TYPE.date)),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map((number) => int64Value(number, TYPE.timestamp)),
    fc.bigInt({ min: 0n, max: 2n ** 48n }).map((number) => int64Value(number, TYPE.date)),
    fc.integer().map((number) => parseValue(`${number}`)),
    fc
      .uint8Array({ minLength: 12, maxLength: 12 })
      .map((bytes) => ({ type: TYPE.objectId, bytes: Buffer.from(bytes) })),
    fc.tuple(fc.uint8Array(), fc.integer({ min: 0, max: 255 })).map(([bytes, subtype]) => binaryValue(bytes, subtype)),
    fc.constantFrom(...["true", "null", "MinKey", "undefined", "/a[/]\\/b/im"].map(parseValue)),
    fc.array(tie("value")).map(arrayValue),
    fc
      .array(fc.tuple(fc.string({ unit: "grapheme" }), tie("value")))
      .map((fields) =>
        fields.map(([name, value]) => ({ name: Buffer.from(`f${name.replaceAll("\0", "")}`), ...value })),
      )
      .map((elements) => ({ type: TYPE.document, bytes: joinElements(elements) })),
  ),
}));

const say = (written: string): string => formatJson(parseDocument(written));

describe("MongoDB's documents", () => {
  it("are the same bytes after they were written as JSON and read again: types, digits, order, duplicates", async () => {
    await fc.assert(
      fc.property(value, (value) => {
        const again = parseValue(jsonOfValue(value));
        assert.equal(again.type, value.type);
        assert.deepEqual(again.bytes, value.bytes);
      }),
      { numRuns: 500 },
    );
  });

  it("are decoded directly as their JSON is parsed", async () => {
    let direct = 0;
    const tagged = fc.constantFrom("{ $a: { b: 1 } }", "{ $a: [1], b: 2 }", "{ $ref: 'a', $id: 1 }").map(parseValue);
    const property = fc.property(fc.oneof({ arbitrary: value, weight: 9 }, tagged), ({ type, bytes }) => {
      const decoded = decodeValue(type, bytes, 0, bytes.length);
      if (decoded === undefined) return;
      assert.deepEqual(decoded, parseGeneratedJson(jsonOfValue({ type, bytes })));
      direct++;
    });
    await fc.assert(property, { numRuns: 500 });
    assert.ok(direct > 300, `${direct}`);
  });

  it("are Extended JSON, relaxed only where that is exact", () => {
    const shell = `{ a: 1, b: 1.0, c: NumberLong(1), d: NumberLong("9007199254740993"), e: 5000000000, f: -0.0, 10: 'x',
      "g": ISODate("2026-01-02"), h: NumberDecimal("12.50"), i: new Date(-1), j: UUID("01234567-89ab-cdef-0123-456789abcdef"), }`;
    assert.equal(
      say(shell),
      '{"a":1,"b":1.0,"c":{"$numberLong":"1"},"d":{"$numberLong":"9007199254740993"},"e":5000000000,"f":-0.0,"10":"x",' +
        '"g":{"$date":"2026-01-02T00:00:00.000Z"},"h":{"$numberDecimal":"12.50"},"i":{"$date":{"$numberLong":"-1"}},' +
        '"j":{"$uuid":"01234567-89ab-cdef-0123-456789abcdef"}}',
    );
    assert.equal(
      say("{ q: { $regex: 'a', $options: 'i' }, r: /a/ig }"),
      say('{"q":{"$regex":"a","$options":"i"},"r":{"$regularExpression":{"pattern":"a","options":"gi"}}}'),
    );
  });

  it("name the place of a mistake, and nothing in them is run", () => {
    const wrong: readonly (readonly [string, string])[] = [
      ["{ a: 1 b: 2 }", "Line 1, column 8: , or } is missing."],
      [
        "{\n  status: paid }",
        "Line 2, column 11: paid is not recognized: strings need quotes, and a variable must be replaced by its value.",
      ],
      [
        "{ a: process.exit(1) }",
        'Line 1, column 6: JavaScript is not run: write the resulting value, or a time such as new Date(Date.now() - 24*60*60*1000), ISODate("2026-03-04").',
      ],
      [
        "{ a: (() => 1)() }",
        'Line 1, column 6: JavaScript is not run: write the resulting value, or a time such as new Date(Date.now() - 24*60*60*1000), ISODate("2026-03-04").',
      ],
      ["{ a: 99999999999999999999 }", 'Line 1, column 6: this number has too many digits: write NumberDecimal("…").'],
      [
        '{ a: { "$oid": "1" } }',
        "Line 1, column 6: $oid has an invalid value: it needs 24 hexadecimal digits in quotes.",
      ],
      ["{ a: 'b", "Line 1, column 6: unterminated string."],
      ["{} {}", "Line 1, column 4: unexpected text after the end."],
      ["```json\n{}\n```", "This is not a document: it must begin with {."],
      ["[1]", "This is not a document: it must begin with {."],
    ];
    for (const [written, message] of wrong) assert.throws(() => parseDocument(written), { code: "invalid", message });
  });

  it("are refused with a failure, whatever somebody types", async () => {
    const pieces = [
      "{",
      "}",
      "[",
      "]",
      ":",
      ",",
      '"',
      "'",
      "/",
      "\\u",
      "$oid",
      "a",
      "1",
      "-",
      ".",
      "e9",
      "ObjectId(",
      ")",
      "\n",
      "//",
      "/*",
      "$code",
    ];
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces)), (typed) => {
        try {
          parseValue(typed.join(""));
        } catch (error) {
          assert.ok(isFailure(error), String(error));
        }
      }),
      { numRuns: 2_000 },
    );
    for (const deep of ["[".repeat(100_000), "{a:".repeat(100_000)])
      assert.throws(() => parseValue(deep), { code: "invalid" });
  });

  it("end a comment at a carriage return", () => assert.equal(say("{ // note\ra: 1\n}"), '{"a":1}'));

  it("have decimals with every digit", () => {
    const same = [
      "0",
      "-0",
      "0.00",
      "12.50",
      "1E+3",
      "1.5E-7",
      "9.999999999999999999999999999999999E+6144",
      "1E-6176",
      "NaN",
      "-Infinity",
    ];
    for (const digits of same) assert.equal(decimalText(parseDecimal(digits) ?? Buffer.alloc(0)), digits);
    assert.equal(decimalText(parseDecimal("1e6112") ?? Buffer.alloc(16)), "1.0E+6112");
    for (const wrong of ["", ".", "1.2.3", "1e9999", "1".repeat(35), "0x1", " 1"])
      assert.equal(parseDecimal(wrong), undefined, wrong);
    assert.equal(decimalText(parseDecimal("0e999999999") ?? Buffer.alloc(16)), "0E+6111");
  });
});

describe("an _id in an address", () => {
  it("is readable, and leads back to the same value", async () => {
    const written: readonly (readonly [string, string])[] = [
      ['"O-700042"', "O-700042"],
      ["42", "42"],
      ['"42"', '"42"'],
      ["NumberLong(42)", "42"],
      ['ObjectId("0123456789abcdef01234567")', "0123456789abcdef01234567"],
      ['"0123456789abcdef01234567"', '"0123456789abcdef01234567"'],
      ["1.5", "1.5"],
      ["true", "true"],
      ["{a: 1}", '{"a":1}'],
      ['"{a"', '"{a"'],
      ['""', ""],
    ];
    for (const [value, text] of written) {
      assert.equal(idText(parseValue(value)), text);
      assert.equal(idText(parseId(text) ?? stringValue(Buffer.from("nothing"))), text);
    }
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        const id = stringValue(bytes);
        assert.deepEqual(parseId(idText(id)), id);
      }),
    );
    assert.equal(parseId("[3]"), undefined);
  });
});

describe("a query typed on a Chinese keyboard or pasted from a chat", () => {
  it("means the same, and its strings keep their signs", () => {
    assert.deepEqual(
      parseDocument("｛“city”：‘北京（南）’，n：｛$in：【１，2】｝，at：ISODate（“2027/5/6”）, q: '“a”' ｝"),
      parseDocument('{ city: "北京（南）", n: { $in: [1, 2] }, at: ISODate("2027-05-06"), q: "\\u201ca\\u201d" }'),
    );
    assert.ok(parseDocument("{ a: “（１）” }").includes("（１）"));
  });

  it("gets a new id from each ObjectId()", () => {
    assert.notDeepEqual(parseDocument("{ a: ObjectId() }"), parseDocument("{ a: new ObjectId() }"));
  });
});
