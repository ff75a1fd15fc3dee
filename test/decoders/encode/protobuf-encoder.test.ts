import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { encoded, exampleText, registered, shownJson } from "./encoded";

const read = (name: string) => readFileSync(join(__dirname, "../vectors", name), "utf8");
const { files, messages }: { files: Record<string, string>; messages: { type: string; hex: string }[] } = JSON.parse(
  read("protobuf.json"),
);

/** Schemas as protoc compiles them, and what protobuf 7.37 for Python writes for `M(**json)`, or why it refuses. */
const options: readonly { source: string; descriptor: string; json: string; hex?: string; error?: string }[] =
  JSON.parse(readFileSync(join(__dirname, "protobuf-options.json"), "utf8"));

const proto = (source: string) => registered("PROTOBUF", source);

describe("encoding Protobuf", () => {
  for (const [kind, source] of Object.entries({
    "a .proto file": read,
    "a descriptor": (name: string) => files[name],
  })) {
    const schema = registered("PROTOBUF", source("old.proto"), { "shop.proto": proto(source("shop.proto") ?? "") });
    for (const [index, { type, hex }] of messages.entries())
      it(`writes what Google's library wrote from what is shown, with ${kind}: ${index + 1}, ${type}`, async () => {
        const shown = shownJson(schema, hex, type);
        const again = await encoded(schema, shown, type);
        assert.deepEqual(again.problems, []);
        assert.equal(shownJson(schema, again.hex, type), shown);
        assert.deepEqual((await encoded(schema, exampleText(schema, type), type)).problems, []);
      });
  }

  it("restores every value of each scalar type", async () => {
    const range = (bits: bigint, isSigned: boolean) =>
      isSigned ? fc.bigInt(-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n) : fc.bigInt(0n, 2n ** bits - 1n);
    const typed = ["int", "sint", "sfixed", "uint", "fixed"].flatMap((name) =>
      [32n, 64n].map((bits) => fc.tuple(fc.constant(`${name}${bits}`), range(bits, !/^[uf]/.test(name)))),
    );
    await fc.assert(
      fc.property(fc.oneof(...typed), fc.constantFrom("proto2", "proto3"), async ([type, value], syntax) => {
        const fields = `optional ${type} a = 1; repeated ${type} b = 536870911; map<${type}, ${type}> c = 3;`;
        const schema = proto(`syntax = "${syntax}"; message M { ${fields} }`);
        const json = `{"a":${value},"b":[0,${value}],"c":[{"key":${value},"value":${value}}]}`;
        assert.equal(shownJson(schema, (await encoded(schema, json)).hex).replace(/\s/g, ""), json);
      }),
      { numRuns: 300 },
    );
  });

  it("orders fields by number and omits implicit zeros, as other writers of a key do", async () => {
    const schema = proto(
      'syntax = "proto3"; message M { string b = 2; int32 a = 1; optional int32 c = 3; double d = 4; }',
    );
    assert.equal((await encoded(schema, '{"b":"x","a":1,"c":0,"d":0}')).hex, "08011201781800");
    assert.equal((await encoded(schema, '{"b":"","a":0,"c":null,"d":-0}')).hex, "210000000000000080");
  });

  it("writes groups with their two tags, which the decoder would not miss", async () => {
    const inner = "message G { int32 n = 1; }";
    for (const source of [
      "message M { optional group G = 1 { optional int32 n = 1; } }",
      `edition = "2023"; message M { G g = 1 [features.message_encoding = DELIMITED]; } ${inner}`,
      `edition = "2023"; option features.message_encoding = DELIMITED; message M { G g = 1; } ${inner}`,
    ])
      assert.equal((await encoded(proto(source), '{"g":{"n":5}}')).hex, "0b08050c", source);
  });

  it("follows packed, required, closed enums and aliases as Google's library does", async () => {
    for (const { source, descriptor, json, hex, error } of options)
      for (const schema of [source, descriptor]) {
        const result = await encoded(proto(schema), json);
        if (!error) assert.deepEqual(result, { hex, problems: [] }, source);
        else
          assert.match(
            result.problems.join(),
            /required/.test(error) ? /“a” is missing/ : /^9 → warning: .* closed/,
            source,
          );
      }
  });

  it("warns of a rounded number, also in a Struct", async () => {
    const schema = proto('syntax = "proto3"; message M { repeated float f = 1; google.protobuf.Struct s = 2; }');
    assert.deepEqual((await encoded(schema, '{ "f": [0.1, 1234567.89], "s": { "id": 9007199254740993 } }')).problems, [
      "1234567.89 → warning: The number is rounded to 1234567.9, the nearest float.",
      "9007199254740993 → warning: The number is rounded to 9007199254740992, the nearest double.",
    ]);
  });

  it("marks each problem at its place", async () => {
    const schema = proto(`message M {
      required string id = 1; optional uint32 n = 2; oneof pay { string card = 3; string iban = 4; }
      optional E e = 5; repeated google.protobuf.Timestamp at = 6; optional missing.T t = 7; enum E { A = 1; B = 2; } }`);
    const json = '{ "n": -1, "card": "", "iban": "", "e": "C", "at": ["today"], "t": 4, "8": 1 }';
    assert.deepEqual((await encoded(schema, json)).problems, [
      '"8" → Unknown field “8”. Known fields: id, n, card, iban, e, at, t',
      "{ → The field “id” is missing.",
      "-1 → Expected an integer from 0 to 4294967295.",
      '"iban" → Only one of “card” and “iban” can be set.',
      '"C" → Expected one of: A, B',
      '"today" → Expected a time such as "2026-01-31T13:45:30Z", with at most 9 decimals.',
      "4 → The schema does not define missing.T.",
    ]);
  });

  it("offers the other members of a oneof as comments, and stops at a message inside itself", () => {
    const schema = proto('syntax = "proto3"; message M { M next = 1; oneof pay { string card = 2; int64 iban = 3; } }');
    const lines = [
      "{",
      '  "next": null, // M',
      '  "card": "" // oneof pay: string',
      '  // "iban": 0, // oneof pay: int64',
      "}",
    ];
    assert.equal(exampleText(schema), lines.join("\n"));
  });
});
