import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { SchemaRegistry } from "../../../src/core/contract/decoding";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { createDecoder } from "../../../src/decoders/decode";
import { readBack } from "../../../src/systems/kit/read-back";
import { CACHED, KEY, show, VALUE, vector } from "./vectors";

const hex = (written: string) => Buffer.from(written, "hex");
const windowed = (key: Uint8Array) => Buffer.concat([key, vector("counts/key").subarray(-8)]);
const START = '"start":"2026-01-02T03:04:00Z"';
const LONG = vector("client/long 30000000");
/** "ana" as an Avro string with schema 7 */
const FRAMED = hex("000000000706616e61");

const failing = (code: "notFound" | "unavailable"): SchemaRegistry => ({
  schema: () => Promise.reject(new Failure({ code, what: text("Unexpected end of data.") })),
});
const strings: SchemaRegistry = {
  schema: async (id) => ({
    type: "AVRO",
    id,
    subjects: [{ subject: "orders-key", version: 1 }],
    text: '"string"',
    references: new Map(),
  }),
};

describe("bytes that begin like a schema ID", () => {
  it("are a Long key without a problem, unless a schema fits", async () => {
    for (const options of [{}, { registry: failing("notFound") }, { registry: strings }, { rules: { orders: "bson" } }])
      assert.equal(await show(LONG, KEY, options), "int64 (a guess): 30000000");
    assert.equal(await show(hex("000000000704626f"), KEY, { registry: strings }), 'avro: "bo"');
  });

  it("keep their problem if nothing has ruled out the schema", async () => {
    assert.equal(await show(LONG, KEY, { registry: failing("unavailable") }), "int64 (a guess): 30000000 !registry");
    assert.equal(await show(LONG, VALUE), "int64 (a guess): 30000000 !registry");
    const apicurio = Buffer.concat([hex("000000000000000002"), Buffer.from('{"id":1}')]);
    assert.match(await show(FRAMED, VALUE), /^bytes: .* !registry$/);
    assert.equal(await show(apicurio, VALUE), 'json-schema: {"id":1}');
    const headers = [{ key: Buffer.from("apicurio.key.globalId"), value: hex("0000000000000007") }];
    assert.match(await show(hex("0002"), { ...KEY, headers }), /^bytes: .* !registry$/);
  });

  it("need no registry if none would have so large an ID", async () => {
    // A text behind its length, as Java's writeUTF has it, and random bytes.
    for (const bytes of [
      hex("000a6865617274626561747300000000"),
      hex("0002763200017b7b7b"),
      hex("00c1d2e3f4a5b6c7d8e9"),
    ])
      for (const source of [KEY, VALUE])
        for (const options of [{}, { registry: failing("notFound") }])
          assert.match(await show(bytes, source, options), /^bytes: [^!]*$/);
  });

  it("have a large ID if the registry, a header or a rule says so", async () => {
    const large = hex("007000000106616e61");
    assert.equal(await show(large, KEY, { registry: strings }), 'avro: "ana"');
    assert.match(await show(large, KEY, { registry: failing("unavailable") }), /!registry$/);
    assert.match(await show(large, VALUE, { rules: { orders: "avro" } }), /!avro$/);
    const headers = [{ key: Buffer.from("apicurio.value.globalId"), value: hex("0000000070000001") }];
    assert.match(await show(large, { ...VALUE, headers }), /!registry$/);
  });

  it("need a registry with the IDs of Confluent Cloud and Apicurio", async () => {
    for (const frame of ["00000186a1", "0000ffffff", "0000000000000186a1"])
      for (const options of [{}, { registry: failing("notFound") }])
        assert.match(await show(hex(`${frame}06616e61`), VALUE, options), /^bytes: .* !registry$/);
  });

  it("need no registry in a file, which cannot have one", async () => {
    const video = Buffer.concat([hex("00000018"), Buffer.from("ftypmp42"), hex("00000000")]);
    assert.match(await show(video, { name: "/clips/a.mp4", role: "value" }), /^bytes: [^!]*$/);
  });

  it("need no registry in the records of MirrorMaker", async () => {
    const heartbeat = hex("00000000019b6a3c0e11");
    const records = [
      ["A.heartbeats", "000141000142", heartbeat],
      ["mm2-offset-syncs.B.internal", "00066f726465727300000000", hex("00000000000001f400000000000001f4")],
      ["A.checkpoints.internal", "0001670008412e6f726465727300000000", hex("000000000000000001f400000000000001f40000")],
    ] as const;
    for (const [name, key, value] of records)
      for (const options of [{}, { registry: strings }, { registry: failing("unavailable") }]) {
        const source = { ...VALUE, name, recordKey: hex(key) };
        assert.doesNotMatch(await show(value, source, options), /!/);
        assert.doesNotMatch(await show(hex(key), { ...source, role: "key" }, options), /!/);
      }
    assert.match(await show(heartbeat, { ...VALUE, name: "heartbeats", recordKey: Buffer.from("a") }), /!registry$/);
  });

  it("are not written as an encoded key if they only pass as a Long", async () => {
    const key = { label: text("Key"), bytes: LONG, source: KEY, isEncoded: true };
    const written = readBack(key, createDecoder({ registry: strings }), new AbortController().signal);
    await assert.rejects(written, { code: "invalid" });
  });

  it("are decoded inside a window, which is shown even without the schema", async () => {
    const key = windowed(FRAMED);
    assert.equal(
      await show(key, KEY, { registry: strings }),
      `streams-window > avro (a guess): {"key":"ana",${START}}`,
    );
    assert.equal(
      await show(key, KEY),
      `streams-window (a guess): {"key":{"base64":"AAAAAAcGYW5h"},${START}} !registry`,
    );
  });

  it("need no registry as a windowed Long or in a cache", async () => {
    const options = { registry: failing("unavailable") };
    const key = windowed(vector("client/long 77"));
    assert.equal(await show(key, KEY, options), `streams-window > int64 (a guess): {"key":77,${START}}`);
    assert.equal(await show(FRAMED, CACHED, options), 'bytes: {"base64":"AAAAAAcGYW5h"}');
  });
});

