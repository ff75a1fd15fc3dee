import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { SchemaRegistry } from "../../../../src/core/contract/decoding";
import { Failure } from "../../../../src/core/failure";
import { english, render, verbatim } from "../../../../src/core/text";
import { createDecoder } from "../../../../src/decoders/decode";
import type { Change } from "../../../../src/features/changes/change";
import { undecodable } from "../../../../src/features/changes/checks/undecodable";
import type { ChangesHost } from "../../../../src/features/changes/host";
import type { PlaceMark } from "../../../../src/features/changes/marks/place-mark";
import { VALUE_FORMATS } from "../../../../src/observer/changes/value-formats";
import { added, changed, type Item, key, times, toSentences } from "../rules/sample-changes";

type Value = string | Buffer;

const { signal } = new AbortController();
const ORDERS = times(4, (at) => `{"id":${at}}`);
const SCHEMA = JSON.stringify({ type: "record", name: "Order", fields: [{ name: "note", type: "string" }] });
const AVRO = Buffer.from("\0\0\0\0\x01\x16hello world");
const PICKLE = Buffer.from("80049509000000000000008c0568656c6c6f942e", "hex");
const registry: SchemaRegistry = {
  schema: async (id) => ({ type: "AVRO", id, subjects: [], text: SCHEMA, references: new Map() }),
};

const toKeys = (values: readonly Value[], prefix: string, first = 0) =>
  values.map((value, at) => key(`${prefix}:${first + at}`, { value: Buffer.from(value) }));

async function check(
  changes: readonly Change[],
  marked: readonly Item[] = [],
  schemas: SchemaRegistry | null = registry,
) {
  const host = {
    formats: VALUE_FORMATS,
    getDecoder: async () => createDecoder({ registry: schemas ?? undefined }),
  } as Partial<ChangesHost> as ChangesHost;
  const mark: Partial<PlaceMark> = {
    listMarked: () => marked,
    async readDocument(change, side) {
      const { type, value: bytes } = change[side] ?? {};
      const source = { name: change.name.path, role: "value" } as const;
      return bytes && (type === "file" ? { bytes, language: "json" } : { bytes, source });
    },
  };
  const run = await undecodable.start(host, mark as PlaceMark, signal);
  const { findings, gaps = [] } = await run({ changes: [...changes], isPaused: false, signal });
  return [...toSentences(findings), ...gaps.map(({ why }) => render(why, english()))];
}

const judge = (fresh: readonly Value[], old: readonly Value[] = [], prefix = "order") =>
  check(toKeys(fresh, prefix).map(added), toKeys(old, prefix, 100));

describe("the rule undecodable", () => {
  it("finds malformed values without neighbors, once for each pattern", async () => {
    assert.deepEqual(await judge(['{"total":NaN}', '{"id":1', '{"id":2}']), [
      "A malformed value was written to 2 keys such as order:0 (Not valid JSON at character 10).",
    ]);
    assert.deepEqual(await judge(["[object Object]"]), ["A malformed value was written to order:0 ([object Object])."]);
    assert.match((await judge([AVRO.subarray(0, 12)])).join(), /^A malformed value was written to order:0 \(/);
  });

  it("finds another format than that of the neighbors, at the mark or new", async () => {
    const expected = ["The format of order:0 differs from that of the neighbors: plain text instead of JSON."];
    assert.deepEqual(await judge(["id=7"], ORDERS), expected);
    assert.deepEqual(await judge(["id=7", ...ORDERS]), expected);
    const cases: [Value, readonly Value[]][] = [
      ["undefined", ORDERS],
      ["NaN", ["1", "2", "3.5"]],
      [JSON.stringify('{"id":7}'), ORDERS],
      [PICKLE, ORDERS],
      ['{"id":7}', [AVRO, AVRO, AVRO]],
    ];
    for (const [value, old] of cases)
      assert.equal(
        (
          await judge(
            times(9, () => value),
            old,
          )
        ).length,
        1,
        `${value}`,
      );
  });

  it("finds bytes among JSON that name a schema, also without a registry", async () => {
    const changes = toKeys([Buffer.from([0, 0, 0, 0, 9, 1, 2])], "order").map(added);
    assert.deepEqual(await check(changes, toKeys(ORDERS, "order", 100), null), [
      "The format of order:0 differs from that of the neighbors: binary data instead of JSON.",
    ]);
  });

  it("takes words for identifiers if the values beside them are records of one kind", async () => {
    const names = ["ann", "bob", "eve", "joe", "kim"];
    const user = (name: string, value: string) => key(`user:${name}`, { value: Buffer.from(value) });
    const records = names.map((name) => user(name, `{"name":"${name}"}`));
    const fresh = [added(user("zoe", "name=zoe"))];
    assert.deepEqual(await check(fresh, records), [
      "The format of user:zoe differs from that of the neighbors: plain text instead of JSON.",
    ]);
    const unrelated = names.map((name) => user(name, `{"${name}":1}`));
    for (const marked of [records.slice(1), unrelated]) assert.deepEqual(await check(fresh, marked), []);
    assert.deepEqual(await check([added(user("latest", "zoe"))], records), []);
  });

  it("compares a value with its previous one", async () => {
    const before = key("settings", { value: Buffer.from("{}") });
    assert.deepEqual(await check([changed(before, { value: Buffer.from("a=1") })], [before]), [
      "The format of settings has changed: plain text instead of JSON.",
    ]);
  });

  it("reports a registry that is down as a gap, and asks it once", async () => {
    let requests = 0;
    const schema = async () => {
      requests++;
      throw new Failure({ code: "unavailable", what: verbatim("Down.") });
    };
    const found = await check(toKeys([AVRO, AVRO], "order").map(added), [], { schema });
    assert.deepEqual([found, requests], [["Not all formats were checked: Down."], 1]);
  });

  it("judges neither metadata nor dead letters", async () => {
    assert.deepEqual(await check([added(key("a:1", { type: "file", value: Buffer.from('{"a":NaN}') }))]), []);
    for (const prefix of ["orders.DLT", "orders-dlq", "deadLetters"])
      assert.deepEqual(await judge(['{"total":NaN}', "text"], ORDERS, prefix), []);
  });

  const ordinary: Record<string, readonly [fresh: readonly Value[], old: readonly Value[]]> = {
    "log lines": [
      ["[INFO] started", "[1, 2] done", "[2026-12-26 10:00] ok", '{"cut":"li'],
      ["a b", "c d", "e f"],
    ],
    "cached misses": [["null", "", "0", "false", '"none"', "__NULL__"], ORDERS],
    "idempotency keys in progress": [["PENDING", "in_progress"], ORDERS],
    "compression of large values": [[gzipSync('{"id":7}')], ORDERS],
    "numbers beside pickles": [["7"], [PICKLE, PICKLE, PICKLE]],
    "mixed neighbors": [["text"], [...ORDERS, "a b", "c d"]],
    "JSON among text": [ORDERS, ["a b", "c d", "e f"]],
    "text after numbers": [["1.2-beta"], ["1", "2", "3"]],
  };
  for (const [title, [fresh, old]] of Object.entries(ordinary))
    it(`accepts ${title}`, async () => assert.deepEqual(await judge(fresh, old), []));
});
