// @needs nothing @gate

import assert from "node:assert/strict";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../../src/core/bytes";
import type { SearchQuery } from "../../../src/core/contract/search";
import { layOutJson } from "../../../src/core/json/json-layout";
import { compileFilter } from "../../../src/features/search/filter";
import { itemOf } from "./items";

const ORDER = itemOf({
  key: "O-1042",
  value:
    '{"customer":{"id":"C-2281","name":"caf\\u00e9"},"amount":12.50,"n":90071992547409931,"items":[{"sku":"a"},{"sku":"b"}],"a.b":{"c":1},"note":null}',
  headers: { "trace-id": "Ab/12", "x.y": "dots" },
  facts: { partition: 3, offset: 41n, time: "2026-12-01T10:00:00.000Z" },
});

const holds = async (query: SearchQuery, item = ORDER) => {
  const result = await compileFilter(query).matches(item);
  return typeof result === "string" || (result ?? false);
};

async function assertFound(queries: readonly SearchQuery[], expected: boolean, item = ORDER) {
  for (const query of queries) assert.equal(await holds(query, item), expected, inspect(query));
}

describe("the conditions of a search", () => {
  it("find text in key, value and headers as the reader sees it", async () => {
    const found = ["o-1042", "c-2281", "café", "CAFÉ", '"id": "C-2281"', '"amount": 12.50', "trace-id", "ab/12"];
    await assertFound(
      found.map((text) => ({ text })),
      true,
    );
    await assertFound([{ text: "C-2282" }, { text: "12.51" }, { text: "c-2281", matchCase: true }], false);
    assert.match(String(await compileFilter({ text: "café" }).matches(ORDER)), /"name":"café".*…$/);
  });

  it("quote the match after letters that are longer in lower case", async () => {
    const value = `${"İ".repeat(90)}needle${"İ".repeat(90)}`;
    const found = await compileFilter({ text: "NEEDLE" }).matches(itemOf({ value }));
    assert.equal(found, `…${"İ".repeat(40)}needle${"İ".repeat(40)}…`);
  });

  it("compare fields by their path, with all digits", async () => {
    const equal = [
      ["value.customer.id", "C-2281"],
      ["customer.id", "C-2281"],
      ["value.items.sku", "b"],
      ["value.items[1].sku", "b"],
      ["value.a.b.c", 1],
      ["value.n", 90071992547409931n],
      ["value.amount", "12.50"],
      ["value.note", null],
      ["headers.trace-id", "Ab/12"],
      ["headers.x.y", "dots"],
      ["key", "O-1042"],
      ["partition", 3],
      ["offset", 41],
    ] as const;
    await assertFound(
      equal.map(([field, equals]) => ({ where: [{ field, equals }] })),
      true,
    );
    const different = [
      ["value.items[0].sku", "b"],
      ["value.customer.id", "C-228"],
      ["value.missing", null],
      ["value.n", "90071992547409930"],
    ] as const;
    await assertFound(
      different.map(([field, equals]) => ({ where: [{ field, equals }] })),
      false,
    );
    await assertFound([{ where: [{ field: "value.customer.name", contains: "CAF" }] }], true);
  });

  it("hold all together", async () => {
    const where = [{ field: "value.amount", equals: "12.50" }];
    await assertFound([{ text: "C-2281", where, key: "O-1042" }], true);
    await assertFound(
      [
        { text: "C-2282", where },
        { where, key: "O-104" },
        { text: "C-2281", key: "" },
      ],
      false,
    );
  });

  it("look into what is packed, and tell a tombstone from an empty value", async () => {
    const packed = itemOf({ value: Uint8Array.of(0x81, 0xa2, 0x69, 0x64, 0xcd, 0x04, 0x12) });
    await assertFound([{ text: "1042" }, { where: [{ field: "value.id", equals: 1042 }] }], true, packed);
    await assertFound([{ where: [{ field: "value", equals: null }] }], true, itemOf({ key: "k" }));
    await assertFound([{ where: [{ field: "value", equals: null }] }], false, itemOf({ value: "" }));
  });

  it("never pass over plain text that matches, by the bytes that it has to have", async () => {
    const words = fc.string({
      unit: fc.constantFrom("a", "B", "é", "É", "ß", "7", " ", '"', "\\", "/", "\n", "😀", ":", "{"),
    });
    const documents = fc.dictionary(words, fc.oneof(words, fc.integer(), fc.array(words, { maxLength: 3 })), {
      minKeys: 1,
      maxKeys: 4,
    });
    const places = fc.tuple(fc.nat(), fc.integer({ min: 1, max: 12 }));
    const property = fc.property(documents, places, fc.boolean(), async (document, [from, length], matchCase) => {
      const bytes = encodeUtf8(JSON.stringify(document));
      const shown = [...Buffer.from(layOutJson(bytes, "")).toString()];
      const start = from % shown.length;
      const text = shown.slice(start, start + length).join("");
      fc.pre(text.trim() !== "");
      const filter = compileFilter({ text, matchCase });
      assert.notEqual(await filter.matches(itemOf({ value: bytes })), undefined, text);
      if (filter.literal) assert.ok(filter.literal.next(bytes, 0) >= 0, `${text} in ${bytes}`);
    });
    await fc.assert(property, { numRuns: 2_000 });
  });
});

describe("expressions", () => {
  const expressions = (list: readonly string[]) => list.map((expression) => ({ expression }));

  it("compare numbers by value, and everything else by its characters", async () => {
    const yes = [
      "value.amount > 12 and amount < 13",
      'value.amount = 12.5 && !(key = "x" || partition != 3)',
      "value.n > 90071992547409930",
      'time >= "2026-12-01" and time < "2026-12-02"',
      "customer.id contains c-22",
      "not value.missing and not value.note",
      "headers.trace-id or value.missing",
    ];
    await assertFound(expressions(yes), true);
    await assertFound(expressions(["value.amount > 12.5", "value.missing != 1"]), false);
  });

  it("say where they cannot be read", () => {
    for (const [expression, place] of [
      ["a = ", "after “a =”"],
      ["a = 1 b = 2", "at: b = 2"],
      ['a = "open', 'at: "open'],
      ["(a", "after “(a”"],
      ["a; process.exit()", "at: process.exit()"],
    ] as const) {
      assert.throws(() => compileFilter({ expression }), {
        code: "invalid",
        message: new RegExp(`error ${place.replace(/[()]/g, "\\$&")}`),
      });
    }
    assert.throws(() => compileFilter({ expression: "(".repeat(5_000) }), { code: "invalid" });
  });
});
