// @needs own:redis

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import type { SearchQuery, SearchSource } from "../../../../src/core/contract/search";
import { namespaceAt } from "../../../../src/systems/kit/names/name-address";
import { CACHE_SAMPLES, hasPage } from "../../../decoders/frameworks/cache-samples";
import { type Count, listGroups, withCount } from "../../../support/count";
import { NEVER, type SessionOptions, say, using } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { database, opened } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

describe("a search in Redis", () => {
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

  const search = (query: SearchQuery, options: SessionOptions = {}, user?: string) =>
    using(opened({ url: server.url, ...(user && { user }) }, options), (session) =>
      searchAll(session.search, database(0), query),
    );

  it("finds text however it is stored, without causing an error at the server", async () => {
    const binary = Buffer.concat([Buffer.of(0xc1, 0xff), Buffer.from("café")]);
    const strings = {
      binary,
      escaped: '{"a":"caf\\u00e9"}',
      gzip: gzipSync("café"),
      long: `${"x".repeat(20_000)}café`,
      stored: gzipSync(gzipSync(`${"x".repeat(1_500_000)}café`, { level: 0 }), { level: 0 }),
      upper: "CAFÉ",
    };
    await client.mset({ ...strings, empty: "", other: "thé" });
    await client.sadd("member", binary);
    const { names, why } = await search({ text: "café" });
    assert.deepEqual([names, why], [[...Object.keys(strings), "member"].sort(), ""]);
    assert.doesNotMatch(await client.info("errorstats"), /WRONGTYPE/);
  });

  it("says that it keeps only a part of a long binary match", async () => {
    await client.set("blob", Buffer.concat([Buffer.alloc(100_000, 0xc1), Buffer.from("café")]));
    const parts: unknown[] = [];
    await using(opened({ url: server.url }), ({ search: source }) => {
      const search: SearchSource["search"] = async (...args) => {
        const step = (await source?.search(...args)) ?? assert.fail();
        parts.push(...step.hits.map(({ item }) => item.isPart));
        return step;
      };
      return searchAll({ search }, database(0), { text: "café" });
    });
    assert.deepEqual(parts, [true]);
  });

  it("searches what PHP's clients have compressed, and reports a codec that it lacks", async () => {
    const samples = CACHE_SAMPLES.filter(({ flags }) => flags === undefined);
    await client.mset(Object.fromEntries(samples.map(({ name, bytes }) => [name, bytes])));
    const { names, why } = await search({ text: "abc abc" });
    assert.deepEqual(
      names,
      samples.filter(hasPage).map(({ name }) => name),
    );
    assert.match(why, /compressed with xz/);
  });

  it("finds a UUID in the names, fields and members that encode it", async () => {
    const id = "7b1f3c52-9a04-4d6e-8c11-20aa5be0f9d3";
    const guid = Buffer.from("UjwfewSabk2MESCqW+D50w==", "base64");
    const compact = id.replaceAll("-", "").toUpperCase();
    await client.mset({ bytes: guid, base64: guid.toString("base64"), wide: Buffer.from(id, "utf16le"), other: "x" });
    await client.mset(`user:${compact}`, "x", Buffer.concat([Buffer.from("user:"), guid]), "x");
    await client.hset("field", guid, "x");
    await client.sadd("member", guid);
    const values = ["base64", "bytes", "field", "member", "wide"];
    const keys = [`user:${compact}`, `user:${guid}`];
    const { names, why } = await search({ text: id });
    assert.deepEqual([names, why], [[...values, ...keys].sort(), ""]);
    assert.deepEqual((await search({ key: `user:${id}` })).names, keys);
    assert.deepEqual((await search({ expression: `key = "user:${id}"` })).names, keys);
    assert.deepEqual((await search({ expression: `value = "${id}"` })).names, ["base64", "bytes", "member", "wide"]);
    await using(opened({ url: server.url }), async (session) => {
      assert.equal((await session.suggest?.("goToKey", `user:${id}`, NEVER))?.length, 2);
      const { nodes } = await session.children(namespaceAt(database(0), "user:"), { limit: 10, filter: id }, NEVER);
      assert.equal(nodes.length, 2);
    });
  });

  it("judges fields by the whole of a large string or hash", async () => {
    await client.set("string", JSON.stringify({ a: "1", padding: "x".repeat(2_000_000), z: "2" }));
    await client.hset("hash", {
      a: 1,
      z: 2,
      ...Object.fromEntries(Array.from({ length: 2_500 }, (_, n) => [`f${n}`, n])),
    });
    assert.deepEqual((await search({ expression: 'value.a == "1" and value.z == "2"' })).names, ["hash", "string"]);
    const { names, why } = await search({ expression: 'not value.z == "2"' });
    assert.deepEqual([names, why], [[], ""]);
  });

  it("compares `value` with the members of every type of collection", async () => {
    const binary = Buffer.of(0xc1, 0xff);
    await client.rpush("list", "a", "x");
    await client.sadd("set", "a", "x");
    await client.zadd("zset", 1, "a", 2, "x", 3, '{"id":7}');
    await client.hset("hash", "a", "1", "b", "x");
    await client.hset("binary-hash", binary, "x");
    await client.xadd("stream", "1-1", "status", "x", "order", '{"id":7}');
    await client.xadd("binary-stream", "1-1", binary, "x");
    const all = (await client.keys("*")).sort();
    await client.mset("object", '{"a":"x"}', "longer", "xx");
    await client.hset("name", "x", "xx");
    for (const query of [{ expression: "value = x" }, { where: [{ field: "value", equals: "x" }] }])
      assert.deepEqual((await search(query)).names, all);
    const found = async (expression: string) => (await search({ expression })).names;
    assert.deepEqual(await found("value = 2 or value = 1-1"), []);
    assert.deepEqual(await found("value.status = x and value.fields.status = x and value.order.id = 7"), ["stream"]);
    assert.deepEqual(await found("value.id = 7"), ["zset"]);
  });

  it("finds a field that has the name of an entry's ID or score", async () => {
    await client.xadd("stream", "1-1", "id", "77");
    await client.zadd("zset", 1, '{"score":99}');
    for (const [expression, key] of Object.entries({
      "value.id = 77": "stream",
      'value.id = "1-1"': "stream",
      "value.score = 99": "zset",
      "value.score = 1": "zset",
    }))
      assert.deepEqual((await search({ expression })).names, [key], expression);
  });

  it("does not find the names that a collection's document adds", async () => {
    await client.zadd("a", 1, "ann");
    await client.xadd("b", "1-1", "order", '{"n":1}');
    await client.hset("c", Buffer.of(0xc1, 0xff), "x", "cart", '{"n":1}');
    await client.zadd("has", 1, "Member score fields value json");
    for (const text of ["member", "score", "field", "value", "json"])
      for (const query of [{ text }, { expression: `value contains ${text}` }])
        assert.deepEqual((await search(query)).names, ["has"], JSON.stringify(query));
  });

  it("finds text that is compressed and then encoded as Base64", async () => {
    await client.set("page", gzipSync("needle ".repeat(50)).toString("base64"));
    assert.deepEqual((await search({ text: "needle" })).names, ["page"]);
  });

  it("compares a string that a JSON serializer has put in quotes", async () => {
    await client.mset({ string: '"paid"', object: '{"status":"\\"paid\\""}', longer: '"unpaid"' });
    await client.hset("hash", "status", '"paid"');
    await client.rpush("list", '"paid"');
    for (const query of [{ expression: "value = paid" }, { where: [{ field: "value", equals: "paid" }] }])
      assert.deepEqual((await search(query)).names, ["hash", "list", "string"]);
    assert.deepEqual((await search({ expression: "status = paid" })).names, ["hash"]);
  });

  it("does not take other text in braces for malformed JSON", async () => {
    const texts = ["{user:1}:cart", "{{name}} left", "{0} items", "{bcrypt}$2a$10$a", "{1,2}", "[[Main Page]]"];
    for (const value of texts) await client.set(value, value);
    await client.sadd("set", ...texts);
    assert.equal((await search({ expression: "value.n = 1" })).why, "");
    await client.mset({ a: "{'n': 1}", b: "{n: 1}", c: '{oops, "n": 1}', d: "{", e: "{n=1, m={k=2}}" });
    assert.match(
      (await search({ expression: "value.n = 1" })).why,
      /^5 keys were skipped\. The value is not valid JSON/,
    );
  });

  it("reports malformed JSON, and a field that no key has", async () => {
    await client.mset({ broken: '{"n":1, broken', cut: '{"a":"b","sta', list: '["a", oops', log: "[INFO] n: 1" });
    await client.set("good", '{"n":2,"status":"new"}');
    for (const query of [{ expression: "value.n = 1" }, { where: [{ field: "status", equals: "paid" }] }]) {
      const { names, why } = await search(query);
      assert.deepEqual(
        [names, why],
        [[], "3 keys were skipped. The value is not valid JSON, so its fields are unknown."],
      );
    }
    const { filter } = await search({ expression: "stauts = paid" });
    assert.match(say(filter.explainAbsentFields?.(false)), /“stauts”\. Did you mean “value\.status”\?/);
  });

  it("reports truncated members, truncated names and values that do not fit their rule", async () => {
    await client.rpush("list", `${"x".repeat(200_000)}needle`);
    await client.mset("n".repeat(9_000), "needle", "ruled", "plain");
    const { names, why, coverage } = await search({ text: "needle" }, { rules: { ruled: "gzip" } });
    assert.deepEqual([names, coverage.gaps.map(({ amount }) => amount?.count)], [[], [1, 1, 1]]);
    assert.match(why, /Names of 8.*Long members/);
  });

  it("reports a member that is decoded only in part", async () => {
    await client.rpush("list", gzipSync(`${"text ".repeat(40)}needle`, { level: 0 }).subarray(0, 100));
    const { names, why } = await search({ text: "needle" });
    assert.deepEqual([names, why], [[], "1 key was skipped. Some binary members or fields were not decoded."]);
  });

  it("searches the keys that the user may read, and counts the others", async () => {
    await client.eval("for i=1,150 do redis.call('mset', 'a:'..i, 'v', 'shop:'..i, 'v'..i, 'z:'..i, 'v') end", 0);
    for (const [patterns, skipped] of [
      [["~shop:*"], 300],
      [["~a:*", "~shop:*"], 150],
    ] as const) {
      await client.acl("SETUSER", "shop", "reset", "on", ">secret", "+@all", ...patterns);
      const { names, coverage } = await search({ text: "v150" }, { secrets: { password: "secret" } }, "shop");
      assert.deepEqual(
        [names, coverage.gaps.map(({ amount }) => amount)],
        [["shop:150"], [{ count: skipped, unit: "keys" }]],
      );
    }
  });

  it("finds a key by the text that its row shows", async () => {
    await client.mset(Buffer.from("\xac\xed\x00\x05t\x00\x06cart:7", "latin1"), "v", Buffer.of(0x6b, 0xff), "v");
    for (const query of [{ key: "cart:7" }, { key: "k\\xff" }, { text: "k\\xff" }])
      assert.equal((await search(query)).names.length, 1, JSON.stringify(query));
  });

  it("finds a key that was written after the tree was listed, also beyond the scan limit", async () => {
    await client.eval("for i=1,4000 do redis.call('set', 'k'..i, 'v') end", 0);
    await using(opened({ url: server.url }, { settings: { scanLimit: 500 } }), async (session) => {
      await session.children(database(0), { limit: 1 }, NEVER);
      assert.equal((await searchAll(session.search, database(0), { text: "needle" })).coverage.read, 4_000);
      await client.set("new", "needle");
      const both = await Promise.all([1, 2].map(() => searchAll(session.search, database(0), { text: "needle" })));
      for (const { names, state } of both) assert.deepEqual([names, state], [["new"], "complete"]);
    });
  });

  describe("that counts", () => {
    const inRedis = (use: (count: Count) => Promise<void>) =>
      withCount([{ system: "redis", url: server.url }], (count) =>
        use((path, options) => count(path, { allowTrace: true, ...options })),
      );

    it("has each key once, whatever its type and size", async () => {
      await client.mset({ "o:1": '{"status":"paid","total":0.1}', "o:2": '{"status":"new"}', other: "text" });
      await client.set("o:large", JSON.stringify({ note: "x".repeat(2_000_000), status: "paid", total: 1 }));
      const filler = Object.fromEntries(Array.from({ length: 2_500 }, (_, index) => [`f${index}`, "1"]));
      await client.hset("o:hash", { ...filler, status: "paid", total: "0.2" });
      await inRedis(async (count) => {
        const options = { by: ["status"], measure: "total" };
        assert.deepEqual(listGroups(await count("redis/0/o:/", options)), [
          ["paid", 3, "1.3"],
          ["new", 1],
        ]);
        for (const key of ["o:1", "o:hash"])
          assert.deepEqual(
            (await count(`redis/0/${key}`, options)).groups.map(({ count }) => count),
            [1],
          );
        assert.deepEqual(listGroups(await count("redis")), [[5]]);
        assert.deepEqual(listGroups(await count("redis/0", { text: "paid" })), [[3]]);
        assert.deepEqual(listGroups(await count("redis/0", { key: "o:2", by: ["status"] })), [["new", 1]]);
      });
    });

    it("takes no different names or values for duplicates", async () => {
      for (const last of [0xfe, 0xff]) await client.set(Buffer.of(0x61, last), `${last}`);
      for (const end of ["1", "2"]) {
        await client.hset(`hash${end}`, "note", "x".repeat(1_100_000) + end);
        await client.setrange(`huge${end}`, 0, "x".repeat(17_000_000) + end);
      }
      await inRedis(async (count) => {
        const names = await count("redis/0", { by: ["key"], minCount: 2 });
        assert.deepEqual([listGroups(names), names.distinct], [[], 6]);
        const { groups, total, why } = await count("redis/0", { by: ["value"], minCount: 2 });
        assert.deepEqual([groups, total], [[], 2]);
        assert.match(why ?? "", /2 keys were skipped\. Long members or fields are truncated/);
        assert.match(why ?? "", /2 keys were skipped\. Values larger than/);
      });
    });

    it("rejects bad options, a missing key and a cancelled call", async () => {
      await client.set("a", "1");
      await inRedis(async (count) => {
        for (const options of [{ by: "a" }, { by: [" "] }, { measure: 1 }, { limit: -1 }, { expression: "a = (" }])
          await assert.rejects(count("redis/0", options as never), { code: "invalid" });
        await assert.rejects(count("redis/0/missing"), { code: "notFound" });
        const stop = new AbortController();
        const counting = count("redis/0", { signal: stop.signal });
        setImmediate(() => stop.abort());
        await assert.rejects(counting, { code: "cancelled" });
      });
    });
  });
});
