import assert from "node:assert/strict";
import type { ValueSource } from "../../../src/core/contract/decoding";
import { createDecoder } from "../../../src/decoders/decode";
import { exportedValue } from "../../../src/observer/operations/decode-value";
import { NEVER } from "../../support/session";

const decoder = createDecoder({});
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

describe("a value of the exports", () => {
  const record = (headers: ValueSource["headers"]): ValueSource => ({
    ...{ name: "orders", role: "value", headers, recordKey: bytes('{"id":12345678901234567890}') },
  });

  it("is of a Kafka record its key, its value and its headers, each decoded", async () => {
    const source = record([
      { key: bytes("source"), value: bytes("web") },
      { key: bytes("retries"), value: null },
    ]);
    const found = await exportedValue({ bytes: bytes("[1]"), source }, undefined, decoder, NEVER);
    assert.deepEqual(found, {
      format: ["json"],
      chosen: "content",
      value: { key: { id: 12345678901234567890n }, value: [1], headers: { source: "web", retries: null } },
      complete: true,
      coverage: { read: 1, gaps: [] },
    });
  });

  it("tells a tombstone from an empty value, and keeps headers whose names occur twice", async () => {
    const source = record([
      { key: bytes("trace"), value: bytes("1") },
      { key: bytes("trace"), value: bytes("2") },
    ]);
    const tombstone = { bytes: new Uint8Array(), isNull: true, source };
    const { value } = await exportedValue(tombstone, "msgpack", decoder, NEVER);
    const { headers, value: own } = value as { headers: unknown; value: unknown };
    assert.equal(own, null);
    assert.deepEqual(headers, [
      ["trace", "1"],
      ["trace", "2"],
    ]);
  });

  it("lists the guessed parts, and reads headers by their names", async () => {
    const seven = Uint8Array.of(0, 0, 0, 7);
    const headers = ["retry_topic-attempts", "hops"].map((name) => ({ key: bytes(name), value: seven }));
    const source = { ...record(headers), recordKey: seven };
    const { value, guesses, complete } = await exportedValue({ bytes: bytes("a"), source }, undefined, decoder, NEVER);
    assert.deepEqual(value, { key: 7, value: "a", headers: { "retry_topic-attempts": 7, hops: 7 } });
    assert.deepEqual(guesses, [
      { part: "key", format: ["int32"] },
      { part: "header", name: "hops", format: ["int32"] },
    ]);
    assert.equal(complete, true);
  });

  it("keeps structured values of a repeated header", async () => {
    const source = record(["[[1]]", "[[2]]"].map((value) => ({ key: bytes("a"), value: bytes(value) })));
    const { value } = await exportedValue({ bytes: bytes("a"), source }, undefined, decoder, NEVER);
    assert.deepEqual((value as { headers: unknown }).headers, [
      ["a", [[1]]],
      ["a", [[2]]],
    ]);
  });

  it("says where only a part of it was read", async () => {
    const found = await exportedValue({ bytes: bytes("abc"), total: 10 }, undefined, decoder, NEVER);
    assert.deepEqual(
      { value: found.value, complete: found.complete, problem: found.problem },
      { value: "abc", complete: false, problem: "Only the first 3 B were read." },
    );
  });
});
