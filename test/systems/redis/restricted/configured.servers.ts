// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import type { Session } from "../../../../src/core/contract/system";
import { redis } from "../../../../src/systems/redis/system";
import { line, tested, told } from "../../../connections/connection-test/tested";
import { facts, NEVER, say } from "../../../support/session";
import { allRows, below, database, details, keyAt, ROOT, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { analyze, documentOf, scanLocks } from "./views";

const secrets = { password: "limited-secret" };
const renamed = (...commands: string[]) => commands.flatMap((command) => ["--rename-command", command, ""]);

describe("a Redis user with an ACL", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    const writes = client.pipeline().set("foreign", "1");
    for (let n = 0; n < 1_200; n++) writes.set(`mine:${n}`, "1").set(`theirs:${n}`, "1");
    writes.select(3).rpush("long", ...Array.from({ length: 1_500 }, (_, n) => n));
    await writes
      .set("empty", "")
      .setrange("huge", 16 * 1024 * 1024, "x")
      .exec();
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  async function asUser(rules: string, use: (session: Session) => Promise<void>): Promise<void> {
    await client.acl("SETUSER", "limited", "reset", "on", `>${secrets.password}`, ...rules.split(" "));
    await withSession({ url: server.url, user: "limited" }, { secrets }, use);
  }

  it("sees the details of own keys after a foreign one was denied", () =>
    asUser("~mine:* +@all -@dangerous", async (session) => {
      const rows = await allRows(session, database(0));
      assert.equal(details(rows.find(({ label }) => label === "foreign")), "access denied");
      assert.match(details((await allRows(session, below(0, "mine:")))[0]), /^\d+ B · no TTL · string$/);
      const tooltip = facts(await session.describe(keyAt(0, "foreign"), NEVER));
      assert.equal(tooltip["Missing details"], "your user is not authorized to access this key");
      await assert.rejects(documentOf(session, "foreign"), { code: "denied" });
      assert.match((await scanLocks(session)).notes, /outside your user's key patterns/);
    }));

  it("gets all own keys measured, and the foreign ones counted", () =>
    asUser("~mine:* +@all -@dangerous", async (session) => {
      const { entries, warning } = await analyze(session, database(0));
      assert.deepEqual([entries.length, entries.every(({ bytes }) => bytes)], [1_200, true]);
      assert.equal(warning, "1,201 keys were skipped. Your user is not authorized to access them.");
    }));

  it("is told which databases the analysis of a connection leaves out", () =>
    asUser("~* +@all", async (session) => {
      assert.match((await analyze(session, ROOT)).warning, /^3 keys were skipped\. Only db0 was analyzed.* on db3\.$/);
      assert.equal((await analyze(session, database(3))).warning, "");
    }));

  it("passes Test Connection with read commands only", () =>
    asUser("~* -@all +@read", async () => {
      const steps = await tested(redis, { url: server.url, user: "limited" }, { secrets });
      assert.deepEqual(steps.slice(1, 3).map(line), ["Login and protocol: ok", "Permissions: ok"]);
      assert.equal(told(steps[2]).at(-1), "Commands that are denied: INFO, PING");
    }));

  it("benefits from a new permission after a refresh", () =>
    asUser("~* +@all -type", async (session) => {
      assert.doesNotMatch(details((await allRows(session, database(3)))[0]), /string/);
      await client.acl("SETUSER", "limited", "+type");
      assert.match(details((await allRows(session, database(3), { refresh: true }))[0]), /string/);
    }));

  it("tells an empty string from a missing key without TYPE", () =>
    asUser("~* +@all -type", async (session) => {
      assert.equal(await documentOf(session, "empty", 3), "");
      await assert.rejects(documentOf(session, "absent", 3), /The key absent does not exist/);
    }));

  it("pages through a list without LLEN", () =>
    asUser("~* +@all -llen", async (session) => {
      const read = (part?: string) => session.read({ ...keyAt(3, "long"), part }, { offset: 0, length: 1e6 }, NEVER);
      const first = await read();
      assert.equal(say(first.notice), "Elements 1 to 1,000 of ?");
      assert.equal(say((await read(first.next)).notice), "Elements 1,001 to 1,500 of 1,500");
    }));

  for (const command of ["STRLEN", "GETRANGE"]) {
    it(`is told the size limit of strings without ${command}`, () =>
      asUser(`~* +@all -${command}`, (session) =>
        assert.rejects(documentOf(session, "huge", 3), new RegExp(`larger than 16.* without ${command}`)),
      ));
  }
});

describe("a Redis with renamed commands", () => {
  let server: OwnServer;
  afterEach(() => server?.stop());

  it("opens without INFO and MEMORY, and reports them as absent", async () => {
    server = await ownServer(renamed("INFO", "MEMORY"));
    await redisCli(server, ["SET", "key", "value"]);
    await withSession({ url: server.url }, {}, async (session) => {
      assert.equal(await documentOf(session, "key"), "value");
      assert.equal(facts((await session.rights?.(NEVER)) ?? [])["Commands that are absent"], "INFO, MEMORY USAGE");
      const { warning } = await analyze(session, ROOT);
      assert.match(warning, /^Only db0 was analyzed.*INFO\. Sizes are missing: .* not support MEMORY USAGE\.$/);
    });
  });

  it("is recognized as a cluster without INFO and HELLO, and is read without CLUSTER SLOTS", async () => {
    server = await ownServer(["--cluster-enabled", "yes", ...renamed("INFO", "HELLO")]);
    await redisCli(server, ["CLUSTER", "ADDSLOTSRANGE", "0", "16383"]);
    await withSession({ url: server.url }, {}, async (session) => {
      assert.equal(facts(await session.check(NEVER)).Mode, "cluster");
      await redisCli(server, ["ACL", "SETUSER", "default", "-cluster|slots"]);
      assert.deepEqual(
        (await session.servers?.(NEVER))?.map(({ port }) => port),
        [server.port],
      );
    });
  });
});
