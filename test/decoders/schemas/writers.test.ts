import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createDecoder, type DecoderOptions } from "../../../src/decoders/decode";
import { NEVER } from "../../support/session";
import { withRegistry } from "../../systems/kafka/registry/opened";
import { spoiled } from "../spoiled";
import { summary, workspaceOf } from "./summary";
import { FILES, PARCEL, parseRecord, type Recording, SCAN } from "./writers/samples";

const { glue, apicurio }: { glue: string[]; apicurio: Record<string, Recording> } = JSON.parse(
  readFileSync(join(__dirname, "writers/recordings.json"), "utf8"),
);

async function decode(line: string, options: DecoderOptions = {}): Promise<string> {
  const { bytes, source } = parseRecord(line);
  return summary(await createDecoder(options).decode(bytes, source, NEVER));
}

const record = (topic: string) => glue.find((line) => line.startsWith(topic)) ?? "";
const expected = (line: string) => (line.startsWith("protobuf") ? SCAN : PARCEL);
const byRule = { rules: { "protobuf*": "post.proto", "*": "avro/parcel.avsc" }, schemaFiles: workspaceOf(FILES) };

describe("records written by", () => {
  for (const [version, { records, prefix, responses }] of Object.entries(apicurio)) {
    const isUnmarkedJson = (line: string) => version === "3" && line.includes("JSON");

    it(`Apicurio ${version} are decoded with its registry`, () =>
      withRegistry(
        ({ url = "" }, response) => {
          const [status, type, body] = responses[url] ?? [500, "", ""];
          response.writeHead(status, { "content-type": type }).end(body);
        },
        async (registry) => {
          assert.equal(records.length, 10);
          const warned = `guess ${PARCEL} The value is JSON text, which consumers of binary Avro cannot read.`;
          for (const line of records)
            assert.equal(
              await decode(line, { registry }),
              isUnmarkedJson(line) ? warned : `registry ${expected(line)}`,
            );
        },
        { prefix },
      ));

    it(`Apicurio ${version} are decoded with a schema file`, async () => {
      for (const line of records.filter((line) => !isUnmarkedJson(line)))
        assert.equal(await decode(line, byRule), `rule ${expected(line)}`);
    });
  }

  for (const compression of ["NONE", "ZLIB"])
    it(`AWS Glue are decoded without its registry (compression ${compression})`, async () => {
      const id = "7c1d52e0-93ab-4f06-8d21-5be0a4c7f318";
      assert.equal(await decode(record(`json_${compression}`)), `content ${PARCEL}`);
      for (const [format, extension, source] of [
        ["avro", "avsc", FILES["avro/parcel.avsc"]],
        ["protobuf", "proto", FILES["post.proto"]],
      ] as const) {
        const topic = `${format}_${compression}`;
        const line = record(topic);
        const savedAs = (name: string) => ({
          schemaFiles: workspaceOf({ ...FILES, [`glue/${name}.${extension}`]: source }),
        });
        assert.equal(await decode(line, byRule), `rule ${expected(line)}`);
        assert.equal(await decode(line, savedAs(id)), `content ${expected(line)}`);
        assert.equal(await decode(line, savedAs(topic)), `guess ${expected(line)}`);
        const registry = { schema: () => assert.fail("the registry of the connection is not Glue") };
        assert.match(await decode(line, { registry }), new RegExp(`version ${id} of AWS Glue`));
      }
    });

  it("Avro's single-object encoder are decoded only by the schema with their fingerprint", async () => {
    const line = record("single");
    assert.equal(await decode(line, byRule), `rule ${PARCEL}`);
    assert.equal(await decode(line, { schemaFiles: byRule.schemaFiles }), `content ${PARCEL}`);
    assert.match(await decode(line), /fingerprint 999b3242b5d29cf4/);
    const schemaFiles = workspaceOf({ ...FILES, "common/size.avsc": FILES["common/size.avsc"].replace("grams", "cm") });
    assert.match(await decode(line, { ...byRule, schemaFiles }), /written with another schema than avro\/parcel\.avsc/);
  });

  it("any of them cause no internal error when they are corrupt", async () => {
    const decoder = createDecoder(byRule);
    for (const { bytes, source } of [...glue, ...(apicurio[3]?.records ?? [])].map(parseRecord))
      for (const corrupt of [...spoiled(bytes, 8)].filter((_, index) => index % 7 === 0))
        assert.doesNotMatch(summary(await decoder.decode(corrupt, source, NEVER)), /Decoding failed/);
  });
});
