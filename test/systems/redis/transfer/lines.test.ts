import assert from "node:assert/strict";
import { hash } from "node:crypto";
import * as fc from "fast-check";
import type { ImportInput } from "../../../../src/core/contract/transfer";
import { computeSlot } from "../../../../src/systems/redis/client/cluster";
import { allowImports, CREATION_SCRIPT, CREATION_SHA } from "../../../../src/systems/redis/permits/imports";
import { readKeyLines } from "../../../../src/systems/redis/transfer/read-key-lines";
import { createTemporaryNames } from "../../../../src/systems/redis/transfer/temporary-names";
import { formatBytes, parseByteJson, parseBytes } from "../../../../src/systems/redis/values/byte-text";
import { NEVER } from "../../../support/session";

async function readItems(...lines: readonly string[]): Promise<readonly string[]> {
  const input: ImportInput = {
    name: "f",
    readChunks: () => assert.fail(),
    async *readLines() {
      yield lines.map((line, at) => ({ number: at + 1, bytes: Buffer.from(line) }));
    },
  };
  const items: string[] = [];
  for await (const page of readKeyLines(input, NEVER)) items.push(...page.flatMap((line) => line.items));
  return items;
}

describe("the lines of Redis keys", () => {
  const strings = fc.oneof(
    fc.string({ unit: "binary" }),
    fc.string({ unit: fc.constantFrom("\\", "u00e9", '"', "é", "😀", "\n") }),
  );

  it("keep any bytes", () =>
    fc.assert(
      fc.property(fc.oneof(fc.uint8Array(), strings), (content) => {
        const bytes = Buffer.from(content).toString("latin1");
        assert.equal(parseBytes(parseByteJson(Buffer.from(formatBytes(bytes)))), bytes);
      }),
    ));

  it("may escape characters, as Python does", () =>
    fc.assert(
      fc.property(strings, (content) => {
        const json = JSON.stringify(content).replace(
          /[^ -~]/g,
          (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
        );
        assert.equal(parseByteJson(Buffer.from(json)), Buffer.from(content).toString("latin1"));
      }),
    ));

  it("keep the numbers of a JSON key as they are written", async () => {
    const lines = [
      '{"key":"k","type":"json","more":true,"value":"[1.0,"}',
      '{"key":"k","type":"json","value":"9007199254740993]"}',
    ];
    assert.deepEqual(await readItems(...lines), ["[1.0,9007199254740993]"]);
  });

  const BAD: Readonly<Record<string, string>> = {
    '"string","value":"","ttl":5': "“ttl” is unknown",
    '"string","value":"","ttlMs":0': "“ttlMs”",
    '"string","value":5': "“value”",
    '"string","value":{"base64":"a b"}': "“value”",
    '"string","value":"\\ud83d"': "UTF-8",
    '"string","value":"",': "Not valid JSON",
    '"string","value":"","more":true': "does not continue",
    '"text","value":""': "“type”",
    '"list","value":[]': "“value”",
    '"hash","value":[["a"]]': "“value”",
    '"zset","value":[["a","nan"]]': "“value”",
    '"json","value":"{"': "“value”",
    '"stream","value":[{"id":"1-18446744073709551616","fields":null}]': "“id”",
    '"stream","value":[{"id":"2-0","fields":null},{"id":"1-0","fields":null}]': "greater than 2-0",
    '"stream","value":[{"id":"1-0","fields":null,"pending":[{"group":"g","consumer":"c"}]}]': "group g",
  };
  it("are refused with their number and the reason", async () => {
    const good = '{"key":"a","type":"set","value":["a"]}';
    for (const [rest, why] of Object.entries(BAD))
      await assert.rejects(readItems(good, `{"key":"k","type":${rest}}`, good), new RegExp(`Line 2 .*${why}`), rest);
  });
});

describe("the names in an import", () => {
  it("have temporary ones with their prefix and slot", () =>
    fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(..."{}ab") }), (key) => {
        const name = createTemporaryNames(true)(key);
        assert.ok(name.startsWith(key));
        assert.equal(computeSlot(Buffer.from(name)), computeSlot(Buffer.from(key)));
      }),
    ));

  it("are changed in part only if they are temporary", () => {
    const name = createTemporaryNames(false)("k");
    allowImports([
      ["HSET", name, "f", "v"],
      ["RENAME", name, "k"],
      ["SCRIPT", "LOAD", CREATION_SCRIPT],
      ["EVALSHA", hash("sha1", CREATION_SCRIPT), "1", "k", "", "HSET", "f", "v"],
    ]);
    for (const command of [
      ["HSET", "k", name, "v"],
      ["RENAME", "k", name],
      ["FLUSHALL", name],
      ["SCRIPT", "LOAD", "return 1"],
      ["EVALSHA", "0".repeat(40), "1", name, "", "HSET", "f", "v"],
      ["EVALSHA", CREATION_SHA, "1", "k", "", "DEL", "other"],
    ] as const)
      assert.throws(() => allowImports([command]), { code: "forbidden" });
  });
});
