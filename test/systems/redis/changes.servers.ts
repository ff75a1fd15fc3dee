// @needs own:redis conda?

import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { fetchFromConda } from "../../../dev/servers/conda";
import { LIBS } from "../../../dev/servers/folders";
import { freePort } from "../../../dev/servers/process";
import type { ClusterObserverApi } from "../../../src/api";
import { listChanges, withApi } from "../../support/change-lines";
import { type OwnServer, ownServer, writer } from "./own-server";

const ROOT = "cluster://p/redis";
const BASE = `${ROOT}/0/`;
const VALUES = { allowTrace: true };
const MIB = 1024 * 1024;
const names = (length: number, prefix = "m") => Array.from({ length }, (_, at) => `${prefix}${at}`);
const pairs = (fields: readonly string[]) => fields.flatMap((field) => [field, `value of ${field}`]);
const scored = (members: readonly string[]) => members.flatMap((member) => [member.slice(1), member]);

describe("changes in Redis since a mark", () => {
  let server: OwnServer;
  let client: Redis;
  const use = (test: (api: ClusterObserverApi<string>) => Promise<void>, fields: object = {}) =>
    withApi({ system: "redis", url: server.url, ...fields }, test);

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });
  beforeEach(() => client.flushall());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  it("has the values that `decode` gave before and after, for every type", () =>
    use(async (api) => {
      const gzip = Buffer.from("H4sIAAAAAAAAA6tWykxRsjKvBQC/qvwjCAAAAA==", "base64");
      const write = (round: string) =>
        client
          .pipeline()
          .set("t:string", JSON.stringify({ round }))
          .set("t:empty", round === "a" ? "" : "full")
          .set("t:long", round.repeat(100_000))
          .set(Buffer.from("t:\xff/\x00", "latin1"), round)
          .hset("t:hash", `z${round}`, gzip, round, "1")
          .hset("t:wide", ...pairs(names(1_500)), "m0", round)
          .rpush("t:list", round, gzip)
          .lpush("t:queue", ...names(1_200, round))
          .sadd("t:set", `z${round}`, round, "")
          .zadd("t:zset", "1.5", round, "inf", `z${round}`)
          .xadd("t:stream", "*", "round", round)
          .exec();
      await write("a");
      const uris = [
        "string",
        "empty",
        "long",
        "~FF~2F~00",
        "hash",
        "wide",
        "list",
        "queue",
        "set",
        "zset",
        "stream",
      ].map((name) => `${BASE}t:${name}`);
      const decodeAll = () => Promise.all(uris.map(async (uri) => (await api.decode(uri)).value));
      const before = await decodeAll();
      await client.config("RESETSTAT");
      const { id, complete } = await api.mark(`${BASE}t:/`, VALUES);
      assert.deepEqual([complete, (await api.changes(id)).changes], [true, []]);
      await write("b");
      const { changes } = await api.changes(id);
      assert.doesNotMatch(await client.info("errorstats"), /errorstat_/);
      const after = await decodeAll();
      assert.equal(changes.length, uris.length);
      for (const [at, uri] of uris.entries()) {
        const change = changes.find((one) => one.uri === uri);
        assert.deepEqual([change?.kind, change?.before, change?.after], ["changed", before[at], after[at]], uri);
      }
    }));

  it("sees no change in another order or encoding, a renewed or huge TTL, or the same value", () =>
    use(async (api) => {
      const write = async (isSecond: boolean) => {
        const order = (list: string[]) => (isSecond ? list.toReversed() : list);
        const writes = client.pipeline().flushall();
        for (const length of [3, 900, 3_000, 40_000]) {
          const [members, filler] = [order(names(length).map((name) => name.padEnd(20, "."))), "x".repeat(100)];
          // A long member converts the encoding, which stays after it is removed.
          if (isSecond)
            writes.hset(`hash${length}`, filler, 1).sadd(`set${length}`, filler).zadd(`zset${length}`, 0, filler);
          writes.call("HSET", [`hash${length}`, ...pairs(members)]).hdel(`hash${length}`, filler);
          writes.sadd(`set${length}`, members).srem(`set${length}`, filler);
          writes.call("ZADD", [`zset${length}`, ...scored(order(names(length)))]).zrem(`zset${length}`, filler);
        }
        writes.sadd("numbers", ...(isSecond ? ["x"] : []), 10, 9, 200).srem("numbers", "x");
        writes.set("cached", "1", "EX", 3_600).set("forever", "1").pexpireat("forever", "9000000000000000000");
        assert.ok((await writes.exec())?.every(([error]) => !error));
      };
      await write(false);
      const { id } = await api.mark(ROOT, VALUES);
      await write(true);
      const result = await api.changes(id);
      assert.deepEqual([result.changes, result.complete], [[], true]);
    }));

  it("is complete for a prefix without keys, and explains one that lacks its slash", () =>
    use(async (api) => {
      const compare = async (uri: string) => api.changes((await api.mark(uri, VALUES)).id);
      const { changes, complete } = await compare(`${BASE}unused:/`);
      assert.deepEqual([changes, complete], [[], true]);
      assert.match((await compare(`${BASE}unused:`)).why ?? "", /^There is nothing at .* ends with a slash\.$/);
    }));

  it("covers a database that is first used later, a prefix with wildcards, and a key that does not exist yet", () =>
    use(async (api) => {
      await client.mset("a*[:1", "1", "ab[:1", "1", "gone", "1", "kind", "1", "ttl", "1");
      await client.expire("ttl", 3_600);
      const marks = await Promise.all([ROOT, `${BASE}a*[:/`, `${BASE}new`].map((uri) => api.mark(uri, VALUES)));
      await client.multi().mset("a*[:1", "2", "ab[:1", "2", "new", "").del("gone", "kind").persist("ttl").exec();
      await client.multi().rpush("kind", "1").select(5).set("far", "1").select(0).exec();
      const lines = await Promise.all(marks.map(async ({ id }) => listChanges(await api.changes(id), `${ROOT}/`)));
      assert.deepEqual(lines, [
        [
          "added 0/new",
          "added 5/far",
          "changed 0/a*[:1",
          "changed 0/ab[:1",
          "changed 0/kind: Its type changed from string to list.",
          "changed 0/ttl: Its time to live was removed.",
          "deleted 0/gone",
        ],
        ["changed 0/a*[:1"],
        ["added 0/new"],
      ]);
    }));

  it("compares large values by a digest, and reports those beyond the limit", () =>
    use(async (api) => {
      const big = "x".repeat(2_000);
      for (const name of ["same", "other"]) {
        await client.setrange(`${name}:string`, 3 * MIB, "x");
        await client.rpush(`${name}:list`, ...names(1_000, big));
        await client.hset(`${name}:hash`, ...pairs(names(500, big)));
      }
      for (const key of names(12, "medium:")) await client.setrange(key, MIB - 1, "x");
      await client.setrange("huge", 64 * MIB, "x");
      const { id, why } = await api.mark(`${ROOT}/0`, VALUES);
      assert.match(why ?? "", /^1 key was skipped\. Values of more than 64/);
      await client
        .multi()
        .setrange("other:string", 2 * MIB, "y")
        .lset("other:list", 999, "y")
        .exec();
      await client.multi().hset("other:hash", `${big}7`, "y").setrange("huge", 0, "y").exec();
      const result = await api.changes(id);
      assert.deepEqual(listChanges(result, `${BASE}other:`), ["changed hash", "changed list", "changed string"]);
      assert.deepEqual([result.coverage.read, result.changes.every((one) => one.valueOmitted)], [19, true]);
    }));

  it("shows the new entries of a long stream, and notices deleted old ones", () =>
    use(async (api) => {
      const writes = client.pipeline();
      for (let n = 1; n <= 2_500; n++) writes.xadd("grown", `${n}-0`, "n", n).xadd("cut", `${n}-0`, "n", n);
      await writes.exec();
      const { id } = await api.mark(ROOT, VALUES);
      await client.multi().xadd("grown", "9000-0", "n", "new").xdel("cut", "7-0").exec();
      const result = await api.changes(id);
      assert.deepEqual(listChanges(result, BASE), ["changed cut: Older entries were deleted.", "changed grown"]);
      const { before, after } = result.changes.find(({ uri }) => uri.endsWith("grown")) ?? assert.fail();
      assert.deepEqual(
        [before, after].map((entries) => (entries as unknown[]).at(-1)),
        [
          { id: "2500-0", fields: { n: "2500" } },
          { id: "9000-0", fields: { n: "new" } },
        ],
      );
    }));

  it("uses no key without `allowTrace`, and compares names, expiry and exact sizes", () =>
    use(async (api) => {
      // Under LFU with a factor of 0, each use raises a key's counter, which needs no waiting.
      await client.config("SET", "maxmemory-policy", "allkeys-lfu", "lfu-log-factor", "0", "lfu-decay-time", "0");
      await client.multi().set("same", "1").set("grows", "1").rpush("list", "1").sadd("set", names(1_025)).exec();
      const uses = () => Promise.all(["same", "list", "set"].map((key) => client.object("FREQ", key)));
      const before = await uses();
      const { id, why } = await api.mark(ROOT);
      assert.match(why ?? "", /resets their idle time.*allowTrace.*only estimates the sizes/s);
      assert.deepEqual(await uses(), before);
      // These reads finish the rehashing of the set.
      await Promise.all(names(2_000).map((member) => client.sismember("set", member)));
      await client.multi().set("grows", "x".repeat(500)).set("new", "1").expire("list", 3_600).exec();
      const lines = listChanges(await api.changes(id), BASE).map((line) => line.replace(/( from|;) .*/, ""));
      assert.deepEqual(lines, ["added new", "changed grows: Its size changed", "changed list: A time to live was set"]);
      await api.mark(ROOT, VALUES);
      assert.notEqual((await uses())[0], before[0]);
    }));

  it("reports as a gap what a user may no longer read, never as deleted", async () => {
    const allow = (...rules: string[]) => client.acl("SETUSER", "dev", "reset", "on", "nopass", "+@all", ...rules);
    await client.multi().mset("a:1", "1", "b:1", "1").hset("a:h", "f", "1").select(3).set("a:3", "1").select(0).exec();
    await allow("~*");
    await use(
      async (api) => {
        const { id } = await api.mark(ROOT, VALUES);
        await client.set("a:1", "2");
        for (const [rules, why, lines] of [
          [["~a:*"], /1 key was skipped\. Your user is not authorized to access them/, ["changed a:1"]],
          [["~*", "-hscan"], /not authorized to run HSCAN/, ["changed a:1"]],
          [["~*", "-pttl"], /not authorized to run PTTL/, ["changed a:1"]],
          [["~*", "-info"], /Other databases may hold keys/, ["changed a:1"]],
          [["~*", "-type"], /not authorized to run TYPE/, []],
          [["~*", "-scan"], /refuses SCAN/, []],
        ] as const) {
          await allow(...rules);
          const result = await api.changes(id);
          assert.deepEqual(listChanges(result, BASE), lines, `${rules}`);
          assert.match(result.why ?? "", why);
        }
        await allow("~*", "-memory", "-strlen", "-mget");
        await client.hset("a:h", "f", "2");
        assert.deepEqual(listChanges(await api.changes(id), BASE), ["changed a:1", "changed a:h"]);
      },
      { user: "dev" },
    );
  });

  it("reads a key again that is deleted or replaced between two commands", async () => {
    await client.multi().mset("deleted", "1", "replaced", "1").hset("hash", "f", "1").exec();
    let interfere: (() => Promise<unknown>) | undefined;
    const proxy = createServer((socket) => {
      const upstream = connect(server.port, "127.0.0.1").on("error", () => {});
      upstream.pipe(socket.on("error", () => {}).on("close", () => upstream.destroy()));
      socket.on("data", async (chunk) => {
        socket.pause();
        if (chunk.includes("GETRANGE")) {
          await interfere?.();
          interfere = undefined;
        }
        upstream.write(chunk);
        socket.resume();
      });
    });
    const port = await freePort();
    await new Promise<void>((resolve) => proxy.listen(port, "127.0.0.1", resolve));
    await withApi({ system: "redis", url: `redis://127.0.0.1:${port}` }, async (api) => {
      const { id } = await api.mark(ROOT, VALUES);
      interfere = () => client.multi().del("deleted", "replaced").sadd("replaced", "1").set("hash", "1").exec();
      const result = await api.changes(id);
      assert.deepEqual(listChanges(result, BASE), [
        "changed hash: Its type changed from hash to string.",
        "changed replaced: Its type changed from string to set.",
        "deleted deleted",
      ]);
      assert.equal(result.complete, true);
    }).finally(() => proxy.close());
  });

  it("lists each key once, over several pages", () =>
    use(async (api) => {
      const keys = names(9_000, "键:");
      await client.mset(pairs(keys));
      const { id, coverage } = await api.mark(ROOT, VALUES);
      await client.mset(keys.slice(0, 3).flatMap((key) => [key, "other"]));
      const lines = listChanges(await api.changes(id), BASE);
      assert.deepEqual([coverage.read, lines], [keys.length, ["changed 键:0", "changed 键:1", "changed 键:2"]]);
    }));

  it("needs no `allowTrace` on Redis 8.8, and sees the TTLs of fields", async () => {
    const folder = await fetchFromConda(LIBS, { name: "redis-server", version: "8.8" });
    const recent = await ownServer(
      ["--maxmemory-policy", "allkeys-lfu", "--lfu-decay-time", "0"],
      "redis-8",
      join(folder, "bin", "redis-server"),
    );
    const own = writer(recent);
    try {
      await own
        .multi()
        .hset("small", "f", "1", "g", "1")
        .hset("wide", ...pairs(names(1_500)))
        .set("s", "1")
        .exec();
      await own.call("HEXPIRE", "small", 3_600, "FIELDS", 1, "g");
      await own.call("VADD", "vectors", "VALUES", 2, 1, 1, "item");
      await withApi({ system: "redis", url: recent.url }, async (api) => {
        const uses = await own.object("FREQ", "s");
        const { id, why } = await api.mark(ROOT);
        assert.equal(why, "1 key was skipped. Values of the module type vectorset cannot be read.");
        await own.call("HEXPIRE", "small", 3_600, "FIELDS", 1, "g");
        assert.deepEqual([(await api.changes(id)).changes, await own.object("FREQ", "s")], [[], uses]);
        await own.call("HPERSIST", "small", "FIELDS", 1, "g");
        await own.call("HEXPIRE", "wide", 3_600, "FIELDS", 1, "m7");
        assert.deepEqual(listChanges(await api.changes(id), BASE), [
          "changed small: The time to live of a field was set or removed.",
          "changed wide: The time to live of a field was set or removed.",
        ]);
        // This server has HSCAN … NOVALUES, with which a search reads a long field by itself.
        await own.hset("wide", "long", `${"x".repeat(2 * MIB)}needle`);
        const { hits, coverage } = await api.search(`${BASE}wide`, { text: "needle", entries: true });
        assert.deepEqual([hits.map(({ entry }) => entry?.field), coverage.read, coverage.gaps], [["long"], 1_501, []]);
      });
    } finally {
      own.disconnect();
      await recent.stop();
    }
  });
});
