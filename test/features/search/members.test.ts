import assert from "node:assert/strict";
import type { SearchQuery } from "../../../src/core/contract/search";
import { compileFilter } from "../../../src/features/search/filter";
import { namedItem } from "../../../src/systems/kit/search/items";
import { readValue } from "../../../src/systems/kit/search/read-value";
import type { Reading } from "../../../src/systems/kit/search/reading";
import { NEVER } from "../../support/session";

async function matches(document: unknown, query: SearchQuery): Promise<boolean> {
  const bytes = Buffer.from(JSON.stringify(document));
  const [content] = readValue({ isTextSearch: false } as Reading, { bytes, language: "json" }).contents;
  assert.ok(content);
  return typeof (await compileFilter(query).matches(namedItem(Buffer.from("k"), content, NEVER))) === "string";
}

describe("conditions on decoded members of a collection", () => {
  const cached = { "$redisson-map-cache > kryo": { value: 7, maxIdleMs: 0 } };
  for (const [field, document] of Object.entries({
    "cart.total": { cart: { $json: { total: 7 } } },
    "cart.$avro shop.Cart.total": { cart: { "$avro shop.Cart": { total: 7 } } },
    total: [{ $json: { total: 7 } }],
    seats: { seats: { $java: [6, 7] } },
    "a.b": [{ field: { $java: "a.b" }, value: { $java: 7 } }],
    "42": [{ field: { $kryo: 42 }, value: cached }],
    value: [{ $kryo: 7 }],
  }))
    it(`reach ${field}`, async () => {
      assert.ok(await matches(document, { expression: `"${field}" = 7` }));
      assert.ok(await matches(document, { where: [{ field, equals: 7 }] }));
      assert.ok(!(await matches(document, { expression: `"${field}" = 8` })));
    });
});
