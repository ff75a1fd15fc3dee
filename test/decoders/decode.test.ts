import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { deflateSync, gzipSync } from "node:zlib";
import type { RegisteredSchema, SchemaRegistry, ValueSource } from "../../src/core/contract/decoding";
import { Failure } from "../../src/core/failure";
import { english, render, text } from "../../src/core/text";
import { createDecoder, type DecoderOptions } from "../../src/decoders/decode";
import { canonical } from "./canonical";

const { signal } = new AbortController();
const source: ValueSource = { name: "orders", role: "value" };

const AVRO = JSON.stringify({
  type: "record",
  name: "Order",
  namespace: "shop",
  fields: [
    { name: "id", type: "long" },
    { name: "state", type: "string" },
  ],
});
/** id 21 and state "new" */
const ORDER = Buffer.from("2a066e6577", "hex");
const named = (body: Uint8Array, id = 7) => Buffer.concat([Uint8Array.of(0, 0, 0, 0, id), body]);

const schemaFiles = {
  read: async (path: string) =>
    new Map([
      ["schemas/order.avsc", AVRO],
      ["schemas/broken.avsc", "{"],
      [
        "proto/shop/user.proto",
        'syntax = "proto3"; package shop; import "shop/age.proto"; message User { Age age = 1; }',
      ],
      ["proto/shop/age.proto", 'syntax = "proto3"; package shop; message Age { int32 years = 1; }'],
    ]).get(path),
};

const registry: SchemaRegistry = {
  schema: async (id): Promise<RegisteredSchema> => {
    if (id === 7)
      return {
        type: "AVRO",
        id,
        subjects: [{ subject: "orders-value", version: 3 }],
        text: AVRO,
        references: new Map(),
      };
    throw new Failure({ code: "notFound", what: text("There is no schema {0}.", `${id}`) });
  },
};

/** As a person reads it: format, who chose it, value, and the problems */
async function read(options: DecoderOptions, bytes: Uint8Array | string, of: Partial<ValueSource> = {}) {
  const decoding = await createDecoder(options).decode(Buffer.from(bytes), { ...source, ...of }, signal);
  const problems = decoding.problems?.map(
    ({ format, why, at }) => `${format}: ${render(why, english())}${at === undefined ? "" : ` (${at})`}`,
  );
  return [decoding.format.join(" > "), decoding.chosen, canonical(decoding.value), ...(problems ?? [])];
}

