import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { child, root } from "../../../../src/core/address";
import type { CollectionType } from "../../../../src/core/contract/entries";
import type { SearchHit, SearchQuery, SearchRequest } from "../../../../src/core/contract/search";
import { decodedLine } from "../../../../src/core/decoded-json";
import { createDecoder } from "../../../../src/decoders/decode";
import { compileFilter } from "../../../../src/features/search/filter";
import { ContentSearch } from "../../../../src/systems/kit/search/content-search";
import { encodeReply } from "../../../../src/systems/redis/bulk/encoding";
import type { Reply } from "../../../../src/systems/redis/client/replies";
import { SmallCollection } from "../../../../src/systems/redis/search/small-collection";
import { NEVER } from "../../../support/session";

const ODD = [
  ...["", "12", "N;", "i:7;", 'a:1:{s:1:"a";s:1:"x";}', "a|i:12;", "\t*", "\n3333333@", "a\r\nb", "\x01", "$json"],
  ...['{"a":', "[INFO] x", ' {"a":"x"}', '\ufeff{"a":"x"}', '{"a":"x","a":12}', '{"a":"caf\\u00e9"}', '"x"', "base64"],
  ...[
    '{"base64":"eA=="}',
    '{"$omitted":"x"}',
    '{"clipped":1}',
    '{"$a":{"a":"x"}}',
    '{"a":"{\\"b\\":1}"}',
    "😀".repeat(50),
  ],
  '{"a":1.50,"b":12345678901234567890}',
  '{"schema":{"type":"string"},"payload":"x"}',
  '{"body":"eyJhIjoieCJ9","properties":{"body_encoding":"base64"}}',
  `${"[".repeat(250)}${"]".repeat(250)}`,
  gzipSync("café").toString("base64"),
];
const USUAL = fc.constantFrom("a", "x", "café", '{"a":"x"}', '{"a":{"b":[12,"CAFÉ"]}}');
const ELEMENT = fc.oneof(USUAL, USUAL, fc.constantFrom(...ODD), fc.string(), fc.json({ maxDepth: 2 }));
const PAIRS = fc.uniqueArray(fc.tuple(ELEMENT, ELEMENT), { minLength: 1, maxLength: 3, selector: ([name]) => name });

type Pairs = readonly (readonly [string, string])[];

const REPLIES: Readonly<Record<CollectionType, (pairs: Pairs) => Reply>> = {
  hash: (pairs) => pairs.flat(),
  list: (pairs) => pairs.flat(),
  set: (pairs) => pairs.map(([name]) => name),
  zset: (pairs) => pairs.flatMap(([name], at) => [name, ["-inf", "0.10000000000000001", "12"][at] as string]),
  stream: (pairs) => pairs.map((pair, at) => [`12-${at}`, [...pair, "a", "y"]]),
};

const QUERIES: readonly SearchQuery[] = [
  {},
  ...["café", "score", "$json", '"a": "x"', "a\\r\\nb"].map((text) => ({ text })),
  ...["value = 12 or value.a = x", "value.a.b > 1", "value contains x"].map((expression) => ({ expression })),
];

describe("Redis collections of plain text and JSON", () => {
  const decoder = createDecoder({});
  const unused = () => assert.fail("The server is not needed.");
  const session = { decoder, children: unused, find: unused, read: unused };
  const [database, key] = [child(root("p", "redis"), "0"), Buffer.from("k")];

  async function search(collection: SmallCollection, request: SearchRequest) {
    const content = new ContentSearch(session, { address: child(database, key) }, key);
    content.type = "any";
    content.takePrefetched(collection);
    const hits: SearchHit[] = [];
    await content.next(request, NEVER, hits);
    const described = hits.map(async ({ item, ...hit }) => [
      hit,
      decodedLine(await item.decoded("value")),
      [item.problem("value"), item.text("value"), item.value, item.facts, item.shape],
    ]);
    return { hits: await Promise.all(described), gaps: content.gaps, entries: content.entries };
  }

  for (const type of Object.keys(REPLIES) as CollectionType[])
    it(`have the hits and gaps that the decoder gives for a ${type}`, async () => {
      const samples: Pairs[] = [
        ...ODD.flatMap((odd): Pairs[] => [[[odd, "[1]"]], [["b", odd]]]),
        ...fc.sample(PAIRS, { seed: 5, numRuns: 40 }),
      ];
      const paths = new Set<string>();
      for (const query of QUERIES) {
        const filter = compileFilter(query);
        for (const pairs of samples)
          for (const entries of [false, true]) {
            const open = () => new SmallCollection(database, key, type, encodeReply(REPLIES[type](pairs)), decoder);
            const request = { filter, entries, values: true, limit: 100 };
            const part = open().readPlain(request, true);
            paths.add(`${entries} ${part ? (part.contents.length ? "plain" : "ruled out") : "decoded"}`);
            if (!part) continue;
            const expected = await search(Object.assign(open(), { readPlain: () => undefined }), request);
            assert.deepEqual({ pairs, query, ...(await search(open(), request)) }, { pairs, query, ...expected });
          }
      }
      assert.equal(paths.size, 6);
    });
});
