// @needs nothing @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { child, root } from "../../../src/core/address";
import type { SearchQuery } from "../../../src/core/contract/search";
import { compileFilter } from "../../../src/features/search/filter";
import { UNDECODED } from "../../../src/systems/kit/decoded-value";
import { type Content, namedItem } from "../../../src/systems/kit/search/items";
import { readValue } from "../../../src/systems/kit/search/read-value";
import { valueAt } from "../../../src/systems/mongodb/bson/elements";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import { readDecodedJson } from "../../../src/systems/mongodb/documents/documents";
import { idText } from "../../../src/systems/mongodb/documents/id";
import { isPlain, PlainDocument } from "../../../src/systems/mongodb/documents/plain-document";
import { prefilterDocuments } from "../../../src/systems/mongodb/query/prefilter-documents";
import { withLoggedForms } from "../../../src/systems/mongodb/search";
import { NEVER } from "../../support/session";

const ID = "65f1c0de0123456789abcdef";
const UUID = "01234567-89ab-cdef-0123-456789abcdef";
const SCALARS = [
  ...["7", "7.0", "12.5", "NumberLong(7)", 'NumberDecimal("12.50")', "true", "null", "NaN", "/needle/"],
  ...[`ObjectId("${ID}")`, `UUID("${UUID}")`, 'ISODate("2026-03-04T10:30:00Z")'],
  ...["Needle", "Zürich", "a\tb", '{"a":7}', "bmVlZGxlcw==", "other"].map((text) => JSON.stringify(text)),
  `BinData(0, "${gzipSync("needle").toString("base64")}")`,
];
const NAMES = ["a", "a", "a", "a", "b", "b", "c", "d", "a.b", "0", "$tag", "base64", "$omitted", "clipped"];
const TEXTS = [
  "needle",
  "needles",
  "zürich",
  "12.5",
  '"a": 7',
  "c0de01",
  UUID,
  `ObjectId('${ID}')`,
  "2026-03-04 10:30",
];
const EXPRESSIONS = ["a = 7", "a > 10", "a.a = 7", "a.b", "not a", `a = "${ID}"`, "a[0] = 7", "a = 1 or key = 7"];
const QUERIES: readonly SearchQuery[] = [
  {},
  { key: "7" },
  ...TEXTS.map((text) => ({ text })),
  ...EXPRESSIONS.map((expression) => ({ expression })),
  ...[7, 12.5, ID, UUID, "Zürich"].map((equals) => ({ where: [{ field: "a", equals }] })),
];

const { fields } = fc.letrec<{ value: string; fields: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    { arbitrary: fc.constantFrom(...SCALARS), weight: 4 },
    fc.array(tie("value"), { maxLength: 2 }).map((items) => `[${items}]`),
    tie("fields").map((inner) => `{${inner}}`),
  ),
  fields: fc
    .array(fc.tuple(fc.constantFrom(...NAMES), tie("value")), { maxLength: 3 })
    .map((all) => all.map(([name, value]) => `"${name}":${value}`).join()),
}));
const documents = fc
  .tuple(fc.constantFrom(`ObjectId("${ID}")`, "7", "8", '"needle"'), fields)
  .map(([id, rest]) => parseDocument(`{_id:${id},${rest}}`));

const unused = () => assert.fail();
const session = { children: unused, find: unused, read: unused };
const READING = { session, node: { address: child(root("p", "mongodb"), "a") }, isTextSearch: true };

describe("a search of MongoDB's documents without their JSON", () => {
  it("finds what a search of the JSON finds, and skips no gap", async () => {
    const filters = QUERIES.map((query) => withLoggedForms(compileFilter(query)));
    const ruledOut = { byText: 0, byFields: 0 };
    const property = fc.property(documents, async (stored) => {
      const name = Buffer.from(idText(valueAt(stored, "_id") ?? assert.fail()));
      const bytes = await readDecodedJson(stored, "shop.orders", UNDECODED, NEVER);
      const { contents, gaps } = readValue(READING, { bytes, language: "json" });
      const general = namedItem(name, contents[0] as Content, NEVER);
      const direct = isPlain(stored) && namedItem(name, new PlainDocument(stored), NEVER);
      if (direct)
        assert.deepEqual(
          [await direct.decoded("value"), 1, []],
          [await general.decoded("value"), contents.length, gaps],
        );
      for (const [at, filter] of filters.entries()) {
        const expected = await filter.matches(general);
        const message = `${JSON.stringify(QUERIES[at])} in ${bytes}`;
        if (direct) assert.deepEqual(await filter.matches(direct), expected, message);
        if (prefilterDocuments([stored], filter, "names")(0))
          assert.equal(filter.matchesName?.(name), undefined, message);
        if (!prefilterDocuments([stored], filter, "contents")(0)) continue;
        assert.ok(direct && expected === undefined, message);
        ruledOut[filter.projection ? "byFields" : "byText"]++;
      }
    });
    await fc.assert(property, { numRuns: 1_000 });
    assert.ok(ruledOut.byText > 500 && ruledOut.byFields > 500, JSON.stringify(ruledOut));
  });
});
