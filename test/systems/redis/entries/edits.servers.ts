// @needs own:redis python @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { child } from "../../../../src/core/address";
import type { EditPlan } from "../../../../src/core/contract/edit";
import { isFailure } from "../../../../src/core/failure";
import { CutProxy } from "../../../support/cut-proxy";
import { NEVER } from "../../../support/session";
import { Editor, planned, saidBy } from "../edits/editing";
import { keyAt } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { allEntries, namesOf } from "./read-entries";

const apply = (plan: EditPlan) => plan.apply(() => {}, NEVER);

describe("edits of one entry", () => {
  let server: OwnServer;
  let client: Redis;
  let editor: Editor;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
    editor = await Editor.open({ url: server.url });
  });

  beforeEach(async () => {
    await client.flushdb();
    await client.hset("h", { a: "1", b: "2" });
    await client.rpush("l", "x", "y", "x");
    await client.sadd("s", "one");
    await client.zadd("z", 1, "low", 2, "high");
    await client.xadd("x", "1-1", "f", "v");
  });

  after(async () => {
    await editor?.close();
    client?.disconnect();
    await server?.stop();
  });

  async function entry(key: string, name: string) {
    const entries = await allEntries(editor.session, key);
    return (entries[namesOf(entries).indexOf(name)] ?? assert.fail(name)).target();
  }

  it("adds, changes and deletes a field, and keeps both kinds of time to live", async () => {
    await client.expire("h", 1_000);
    await client.call("HEXPIRE", "h", 500, "FIELDS", 1, "a");
    assert.equal((await editor.form("changeEntry", await entry("h", "a")))[0]?.fallback, "1");
    await editor.do("changeEntry", await entry("h", "a"), { value: " one " });
    await editor.do("addEntry", keyAt(0, "h"), { field: "c", value: Uint8Array.of(0xff) });
    await editor.do("deleteEntry", await entry("h", "b"));
    assert.deepEqual(await client.hgetallBuffer("h"), { a: Buffer.from(" one "), c: Buffer.of(0xff) });
    assert.ok((await client.ttl("h")) > 0);
    assert.ok(Number(await client.call("HTTL", "h", "FIELDS", 1, "a")) > 0);
  });

  it("changes one of several equal elements of a list", async () => {
    await editor.do("deleteEntry", await entry("l", "2"));
    await editor.do("changeEntry", await entry("l", "1"), { value: "" });
    await editor.do("addEntry", keyAt(0, "l"), { end: "head", value: "first" });
    await editor.do("addEntry", keyAt(0, "l"), { end: "tail", value: "last" });
    assert.deepEqual(await client.lrange("l", 0, -1), ["first", "x", "", "last"]);
  });

  it("changes members, scores and streams", async () => {
    await client.expire("s", 1_000);
    await editor.do("changeEntry", await entry("s", "one"), { value: "two" });
    assert.deepEqual([await client.smembers("s"), (await client.ttl("s")) > 0], [["two"], true]);
    await editor.do("changeEntry", await entry("z", "low"), { score: "-inf" });
    await editor.do("addEntry", keyAt(0, "z"), { value: "new", score: "１.5" });
    await editor.do("deleteEntry", await entry("z", "high"));
    assert.deepEqual(await client.zrange("z", "0", "-1", "WITHSCORES"), ["low", "-inf", "new", "1.5"]);
    await editor.do("addEntry", keyAt(0, "x"), { value: '{"kind":"paid"}' });
    await editor.do("deleteEntry", await entry("x", "1-1"));
    assert.deepEqual(
      (await client.xrange("x", "-", "+")).map(([, fields]) => fields),
      [["kind", "paid"]],
    );
  });

  it("changes a member that was found by name, although ZSCAN writes its score differently", async () => {
    for (const padding of [0, 500]) {
      await client.zadd("z", ...Array.from({ length: padding + 1 }, (_, n) => [n, `m${n}`]).flat());
      for (const score of ["1.1", "1e30", "-inf", "1234567890123456789"]) {
        await client.zadd("z", score, "needle");
        const [found] = await allEntries(editor.session, "z", { find: "needl" });
        await editor.do("changeEntry", found?.target() ?? assert.fail(), { score: "7" });
        assert.equal(await client.zscore("z", "needle"), "7");
      }
    }
  });

  it("says what is lost", async () => {
    assert.match(
      planned(await editor.plan("deleteEntry", await entry("h", "b"))),
      /field b of h\?\nDeletes one value \(1 B\): 2/,
    );
    assert.match(
      planned(await editor.plan("deleteEntry", await entry("s", "one"))),
      /last entry, so the key is deleted/,
    );
    assert.match(
      planned(await editor.plan("changeEntry", await entry("z", "low"), { score: "5" })),
      /Overwrites the score 1\./,
    );
  });

  it("refuses an entry that has changed since it was read, also after the confirmation", async () => {
    const cases = [
      ["h", "a", () => client.hset("h", "a", "other")],
      ["l", "0", () => client.lpop("l")],
      ["z", "low", () => client.zincrby("z", 1, "low")],
      ["s", "one", () => client.multi().del("s").set("s", "text").exec()],
      ["x", "1-1", () => client.xdel("x", "1-1")],
    ] as const;
    for (const [key, name, interfere] of cases) {
      const target = await entry(key, name);
      const plan = await editor.plan("deleteEntry", target);
      await interfere();
      const before = await client.dumpBuffer(key);
      assert.match(await saidBy(apply(plan)), /^changed/, key);
      assert.match(await saidBy(editor.plan("changeEntry", target, { value: "new", score: "7" })), /^changed/, key);
      assert.deepEqual(await client.dumpBuffer(key), before);
    }
  });

  it("accepts changes of other entries", async () => {
    const plan = await editor.plan("changeEntry", await entry("h", "a"), { value: "mine" });
    await client.hset("h", "b", "theirs");
    await apply(plan);
    assert.deepEqual(await client.hgetall("h"), { a: "mine", b: "theirs" });
  });

  it("never overwrites or creates a key by adding", async () => {
    assert.match(await saidBy(editor.plan("addEntry", keyAt(0, "h"), { field: "a", value: "9" })), /already exists/);
    const late = await editor.plan("addEntry", keyAt(0, "h"), { field: "c", value: "mine" });
    await client.hset("h", "c", "theirs");
    assert.match(await saidBy(apply(late)), /already exists/);
    assert.equal(await client.hget("h", "c"), "theirs");
    for (const key of ["h", "l", "s", "z", "x"]) {
      const plan = await editor.plan("addEntry", keyAt(0, key), {
        field: "d",
        value: '{"a":"b"}',
        score: "1",
        end: "tail",
      });
      await client.del(key);
      assert.match(await saidBy(apply(plan)), /no longer exists/, key);
    }
    assert.equal(await client.dbsize(), 0);
  });

  it("refuses scores that would be stored as another number", async () => {
    for (const score of ["9007199254740993", "1,5", "NaN", "", "0x10", "1e999"])
      assert.match(await saidBy(editor.plan("changeEntry", await entry("z", "low"), { score })), /^invalid/, score);
  });

  it("saves the document of a field exactly, unless the field has changed", async () => {
    const field = child(keyAt(0, "h"), "a");
    const { bytes, writable } = await editor.load(field);
    assert.ok(writable);
    await apply(await editor.save(field, '{"total":1.50}', bytes));
    assert.deepEqual(await client.hgetall("h"), { a: '{"total":1.50}', b: "2" });
    assert.match(await saidBy(editor.save(field, "again", bytes)), /has changed since it was read/);
  });

  it("changes nothing in an observing profile, or for a user who lacks one of the commands", async () => {
    await client.acl("SETUSER", "limited", "on", ">pw", "~*", "+@all", "-lrem");
    const observer = await Editor.open({ url: server.url }, "observe");
    const limited = await Editor.open({ url: server.url, user: "limited" }, "edit", { password: "pw" });
    try {
      assert.match(await saidBy(observer.do("deleteEntry", await entry("l", "0"))), /^forbidden/);
      assert.match(await saidBy(limited.do("deleteEntry", await entry("l", "0"))), /^denied/);
      assert.deepEqual(await client.lrange("l", 0, -1), ["x", "y", "x"]);
    } finally {
      await Promise.all([observer.close(), limited.close()]);
    }
  });

  it("appends at most once when the connection is cut, and says if it is unsure", async () => {
    const proxy = await new CutProxy(server.port).start();
    try {
      await proxy.atEachStep(
        async (arm) => {
          await client.ltrim("l", 0, 2);
          const proxied = await Editor.open({ url: `redis://127.0.0.1:${proxy.port}` });
          const plan = await proxied.plan("addEntry", keyAt(0, "l"), { end: "tail", value: "once" });
          arm();
          const result = await apply(plan).catch((error: unknown) => error);
          await proxied.close();
          const added = (await client.llen("l")) - 3;
          assert.ok(isFailure(result) ? added <= Number(result.unconfirmed ?? 0) : added === 1, `${added} ${result}`);
        },
        { staysDown: false },
      );
    } finally {
      await proxy.stop();
    }
  });
});
