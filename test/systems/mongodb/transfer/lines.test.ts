import assert from "node:assert/strict";
import * as fc from "fast-check";
import { BSON } from "mongodb";
import { hasCode } from "../../../../src/core/failure";
import { ExtendedJsonReader } from "../../../../src/systems/mongodb/transfer/extended-json";
import { LineWriter, parseExportLine } from "../../../../src/systems/mongodb/transfer/lines";
import { anyDocument } from "./documents";

describe("the lines of a MongoDB export", () => {
  const reader = new ExtendedJsonReader();
  const name = { db: Buffer.from("shop"), collection: Buffer.of(0xff) };
  const writer = new LineWriter(name);
  const read = (json: string) => reader.read(Buffer.from(json));
  const serialize = (document: BSON.Document) => Buffer.from(BSON.serialize(document));
  const canonical = (document: BSON.Document, indent = 0) =>
    BSON.EJSON.stringify(document, undefined, indent, { relaxed: false });

  it("read the driver's canonical JSON as the driver's bytes", async () => {
    await fc.assert(
      fc.property(anyDocument, fc.nat(2), (document, indent) =>
        assert.deepEqual(read(canonical(document, indent)), serialize(document)),
      ),
    );
  });

  it("are JSON, except for the old binary subtype, and keep each byte", async () => {
    await fc.assert(
      fc.property(anyDocument, (value) => {
        const document = serialize(value);
        const line = writer.format(document);
        assert.equal("bson" in JSON.parse(line), canonical(value).includes('"subType":"02"'));
        assert.deepEqual(parseExportLine(read(line)), { ...name, document });
      }),
    );
  });

  it("have BSON for what JSON would change", () => {
    const invalidText = Buffer.from("0e00000002610002000000ff0000", "hex");
    const nanWithPayload = Buffer.from("10000000016100010000000000f8ff00", "hex");
    for (const document of [
      invalidText,
      nanWithPayload,
      ...[{ a: { $numberInt: "1" } }, { a: { $oid: 1 } }, { $minKey: 1 }].map(serialize),
    ]) {
      const line = writer.format(document);
      assert.equal(JSON.parse(line).bson.base64, document.toString("base64"));
      const parsed = parseExportLine(read(line));
      assert.deepEqual("document" in parsed && parsed.document, document);
    }
  });

  it("refuse what is not JSON, and values that do not fit their type", async () => {
    const values = [
      "01",
      "1,",
      "[1,]",
      "new Date()",
      '"\\ud800"',
      '{"\\u0000":1}',
      "1e999",
      "9223372036854775808",
      '{"$date":"2026-02-30T00:00:00Z"}',
      "[".repeat(100_000),
    ];
    for (const value of values) assert.throws(() => read(`{"a":${value}}`), { code: "invalid" }, value);
    await fc.assert(
      fc.property(anyDocument, fc.nat(), fc.nat(255), (document, at, byte) => {
        const json = Buffer.from(canonical(document));
        json[at % json.length] = byte;
        try {
          reader.read(json);
        } catch (error) {
          return hasCode(error, "invalid");
        }
        return typeof JSON.parse(`${json}`) === "object";
      }),
    );
  });

  it("refuse unknown fields and damaged BSON", () => {
    for (const rest of [
      '"documnet":{}',
      '"document":[]',
      '"document":{},"document":{}',
      '"bson":{"base64":"BgAAAAA="}',
    ])
      assert.throws(() => parseExportLine(read(`{"db":"a","collection":"b",${rest}}`)), { code: "invalid" }, rest);
  });
});
