// @needs nothing @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import * as fc from "fast-check";
import { DecodeError, LimitError } from "../../../src/decoders/budget";
import { encoded, exampleText, registered, shownJson } from "./encoded";

const vectors: readonly { name: string; schema: unknown; hex: string }[] = JSON.parse(
  readFileSync(join(__dirname, "../vectors/avro.json"), "utf8"),
);

const avro = (schema: unknown) => registered("AVRO", schema);
const record = (name: string, types: Readonly<Record<string, unknown>>, defaults: Record<string, unknown> = {}) => ({
  type: "record",
  name,
  fields: Object.entries(types).map(([field, type]) => ({ name: field, type, default: defaults[field] })),
});
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const problemsOf = async (schema: unknown, json: string) => (await encoded(avro(schema), json)).problems;

describe("encoding Avro", () => {
  afterEach(() => Reflect.deleteProperty(performance, "now"));

  for (const { name, schema, hex } of vectors)
    it(`writes the bytes of fastavro from what is shown, and a valid example: ${name}`, async () => {
      assert.deepEqual(await encoded(avro(schema), shownJson(avro(schema), hex)), { hex, problems: [] });
      assert.deepEqual(await problemsOf(schema, exampleText(avro(schema))), []);
    });

  it("restores every number of each integer and time type, in each branch of a union", async () => {
    const longs = [
      "long",
      logical("long", "time-micros"),
      { type: "long", "connect.name": "io.debezium.time.NanoTimestamp" },
      ...["millis", "micros", "nanos"].flatMap((unit) =>
        ["timestamp", "local-timestamp"].map((kind) => logical("long", `${kind}-${unit}`)),
      ),
    ];
    const ints = ["int", logical("int", "date"), logical("int", "time-millis")];
    const number = (bits: number) =>
      fc.integer({ min: 1, max: bits }).chain((size) => {
        const limit = 2n ** BigInt(size - 1);
        return fc.bigInt(-limit, limit - 1n);
      });
    const typed = fc.oneof(
      fc.tuple(fc.constantFrom(...longs), number(64)),
      fc.tuple(fc.constantFrom(...ints), number(32)),
    );
    const others = fc.shuffledSubarray(["null", "string", "double", "float", "boolean", "bytes"]);
    await fc.assert(
      fc.property(typed, others, async ([type, value], before) => {
        const schema = avro([...before, type]);
        const hex = Buffer.from(new BinaryWriter().sint64(before.length).sint64(value).finish()).toString("hex");
        assert.deepEqual(await encoded(schema, shownJson(schema, hex)), { hex, problems: [] });
      }),
      { numRuns: 1_000 },
    );
  });

  it("restores every decimal, float and string", async () => {
    const schema = (scale: number) =>
      avro(
        record("R", {
          bytes: logical("bytes", "decimal", { scale }),
          fixed: logical("fixed", "decimal", { name: "F", size: 20, scale }),
          float: "float",
          double: "double",
          string: "string",
        }),
      );
    const values = [
      fc.nat(30),
      fc.bigInt(-(10n ** 38n), 10n ** 38n),
      fc.float(),
      fc.double(),
      fc.string({ unit: "binary" }),
    ] as const;
    await fc.assert(
      fc.property(...values, async (scale, unscaled, float, double, string) => {
        const number = `${unscaled}e-${scale}`;
        const [one, two] = [float, double].map((value) => (Number.isFinite(value) ? String(value) : `"${value}"`));
        const json = `{"bytes":${number},"fixed":${number},"float":${one},"double":${two},"string":${JSON.stringify(string)}}`;
        const { hex, problems } = await encoded(schema(scale), json);
        assert.deepEqual(problems, []);
        const shown = shownJson(schema(scale), hex);
        for (const [, digits = ""] of shown.matchAll(/^ {2}"(?:bytes|fixed)": (.*),$/gm))
          assert.equal(BigInt(digits.replace(".", "")), unscaled);
        assert.equal(JSON.parse(shown).string, string);
        assert.equal((await encoded(schema(scale), shown)).hex, hex);
      }),
      { numRuns: 300 },
    );
  });

  it("restores the logical types and unions that fastavro does not write", async () => {
    const variable = {
      ...record("V", { scale: "int", value: "bytes" }),
      "connect.name": "io.debezium.data.VariableScaleDecimal",
    };
    const twins = [record("A", { id: "int" }), record("B", { id: "int" })];
    for (const [schema, hex] of [
      [logical("fixed", "uuid", { name: "F", size: 16 }), "00112233445566778899aabbccddeeff"],
      [logical("fixed", "duration", { name: "F", size: 12 }), "0100000002000000bb0b0000"],
      [logical("bytes", "big-decimal"), "0602ff04"],
      [["null", variable], "020402ff"],
      [twins, "0202"],
      [[{ type: "map", values: "int" }, twins[0]], "0202"],
      [[twins[0], { type: "map", values: "int" }], "02020469640200"],
      [[twins[0], record("C", { id: "int", n: "int" })], "020204"],
      [["string", { type: "enum", name: "E", symbols: ["X"] }], "0200"],
      [["bytes", { type: "fixed", name: "F", size: 1 }], "02ff"],
      [{ type: "map", values: "int" }, "0402620202320400"],
    ] as const)
      assert.deepEqual(await encoded(avro(schema), shownJson(avro(schema), hex)), { hex, problems: [] });
  });

  it("uses the defaults of missing fields, also a null that is not the first branch", async () => {
    const types = {
      a: ["string", "null"],
      b: "bytes",
      c: record("In", { n: "int" }, { n: 3 }),
      d: logical("int", "date"),
    };
    const schema = avro(record("R", types, { a: null, b: "\u00ff", c: {}, d: 1 }));
    assert.deepEqual(await encoded(schema, "{}"), { hex: "0202ff0602", problems: [] });
  });

  it("writes the defaults that fastavro 1.14 writes", async () => {
    const recordOrMap = [record("X", { x: "int" }), { type: "map", values: "int" }];
    for (const [type, fallback, hex] of [
      ["long", "9223372036854775807", "feffffffffffffffff01"],
      ["double", "0.30000000000000004", "343333333333d33f"],
      ["string", '"0000000000000000"', `20${"30".repeat(16)}`],
      [logical("string", "uuid"), '""', "00"],
      // By Avro's specification, a default belongs to the first branch that it matches. fastavro takes the map.
      [recordOrMap, '{"x":5}', "000a"],
      [recordOrMap, '{"y":5}', "020202790a00"],
    ] as const) {
      const text = JSON.stringify(record("R", { f: type }, { f: "DEFAULT" })).replace('"DEFAULT"', fallback);
      assert.deepEqual(await encoded({ ...avro(""), text }, "{}"), { hex, problems: [] }, fallback);
      if (typeof type === "string") assert.ok(exampleText({ ...avro(""), text }).includes(`"f": ${fallback}`));
    }
  });

  it("chooses the branch that keeps the typed digits", async () => {
    // fastavro 1.14 writes the same bytes for the first number, and rounds the second.
    for (const [union, json, hex] of [
      [["null", "int", "long", "float", "double", "string"], "1234567.89", "083d0ad7e387d63241"],
      [["null", "double", "long"], "9007199254740993", "048280808080808020"],
      [["float", "long"], "16777217", "0282808010"],
      [["float", "double"], "0.1", "029a9999999999b93f"],
      [["float", "double"], "0.5", "000000003f"],
    ] as const)
      assert.deepEqual(await encoded(avro(union), json), { hex, problems: [] });
  });

  it("warns if a float or double cannot hold the typed digits", async () => {
    for (const [type, json, nearest] of [
      ["float", "1234567.89", "1234567.9, the nearest float"],
      ["float", "16777217000", "16777217024, the nearest float"],
      ["float", "1e-60", "0, the nearest float"],
      [["double", logical("long", "timestamp-nanos")], "9007199254740993", "9007199254740992, the nearest double"],
      [["float", "double"], "0.12345678901234567891", "0.12345678901234568, the nearest double"],
    ] as const)
      assert.deepEqual(await problemsOf(type, json), [`${json} → warning: The number is rounded to ${nearest}.`]);
    for (const json of ["0.1", "19.990", "-0.0", "1e30", "16777216", "1234567.875"])
      for (const type of ["float", "double"]) assert.deepEqual(await problemsOf(type, json), []);
  });

  it("marks each problem at its place, and rounds nothing", async () => {
    const schema = record("R", {
      id: "long",
      total: logical("bytes", "decimal", { precision: 4, scale: 2 }),
      tax: logical("bytes", "decimal", { precision: 4, scale: 2 }),
      at: logical("long", "timestamp-millis"),
      day: logical("int", "date"),
      state: { type: "enum", name: "S", symbols: ["NEW", "PAID"] },
      note: ["null", "string"],
      raw: "bytes",
      name: "string",
    });
    const json = `{ "id": 9223372036854775808, "total": 1.005, "tax": 100, "at": "2026-01-02T03:04:05.0001Z",
      "day": "2026-02-30", "state": "new", "note": 5, "raw": { "base64": "a?b=" }, "nmae": "" }`;
    assert.deepEqual(await problemsOf(schema, json), [
      '"nmae" → Unknown field “nmae”. Known fields: id, total, tax, at, day, state, note, raw, name',
      "9223372036854775808 → Expected an integer from -9223372036854775808 to 9223372036854775807.",
      "1.005 → The number has more than 2 decimals.",
      "100 → The number has more than 4 digits, including 2 decimals.",
      '"2026-01-02T03:04:05.0001Z" → Expected a time such as "2026-01-31T13:45:30Z", with at most 3 decimals.',
      '"2026-02-30" → There is no such date or time. The order is year, month, day; hours are 00 to 23.',
      '"new" → Expected one of: NEW, PAID',
      "5 → Expected one of: null, string",
      '"a?b=" → This is not valid base64.',
      "{ → The field “name” is missing.",
    ]);
    const twins = [record("A", { id: "int" }), record("B", { id: "int" })];
    assert.deepEqual(await problemsOf(twins, '{"id":1}'), ["{ → Add “$type” with one of: A, B"]);
  });

  it("converts a time with an offset", async () => {
    const schema = avro(logical("long", "timestamp-millis"));
    assert.equal(
      shownJson(schema, (await encoded(schema, '"2026-01-02T08:00:00+08:00"')).hex),
      '"2026-01-02T00:00:00Z"',
    );
  });

  it("accepts the times that a search accepts if they have one meaning, and says what is wrong with others", async () => {
    const [instant, local] = [logical("long", "timestamp-millis"), logical("long", "local-timestamp-micros")];
    const [date, clock] = [logical("int", "date"), logical("int", "time-millis")];
    for (const [type, typed, shown] of [
      [instant, "2026-03-04 10:30:00Z", "2026-03-04T10:30:00Z"],
      [instant, "2026-03-04T10:30:00+0100", "2026-03-04T09:30:00Z"],
      [instant, "2026/03/04 10:30:00,250 UTC", "2026-03-04T10:30:00.250Z"],
      [instant, "1969-12-31 23:59:59.999+00", "1969-12-31T23:59:59.999Z"],
      [local, "2026-03-04 10:30:00.000001", "2026-03-04T10:30:00.000001"],
      [date, "2026/3/4", "2026-03-04"],
      [clock, "1:45 PM", "13:45:00"],
    ] as const)
      assert.equal(shownJson(avro(type), (await encoded(avro(type), `"${typed}"`)).hex), `"${shown}"`);
    for (const [type, typed, why] of [
      [instant, "2026-03-04 10:30", /Add a time zone/],
      [local, "2026-03-04 10:30Z", /Remove the time zone/],
      [instant, "03/04/2026 10:30Z", /Expected a time/],
      [date, "2026-03-04 10:30", /Expected a date/],
      [clock, "", /Expected a time/],
      [logical("long", "timestamp-nanos"), "2300-01-01 00:00Z", /outside the range/],
    ] as const)
      assert.match((await problemsOf(type, `"${typed}"`)).join(), why);
  });

  it("is bounded by schemas that multiply or contain themselves", async () => {
    // On a slow machine, the timeout would come before the limits that this tests.
    performance.now = () => 0;
    let bomb: object = record("L0", { s: "string" }, { s: "x".repeat(100) });
    for (let level = 1; level < 30; level++)
      bomb = record(`L${level}`, { a: bomb, b: `L${level - 1}` }, { a: {}, b: {} });
    await assert.rejects(encoded(avro(bomb), "{}"), LimitError);
    assert.ok(exampleText(avro(bomb)).length < 1_000_000);
    const loop = avro(record("Loop", { next: "Loop" }, { next: {} }));
    await assert.rejects(encoded(loop, "{}"), LimitError);
    assert.match(exampleText(loop), /"next": \{\}/);
    await assert.rejects(encoded(avro(record("R", { a: "Nowhere" })), '{"a":1}'), DecodeError);
  });

  it("keeps names of the schema from becoming content of an example", async () => {
    const symbols = ["A", 'B\n"x": 1'];
    const schema = record("R", { 'q"\u2028': { type: "enum", name: "E", symbols } });
    assert.deepEqual(await problemsOf(schema, exampleText(avro(schema))), []);
  });

  it("either encodes or refuses any JSON with any schema", async () => {
    const word = fc.constantFrom(
      "null",
      "int",
      "long",
      "bytes",
      "fixed",
      "enum",
      "record",
      "array",
      "map",
      "decimal",
      "R",
    );
    const { schema } = fc.letrec((tie) => ({
      schema: fc.oneof(
        { maxDepth: 4 },
        word,
        fc.jsonValue({ maxDepth: 1 }),
        fc.array(tie("schema"), { maxLength: 3 }),
        fc.record(
          {
            type: fc.oneof(word, tie("schema")),
            name: word,
            logicalType: word,
            size: fc.oneof(fc.integer(), fc.double()),
            scale: fc.integer(),
            items: tie("schema"),
            fields: fc.array(fc.record({ name: word, type: tie("schema"), default: fc.jsonValue() }), { maxLength: 2 }),
          },
          { requiredKeys: ["type"] },
        ),
      ),
    }));
    await fc.assert(
      fc.property(schema, fc.json({ maxDepth: 2 }), async (definition, json) => {
        try {
          await encoded(avro(definition), json);
          await encoded(avro(definition), exampleText(avro(definition)));
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error;
        }
      }),
      { numRuns: 1_000 },
    );
  });
});
