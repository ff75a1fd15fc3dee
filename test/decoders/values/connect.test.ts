import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Decoded } from "../../../src/core/values/decoded";
import { connectValue } from "../../../src/decoders/values/connect";
import { parseJson } from "../../../src/decoders/values/json";
import { canonical } from "../canonical";
import { survives } from "../spoiled";

const file = readFileSync(join(__dirname, "../vectors/connect.json"), "utf8");
const vectors: readonly { readonly name: string; readonly json: string; readonly means: string }[] = JSON.parse(file);

const read = (json: string) => {
  const value = connectValue(parseJson(json));
  return value && canonical(value.value);
};

const NO_DECIMAL = '{"schema":{"type":"bytes"},"payload":"AQA="}';

describe("values of Kafka Connect", () => {
  for (const { name, json, means } of vectors)
    it(`mean what their schemas say: ${name}`, () => assert.equal(read(json), means));

  it("are not taken for what they are not", () => {
    for (const json of [
      '{"payload":1}',
      '{"schema":null,"payload":1}',
      '{"schema":{},"payload":1}',
      '{"schema":{"type":"int8"},"payload":1,"x":2}',
      "[]",
      "null",
    ])
      assert.equal(read(json), undefined, json);
  });

  it("stay as they are where they do not fit their schema", () => {
    const types = ["bytes", "array", "struct", "map", "int64", "of tomorrow"];
    for (const type of types) assert.equal(read(`{"schema":{"type":"${type}","name":"x"},"payload":1}`), "1", type);
    assert.equal(read('{"schema":{"type":"map"},"payload":[["a",1],2]}'), '[["a",1],2]');
    const decimal = '"type":"bytes","name":"org.apache.kafka.connect.data.Decimal"';
    assert.equal(read(`{"schema":{${decimal},"parameters":{"scale":"1"}},"payload":"AQA="}`), "25.6");
    assert.equal(read(`{"schema":{${decimal},"parameters":{"digits":"1"}},"payload":"AQA="}`), read(NO_DECIMAL));
  });

  it("throw nothing but a decoder's error where schema and payload are spoiled", () => {
    for (const { json } of vectors)
      survives(Buffer.from(json), (input) => read(Buffer.from(input).toString()), vectors.length);
  });

  it("look up the fields of a structure once for a long list of it", () => {
    let reads = 0;
    const field = new (class extends Map<Decoded, Decoded> {
      override get(name: Decoded) {
        reads++;
        return super.get(name);
      }
    })(Object.entries({ type: "int32", field: "id" }));
    const items = new Map<Decoded, Decoded>(Object.entries({ type: "struct", fields: [field] }));
    const schema = new Map<Decoded, Decoded>(Object.entries({ type: "array", items }));
    const payload = Array.from({ length: 1_000 }, () => new Map());
    assert.ok(connectValue(new Map<Decoded, Decoded>(Object.entries({ schema, payload }))));
    assert.ok(reads < 10, `${reads}`);
  });
});
