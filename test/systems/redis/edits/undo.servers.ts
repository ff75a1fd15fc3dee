// @needs own:redis python @gate

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import type { Address } from "../../../../src/core/address";
import type { Answers, AppliedEdit, EditPlan } from "../../../../src/core/contract/edit";
import { isRoutine } from "../../../../src/core/edits/edit-plan";
import { CutProxy } from "../../../support/cut-proxy";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { Tunnel } from "../../../support/tunnel";
import { applyUndoOf, applyWithCopy, planUndoOf } from "../../../support/undo";
import { allEntries, namesOf } from "../entries/read-entries";
import { joinCluster } from "../join-cluster";
import { database, keyAt, ROOT } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { Editor, planned, saidBy, told } from "./editing";

const HOUR = 3_600_000;
const series = (prefix: string, length: number) => Array.from({ length }, (_, n) => `${prefix}${n}`);

describe("the undo of Redis edits", () => {
  let server: OwnServer;
  let tunnel: Tunnel;
  let client: Redis;
  let editor: Editor;

  before(async () => {
    server = await ownServer(["--enable-debug-command", "yes"], "valkey", await valkeyProgram());
    tunnel = await new Tunnel(server.port).start();
    client = writer(server);
    editor = await Editor.open({ url: `redis://127.0.0.1:${tunnel.port}` });
  });

  beforeEach(async () => {
    tunnel.onRequest = () => {};
    await client.flushall();
  });

  after(async () => {
    await editor?.close();
    client?.disconnect();
    await tunnel?.stop();
    await server?.stop();
  });

  const cli = (...command: string[]) =>
    execFileSync("redis-cli", ["-p", `${server.port}`, "--raw", ...command], { encoding: "latin1" }).slice(0, -1);
  /** The server's own digest of all values, without their expiries. */
  const digest = () => cli("DEBUG", "DIGEST");
  const apply = (plan: EditPlan, by = editor) => applyWithCopy(by.edits, ROOT, plan);
  const edit = async (id: string, targets: Address | readonly Address[], answers: Answers = {}, by = editor) =>
    apply(await by.plan(id, targets, answers), by);
  const keys = (...names: string[]) => names.map((name) => keyAt(0, name));
  const assertNear = (actual: unknown, expected: unknown) =>
    assert.ok(Math.abs(Number(actual) - Number(expected)) < 5_000, `${actual} is not about ${expected}`);
  const refusal = (outcome: AppliedEdit) => saidBy(applyUndoOf(outcome));

  /** Lets another client write just before the product's first such command. */
  function beforeFirst(command: string, write: () => Promise<unknown>): void {
    tunnel.onRequest = (request) => {
      if (!request.includes(`\r\n${command}\r\n`)) return undefined;
      tunnel.onRequest = () => {};
      return write();
    };
  }

  async function entries(key: string, ...names: string[]): Promise<Address[]> {
    const all = await allEntries(editor.session, key);
    return names.map((name) => (all[namesOf(all).indexOf(name)] ?? assert.fail(name)).target());
  }

  async function save(key: string, content: string): Promise<AppliedEdit> {
    return apply(await editor.save(keyAt(0, key), content, (await editor.load(keyAt(0, key))).bytes));
  }

  describe("after a deletion of keys", () => {
    it("brings back bytes, types, expiries, the TTLs of fields and a stream's groups", async () => {
      const binary = Buffer.of(0xff, 0, 0x0a);
      await client.set(binary, binary, "PX", HOUR);
      await client.set("long", Buffer.alloc(700_000, 0xfe));
      await client.hset("h", { a: "1", code: binary });
      await client.call("HPEXPIRE", "h", 2 * HOUR, "FIELDS", 1, "code");
      await client.rpush("l", ...series("e", 3_000));
      await client.sadd("s", ...series("m", 3_000));
      await client.zadd("z", "0.30000000000000004", "a", "-inf", "b");
      await client.xadd("x", "1-1", "f", "v");
      await client.xadd("x", "2-1", "f", "w");
      await client.xgroup("CREATE", "x", "mail", "0");
      await client.xreadgroup("GROUP", "mail", "worker", "COUNT", 1, "STREAMS", "x", ">");
      await client.multi().select(3).set("other", "3").select(0).exec();
      const read = () => [digest(), cli("XINFO", "GROUPS", "x"), cli("XPENDING", "x", "mail")];
      const [before, expiry] = [read(), await client.pexpiretime(binary)];
      const fieldExpiry = cli("HPEXPIRETIME", "h", "FIELDS", "1", "code");
      const outcome = await edit("delete", [
        keyAt(0, binary),
        ...keys("long", "h", "l", "s", "z", "x"),
        keyAt(3, "other"),
      ]);
      assert.equal(cli("INFO", "keyspace").includes("db"), false);
      assert.equal(told(await applyUndoOf(outcome)), "Brought back 8 keys.");
      assert.deepEqual(read(), before);
      assertNear(await client.pexpiretime(binary), expiry);
      assertNear(cli("HPEXPIRETIME", "h", "FIELDS", "1", "code"), fieldExpiry);
      assert.equal(await client.pttl("l"), -1);
    });

    it("asks in one sentence, with what, how many and where", async () => {
      await client.mset(series("k", 31).flatMap((key) => [key, "v"]));
      assert.equal(planned(await editor.plan("delete", keyAt(0, "k0"))), "Delete k0 (string, 1 B) from db0?");
      assert.match(
        planned(await editor.plan("delete", keys(...series("k", 31)))),
        /^Delete 31 keys from db0\?\nKeys to delete: k0, k1, k2, k3, k4 and 26 more$/,
      );
    });

    it("overwrites nothing, revives no expired key, says so, and repeats nothing at a second attempt", async () => {
      await client.mset(series("k", 1_200).flatMap((key) => [key, "old"]));
      // Its short life begins only when it is saved.
      await client.set("short", "old");
      const plan = await editor.plan("deletePattern", database(0), { pattern: "*" });
      beforeFirst("TYPE", () => client.pexpire("short", 3_000));
      const outcome = await apply(plan);
      const deletedAt = Date.now();
      await client.set("k1", "theirs");
      await eventually("the expiry", () => Date.now() > deletedAt + 3_000);
      const undo = await planUndoOf(outcome);
      assert.match(
        planned(undo),
        /^Bring back 1,199 of 1,20\d keys in db0\?\nLeft alone, because the name is in use: k1\./,
      );
      await client.set("k2", "late");
      assert.match(
        told(await undo.apply(() => {}, NEVER)),
        /^Brought back 1,198 of .*k1\..*1 existing key was skipped/s,
      );
      assert.deepEqual(await client.mget("k0", "k1", "k2", "short"), ["old", "theirs", "late", null]);
      await client.del("k0", "k1");
      await applyUndoOf(outcome);
      assert.deepEqual(await client.mget("k0", "k1", "short"), [null, "old", null]);
    });

    for (const moment of ["WATCH", "MULTI"])
      it(`leaves a key alone that changes before ${moment}, and offers to delete it without Undo`, async () => {
        await client.mset("a", "1", "b", "1", "c", "1");
        const plan = await editor.plan("delete", keys("a", "b", "c"));
        beforeFirst(moment, () => client.set("b", "2"));
        const outcome = await apply(plan);
        assert.match(told(outcome), /^2 of 3 keys were deleted\.\nNot changed: b\. .* has changed since it was saved/);
        assert.deepEqual(await client.mget("a", "b", "c"), [null, "2", null]);
        const rest = outcome.rest ?? assert.fail("no rest");
        assert.match(planned(rest), /^Delete b\?\nThis cannot be undone\. Another client/);
        await apply(rest);
        await applyUndoOf(outcome);
        assert.deepEqual(await client.mget("a", "b", "c"), ["1", null, "1"]);
      });

    for (const moment of ["PTTL", "MULTI"])
      it(`leaves a single key alone that changes before ${moment}`, async () => {
        await client.hset("h", "f", "old");
        const plan = await editor.plan("delete", keys("h"));
        beforeFirst(moment, () => client.hset("h", "f", "new"));
        assert.match(told(await apply(plan)), /^Not changed: h\. .* has changed since it was saved/);
        assert.equal(await client.hget("h", "f"), "new");
      });

    it("leaves a single stream alone whose group has read on since the copy, which WATCH misses", async () => {
      await client.xadd("x", "1-1", "f", "v");
      await client.xgroup("CREATE", "x", "mail", "0");
      const plan = await editor.plan("delete", keys("x"));
      beforeFirst("PTTL", () => client.xreadgroup("GROUP", "mail", "worker", "STREAMS", "x", ">"));
      assert.match(told(await apply(plan)), /^Not changed: x\./);
    });

    it("spares a hash in which a field's time to live was renewed since the copy, and only that one", async () => {
      for (const key of ["a", "b"]) await client.call("HSETEX", key, "PX", HOUR, "FIELDS", 1, "f", "v");
      const plan = await editor.plan("delete", keys("a", "b"));
      beforeFirst("WATCH", async () => {
        await client.call("HPEXPIRE", "b", 9 * HOUR, "FIELDS", 1, "f");
        // The time that passes is no change.
        await sleep(1_500);
      });
      assert.match(told(await apply(plan)), /^1 of 2 keys was deleted\.\nNot changed: b\./);
      assert.deepEqual(await client.keys("*"), ["b"]);
    });

    for (const rights of ["-getrange", "-watch"])
      it(`deletes nothing for a user with ${rights}, until the user goes on without Undo`, async () => {
        await client.acl("SETUSER", "ops", "reset", "on", "nopass", "~*", "+@all", rights);
        await client.mset(series("k", 300).flatMap((key) => [key, "v"]));
        const limited = await Editor.open({ url: server.url, user: "ops" }, "edit", { password: "any-Zq7" });
        try {
          const { rest = assert.fail("no rest") } = await edit("delete", keys(...series("k", 300)), {}, limited);
          assert.equal(await client.dbsize(), 300);
          assert.match(planned(rest), /^Delete 300 keys\?\nThis cannot be undone\. .*(authorized|permission)/);
          await apply(rest, limited);
          assert.equal(await client.dbsize(), 0);
        } finally {
          await limited.close();
        }
      });

    it("warns of a lock and of jobs, but not of what only sounds like them", async () => {
      await client.set("lock:export", "token", "PX", HOUR);
      await client.rpush("mail", JSON.stringify({ class: "Mailer", args: [], jid: "1" }));
      await client.sadd("blocklist", "a");
      await client.set("clock", "1");
      const warned = planned(await planUndoOf(await edit("delete", keys("lock:export", "mail"))));
      assert.match(warned, /a lock .*: lock:export\.\n.*jobs.*: mail\./);
      assert.equal(isRoutine(await planUndoOf(await edit("delete", keys("blocklist", "clock")))), true);
    });

    it("loses nothing, wherever the connection is cut", async () => {
      const proxy = await new CutProxy(server.port).start();
      const cut = await Editor.open({ url: `redis://127.0.0.1:${proxy.port}` });
      try {
        await proxy.atEachStep(async (arm) => {
          await client.multi().flushall().set("a", "1").hset("h", "f", "v").exec();
          const before = digest();
          const plan = await cut.plan("delete", keys("a", "h"));
          arm();
          const outcome = await apply(plan, cut).catch(() => undefined);
          if (outcome && digest() !== before) {
            // The undo gets through. A negative step keeps the record that this trial was cut.
            proxy.cutAt(proxy.isCut ? -1 : Number.POSITIVE_INFINITY);
            proxy.restore();
            await applyUndoOf(outcome);
          }
          assert.equal(digest(), before);
        });
      } finally {
        await cut.close();
        await proxy.stop();
      }
    });

    it("works across the slots and nodes of a cluster", async () => {
      const nodes = await Promise.all([1, 2, 3].map(() => ownServer(["--cluster-enabled", "yes"])));
      const clients = nodes.map((node) => writer(node));
      let clustered: Editor | undefined;
      try {
        clustered = await Editor.open({ url: (await joinCluster(nodes)).url });
        for (const key of series("k", 40)) await Promise.any(clients.map((one) => one.rpush(key, key)));
        const sizes = () => Promise.all(clients.map((one) => one.dbsize()));
        const before = await sizes();
        const outcome = await edit("deletePattern", database(0), { pattern: "k*" }, clustered);
        assert.deepEqual(await sizes(), [0, 0, 0]);
        await applyUndoOf(outcome);
        assert.deepEqual(await sizes(), before);
        await applyUndoOf(
          await edit("replaceValue", keyAt(0, "k7"), { type: "string", value: Buffer.of(1) }, clustered),
        );
        assert.deepEqual(await Promise.any(clients.map((one) => one.lrange("k7", 0, -1))), ["k7"]);
      } finally {
        await clustered?.close();
        for (const one of clients) one.disconnect();
        await Promise.all(nodes.map((node) => node.stop()));
      }
    });
  });

  describe("after a whole value was replaced", () => {
    it("brings back the type and both kinds of expiry, whatever was written", async () => {
      await client.hset("k", { a: "1", b: Buffer.of(0xff) });
      await client.pexpire("k", HOUR);
      await client.call("HPEXPIRE", "k", 2 * HOUR, "FIELDS", 1, "a");
      const [before, expiry] = [digest(), await client.pexpiretime("k")];
      const readFieldExpiry = () => cli("HPEXPIRETIME", "k", "FIELDS", "1", "a");
      const fieldExpiry = readFieldExpiry();
      for (const [type, value] of [
        ["string", "李\n"],
        ["list", '["x", {"base64": "/w=="}]'],
        ["set", JSON.stringify(series("m", 600))],
        ["hash", '{"c": ""}'],
        ["zset", '[{"member": "m", "score": 1.1}, {"member": "n", "score": "inf"}]'],
      ]) {
        const outcome = await edit("setKey", database(0), {
          name: "k",
          type,
          value: Buffer.from(value ?? ""),
          ttl: "none",
        });
        assert.notEqual(digest(), before);
        assert.equal(told(await applyUndoOf(outcome)), "Undid the change to k.", type);
        assert.equal(digest(), before);
        assertNear(await client.pexpiretime("k"), expiry);
        assertNear(readFieldExpiry(), fieldExpiry);
      }
    });

    it("keeps a time to live that a program has renewed since", async () => {
      await client.set("k", "old", "PX", HOUR);
      const outcome = await save("k", "new");
      await client.pexpire("k", 5 * HOUR);
      await applyUndoOf(outcome);
      assert.equal(await client.get("k"), "old");
      assertNear(await client.pttl("k"), 5 * HOUR);
    });

    for (const moment of ["the plan", "WATCH", "MULTI"])
      it(`is refused after another client's write before ${moment}, and leaves no temporary key`, async () => {
        await client.rpush("k", "a", "b");
        const outcome = await save("k", '["a"]');
        if (moment === "the plan") await client.rpush("k", "theirs");
        else beforeFirst(moment, () => client.rpush("k", "theirs"));
        assert.match(await refusal(outcome), /not undone/);
        assert.deepEqual([await client.keys("*"), await client.lrange("k", 0, -1)], [["k"], ["a", "theirs"]]);
      });

    it("does not replace a value that has changed since it was saved, although its length is the same", async () => {
      await client.hset("k", "a", "1");
      const plan = await editor.plan("replaceValue", keyAt(0, "k"), { type: "string", value: Buffer.of(1) });
      beforeFirst("WATCH", () => client.hset("k", "a", "2"));
      assert.equal((await apply(plan)).failed[0]?.code, "changed");
      assert.equal(await client.hget("k", "a"), "2");
    });

    it("takes back a saved hash field by field, beside a counter", async () => {
      await client.hset("k", { visits: "1", a: "1", b: "1", gone: "1" });
      await client.call("HPEXPIRE", "k", HOUR, "FIELDS", 1, "gone");
      const outcome = await save("k", '{"visits": "1", "a": "2", "b": "2", "added": "2"}');
      await client.hset("k", { visits: "2", b: "theirs" });
      assert.match(told(await applyUndoOf(outcome)), /^Undid the change to 3 fields of k\.\nLeft alone.*: b\.$/);
      assert.deepEqual(await client.hgetall("k"), { visits: "2", a: "1", b: "theirs", gone: "1" });
      assertNear(cli("HPTTL", "k", "FIELDS", "1", "gone"), HOUR);
    });

    it("brings back a field with the TTL that another client gave it just before the save", async () => {
      await client.hset("k", { a: "1", gone: "1" });
      await client.call("HPEXPIRE", "k", HOUR, "FIELDS", 1, "gone");
      beforeFirst("WATCH", () => client.call("HPEXPIRE", "k", 9 * HOUR, "FIELDS", 1, "gone"));
      await applyUndoOf(await save("k", '{"a": "1"}'));
      assertNear(cli("HPTTL", "k", "FIELDS", "1", "gone"), 9 * HOUR);
    });

    it("takes back a save that has replaced all members, and keeps the key's expiry", async () => {
      await client.hset("k", Object.fromEntries(series("old", 250).map((name) => [name, "1"])));
      await client.pexpire("k", HOUR);
      const before = digest();
      await applyUndoOf(
        await save("k", JSON.stringify(Object.fromEntries(series("new", 250).map((name) => [name, "2"])))),
      );
      assert.equal(digest(), before);
      assertNear(await client.pttl("k"), HOUR);
    });
  });

  describe("after a rename over a key", () => {
    beforeEach(async () => {
      await client.set("from", "moved", "PX", HOUR);
      await client.rpush("to", "a", "b");
    });

    it("brings back both keys", async () => {
      const before = digest();
      const plan = await editor.plan("rename", keyAt(0, "from"), { name: "to" });
      assert.match(planned(plan), /^Rename from to to, and replace the existing to \(list with 2 elements\)\?$/);
      const outcome = await apply(plan);
      assert.deepEqual([await client.keys("*"), await client.get("to")], [["to"], "moved"]);
      await applyUndoOf(outcome);
      assert.equal(digest(), before);
      assertNear(await client.pttl("from"), HOUR);
      assert.equal(await client.pttl("to"), -1);
    });

    it("finishes an undo that has brought back the renamed key, but could not note that", async () => {
      const before = digest();
      const outcome = await edit("rename", keyAt(0, "from"), { name: "to" });
      // This is what an undo leaves if its process ends after its first write.
      await client.copy("to", "from");
      await applyUndoOf(outcome);
      assert.equal(digest(), before);
    });

    it("is refused while a field has another time to live than at the rename", async () => {
      const expiry = Date.now() + HOUR;
      await client.call("HSETEX", "h", "PXAT", expiry, "FIELDS", 1, "f", "v");
      const outcome = await edit("rename", keyAt(0, "h"), { name: "to" });
      await client.call("HPEXPIREAT", "to", expiry + HOUR, "FIELDS", 1, "f");
      assert.match(await refusal(outcome), /a change since the edit: to\./);
      await client.call("HPEXPIREAT", "to", expiry, "FIELDS", 1, "f");
      // The time that passes is no change.
      await sleep(1_500);
      assert.equal(told(await applyUndoOf(outcome)), "Brought back h, to.");
    });

    for (const written of ["from", "to"])
      it(`changes neither if ${written} was written since`, async () => {
        const outcome = await edit("rename", keyAt(0, "from"), { name: "to" });
        await client.set(written, "theirs");
        const before = digest();
        assert.match(await refusal(outcome), new RegExp(`not undone.*: ${written}\\.`));
        assert.equal(digest(), before);
      });
  });

  describe("after a new time to live", () => {
    it("says which keys will live longer", async () => {
      await client.multi().set("lock", "1", "EX", 6_000).set("code", "1", "EX", 7_000).set("user", "1").exec();
      const plan = await editor.plan("setTtl", keys("lock", "code", "user"), { ttl: "1d" });
      assert.match(planned(plan), /2 keys expire sooner now, and will live longer\./);
    });

    it("sets the original expiries, except where a program has set another", async () => {
      await client
        .multi()
        .set("a", "1")
        .set("b", "1", "PX", HOUR)
        .set("c", "1", "PX", 99 * HOUR)
        .set("d", "1")
        .exec();
      const expiries = await Promise.all(["b", "c"].map((key) => client.pexpiretime(key)));
      const outcome = await edit("setTtl", keys("a", "b", "c", "d"), { ttl: "1d" });
      await client
        .multi()
        .incr("a")
        .pexpire("d", 7 * HOUR)
        .exec();
      assert.match(
        told(await applyUndoOf(outcome)),
        /^Gave 3 of 4 keys the earlier time to live\.\nLeft alone.*: d\.$/,
      );
      assert.deepEqual([await client.get("a"), await client.pttl("a")], ["2", -1]);
      assertNear(await client.pexpiretime("b"), expiries[0]);
      assertNear(await client.pexpiretime("c"), expiries[1]);
      assertNear(await client.pttl("d"), 7 * HOUR);
    });

    it("brings back a key that the edit has let expire, but not one that a program has deleted", async () => {
      await client.hset("a", "f", "v");
      const short = await edit("setTtl", keyAt(0, "a"), { ttl: "1ms" });
      await eventually("the expiry", async () => (await client.exists("a")) === 0);
      await applyUndoOf(short);
      assert.deepEqual([await client.hgetall("a"), await client.pttl("a")], [{ f: "v" }, -1]);
      const long = await edit("setTtl", keyAt(0, "a"), { ttl: "1h" });
      await client.del("a");
      assert.match(await refusal(long), /has since been deleted/);
    });

    it("keeps the copy of a key that expires while the undo waits for its confirmation", async () => {
      await client.set("a", "1");
      const outcome = await edit("setTtl", keyAt(0, "a"), { ttl: "1h" });
      const undo = await planUndoOf(outcome);
      const { now } = Date;
      const anHourLater = mock.method(Date, "now", () => now() + HOUR);
      try {
        await client.del("a");
        assert.match(told(await undo.apply(() => {}, NEVER)), /^Expired in the meantime: a\. Undo the edit again/);
        await applyUndoOf(outcome);
      } finally {
        anHourLater.mock.restore();
      }
      assert.deepEqual([await client.get("a"), await client.pttl("a")], ["1", -1]);
    });

    it("names a key that a program deletes while the undo waits for its confirmation", async () => {
      await client.mset("a", "1", "b", "1");
      const undo = await planUndoOf(await edit("setTtl", keys("a", "b"), { ttl: "1h" }));
      await client.del("b");
      assert.match(told(await undo.apply(() => {}, NEVER)), /^Gave 1 of 2 keys .*\n.*has since been deleted.*: b\.$/);
    });

    it("gives no expiry to a value that a program has written after the time to live was removed", async () => {
      await client.multi().set("a", "1", "PX", HOUR).set("b", "1", "PX", HOUR).exec();
      const outcome = await edit("setTtl", keys("a", "b"), { ttl: "none" });
      await client.set("b", "theirs");
      await applyUndoOf(outcome);
      assertNear(await client.pttl("a"), HOUR);
      assert.equal(await client.pttl("b"), -1);
    });
  });

  describe("after a deletion of entries", () => {
    it("brings back fields, members and elements, also the last ones with the key's expiry", async () => {
      const names = series("", 130);
      for (const fill of [
        () => client.hset("k", Object.fromEntries(names.map((name) => [name, Buffer.of(0xff, Number(name))]))),
        () => client.sadd("k", ...names),
        () => client.zadd("k", ...names.flatMap((name) => [Number(name) / 3, name])),
        () => client.rpush("k", ...series("e", 130)),
      ])
        for (const chosen of [["7"], ["0", "1", "5", "128", "129"], names]) {
          await client.del("k");
          await fill();
          await client.pexpire("k", HOUR);
          const before = digest();
          const outcome = await edit("deleteEntry", await entries("k", ...chosen));
          assert.notEqual(digest(), before);
          await applyUndoOf(outcome);
          assert.equal(digest(), before);
          assertNear(await client.pttl("k"), HOUR);
          assert.match(await refusal(outcome), /already as it was/);
        }
    });

    it("brings back a long field with its TTL, and makes no hash of a field whose key was deleted", async () => {
      await client.hset("k", { a: Buffer.alloc(1_100_000, 0xfe), b: "1" });
      await client.call("HPEXPIRE", "k", HOUR, "FIELDS", 1, "a");
      const before = digest();
      await applyUndoOf(await edit("deleteEntry", await entries("k", "a")));
      assert.equal(digest(), before);
      assertNear(cli("HPTTL", "k", "FIELDS", "1", "a"), HOUR);
      const outcome = await edit("deleteEntry", await entries("k", "b"));
      await client.del("k");
      assert.match(await refusal(outcome), /has since been deleted/);
    });

    it("brings back a hash as it was deleted, if another client has changed it since the copy", async () => {
      await client.hset("k", { a: "1", b: "1" });
      const plan = await editor.plan("deleteEntry", await entries("k", "a"));
      beforeFirst("WATCH", async () => {
        await client
          .multi()
          .hdel("k", "b")
          .pexpire("k", 2 * HOUR)
          .exec();
        await client.call("HPEXPIRE", "k", HOUR, "FIELDS", 1, "a");
      });
      await applyUndoOf(await apply(plan));
      assert.deepEqual(await client.hgetall("k"), { a: "1" });
      assertNear(await client.pttl("k"), 2 * HOUR);
      assertNear(cli("HPTTL", "k", "FIELDS", "1", "a"), HOUR);
    });

    it("gives an emptied key the expiry that it had at the last batch", async () => {
      const members = series("m", 130);
      await client.multi().sadd("s", members).pexpire("s", HOUR).exec();
      const plan = await editor.plan("deleteEntry", await entries("s", ...members));
      beforeFirst("EXEC", async () => beforeFirst("WATCH", () => client.pexpire("s", 9 * HOUR)));
      await applyUndoOf(await apply(plan));
      assert.equal(await client.scard("s"), 130);
      assert.equal(Math.round((await client.pttl("s")) / HOUR), 9);
    });

    it("puts an element between its neighbors after the list has shifted, and not beside an equal one", async () => {
      await client.rpush("k", ...series("e", 3_000));
      const outcome = await edit("deleteEntry", await entries("k", "1500", "1501", "1510"));
      await client.lpop("k", 1_200);
      await client.lset("k", 0, "e1510");
      assert.match(told(await applyUndoOf(outcome)), /^Brought back 2 elements of k\.\nNot put back.*: e1510\.$/);
      assert.deepEqual(await client.lrange("k", 298, 303), series("e", 1_504).slice(1_498));
    });

    for (const [command, ...args] of [
      ["LSET", "0", "theirs"],
      ["LPUSH", "theirs"],
    ] as const)
      it(`keeps the order of a list that gets ${command} between the copy and the deletion`, async () => {
        await client.rpush("l", ...series("e", 6));
        const plan = await editor.plan("deleteEntry", await entries("l", ...series("", 6)));
        let before: string[] = [];
        beforeFirst("WATCH", async () => {
          await client.call(command, "l", ...args);
          before = await client.lrange("l", 0, -1);
        });
        await applyUndoOf(await apply(plan));
        assert.deepEqual(await client.lrange("l", 0, -1), before);
      });

    for (const [elements, index] of [
      [["a"], "0"],
      [["a", "b", "c"], "0"],
      [["a", "b", "c"], "1"],
      [["a", "b", "c"], "2"],
    ] as const)
      it(`keeps the order after a push at any moment of deleting element ${index} of ${elements}`, async () => {
        for (let moment = 0, isLast = false; !isLast; moment++) {
          await client
            .multi()
            .del("l")
            .rpush("l", ...elements)
            .exec();
          const plan = await editor.plan("deleteEntry", await entries("l", index));
          let requests = 0;
          tunnel.onRequest = (request) => {
            if (requests++ !== moment) return undefined;
            isLast = request.includes("\r\nEXEC\r\n");
            return client.lpush("l", "theirs");
          };
          const outcome = await apply(plan);
          tunnel.onRequest = () => {};
          await applyUndoOf(outcome);
          assert.deepEqual(await client.lrange("l", 0, -1), ["theirs", ...elements], `before request ${moment}`);
        }
      });

    it("does not take the twin of a changed element that a worker has popped", async () => {
      await client.rpush("k", "charge:17", "ping", ...series("job", 6), "noop", "ping");
      const outcome = await edit("changeEntry", await entries("k", "0"), { value: "noop" });
      await client.lpop("k");
      assert.match(await refusal(outcome), /^changed.*not undone/);
      assert.deepEqual(await client.lrange("k", 0, -1), ["ping", ...series("job", 6), "noop", "ping"]);
    });

    it("writes a stream again with its entries, later ones, and its groups as they are now", async () => {
      for (const id of ["1-0", "2-0", "3-0"]) await client.xadd("k", id, "f", id, "f", Buffer.of(0xff));
      await client.xgroup("CREATE", "k", "mail", "0");
      await client.xreadgroup("GROUP", "mail", "worker", "COUNT", 2, "STREAMS", "k", ">");
      const before = cli("XRANGE", "k", "-", "+");
      const outcome = await edit("deleteEntry", await entries("k", "1-0", "2-0"));
      await client.multi().xadd("k", "4-0", "g", "later").xack("k", "mail", "1-0").pexpire("k", HOUR).exec();
      const pending = cli("XPENDING", "k", "mail");
      assert.equal(told(await applyUndoOf(outcome)), "Brought back 2 entries of k.");
      assert.equal(cli("XRANGE", "k", "-", "+"), `${before}\n4-0\ng\nlater`);
      assert.equal(cli("XPENDING", "k", "mail"), pending);
      assertNear(await client.pttl("k"), HOUR);
    });

    for (const moment of ["the confirmation", "MULTI"])
      it(`deletes no entry of a stream that was created again with the same IDs before ${moment}`, async () => {
        const fill = (value: string) =>
          client.multi().del("k").xadd("k", "2-0", "f", value).xadd("k", "4-0", "f", value).exec();
        for (const ids of [["2-0"], ["2-0", "4-0"]]) {
          await fill("old");
          const plan = await editor.plan("deleteEntry", await entries("k", ...ids));
          if (moment === "MULTI") beforeFirst(moment, () => fill("new"));
          else await fill("new");
          const said = await plan.apply(() => {}, NEVER).then(told, (error: Error) => error.message);
          assert.match(said, /has changed since it was read|2 rows are left alone/);
          assert.equal(await client.xlen("k"), 2);
        }
      });
  });

  it("says first that an edit has no undo, and why", async () => {
    const plan = await editor.plan("publish", ROOT, { channel: "news", message: "hello" });
    assert.match(planned(plan), /\?\nThis cannot be undone\. A message is delivered at once\.\n/);
  });
});