describe("createDecoder", () => {
  it("follows a rule before anything else", async () => {
    const rules = { "orders*": "schemas/order.avsc", "user*": "proto/shop/user.proto:shop.User", "*": "hex" };
    const order = ["avro", "rule", '{"id":21,"state":"new"}'];
    assert.deepEqual(await read({ rules, schemaFiles }, ORDER), order);
    // The name of a schema in front of it is left out.
    assert.deepEqual(await read({ rules, schemaFiles }, named(ORDER)), order);
    const glue = Buffer.concat([Buffer.from("03050f8fad5bd9cb469fa16570867728950e", "hex"), deflateSync(ORDER)]);
    assert.deepEqual(await read({ rules, schemaFiles }, glue), order, "as AWS Glue names and compresses it");
    const user = await read({ rules, schemaFiles }, Buffer.from("0a02082a", "hex"), { name: "users" });
    assert.deepEqual(user, ["protobuf", "rule", '{"age":{"years":42}}']);
    assert.deepEqual(await read({ rules }, "ab", { name: "else" }), ["hex", "rule", '"6162"']);
  });

  it("takes a value of Kafka Connect out of its envelope, with the schema beside it", async () => {
    const json = '{"schema":{"type":"int32","name":"org.apache.kafka.connect.data.Date"},"payload":20455}';
    assert.deepEqual(await read({}, json), ["json > connect", "content", '"2026-01-02"']);
    const { schema } = await createDecoder({}).decode(Buffer.from(json), source, signal);
    assert.equal(schema?.name, "org.apache.kafka.connect.data.Date");
    const plain = '{"schema":1,"payload":20455}';
    assert.deepEqual(await read({}, plain), ["json", "content", plain]);
  });

  it("leaves keys that are text to themselves where a rule is about a topic", async () => {
    const rules = { "orders*": "msgpack" };
    assert.deepEqual(await read({ rules }, "42", { role: "key" }), ["text", "content", '"42"']);
    assert.deepEqual(await read({ rules }, Uint8Array.of(0xcd, 1, 0), { role: "key" }), ["msgpack", "rule", "256"]);
    assert.deepEqual(await read({ rules: { "orders*#key": "hex" } }, "42", { role: "key" }), ["hex", "rule", '"3432"']);
  });

  it("asks the registry for the schema that a value names", async () => {
    const { schema, ...found } = await createDecoder({ registry }).decode(named(ORDER), source, signal);
    assert.deepEqual([schema?.name, schema?.id, schema?.version], ["shop.Order", 7, 3]);
    assert.deepEqual(
      [found.format, found.chosen, canonical(found.value)],
      [["avro"], "registry", '{"id":21,"state":"new"}'],
    );
    const asked = await read({ registry, rules: { orders: "gzip > avro" } }, gzipSync(named(ORDER)));
    assert.deepEqual(asked, ["gzip > avro", "rule", '{"id":21,"state":"new"}']);
  });

  it("says for each decoder why it failed, at which byte, and shows what can be read all the same", async () => {
    const rules = { orders: "gzip > msgpack" };
    const packed = gzipSync('{"a":1}');
    assert.deepEqual(await read({ rules }, packed), [
      "gzip > json",
      "content",
      '{"a":1}',
      "gzip > msgpack: Invalid byte at offset 1. (1)",
    ]);
    assert.deepEqual(await read({ registry }, named(ORDER, 8)), [
      "bytes",
      "content",
      '"0x00000000082a066e6577"',
      "registry: The bytes begin like the schema ID 8, which the registry does not have.",
    ]);
    const broken: SchemaRegistry = { schema: () => Promise.reject(new TypeError("x is not a function")) };
    assert.match((await read({ registry: broken }, named(ORDER)))[3] ?? "", /x is not a function/);
    const [format, , , problem] = await read({}, named(ORDER), { ...source, recordKey: null });
    assert.deepEqual([format, /uses schema 7/.test(problem ?? "")], ["bytes", true]);
    for (const rule of ["schemas/none.avsc", "schemas/broken.avsc", "avor"]) {
      const [, , value, why] = await read({ rules: { orders: rule }, schemaFiles }, "plain");
      assert.equal(value, '"plain"');
      assert.ok(why?.startsWith(`${rule}: `), why);
    }
  });

  it("says where a value is too much, and shows it as it is", async () => {
    const limits = { values: 100, unpacked: 1_000 };
    const list = `[${"1,".repeat(200)}1]`;
    const [format, , , problem] = await read({ limits }, list);
    assert.deepEqual([format, problem], ["text", "json: The number of values exceeds the decoding limit of 100."]);
    const bomb = await read({ limits }, gzipSync(Buffer.alloc(100_000)));
    assert.deepEqual(
      [bomb[0], bomb[3]],
      ["bytes", "gzip: The decompressed size exceeds the decoding limit of 1,000 B."],
    );
  });

  it("does not take a hash that begins like a huge MessagePack list or map for too much", async () => {
    for (const first of ["dd", "df"]) {
      const [format, , , problem] = await read(
        {},
        Buffer.from(`${first}9f86d081884c7d659a2feaa0c55ad015a3bf4f`, "hex"),
      );
      assert.deepEqual([format, problem], ["bytes", undefined]);
    }
  });

  it("reads a table that is a value, as far as it is shown", async () => {
    const rows = await read({ rules: { orders: "gzip > csv" } }, gzipSync("id,name\n1,Ana\n2,Bo\n"));
    assert.deepEqual(rows, ["gzip > csv", "rule", '[{"id":"1","name":"Ana"},{"id":"2","name":"Bo"}]']);
    const lines = Array.from({ length: 1_500 }, (_, id) => JSON.stringify({ id })).join("\n");
    const [, , value = ""] = await read({ rules: { orders: "jsonl" } }, lines);
    assert.ok(value.endsWith('{"id":999},{"$omitted":"more rows"}]'), value.slice(-100));
  });

  it("reads anew what a schema file says now", async () => {
    let schema = '"string"';
    const decoder = createDecoder({ rules: { orders: "x.avsc" }, schemaFiles: { read: async () => schema } });
    const value = async () => canonical((await decoder.decode(Uint8Array.of(2, 0x41), source, signal)).value);
    assert.equal(await value(), '"A"');
    schema = '"bytes"';
    assert.equal(await value(), '"0x41"');
  });

  it("decodes as it is asked to", async () => {
    const decoder = createDecoder({ rules: { orders: "hex" } });
    const found = await decoder.decodeAs(Buffer.from("c4e3bac3", "hex"), "gb18030", source, signal);
    assert.deepEqual([found.format, found.chosen, found.value], [["gb18030"], "asked", "你好"]);
  });

  it("decodes the characters that Windows-1252 adds to Latin-1", async () => {
    const found = await createDecoder({}).decodeAs(Buffer.from("8035", "hex"), "windows-1252", source, signal);
    assert.equal(found.value, "€5");
  });

  it("rejects only where it is aborted", async () => {
    const waits: SchemaRegistry = { schema: (_, { reason }) => Promise.reject(reason ?? new Error("not aborted")) };
    const aborted = AbortSignal.abort(new Error("gone"));
    await assert.rejects(createDecoder({ registry: waits }).decode(named(ORDER), source, aborted), /gone/);
  });
});

