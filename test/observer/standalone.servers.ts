// @needs own:redis

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { deserialize } from "node:v8";
import type { Redis } from "ioredis";
import { REPOSITORY } from "../../dev/servers/folders";
import type { ApiGroupLag, ApiHit, ApiLock, ApiNode } from "../../src/api";
import { openObserver, type StandaloneObserver } from "../../src/standalone";
import { listGroups, withCount } from "../support/count";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const PASSWORD = "plain-node-password";

describe("the observer without the editor", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
  });

  after(async () => {
    client.disconnect();
    await server.stop();
  });

  const profilesWith = (user: string, fields: object) => [
    { name: "shop", connections: [{ system: "redis", url: `redis://${user}@127.0.0.1:${server.port}`, ...fields }] },
  ];

  it("takes the ID of a mark where other operations take an address", async () => {
    const { json, close } = openObserver({ profiles: profilesWith("default", {}) });
    try {
      const uri = "cluster://shop/redis/0/marked";
      const { id } = JSON.parse(await json("mark", uri, { allowTrace: true }));
      await client.set("marked", "new");
      assert.deepEqual(JSON.parse(await json("changes", id)).changes, [
        { uri, kind: "added", after: "new", ttlAfterMs: null },
      ]);
    } finally {
      await client.del("marked");
      await close();
    }
  });

  it("runs all ten methods from the built package in plain Node, and lets the process end", async () => {
    await client.acl("SETUSER", "reader", "on", `>${PASSWORD}`, "~*", "&*", "+@all");
    await client.set("greeting", "hello world");
    // Avro's encoding of 2^53 + 1
    await client.set("user:1", Buffer.from("8280808080808020", "hex"));
    await client.set("lock:report", "6f1c0c1e-52d4-4f0b-9d0e-3a7b1c2d4e5f", "PX", 3_600_000, "NX");
    for (const id of ["1-1", "1-2"]) await client.xadd("orders", id, "state", "new");
    await client.xgroup("CREATE", "orders", "billing", "0");
    await client.xgroup("CREATE", "orders", "mail", "$");

    // A folder without node_modules shows that the package needs nothing else.
    const folder = mkdtempSync(join(tmpdir(), "standalone-"));
    cpSync(join(REPOSITORY, "dist"), join(folder, "dist"), { recursive: true });
    const schema = { type: "record", name: "User", fields: [{ name: "id", type: "long" }] };
    writeFileSync(join(folder, "user.avsc"), JSON.stringify(schema));
    const profiles = JSON.stringify(profilesWith("reader", { password: "${env:SHOP_PASSWORD}" }));
    const { stdout, stderr } = await promisify(execFile)(
      process.execPath,
      [join(__dirname, "plain-node.cjs"), folder, profiles],
      { cwd: folder, env: { SHOP_PASSWORD: PASSWORD }, encoding: "buffer" },
    ).finally(() => rmSync(folder, { recursive: true }));
    const results = deserialize(stdout);

    assert.equal(stderr.toString(), "");
    assert.equal(results.profiles[0].connections[0].uri, "cluster://shop/redis");
    assert.deepEqual(
      results.list.nodes.map(({ uri }: ApiNode<string>) => uri),
      ["cluster://shop/redis/0/user:1"],
    );
    assert.equal(Buffer.from(results.read.bytes).toString(), "hello world");
    assert.equal(results.readPart.complete, false);
    assert.match(results.readPart.why, /^Only a part was read: .* of 11/);
    assert.deepEqual(results.decode.value, { id: 9007199254740993n });
    assert.deepEqual(results.describe[0], { label: "Expires", value: "no TTL" });
    assert.equal(results.health.state, "available");
    const lags = ({ groups }: { groups: ApiGroupLag[] }) => groups.map(({ group, lag }) => `${group} ${lag}`).sort();
    assert.deepEqual(lags(results.lag), ["0/orders/billing 2", "0/orders/mail 0"]);
    assert.deepEqual(lags(results.lagOfOne), ["0/orders/mail 0"]);
    assert.deepEqual(
      results.locks.locks.map(({ name, state }: ApiLock) => [name, state]),
      [["lock:report", "held"]],
    );
    assert.deepEqual(
      results.search.hits.map(({ uri }: ApiHit<string>) => uri),
      ["cluster://shop/redis/0/greeting"],
    );
    const id = "9007199254740993";
    assert.deepEqual(results.count.groups, [{ values: [BigInt(id)], count: 1, sum: id, min: id, max: id, mean: id }]);
    for (const name of ["list", "read", "decode", "health", "lag", "locks", "search", "count", "fields"])
      assert.deepEqual([name, results[name].complete, results[name].why], [name, true, undefined]);
    assert.match(results.decodeJson, /"value":\{"id":9007199254740993\}/);
    assert.deepEqual(JSON.parse(results.readJson), {
      bytes: { base64: btoa("hello world") },
      total: 11,
      complete: true,
    });
  });

  describe("with results that look whole but are not", () => {
    const REDIS = "cluster://shop/redis";
    let observer: StandaloneObserver;
    let data: Redis;

    before(() => {
      observer = openObserver({
        profiles: [{ name: "shop", connections: [{ system: "redis", url: server.url }] }],
        // The first call also compiles the sources of the client.
        timeoutMs: 120_000,
      });
      data = writer(server, 2);
    });

    after(async () => {
      data.disconnect();
      await observer.close();
    });

    it("says that a long member is truncated", async () => {
      await data.hset("long", "field", "y".repeat(1_100_000));
      await data.set("marker", '{ "clipped": "text of the user" }');
      for (const method of ["read", "decode"] as const) {
        const { complete, why } = await observer.api[method](`${REDIS}/2/long`);
        assert.deepEqual({ complete, why }, { complete: false, why: "Long members or fields are truncated." });
        assert.equal((await observer.api[method](`${REDIS}/2/marker`)).complete, true);
      }
    });

    it("says how many elements of a large collection it has decoded", async () => {
      await data.rpush("many", ...Array.from({ length: 3_000 }, (_, index) => index));
      assert.match((await observer.api.decode(`${REDIS}/2/many`)).why ?? "", /1 to 1,000 of 3,000/);
    });

    it("says that a named group was not found", async () => {
      const { groups, complete, why } = await observer.api.lag(REDIS, { groups: ["0/orders/typo"] });
      assert.deepEqual([groups, complete], [[], false]);
      assert.match(why ?? "", /0\/orders\/typo: No such group was found\./);
    });

    it("lists a new key at once with refresh", async () => {
      const labels = async () =>
        (await observer.api.list(`${REDIS}/2`, { refresh: true })).nodes.map(({ label }) => label);
      assert.ok(!(await labels()).includes("new"));
      await data.set("new", "1");
      assert.ok((await labels()).includes("new"));
    });

    it("rejects an unknown operation and an impossible timeout", async () => {
      await assert.rejects(observer.json("toString" as never, REDIS), { code: "invalid", message: /one of profiles/ });
      for (const timeoutMs of [0, Number.NaN, Number.POSITIVE_INFINITY])
        assert.throws(() => openObserver({ profiles: [], timeoutMs }), { code: "invalid" });
    });
  });

  describe("where reading a value resets its idle time", () => {
    const DATABASE = "cluster://shop/redis/1";
    const IDLE_SECONDS = 100_000;
    let values: Redis;
    let profiles: object[];
    const isUntouched = async () => Number(await values.object("IDLETIME", "cart")) >= IDLE_SECONDS;

    before(async () => {
      // Without CLIENT NO-TOUCH, every version of Redis leaves that trace.
      await client.acl("SETUSER", "touching", "on", "nopass", "~*", "+@all", "-client");
      profiles = profilesWith("touching", { passwordCommand: [process.execPath, "-p", "'any'"] });
      values = writer(server, 1);
    });

    beforeEach(async () => {
      await values.set("cart", "needle");
      await values.restore("cart", 0, await values.dumpBuffer("cart"), "REPLACE", "IDLETIME", IDLE_SECONDS);
    });

    after(() => values.disconnect());

    it("searches values only with allowTrace, and offers no cursor that would", async () => {
      const { api, close } = openObserver({ profiles });
      try {
        const { hits, complete, why, cursor } = await api.search(DATABASE, { text: "needle" });
        assert.deepEqual({ hits, complete, cursor }, { hits: [], complete: false, cursor: undefined });
        assert.match(why ?? "", /resets its idle time on this server\. Set “allowTrace”/);
        assert.ok(await isUntouched());

        const allowed = await api.search(DATABASE, { text: "needle", allowTrace: true });
        assert.deepEqual([allowed.hits.length, allowed.complete], [1, true]);
        assert.ok(!(await isUntouched()));
      } finally {
        await close();
      }
    });

    it("counts names without a trace, and values only with allowTrace", () =>
      withCount(
        [],
        async (_, api) => {
          assert.deepEqual(listGroups(await api.count(DATABASE, { by: ["key"], expression: 'key contains "car"' })), [
            ["cart", 1],
          ]);
          const { total, why } = await api.count(DATABASE, { by: ["value"] });
          assert.match(
            `${total} ${why}`,
            /^0 1 key was skipped\. Reading values resets .* Set “allowTrace” to count them/,
          );
          assert.ok(await isUntouched());
          assert.deepEqual(listGroups(await api.count(DATABASE, { by: ["value"], allowTrace: true })), [["needle", 1]]);
        },
        { profiles },
      ));

    it("says that the description of a key lacks its length", async () => {
      const { json, close } = openObserver({ profiles });
      const { complete, why } = JSON.parse(await json("describe", `${DATABASE}/cart`).finally(close));
      assert.equal(complete, false);
      assert.match(why, /the length is not read/);
      assert.ok(await isUntouched());
    });
  });
});
