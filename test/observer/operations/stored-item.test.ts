import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { DocumentPart } from "../../../src/core/contract/document";
import { jsonValue } from "../../../src/core/values/plain-value";
import { VALUE_FORMATS } from "../../../src/observer/changes/value-formats";
import { decodeItem } from "../../../src/observer/decoding/decode-item";
import { RuledDecoder } from "../../../src/observer/decoding/ruled-decoder";
import { exportItem } from "../../../src/observer/operations/decode-value";
import { exactJson } from "../../../src/observer/operations/exact-json";
import { exportStoredItem } from "../../../src/observer/operations/stored-item";
import { NEVER } from "../../support/session";

const RULES = { ruled: "hex" };
const decoder = new RuledDecoder(() => RULES, undefined, undefined);

const toPart = (name: string, value: string, key: string | null | undefined): DocumentPart => ({
  bytes: Buffer.from(value),
  source: {
    name,
    role: "value",
    isCached: key === undefined,
    recordKey: typeof key === "string" ? Buffer.from(key) : key,
  },
});

describe("an item that is exported as it is stored", () => {
  it("is a JSON object with a simple key or none, unless a rule applies", () => {
    for (const key of [undefined, null, "O-1", "order:7"])
      assert.ok(exportStoredItem(toPart("orders", '{"a":1}', key), decoder));
    assert.equal(exportStoredItem(toPart("ruled", '{"a":1}', null), decoder), undefined);
  });

  it("equals the result of the decoders", async () => {
    const object = fc
      .dictionary(fc.string(), fc.jsonValue({ maxDepth: 2 }), { maxKeys: 3 })
      .map((one) => JSON.stringify(one));
    const value = fc.oneof(
      object,
      object.map((json) => json.slice(0, -1)),
      fc.constantFrom(
        '{"a":1,"a":2}',
        '{"a":NaN}',
        '{"a":[-Infinity]}',
        '{"a":1.0,"b":1e2,"c":-0}',
        '{"b":1,"2":1}',
        '{"a":12345678901234567890}\n',
        "{}\n{}",
        '{"schema":{"type":"int32"},"payload":1}',
        '{"@class":"a.B","c":1}',
      ),
    );
    const key = fc.oneof(
      fc.constantFrom(undefined, null, "", "7", "1234", "12345678", "true", "null", "i:1;", "N"),
      fc.stringMatching(/^[\w:-]{1,24}$/),
      value,
    );
    const name = fc.constantFrom(
      "orders",
      "ruled",
      "app-store-changelog",
      "app-KSTREAM-AGGREGATE-0000000001-repartition",
      "__consumer_offsets",
      "connect-offsets",
      "_schemas",
    );
    await fc.assert(
      fc.property(name, value, key, async (a, b, c) => {
        const parts = [a, b, c] as const;
        const plain = exportStoredItem(toPart(...parts), decoder);
        if (plain)
          assert.equal(
            exactJson(plain),
            exactJson(exportItem(await decodeItem(toPart(...parts), decoder, NEVER), jsonValue)),
          );
        if (VALUE_FORMATS.recognizeQuickly(Buffer.from(parts[1]))) assert.doesNotThrow(() => JSON.parse(parts[1]));
      }),
      { numRuns: 1_000 },
    );
  });
});