describe("what bytes say themselves", () => {
  const load = (name: string) => JSON.parse(readFileSync(join(__dirname, "vectors", name), "utf8"));

  it("is found for whatever names itself", async () => {
    const wanted = /^(msgpack|cbor|bson|php|java\/map|java\/string|pickle\/[2-5])$/;
    const vectors = (load("values.json") as { name: string; hex: string; means: string }[]).filter(({ name }) =>
      wanted.test(name),
    );
    assert.equal(vectors.length, 10);
    for (const { name, hex, means } of vectors) {
      const bytes = Buffer.from(hex, "hex");
      const [format = ""] = name.split("/");
      assert.deepEqual(await read({}, bytes), [format, "content", means], name);
      assert.deepEqual(await read({}, gzipSync(bytes)), [`gzip > ${format}`, "content", means], name);
    }
  });

  it("is found for a PHP session, and for what Laravel serializes twice", async () => {
    assert.deepEqual(await read({}, "user|i:7;last|N;"), ["php", "content", '{"user":7,"last":null}']);
    assert.deepEqual(await read({}, 's:18:"a:1:{s:1:"a";i:1;}";'), ["php", "content", '{"a":1}']);
    assert.deepEqual(await read({}, "a|b:c;d"), ["text", "content", '"a|b:c;d"']);
  });

  it("is found for compressed texts", async () => {
    const { text: content, packed } = load("packed.json") as { text: string; packed: Record<string, string> };
    const unsaid = /^(deflate$|brotli|lz4\/(block|hadoop)|snappy(\/hadoop)?$)/;
    for (const [name, base64] of Object.entries(packed)) {
      if (unsaid.test(name)) continue;
      const [format, chosen, value] = await read({}, Buffer.from(base64, "base64"));
      const compression = name.replace(/\/.*/, "").replace("deflate", "zlib");
      assert.deepEqual([format, chosen, value], [`${compression} > text`, "content", JSON.stringify(content)], name);
    }
  });

  it("is text, or bytes, where it is no more than that", async () => {
    assert.deepEqual(await read({}, "hello\n"), ["text", "content", '"hello\\n"']);
    assert.deepEqual(await read({}, ""), ["text", "content", '""']);
    assert.deepEqual(await read({}, "[1, 2"), ["text", "content", '"[1, 2"']);
    assert.deepEqual(await read({}, Uint8Array.of(0, 1)), ["bytes", "content", '"0x0001"']);
    // A number in four bytes, and not the map { "x": 1 } of MessagePack
    assert.deepEqual(await read({}, Buffer.from("81a17801", "hex")), ["bytes", "content", '"0x81a17801"']);
  });

  it("is called a guess for Protobuf", async () => {
    assert.deepEqual(await read({}, Buffer.from("082a1203c3bc61", "hex")), [
      "protobuf-fields",
      "guess",
      '{"1":42,"2":"üa"}',
    ]);
  });
});
