import assert from "node:assert/strict";
import { type Address, root } from "../../../../src/core/address";
import type { SearchHit } from "../../../../src/core/contract/search";
import { compileFilter } from "../../../../src/features/search/filter";
import { ContentSearch } from "../../../../src/systems/kit/search/content-search";
import { namedItem } from "../../../../src/systems/kit/search/items";
import { type Chunk, readText } from "../../../../src/systems/kit/search/read-text";
import type { Part, SearchedSession } from "../../../../src/systems/kit/search/reading";
import { NEVER } from "../../../support/session";

const CHUNK = 70_000;

const toChunk = (bytes: Buffer): Chunk => ({
  bytes: bytes.subarray(0, CHUNK),
  next: bytes.length > CHUNK ? async () => toChunk(bytes.subarray(CHUNK)) : undefined,
});

describe("a search of a large text", () => {
  for (const [text, stored] of [
    ["zürich", "ZÜRICH"],
    ["zürich", "z\\u00fcrich"],
    ["a needle", "a%20needle"],
    ["needle-17", "bmVlZGxlLTE3"],
    ["41424344-4546-4748-494a-4b4c4d4e4f01", "ABCDEFGHIJKLMNO\x01"],
  ] as const)
    it(`skips only the parts without ${JSON.stringify(stored)}, wherever they are cut`, async () => {
      const filter = compileFilter({ text });
      for (let shift = -1; shift <= stored.length + 1; shift++) {
        const bytes = Buffer.alloc(5 * CHUNK, "- ");
        bytes.write(` ${stored} `, 3 * CHUNK - shift - 1);
        const seen = { matched: 0, skipped: 0 };
        for (let part: Part | undefined = readText(toChunk(bytes)); part; part = await part.next?.(NEVER))
          for (const content of part.contents) {
            const match = await filter.matches(namedItem(Buffer.from("f"), content, NEVER));
            if (match) seen.matched++;
            if (!content.lacksText?.(filter)) continue;
            assert.equal(match, undefined);
            seen.skipped++;
          }
        assert.ok(seen.matched > 0 && seen.skipped > 1, JSON.stringify(seen));
      }
    });

  for (const stored of ["as it is", "in escapes"])
    it(`finds a text that is longer than a part, and stored ${stored}`, async () => {
      const text = Array.from({ length: 20_000 }, (_, n) => `李${n}`).join("");
      const written = stored === "as it is" ? text : text.replaceAll("李", "\\u674e");
      const bytes = Buffer.from(`${"- ".repeat(30_000)}${written} -`);
      const session = {
        read: async ({ part = "0" }: Address) => {
          const end = Number(part) + CHUNK;
          return { bytes: bytes.subarray(Number(part), end), next: end < bytes.length ? `${end}` : undefined };
        },
      } as unknown as SearchedSession;
      const search = new ContentSearch(session, { address: root("p", "redis") }, Buffer.from("k"));
      const hits: SearchHit[] = [];
      while (!search.isDone) await search.next({ filter: compileFilter({ text }), limit: 1 }, NEVER, hits);
      assert.equal(hits.length, 1);
    });
});
