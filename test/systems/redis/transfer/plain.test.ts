import assert from "node:assert/strict";
import fc from "fast-check";
import { ByteList } from "../../../../src/systems/kit/names/byte-list";
import { encodeCommands } from "../../../../src/systems/redis/transfer/encode-commands";
import { formatElement, formatKeyLine, parseKeyLine } from "../../../../src/systems/redis/transfer/key-line";
import { listStrings, PlainLineReader } from "../../../../src/systems/redis/transfer/plain-reader";
import { PlainLineWriter } from "../../../../src/systems/redis/transfer/plain-writer";
import { formatBytes, parseByteJson } from "../../../../src/systems/redis/values/byte-text";
import { encodeReply } from "../../../../src/systems/redis/values/encoding";
import { fromLatin1, listEntries } from "../../../../src/systems/redis/values/entries";

const RUNS = 600;
const bytes = fc
  .oneof(
    { weight: 10, arbitrary: fc.string() },
    { weight: 10, arbitrary: fc.string({ unit: fc.constantFrom(...'a "\\\n\r\té中'), maxLength: 120, size: "max" }) },
    fc.string({ unit: fc.constantFrom(..."\0\b\x7f\u2028\ufffd"), maxLength: 1 }),
    fc.uint8Array({ maxLength: 2 }),
  )
  .map((content) => Buffer.from(content));
const keys = fc
  .record({
    db: fc.constantFrom(undefined, 0, 15),
    name: bytes,
    type: fc.constantFrom("string", "hash", "list", "set"),
    ttlMs: fc.constantFrom(undefined, 1, 60_000, Number.MAX_SAFE_INTEGER),
    pairs: fc.array(fc.tuple(bytes, bytes), { minLength: 1, maxLength: 2 }),
  })
  .map((key) => {
    const { type, name, pairs } = key;
    const value = type === "string" ? Buffer.concat(pairs.flat()) : encodeReply(pairs.flat());
    const json =
      type === "string"
        ? formatBytes(value.toString("latin1"))
        : `[${listEntries(type, value).map((entry) => formatElement(type, entry))}]`;
    return { ...key, value, line: formatKeyLine({ ...key, key: name.toString("latin1") }, json) };
  });

describe("the fast paths for Redis keys of plain text", () => {
  it("write the line of the general path, or nothing", () => {
    let taken = 0;
    for (const { db, name, type, ttlMs, value, line } of fc.sample(keys, RUNS)) {
      const writer = new PlainLineWriter(db);
      const isTaken = writer.write(ByteList.of([name]), 0, type, ttlMs, value);
      assert.deepEqual(writer.written, Buffer.from(isTaken ? `${line}\n` : ""));
      taken += writer.lines;
    }
    assert.ok(taken > RUNS / 4);
  });

  it("send what the general path reads, also from a damaged line, or decline", () => {
    let taken = 0;
    const damage = fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom("", ...'"\\[],}0\t\xff'));
    for (const [{ line }, [place, removed, added]] of fc.sample(fc.tuple(keys, damage), RUNS)) {
      const whole = Buffer.from(line);
      const at = place % (whole.length + 1);
      for (const source of [
        whole,
        Buffer.concat([whole.subarray(0, at), fromLatin1(added), whole.subarray(at + removed)]),
      ]) {
        const fast = new PlainLineReader().read({ number: 1, bytes: source });
        if (!fast?.plain) continue;
        taken++;
        const general = parseKeyLine(parseByteJson(source), 1, source, true);
        assert.deepEqual({ ...fast, plain: undefined, items: listStrings(fast.plain) }, general);
        assert.deepEqual(
          encodeCommands([["SET", fast.key, "NX"]], [fast.plain]),
          encodeReply(["SET", general.key, ...general.items, "NX"].map(fromLatin1)),
        );
      }
    }
    assert.ok(taken > RUNS / 8);
  });
});
