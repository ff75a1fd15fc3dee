// @needs own:redis @gate

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { Redis } from "ioredis";
import { child, root } from "../../../../src/core/address";
import { inEnglish } from "../../../../src/core/text";
import type { RestoreOutcome } from "../../../../src/observer/edits/checkpoints/apply-restore";
import type { Checkpoint } from "../../../../src/observer/edits/checkpoints/checkpoint";
import { getPartFile } from "../../../../src/observer/edits/checkpoints/checkpoint-store";
import {
  type DoubtedServer,
  listDifferences,
  planAgain,
} from "../../../../src/observer/edits/checkpoints/plan-restore";
import { findCheckpoint } from "../../../../src/observer/edits/checkpoints/save-checkpoint";
import { namespaceAt } from "../../../../src/systems/kit/names/name-address";
import { describeOutcome } from "../../../../src/vscode/checkpoints/restore-report";
import { formatSummary } from "../../../../src/vscode/edits/outcome";
import { Checkpoints, confirmationOf, itemsOf, leaveOut, warningsOf } from "../../../support/checkpoints";
import { CutProxy } from "../../../support/cut-proxy";
import { told } from "../../../support/editor";
import { eventually } from "../../../support/eventually";
import { Tunnel } from "../../../support/tunnel";
import { monitored } from "../monitored";
import { type OwnServer, ownServer, writer } from "../own-server";
import { takeSnapshot } from "./snapshot";

const REDIS = root("p", "redis");
const DB = child(REDIS, "0");
const DAY_MS = 86_400_000;
const PASSWORD = "r3store-pw";

const range = (length: number) => Array.from({ length }, (_, at) => at);
const toKeys = (prefix: string, length: number, value = "1") =>
  Object.fromEntries(range(length).map((at) => [`${prefix}${at}`, value]));