describe("a guess by place", () => {
  it("is not made in other places", async () => {
    assert.match(await show(vector("client/long 77"), CACHED), /^bytes/);
    assert.match(await show(vector("redisson/string"), VALUE), /^bytes/);
    assert.match(await show(vector("counts/key"), VALUE), /^bytes/);
    assert.match(await show(vector("app-group-repartition/value"), VALUE), /^bytes/);
  });

  it("reads the flag of a regrouped table behind Avro, unless the schema needs that byte", async () => {
    const source = { ...VALUE, name: "app-a-repartition" };
    const text = '{"type":"record","name":"Total","fields":[{"name":"city","type":"string"}]}';
    const registry: SchemaRegistry = { schema: async (...given) => ({ ...(await strings.schema(...given)), text }) };
    const flagged = (flag: number) => Buffer.concat([FRAMED, Buffer.of(flag)]);
    assert.equal(
      await show(flagged(0), source, { registry }),
      'streams-change > avro (a guess): {"new":null,"old":{"city":"ana"}}',
    );
    assert.equal(
      await show(flagged(1), source, { registry }),
      'streams-change > avro (a guess): {"new":{"city":"ana"},"old":null}',
    );
    assert.equal(
      await show(hex("000000000706616e01"), source, { registry }),
      String.raw`avro (a guess): {"city":"an\u0001"}`,
    );
    assert.match(await show(flagged(0), VALUE, { registry }), /^bytes/);
  });

  it("calls unframed Avro a guess if an older version reads it differently", async () => {
    const withVersions = (...names: readonly string[]): SchemaRegistry => ({
      ...failing("notFound"),
      async version(subject, wanted) {
        const version = wanted === "latest" ? names.length : wanted;
        const text = JSON.stringify({
          type: "record",
          name: "Total",
          fields: [{ name: names[version - 1], type: "string" }],
        });
        return { type: "AVRO", id: version, subjects: [{ subject, version }], text, references: new Map() };
      },
    });
    const showWith = (...names: readonly string[]) =>
      show(hex("06616e61"), VALUE, { registry: withVersions(...names), rules: { orders: "avro" } });
    assert.equal(await showWith("city", "city"), 'avro: {"city":"ana"}');
    assert.equal(await showWith("name", "city"), 'avro (a guess): {"city":"ana"}');
  });

  it("does not take the last byte of a repartitioned number for a flag", async () => {
    const source = { ...VALUE, name: "app-a-repartition" };
    for (const bits of [16, 32, 64])
      for (const number of ["0", "1", "2"])
        assert.equal(await show(hex(number.padStart(bits / 4, "0")), source), `int${bits} (a guess): ${number}`);
    assert.equal(await show(hex("0000000701"), source), 'streams-change > int32 (a guess): {"new":7,"old":null}');
  });

  it("yields to a rule, as far as that names a format", async () => {
    const rules = { "*": "kryo" };
    assert.equal(await show(vector("redisson/long"), CACHED, { rules }), "kryo: 7700");
    assert.match(await show(vector("redisson/object"), CACHED, { rules }), /^kryo: .* !kryo$/);
    const compressed = gzipSync(hex("082a1203616263"));
    assert.match(await show(compressed, VALUE, { rules: { "*": "gzip" } }), /^gzip > protobuf-fields \(a guess\)/);
  });

  it("stays within the limits", async () => {
    const list = (items: readonly Buffer[]) => {
      const int = (value: number) => hex(value.toString(16).padStart(8, "0"));
      return Buffer.concat([hex("01"), int(items.length), ...items.flatMap((item) => [int(item.length), item])]);
    };
    assert.match(await show(list(new Array(10_001).fill(hex(""))), VALUE), /^bytes: .* !frame$/);
    const item = gzipSync("a".repeat(600));
    assert.match(await show(list([item, item]), VALUE, { limits: { unpacked: 1_000 } }), /"a{600}",\{"base64.* !gzip$/);
  });
});
