// @needs own:redis @core

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { eventually } from "../../../support/eventually";
import { FollowedLevels } from "../../../support/followed-levels";
import { facts, NEVER, say } from "../../../support/session";
import { allRows, below, database, ROOT, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { callsDuring, cli, PATIENT } from "../replicas/replicated";

describe("a tree that follows Redis", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer(["--save", ""]);
    client = writer(server);
  });

  beforeEach(async () => {
    await client.flushall();
    await client.mset("a:1", "x", "a:2", "x");
  });

  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const LEVELS = [database(0), below(0, "a:")];
  const follow = (use: (tree: FollowedLevels) => Promise<void>) =>
    withSession({ url: server.url }, PATIENT, async (session) => {
      const tree = new FollowedLevels(session, LEVELS);
      await tree.shows(["a: 2 keys"], ["1", "2"]);
      await use(tree);
    });
  const callsOf = async (work: () => Promise<unknown>) => (await callsDuring([server], work))[0] ?? {};
  const fill = (keys: number) => client.mset(Array.from({ length: keys }, (_, at) => [`b:${at}`, "x"]).flat());

  it("shows renamed, added, expired and flushed keys, with one scan for all levels", () =>
    follow(async (tree) => {
      await client.rename("a:1", "a:3");
      assert.equal((await callsOf(() => tree.shows(["a: 2 keys"], ["2", "3"]))).scan, 1);
      await client.multi().set("b:1", "x").pexpire("a:2", 1).exec();
      await tree.shows(["a: 1 key", "b: 1 key"], ["3"]);
      await client.flushdb();
      await tree.shows([], []);
    }));

  it("sees a write after which a save has reset the counter", async () => {
    await client.save();
    await follow(async (tree) => {
      await client.rename("a:1", "a:3");
      await client.save();
      await tree.shows(["a: 2 keys"], ["2", "3"]);
    });
  });

  it("shows a new size and the time of expiry", () =>
    follow(async (tree) => {
      const expiresAt = Date.now() + 50.5 * 3_600_000;
      await client.multi().set("a:1", "x".repeat(300)).pexpireat("a:1", expiresAt).exec();
      await tree.round();
      const [first, second] = tree.pages[1]?.nodes ?? [];
      assert.deepEqual(
        first?.detail?.map((part) => say(part)),
        ["TTL 2 d 2 h", `${await client.memory("USAGE", "a:1")} B`],
      );
      assert.match(say(second?.detail?.[0]), /^\d+ B$/);
      assert.equal(say(second?.moreDetail?.[0]), "no TTL");
    }));

  it("asks an idle server only for INFO, and resets no idle time on a busy one", async () => {
    await client.restore("a:1", 0, await client.dumpBuffer("a:1"), "REPLACE", "IDLETIME", 90_000);
    await client.config("RESETSTAT");
    await follow(async (tree) => {
      assert.deepEqual(await callsOf(() => tree.round()), { info: 1 });
      assert.match(await client.info("stats"), /keyspace_hits:0\s+keyspace_misses:0/);
      await client.set("a:2", "y");
      await tree.round();
      // TYPE and PTTL for each of the two rows
      assert.match(await client.info("stats"), /keyspace_hits:4\s+keyspace_misses:0/);
      assert.ok(Number(await client.object("IDLETIME", "a:1")) >= 89_000);
    });
  });

  it("follows the list of databases", () =>
    withSession({ url: server.url }, PATIENT, async (session) => {
      const tree = new FollowedLevels(session, [ROOT]);
      await tree.shows(["db0 2 keys"]);
      await client.move("a:1", 3);
      await tree.shows(["db0 1 key", "db3 1 key"]);
    }));

  const LIMITED = { ...PATIENT, settings: { scanLimit: 1_000 } };

  it("keeps the names of a database above the limit, and says when they may be outdated", () =>
    withSession({ url: server.url }, LIMITED, async (session) => {
      await fill(5_000);
      await allRows(session, database(0));
      const tree = new FollowedLevels(session, LEVELS);
      await tree.shows(["a: 2 keys", "b: 5,000 keys"], ["1", "2"]);
      await tree.round();
      await client.del("a:1");
      assert.equal((await callsOf(() => tree.round())).scan, undefined);
      assert.deepEqual([tree.rows(0), tree.rows(1)], [["a: ~2 keys", "b: ~5,000 keys"], ["2"]]);
      assert.ok(tree.pages.every(({ listedAt }) => listedAt));
      assert.deepEqual(tree.pages[1]?.parent, tree.pages[0]?.nodes[0]);
      assert.match(facts(await session.describe(below(0, "a:"), NEVER)).Estimate ?? "", /added or deleted/);
      await allRows(session, database(0), { refresh: true });
      await tree.shows(["a: 1 key", "b: 5,000 keys"], ["2"]);
    }));

  it("leaves a paused scan where it is, until the database is small", () =>
    withSession({ url: server.url }, LIMITED, async (session) => {
      await fill(5_000);
      const list = () => session.children(database(0), { limit: 500, resume: true }, NEVER);
      const paused = await eventually("the pause", list, ({ coverage }) => coverage.gaps[0]?.state === "resume");
      const tree = new FollowedLevels(session, [database(0)]);
      await client.set("c", "x");
      assert.equal((await callsOf(() => tree.round())).scan, undefined);
      assert.deepEqual(tree.pages[0]?.coverage, paused.coverage);
      await client.multi().flushdb().set("c", "x").exec();
      await tree.shows(["c"]);
    }));

  it("follows a small database without INFO, and does not try that again", async () => {
    await cli(server, "ACL", "SETUSER", "default", "-info");
    try {
      await withSession({ url: server.url }, PATIENT, async (session) => {
        const tree = new FollowedLevels(session, [ROOT, ...LEVELS]);
        await tree.shows(["db0 2 keys"], ["a: 2 keys"], ["1", "2"]);
        await client.acl("LOG", "RESET");
        await client.rename("a:1", "a:3");
        await tree.shows(["db0 2 keys"], ["a: 2 keys"], ["2", "3"]);
        assert.deepEqual(await client.acl("LOG"), []);
        await fill(5_000);
        await eventually(async () => {
          await tree.round();
          assert.deepEqual(tree.signals.slice(1), ["never", "never"]);
        });
      });
    } finally {
      await cli(server, "ACL", "SETUSER", "default", "+info");
    }
  });
});
