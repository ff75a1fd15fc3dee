// @needs own:mongodb python

import assert from "node:assert/strict";
import { startMongos, tellMongodb } from "../../../dev/servers/neighbours/mongodb";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { type Address, child, root } from "../../../src/core/address";
import { ServerChanged } from "../../../src/core/edits/server-changed";
import { told } from "../../support/editor";
import { NEVER, say } from "../../support/session";
import { Tunnel } from "../../support/tunnel";
import { describeMongodb, startNamedSet } from "./own-server";
import { judgeMongodbPaging } from "./paging";
import { listAll, readJson, searchAll } from "./reading";
import { apply, pymongo, shopEditors } from "./shop-editor";

describeMongodb("edits on a sharded MongoDB", () => {
  const servers: OwnNeighbour[] = [];
  const open = shopEditors();
  let port = 0;

  before(async () => {
    const config = await startNamedSet("first", "--configsvr");
    servers.push(config);
    const shard = await startNamedSet("second", "--shardsvr");
    servers.push(shard);
    const router = await startOwn({
      id: "mongodb",
      start: (place) => startMongos(place, `first/127.0.0.1:${config.port}`),
    });
    servers.push(router);
    port = router.port;
    await tellMongodb(
      port,
      "admin",
      // The config server doubles as a shard, which saves a process.
      { transitionFromDedicatedConfigServer: 1 },
      { addShard: `second/127.0.0.1:${shard.port}` },
      { enableSharding: "shop", primaryShard: "config" },
      { shardCollection: "shop.items", key: { tenant: 1 } },
      { split: "shop.items", middle: { tenant: "b" } },
      { moveChunk: "shop.items", find: { tenant: "b" }, to: "second" },
    );
  });

  after(async () => {
    for (const server of servers.reverse()) await server.stop();
  });

  const add = (_id: number, tenant: string) =>
    tellMongodb(port, "shop", { insert: "items", documents: [{ _id, tenant }] });
  const stored = (id: number) => pymongo(port, `list(db.items.find({"_id": ${id}}, {"_id": 0}).sort("tenant"))`);

  it("applies a plan at another router of its cluster, but not at a shard", async () => {
    const [config = assert.fail(), shard = assert.fail()] = servers;
    const second = await startOwn({
      id: "mongodb",
      start: (place) => startMongos(place, `first/127.0.0.1:${config.port}`),
    });
    const tunnel = await new Tunnel(port).start();
    try {
      const editor = await open(tunnel.port, "directConnection=true");
      const [misled, own] = [await editor.insert("routed", "{}"), await editor.insert("routed", "{}")];
      assert.ok(own.server);
      tunnel.target = shard.port;
      await assert.rejects(apply(misled), ServerChanged);
      tunnel.target = second.port;
      assert.equal((await apply(own)).done.length, 1);
    } finally {
      await Promise.all([tunnel.stop(), second.stop()]);
    }
  });

  it("refuses an _id that two shards have, also if the second appears after the plan", async () => {
    const editor = await open(port);
    await add(1, "a");
    const early = await editor.delete("items", 1);
    await add(1, "b");
    await assert.rejects(editor.delete("items", 1), /Several documents/);
    await assert.rejects(editor.save("items", 1, 'tenant: "a", n: 1'), /Several documents/);
    assert.match(told(await apply(early)).join(), /^Not deleted: 1. Several documents/);
    assert.deepEqual(await stored(1), [{ tenant: "a" }, { tenant: "b" }]);
  });

  it("refuses a shared _id whose documents do not fit into one response", async () => {
    await pymongo(
      port,
      'db.items.insert_many([{"_id": 5, "tenant": t, "s": "x" * 9000000} for t in "ab"]).acknowledged',
    );
    try {
      await assert.rejects((await open(port)).delete("items", 5), /Several documents/);
    } finally {
      await tellMongodb(port, "shop", { delete: "items", deletes: [{ q: { _id: 5 }, limit: 0 }] });
    }
  });

  it("lists, finds and opens each of the documents that share an _id", async () => {
    const ids = [10, 11, 12];
    for (const id of ids) for (const tenant of id === 11 ? ["a"] : ["a", "b"]) await add(id, tenant);
    const { session, edits } = await open(port);
    const items = child(root("p", "mongodb"), "shop", "items");
    const opened = (rows: readonly { address: Address }[]) =>
      Promise.all(rows.map(({ address }) => readJson(session, address)));
    const expected = await pymongo(port, 'list(db.items.find({"_id": {"$gte": 10}}).sort(["_id", "tenant"]))');
    for (const limit of [1, 2, 100])
      assert.deepEqual(await opened(await listAll(session, items, limit, "{ _id: { $gte: 10 } }")), expected);
    for (const tenant of ["a", "b"]) {
      const rows = await listAll(session, items, 10, `{ _id: { $gte: 10 }, tenant: "${tenant}" }`);
      const own = ids.filter((id) => tenant === "a" || id !== 11).map((_id) => ({ _id, tenant }));
      assert.deepEqual(await opened(rows), own);
      const hits = await searchAll(session, items, { expression: `value._id >= 10 and value.tenant = "${tenant}"` });
      assert.deepEqual(await opened(hits), own);
      const statement = `{ _id: { $gte: 10 }, tenant: "${tenant}" }.sort({ _id: 1 })`;
      assert.deepEqual(await opened(await searchAll(session, items, {}, { statement })), own);
      const newest = await searchAll(
        session,
        items,
        { expression: `_id >= 10 and tenant = ${tenant}` },
        { table: {}, limit: 1 },
      );
      assert.deepEqual(await opened(newest), own.toReversed());
    }
    const rows = await listAll(session, items, 10, "{ _id: { $in: [10, 11] } }");
    assert.deepEqual(rows.at(-1)?.address, child(items, "11"));
    const shared = rows[0]?.address ?? assert.fail();
    await assert.rejects((await open(port)).plan("deleteDocument", shared), /no unique, indexed _id/);
    await assert.rejects(async () => edits.write?.(shared, Buffer.from("{}"), Buffer.from("{}"), NEVER), /no unique/);
    const { warning, writable } = await session.read(child(items, "10"), { offset: 0, length: 1e6 }, NEVER);
    assert.deepEqual([say(warning), writable], ["Several documents have this _id. This is one of them.", undefined]);
  });

  it("gives the rows of one read in pages", async () => {
    await tellMongodb(port, "admin", { shardCollection: "paging.orders", key: { n: "hashed" } });
    await judgeMongodbPaging(`mongodb://127.0.0.1:${port}`, 6, { isSharded: true });
  });

  it("passes the read preference on to the shards, but edits at their primaries", async () => {
    const shard = servers[1]?.port ?? 0;
    await add(4, "b");
    await tellMongodb(shard, "shop", { profile: 2 });
    await apply((await open(port, "readPreference=secondaryPreferred")).save("items", 4, 'tenant: "b", n: 1'));
    await tellMongodb(shard, "shop", { profile: 0 });
    const finds = 'db.system.profile.find({"command.find": "items"})';
    const modes = await pymongo(
      shard,
      `[p["command"].get("$readPreference", {}).get("mode", "primary") for p in ${finds}]`,
    );
    assert.ok(Array.isArray(modes));
    assert.deepEqual([modes[0], modes.at(-1)], ["secondaryPreferred", "primary"]);
  });

  it("does not insert an _id that another shard has", async () => {
    await add(2, "a");
    await assert.rejects(apply((await open(port)).insert("items", '{ _id: 2, tenant: "b" }')), { code: "invalid" });
    assert.deepEqual(await stored(2), [{ tenant: "a" }]);
  });

  it("inserts, saves and deletes a unique _id, and refuses another shard key", async () => {
    const editor = await open(port);
    await apply(editor.insert("items", '{ _id: 3, tenant: "b" }'));
    await apply(editor.save("items", 3, 'tenant: "b", n: 1'));
    for (const fields of ['tenant: "a"', 'tenant: "c"', "n: 2"])
      await assert.rejects(apply(editor.save("items", 3, fields)), /shard key/);
    assert.deepEqual(await stored(3), [{ tenant: "b", n: 1 }]);
    assert.deepEqual(told(await apply(editor.delete("items", 3))), ["The document 3 was deleted."]);
    assert.deepEqual(await stored(3), []);
  });
});
