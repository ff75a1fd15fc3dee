// @needs own:redis

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import type { Redis } from "ioredis";
import type { SearchQuery, SearchRequest } from "../../../../src/core/contract/search";
import { compileFilter } from "../../../../src/features/search/filter";
import { NEVER, say, using } from "../../../support/session";
import { database, opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

const TEXTS = [
  "",
  "12",
  "-1.5",
  "true",
  "null",
  "N;",
  "i:7;",
  "\t*",
  "café",
  '{"a":"x"}',
  '{"a":',
  "[1]",
  "$json",
  "a",
];
const MEMBER = fc.oneof(
  fc
    .oneof(fc.string(), fc.base64String(), fc.constantFrom(...TEXTS, gzipSync("x").toString("base64")))
    .map((text) => Buffer.from(text)),
  fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  fc.constantFrom(...TEXTS).map((text) => (text.length % 2 ? Buffer.from(text.repeat(70)) : gzipSync(text))),
);

describe("small Redis collections in a search", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  beforeEach(() => client.flushall());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  /** @param rule for the user. Without MEMORY, each key is read as a document. */
  async function search(query: SearchQuery, options: Partial<SearchRequest> = {}, rule = "+@all") {
    await client.call("ACL", "SETUSER", "default", "+@all", rule);
    await client.config("RESETSTAT");
    return using(opened({ url: server.url }), async (session) => {
      const request = { ...options, filter: compileFilter(query), limit: 10_000, allowTrace: true };
      const hits: string[] = [];
      for (let cursor: string | undefined; ; ) {
        const step = (await session.search?.search(database(0), { ...request, cursor }, NEVER)) ?? assert.fail();
        for (const { address, found, item } of step.hits)
          hits.push([address.path, found, item.shape, Buffer.from(item.value ?? []).toString("latin1")].join());
        cursor = step.cursor;
        if (cursor) continue;
        return {
          hits: hits.sort(),
          gaps: step.coverage.gaps.map(({ why, amount }) => `${say(why)} ${amount?.count}`).sort(),
        };
      }
    });
  }

  const countCalls = async (command: string) =>
    Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(await client.info("commandstats"))?.[1] ?? 0);

  it("have the hits, values and gaps of their documents", async () => {
    const samples = fc.sample(fc.array(fc.tuple(MEMBER, MEMBER), { minLength: 1, maxLength: 4 }), {
      seed: 7,
      numRuns: 80,
    });
    const pipeline = client.pipeline();
    for (const [at, pairs] of samples.entries())
      for (const [index, [name, value]] of pairs.entries()) {
        pipeline.hset(`h${at}`, at % 2 ? name : "caB9".charAt(index), value).rpush(`l${at}`, value);
        pipeline.sadd(`s${at}`, name).zadd(`z${at}`, index === 2 ? "-inf" : index / 10, name);
      }
    await pipeline.exec();
    const cases: readonly (readonly [SearchQuery, Partial<SearchRequest>])[] = [
      [{}, { values: true }],
      [{}, { values: true, format: "hex" }],
      [{}, { entries: true }],
      [{ text: "café" }, {}],
      [{ expression: "value = 12 or value.a = x" }, {}],
    ];
    for (const [query, options] of cases) {
      const expected = await search(query, options, "-memory");
      assert.ok(expected.hits.length > 0);
      assert.ok(options.entries || (await countCalls("hkeys")) === samples.length);
      assert.deepEqual(await search(query, options), expected);
      // A key that falls back is asked for its length again.
      for (const command of ["hlen", "llen", "scard", "zcard"])
        assert.ok((await countCalls(command)) <= samples.length + 1);
    }
  });

  it("do not include a hash with one huge field among many", async () => {
    const fields = Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`f${at}`, "x"]));
    for (const key of ["a", "b"]) await client.hset(key, { ...fields, huge: Buffer.alloc(2_000_000) });
    assert.match((await search({ text: "needle" })).gaps.join(), /truncated/);
    assert.equal(await countCalls("hscan"), 0);
  });

  it("are read as documents if their command is refused", async () => {
    for (const key of ["a", "b"]) await client.hset(key, "f", "needle");
    const { hits, gaps } = await search({ text: "needle" }, {}, "-hscan");
    assert.deepEqual([hits.length, gaps], [2, []]);
  });

  it("stay untouched if their names match", async () => {
    await client.pipeline().rpush("needle1", "x").rpush("needle2", "x").sadd("a", "x").sadd("b", "x").exec();
    assert.equal((await search({ text: "needle" })).hits.length, 2);
    assert.deepEqual([await countCalls("llen"), await countCalls("lrange")], [0, 0]);
  });
});