describe("restoring Redis", () => {
  let server: OwnServer;
  let other: OwnServer;
  let client: Redis;
  let otherClient: Redis;
  let tunnel: Tunnel;
  let saves: Checkpoints;

  const toConnections = (fields: object) => [{ system: "redis", url: `redis://127.0.0.1:${tunnel.port}`, ...fields }];
  const connectAs = async (...rules: string[]) => {
    await client.acl("SETUSER", "dev", "reset", "on", `>${PASSWORD}`, "+@all", "~*", ...rules);
    saves.changeProfile({ connections: toConnections({ user: "dev", password: "${env:PASSWORD}" }) });
  };
  const readUsedMemory = async () => Number(/used_memory:(\d+)/.exec(await client.info("memory"))?.[1]);

  before(async () => {
    const start = () => ownServer(["--appendonly", "no", "--save", ""]);
    [server, other] = await Promise.all([start(), start()]);
    [client, otherClient] = [writer(server), writer(other)];
  });
  beforeEach(async () => {
    await client.config("SET", "maxmemory", "0");
    await Promise.all([client.flushall(), otherClient.flushall()]);
    tunnel = await new Tunnel(server.port).start();
    saves = new Checkpoints(toConnections({}), { PASSWORD });
  });
  afterEach(() => saves.close().finally(() => tunnel.stop()));
  after(async () => {
    for (const one of [client, otherClient]) one?.disconnect();
    await Promise.all([server?.stop(), other?.stop()]);
  });

  it("reverts values, TTLs and groups in its prefix, and can undo that", async () => {
    await client.mset("app:same", "1", "app:changed", "1", "app:deleted", "1", "app:lasting", "1");
    await client.multi().xadd("app:s", "1-0", "f", "v").xgroup("CREATE", "app:s", "g", "0").exec();
    const [original, checkpoint] = [await takeSnapshot(client), await saves.save(namespaceAt(DB, "app:"))];
    await client.multi().mset("app:changed", "2", "app:new", "2").del("app:deleted").exec();
    await client
      .multi()
      .set("outside", "2")
      .pexpire("app:lasting", 3 * DAY_MS)
      .exec();
    await client.xreadgroup("GROUP", "g", "c", "STREAMS", "app:s", ">");
    const [ran, plan] = [await takeSnapshot(client), await saves.plan(checkpoint)];
    assert.deepEqual(itemsOf(plan), [
      "add app:deleted",
      "delete app:new",
      "expire app:lasting",
      "replace app:changed",
      "replace app:s",
    ]);
    const outcome = await saves.apply(plan);
    assert.deepEqual(told(outcome), [
      "1 key was added.",
      "2 keys were replaced.",
      "1 key was deleted.",
      "The TTL of 1 key was wound back.",
    ]);
    assert.deepEqual(await takeSnapshot(client), { ...original, outside: ran.outside });
    assert.equal((await saves.undo(outcome)).state, "restored");
    assert.deepEqual(await takeSnapshot(client), ran);
  });

  it("writes only what differs, and of an aged key only its TTL", async () => {
    const members = range(5_000).map((at) => `member-${at}`);
    const pipeline = client.pipeline().sadd("set", members).hset("hash", toKeys("field-", 5_000));
    for (const at of range(1_217)) pipeline.set(`trip:${at}`, "old", "PX", 2 * DAY_MS);
    await pipeline.exec();
    const checkpoint = await saves.save(DB);
    // The same members in a table of another size have another order.
    const extra = range(20_000).map((at) => `extra-${at}`);
    const run = client.pipeline().sadd("set", extra).srem("set", extra);
    for (const at of range(1_217)) run.set(`trip:${at}`, at < 15 ? "new" : "old", "PX", DAY_MS);
    await run.exec();
    const plan = await saves.plan(checkpoint);
    assert.deepEqual(confirmationOf(plan).slice(0, -1), [
      "Replaces 15 keys (trip:*).",
      "Winds back the TTL of 1,202 keys, whose values stay.",
    ]);
    const sent = await monitored(server, async () => assert.equal((await saves.apply(plan)).state, "restored"));
    const countSent = (command: string) => sent.filter(([name]) => name === command).length;
    assert.deepEqual(["SET", "PEXPIRE", "SADD", "HSET"].map(countSent), [15, 1_202, 0, 0]);
    assert.ok((await client.pttl("trip:1216")) > DAY_MS);
  });

  it("writes a key again that expires before its TTL is wound back", async () => {
    await client.set("otp", "1", "PX", 2 * DAY_MS);
    const checkpoint = await saves.save(DB);
    await client.pexpire("otp", DAY_MS);
    tunnel.onRequest = (request) => request.includes("PEXPIRE") && client.del("otp");
    assert.deepEqual(told(await saves.restore(checkpoint)), ["1 key was added."]);
    assert.equal(await client.get("otp"), "1");
  });

  it("names deletions by database and prefix in at most eight lines, and leaves out groups", async () => {
    await client.mset("a", "1", "metrics:hits", "1");
    const checkpoint = await saves.save(REDIS);
    await client.mset({ ...toKeys("otp:", 49), a: "2", "metrics:hits": "2", "metrics:new": "1" });
    const third = writer(server, 3);
    await third.mset({ ...toKeys("trip:", 300), ...toKeys("rider:", 21) });
    const plan = await saves.plan(checkpoint, { excluded: [namespaceAt(DB, "metrics:")] });
    assert.deepEqual(confirmationOf(plan).slice(0, -1), [
      "Deletes 321 keys in redis db3 (trip:*, rider:*), 49 keys in redis db0 (otp:*).",
      "Replaces 1 key in redis db0 (a).",
      "Leaves out 2 keys in redis db0 (metrics:*).",
    ]);
    for (const { group } of listDifferences(plan)) if (group.name === "trip:*") group.isLeftOut = true;
    const again = await planAgain(saves.call, plan);
    assert.match(
      confirmationOf(again)[0] ?? "",
      /^Deletes 49 keys in redis db0 \(otp:\*\), 21 keys in redis db3 \(rider:\*\)/,
    );
    await client.set("metrics:late", "1");
    assert.equal((await saves.apply(again)).state, "restored");
    const left = await third.keys("*").finally(() => third.disconnect());
    assert.deepEqual(left.sort(), Object.keys(toKeys("trip:", 300)).sort());
    assert.deepEqual(await client.mget("a", "metrics:hits", "metrics:new", "metrics:late"), ["1", "2", "1", "1"]);
    assert.equal(await client.dbsize(), 4);
  });

  it("makes no group of an ID, and names such keys", async () => {
    const checkpoint = await saves.save(DB);
    await client.mset(range(12).flatMap(() => [`${randomUUID()}:state`, "1"]));
    assert.match(
      confirmationOf(await saves.plan(checkpoint))[0] ?? "",
      /^Deletes 12 keys in redis db0 \(([\da-f-]{36}:[^ ]+ ){3}and 9 more\)\.$/,
    );
  });

  it("evicts only if the user chooses that, and reports it in the notification", async () => {
    // Short commands keep the client's buffer small. It counts as used memory, and would shrink later.
    const fill = (prefix: string, count: number) =>
      Promise.all(range(count).map((i) => client.setrange(`${prefix}${i}`, 9_999, "v")));
    await fill("saved:", 500);
    const checkpoint = await saves.save(DB);
    await client.flushdb("SYNC");
    await fill("theirs:", 1_000);
    await client.config("SET", "maxmemory", (await readUsedMemory()) + 700_000, "maxmemory-policy", "allkeys-lru");
    const plan = await saves.plan(checkpoint, { excluded: [namespaceAt(DB, "theirs:")] });
    assert.match(confirmationOf(plan)[2] ?? "", /evicts keys of any database and prefix/);
    const keys = await client.dbsize();
    await assert.rejects(saves.apply(plan), /other data would be lost/);
    assert.deepEqual([await client.dbsize(), await client.keys("saved:*")], [keys, []]);
    assert.match(
      formatSummary(await saves.apply(plan, ["evictions"]), inEnglish),
      /The server evicted at least [\d,]+ keys/,
    );
  });

  it("undoes only the groups that it has restored", async () => {
    const options = { excluded: [namespaceAt(DB, "theirs:")] };
    await client.mset("ours:a", "saved", "live:a", "saved", "theirs:a", "saved");
    const checkpoint = await saves.save(DB);
    await client.mset("ours:a", "run", "live:a", "run", "theirs:a", "run");
    const plan = await saves.plan(checkpoint, options);
    await saves.apply(leaveOut(plan, "live:*"));
    assert.deepEqual(await client.mget("ours:a", "live:a", "theirs:a"), ["saved", "run", "saved"]);
    await client.set("live:a", "later");
    await saves.restore((await saves.listUndoCopies())[0] ?? assert.fail(), options);
    assert.deepEqual(await client.mget("ours:a", "live:a", "theirs:a"), ["run", "later", "run"]);
  });

  for (const isExcludedNow of [false, true])
    it(`leaves an excluded place out of the undo, which is ${isExcludedNow ? "still" : "no longer"} excluded`, async () => {
      const options = { excluded: [namespaceAt(DB, "app:session:"), namespaceAt(DB, "quiet:"), root("p", "other")] };
      await client.mset("app:a", "saved", "app:session:1", "saved");
      const checkpoint = await saves.save(DB);
      await client.mset("app:a", "run", "app:session:1", "run");
      const outcome = await saves.restore(checkpoint, options);
      await client.mset("app:session:1", "later", "app:session:2", "later", "quiet:1", "later");
      await saves.undo(outcome, isExcludedNow ? options : {});
      const values = await client.mget("app:a", "app:session:1", "app:session:2", "quiet:1");
      assert.deepEqual(values, ["run", "later", "later", "later"]);
    });

  it("leaves out of the undo what had no group of its own, since there were too many", async () => {
    // A prefix with digits would count as an ID.
    const keys = range(600).map((at) => `${at}:a`.replace(/\d/g, (digit) => "ghijklmnop"[Number(digit)] ?? ""));
    const checkpoint = await saves.save(DB);
    await client.mset(keys.flatMap((key) => [key, "run"]));
    const outcome = await saves.apply(leaveOut(await saves.plan(checkpoint), ""));
    const kept = await client.keys("*");
    assert.equal(kept.length, 100);
    await client.mset(kept.flatMap((key) => [key, "later"]));
    await saves.undo(outcome);
    assert.deepEqual([await client.dbsize(), new Set(await client.mget(kept))], [600, new Set(["later"])]);
  });

  describe("again after a failure", () => {
    const read = async () => [...(await client.mget("user:1", "cart:1")), await client.lindex("list", -1)];
    let checkpoint: Checkpoint;

    beforeEach(async () => {
      await connectAs("-rename");
      await client.multi().mset("user:1", "saved", "cart:1", "saved").rpush("list", "saved").exec();
      checkpoint = await saves.save(DB);
      await client.multi().mset("user:1", "run", "cart:1", "run").rpush("list", "run").exec();
    });

    async function failWithout(...groups: string[]): Promise<RestoreOutcome> {
      const outcome = await saves.apply(leaveOut(await saves.plan(checkpoint), ...groups));
      assert.equal(outcome.state, "failed");
      return outcome;
    }

    it("leaves out the same groups, until the restore is finished", async () => {
      const first = await failWithout("user:*");
      await connectAs();
      const plan = await saves.plan(checkpoint);
      assert.deepEqual(confirmationOf(plan).slice(0, -1), [
        "Replaces 1 key (list).",
        "Leaves out 1 key in redis db0 (user:*).",
      ]);
      await saves.apply(plan);
      assert.deepEqual(await read(), ["run", "saved", "saved"]);
      assert.equal(confirmationOf(await saves.plan(checkpoint))[0], "Replaces 1 key (user:1).");
      await client.set("user:1", "later");
      await saves.undo(first);
      assert.deepEqual(await read(), ["later", "run", "run"]);
    });

    it("leaves them out although the failed attempt wrote nothing, and so has no undo copy", async () => {
      assert.equal((await failWithout("user:*", "cart:*")).firstCopy, undefined);
      await connectAs();
      await saves.restore(checkpoint);
      assert.deepEqual(await read(), ["run", "run", "saved"]);
    });

    it("undoes with the first copy what only a later attempt has included", async () => {
      const first = await failWithout("user:*");
      await connectAs();
      await saves.apply(leaveOut(await saves.plan(checkpoint)));
      assert.deepEqual(await read(), ["saved", "saved", "saved"]);
      await saves.undo(first);
      assert.deepEqual(await read(), ["run", "run", "run"]);
    });
  });

  it("counts each restore beside a heartbeat by itself, and advises its own undo copy", async () => {
    const checkpoint = await saves.save(DB);
    tunnel.onRequest = (request) => request.includes("SCAN") && client.incr("heartbeat");
    let last: RestoreOutcome | undefined;
    for (const at of range(8)) {
      await client.set(`order:${at}`, "1");
      last = await saves.restore(checkpoint);
      assert.deepEqual([last.state, last.firstCopy?.id], ["overtaken", (await saves.listUndoCopies())[0]?.id]);
    }
    assert.equal((await saves.listUndoCopies()).length, 5);
    await saves.undo(last ?? assert.fail());
    assert.deepEqual(await client.keys("order:*"), ["order:7"]);
  });

  it("reverts writes during the confirmation too, says so, and has them in the undo copy", async () => {
    await client.mset("a", "old", "b", "old", "gone", "old");
    const checkpoint = await saves.save(DB);
    await client.multi().set("a", "new").del("gone").exec();
    const plan = await saves.plan(checkpoint);
    await client.mset("b", "late", "c", "late", "gone", "late");
    const outcome = await saves.apply(plan);
    assert.deepEqual(await client.mget("a", "b", "c", "gone"), ["old", "old", null, "old"]);
    assert.match(told(outcome).join(" "), /3 items were written after the plan.*Changed since the plan: b, gone, c/);
    await saves.undo(outcome);
    assert.deepEqual(await client.mget("a", "b", "c", "gone"), ["new", "late", "late", "late"]);
  });

  it("names what is written during the restore", async () => {
    await client.mset("a", "old", "b", "old");
    const checkpoint = await saves.save(DB);
    await client.set("a", "new");
    tunnel.onRequest = (request) => request.includes("\nSET\r") && client.mset("b", "late", "c", "late");
    const outcome = await saves.restore(checkpoint);
    assert.equal(outcome.state, "overtaken");
    const { severity, lines } = describeOutcome(outcome, { isUndo: false }, inEnglish);
    assert.equal(severity, "warning");
    assert.match(lines.map(inEnglish).join(" "), /Still different in p › redis\/0: 2 keys \((b, c|c, b)\)/);
  });

  it("keeps the first undo copy through all attempts, and advises it", async () => {
    await connectAs("-rename");
    await client.rpush("list", "old");
    const checkpoint = await saves.save(DB);
    await client.multi().rpush("list", "new").set("precious", "1").exec();
    const first = await saves.restore(checkpoint);
    assert.deepEqual([first.state, await client.get("precious")], ["failed", null]);
    assert.match(told(first).join(" "), /Still different.*\(list\).*To go back, restore the undo copy of/);
    for (const _ of range(6)) assert.equal((await saves.restore(checkpoint)).firstCopy?.id, first.firstCopy?.id);
    assert.equal((await saves.listUndoCopies()).length, 1);
    // Each of these attempts deletes a key, which only its own copy has.
    for (const at of range(6)) {
      await client.set(`between:${at}`, "1");
      assert.equal((await saves.restore(checkpoint)).firstCopy?.id, first.firstCopy?.id);
    }
    assert.equal((await saves.listUndoCopies()).length, 7);
    await connectAs();
    const last = await saves.restore(checkpoint);
    assert.deepEqual([last.state, last.firstCopy?.id], ["restored", first.firstCopy?.id]);
    await saves.undo(last);
    assert.deepEqual([await client.get("precious"), await client.lrange("list", 0, -1)], ["1", ["old", "new"]]);
    assert.notEqual((await saves.restore(checkpoint)).firstCopy?.id, first.firstCopy?.id);
  });

  for (const [junk, fill] of [
    ["new keys", (at: number) => client.set(`junk:${at}`, "x".repeat(5_000))],
    ["a key of the checkpoint", () => client.rpush("log", "x".repeat(5_000))],
  ] as const)
    it(`restores a server that the run has filled with ${junk}`, async () => {
      await client
        .multi()
        .mset(toKeys("key:", 3_000, "v".repeat(500)))
        .rpush("log", "start")
        .exec();
      const [original, checkpoint] = [await takeSnapshot(client), await saves.save(DB)];
      const limit = (await readUsedMemory()) + 4_000_000;
      await client.del(Object.keys(toKeys("key:", 3_000)));
      await client.config("SET", "maxmemory", limit, "maxmemory-policy", "noeviction");
      await assert.rejects(async () => {
        for (let at = 0; ; at++) await fill(at);
      }, /OOM/);
      assert.equal((await saves.restore(checkpoint)).state, "restored");
      await client.config("SET", "maxmemory", "0");
      assert.deepEqual(await takeSnapshot(client), original);
    });

  it("makes room on a full server by deleting only the keys that it replaces", async () => {
    await client.mset({
      ...toKeys("key:", 300, "v".repeat(5_000)),
      "theirs:a": "saved",
      lasting: "saved",
      log: "saved",
    });
    const checkpoint = await saves.save(DB);
    await client.del(Object.keys(toKeys("key:", 300)));
    await client
      .multi()
      .del("log")
      .set("theirs:a", "run")
      .pexpire("lasting", DAY_MS)
      .rpush("log", ...range(1_600).map(() => "x".repeat(5_000)))
      .exec();
    await client.config("SET", "maxmemory", (await readUsedMemory()) - 1_000_000, "maxmemory-policy", "noeviction");
    await saves.restore(checkpoint, { excluded: [namespaceAt(DB, "theirs:")] });
    assert.deepEqual([await client.mget("theirs:a", "lasting"), await client.strlen("log")], [["run", "saved"], 5]);
  });

  it("keeps a list that cannot be read consistently, as the plan says", async () => {
    await client.rpush("q", ...range(50_000));
    const checkpoint = await saves.save(DB);
    let turn = 0;
    const shuffle = () => client.multi().lpush("q", `head-${turn++}`).ltrim("q", 0, -2).lset("q", 9_000, turn).exec();
    tunnel.onRequest = (request) => request.includes("LRANGE") && shuffle();
    const plan = await saves.plan(checkpoint);
    assert.deepEqual(itemsOf(plan), ["keep q"]);
    assert.match(warningsOf(plan), /What cannot be read now in p › redis\/0 stays as it is/);
    assert.match(
      told(await saves.apply(plan)).join(" "),
      /^Nothing was changed. Not restored, as the plan said: 1 key/,
    );
    assert.equal(await client.lindex("q", 0), `head-${turn - 1}`);
  });

  it("deletes nothing after a gap, and replaces nothing that it could not save", async () => {
    await connectAs("-hscan", "-hkeys");
    await client.multi().hset("unread", "f", "v").set("a", "saved").exec();
    const checkpoint = await saves.save(DB);
    await client.multi().del("a").hset("a", "f", "v").set("new", "1").exec();
    const [before, plan] = [await takeSnapshot(client), await saves.plan(checkpoint)];
    assert.deepEqual(itemsOf(plan), ["keep a", "keep new"]);
    assert.match(warningsOf(plan), /deletes nothing there.*stays as it is.*1 key that may be new is kept/s);
    await saves.apply(plan);
    assert.deepEqual([await takeSnapshot(client), await saves.listUndoCopies()], [before, []]);
  });

  describe("on a server with a search module", () => {
    const MODULES = "# Modules\r\nmodule:name=search,ver=21005,api=1,filters=0,usedby=[],using=[],options=[]\r\n";
    beforeEach(() => {
      tunnel.rewrite = (response) => response.replace("$11\r\n# Modules\r\n", () => `$${MODULES.length}\r\n${MODULES}`);
    });

    async function changeDocument() {
      await client.hset("doc:1", "status", "new");
      const checkpoint = await saves.save(DB);
      await client.hset("doc:1", "status", "paid");
      return checkpoint;
    }

    it("deletes a key in the transaction that replaces it, since RENAME would leave it in the indexes", async () => {
      const checkpoint = await changeDocument();
      const sent = await monitored(server, async () =>
        assert.equal((await saves.restore(checkpoint)).state, "restored"),
      );
      const at = sent.findIndex(([name]) => name === "RENAME");
      const transaction = sent
        .slice(at - 3, at + 2)
        .filter(([name]) => name !== "PERSIST")
        .map((command) => [command[0], command.slice(1).at(-1)]);
      assert.deepEqual(transaction, [
        ["MULTI", undefined],
        ["DEL", "doc:1"],
        ["RENAME", "doc:1"],
        ["EXEC", undefined],
      ]);
      assert.equal(await client.hget("doc:1", "status"), "new");
    });

    for (const [rules, status, report] of [
      [["-rename"], "paid", /doc:1 was not changed/],
      [["-multi"], "new", /Search indexes may still list the old values/],
      [["-multi", "-rename"], "paid", /doc:1 was not changed/],
    ] as const)
      it(`loses no value with ${rules.join(" ")}`, async () => {
        await connectAs(...rules);
        assert.match(told(await saves.restore(await changeDocument())).join(" "), report);
        assert.deepEqual([await client.hget("doc:1", "status"), await client.dbsize()], [status, 1]);
      });
  });

  describe("into what may be another server", () => {
    const mapTo = ({ port }: OwnServer) =>
      saves.changeProfile({
        connections: [
          { system: "redis", url: "redis://cache.invalid", hostMap: { "cache.invalid:6379": `127.0.0.1:${port}` } },
        ],
      });

    beforeEach(() => Promise.all([client.set("a", "old"), otherClient.mset(toKeys("theirs:", 500))]));

    it("is refused after a change of hostMap", async () => {
      mapTo(server);
      const checkpoint = await saves.save(DB);
      mapTo(other);
      await assert.rejects(
        saves.plan(checkpoint, { acceptServer: async () => true }),
        /another address, route or user/,
      );
      assert.equal(await findCheckpoint(saves.call, [DB]), undefined);
      mapTo(server);
      assert.equal((await findCheckpoint(saves.call, [DB]))?.id, checkpoint.id);
    });

    it("needs a yes if another server responds at the same address", async () => {
      const checkpoint = await saves.save(DB);
      tunnel.target = other.port;
      saves.changeProfile({ connections: toConnections({ delimiter: "." }) });
      await assert.rejects(saves.plan(checkpoint), /Nothing was restored.*another identity/);
      assert.equal(await otherClient.dbsize(), 500);
      const asked: DoubtedServer[] = [];
      await saves.restore(checkpoint, { acceptServer: async (doubted) => asked.push(doubted) > 0 });
      assert.deepEqual([asked.length, await otherClient.keys("*")], [1, ["a"]]);
    });

    it("needs a yes if the server does not tell its identity", async () => {
      await connectAs("-info");
      const checkpoint = await saves.save(DB);
      await client.set("a", "new");
      let why = "";
      const acceptServer = async (doubted: DoubtedServer) => {
        why = inEnglish(doubted.why);
        return true;
      };
      await saves.restore(checkpoint, { acceptServer });
      assert.match(why, /does not tell its identity/);
      assert.equal(await client.get("a"), "old");
    });

    it("writes nothing if the undo copy would come from the other server", async () => {
      const checkpoint = await saves.save(DB);
      await client.set("a", "precious");
      const plan = await saves.plan(checkpoint);
      tunnel.target = other.port;
      saves.changeProfile({ connections: toConnections({ delimiter: "." }) });
      await assert.rejects(saves.plan(checkpoint), /another identity/);
      // The session now reads the other server, while the connection that writes would reach the right one.
      tunnel.target = server.port;
      await assert.rejects(saves.apply(plan), /Another server now responds at this address/);
      assert.deepEqual([await client.get("a"), await saves.listUndoCopies()], ["precious", []]);
    });

    it("writes nothing if only new connections lead to the other server", async () => {
      const checkpoint = await saves.save(DB);
      await client.mset(toKeys("theirs:", 500));
      const plan = await saves.plan(checkpoint);
      tunnel.target = other.port;
      assert.match(told(await saves.apply(plan)).join(" "), /Another server now responds at this address/);
      assert.deepEqual([await otherClient.dbsize(), await client.dbsize()], [500, 501]);
    });
  });

  it("refuses production, a read-only profile and another database, also after the plan", async () => {
    await client.set("a", "old");
    const checkpoint = await saves.save(DB);
    await client.set("a", "new");
    for (const [fields, message] of [
      [{ connections: toConnections({ url: `redis://127.0.0.1:${tunnel.port}/1` }) }, /another address/],
      [{ access: "observe" }, /read-only/],
      [{ production: true }, /production/],
    ] as const) {
      saves.changeProfile({ connections: toConnections({}), access: "edit", production: false });
      const plan = await saves.plan(checkpoint);
      saves.changeProfile(fields);
      await assert.rejects(saves.plan(checkpoint), message);
      await assert.rejects(saves.apply(plan), message);
    }
    await assert.rejects(saves.save(DB), /production/);
    assert.equal(await client.get("a"), "new");
  });

  it("refuses a damaged checkpoint", async () => {
    await client.set("a", "old");
    const checkpoint = await saves.save(DB);
    truncateSync(getPartFile(checkpoint.folder, 0), 120);
    await assert.rejects(saves.plan(checkpoint), /damaged/);
  });

  it("keeps no copy of the data during the confirmation, nor one that a crash has left", async () => {
    const checkpoint = await saves.save(DB);
    await saves.plan(checkpoint);
    assert.deepEqual(readdirSync(saves.folder), [checkpoint.id]);
    // No process has an ID this high.
    const leftover = join(saves.folder, `cluster-observer-copy-${crc32(hostname())}-99999999-abcdef`);
    mkdirSync(leftover);
    writeFileSync(join(leftover, "0.jsonl"), "data");
    await saves.call.store.list();
    assert.deepEqual(readdirSync(saves.folder), [checkpoint.id]);
  });

  it("changes nothing before the undo copy is saved, wherever the connection is cut", async () => {
    const proxy = await new CutProxy(server.port).start();
    saves.changeProfile({ connections: [{ system: "redis", url: `redis://127.0.0.1:${proxy.port}` }] });
    await client.set("a", "old");
    const checkpoint = await saves.save(DB);
    const trial = async (arm: () => void, step: number) => {
      await client.set("a", `step-${step}.`);
      const planAfterCut = () => {
        saves.call.observer.allowRetry();
        return saves.plan(checkpoint);
      };
      const plan = await eventually("the session is back after the last cut", planAfterCut, Boolean);
      arm();
      const outcome = await saves.apply(plan).catch(() => undefined);
      const copies = await saves.listUndoCopies();
      const isKept = copies.some(({ folder }) => readFileSync(getPartFile(folder, 0)).includes(`step-${step}.`));
      const value = await client.get("a");
      if (value === "old") assert.ok(isKept && outcome);
      else assert.deepEqual([value, outcome?.state ?? "failed"], [`step-${step}.`, "failed"]);
    };
    await proxy.atEachStep(trial).finally(() => proxy.stop());
  });
});
