// @needs own:redis

import assert from "node:assert/strict";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { LIBS } from "../../../dev/servers/folders";
import { embeddedRedis, redisCli } from "../../../dev/servers/redis";
import type { ClusterObserverApi } from "../../../src/api";
import { withApi } from "../../support/change-lines";
import { type OwnServer, ownServer, writer } from "./own-server";

const ROOT = "cluster://p/redis";
const [VARIABLE, SECRET] = ["FAILED_COMMANDS_PASSWORD", "k7-failed-q2"];
const PASSWORD = `\${env:${VARIABLE}}`;

for (const version of ["the usual Redis", "Redis 6.2"])
  describe(`the commands that failed in ${version}`, () => {
    let server: OwnServer;
    let client: Redis;
    const fail = (command: string, ...args: string[]) => assert.rejects(client.call(command, ...args));

    /** The lines of a run; undefined if its failures are unknown. */
    const run = (program: (api: ClusterObserverApi<string>, id: string) => Promise<unknown>, fields: object = {}) =>
      withApi({ system: "redis", url: server.url, ...fields }, async (api) => {
        const { id } = await api.mark(`${ROOT}/0`, { allowTrace: true });
        await program(api, id);
        return (await api.changes(id)).failedCommands?.map(({ text }) => text);
      });

    before(async () => {
      process.env[VARIABLE] = SECRET;
      const program = version === "Redis 6.2" ? await embeddedRedis(LIBS) : undefined;
      server = await ownServer([], "redis", program);
      client = writer(server);
    });
    beforeEach(async () => {
      await client.multi().flushall().set("text", "x").exec();
      await fail("SADD", "text", "before the mark");
    });
    after(async () => {
      delete process.env[VARIABLE];
      client?.disconnect();
      await server?.stop();
    });

    it("are counted by command, also in a transaction", async () => {
      const lines = await run(async () => {
        await fail("LPUSH", "text", "a");
        await client.multi().lpush("text", "b").lpush("text", "c").hset("text", "f", 1).exec();
      });
      assert.deepEqual(lines, ["3 LPUSH commands failed (WRONGTYPE)", "1 HSET command failed (WRONGTYPE)"]);
    });

    it("include an aborted transaction, and a script with its command", async () => {
      assert.deepEqual(await run(() => assert.rejects(client.multi().call("SET", "text").exec())), [
        "1 EXEC command failed (EXECABORT)",
        "1 SET command failed (ERR)",
      ]);
      assert.deepEqual(await run(() => fail("EVAL", "return redis.call('lpush', 'text', 1)", "0")), [
        "1 EVAL command failed (WRONGTYPE)",
        "1 LPUSH command failed (WRONGTYPE)",
      ]);
    });

    it("name each code that is possible", async () => {
      const lines = await run(() => Promise.all([fail("INCR", "text"), fail("LPOP", "text")]));
      assert.deepEqual(lines, ["1 INCR command failed (ERR or WRONGTYPE)", "1 LPOP command failed (ERR or WRONGTYPE)"]);
    });

    it("leave out what healthy clients cause", async () => {
      const lines = await run(async () => {
        const connection = { host: "127.0.0.1", port: server.port };
        const other = new Redis(connection);
        await other.ping().finally(() => other.disconnect());
        await fail("HELLO", "4");
        await fail("EVALSHA", "0".repeat(40), "0");
        await client.xgroup("CREATE", "events", "g", "$", "MKSTREAM");
        await fail("XGROUP", "CREATE", "events", "g", "$");
        const [queue, worker] = [new Queue("mail", { connection }), new Worker("mail", async () => 1, { connection })];
        await Promise.all([new Promise((resolve) => worker.once("completed", resolve)), queue.add("send", {})]);
        await Promise.all([worker.close(), queue.close()]);
        await fail("LPUSH", "text", "a");
      });
      assert.deepEqual(lines, ["1 LPUSH command failed (WRONGTYPE)"]);
    });

    it("leave out our own, also behind a translated address", async () => {
      const rights = ["+@all", "-getrange", "-mget", "-strlen", "-hscan", "-memory"];
      await client.call("ACL", "SETUSER", "limited", "on", `>${SECRET}`, "~*", ...rights);
      await client.hset("hash", "f", 1);
      const countDenied = async () => Number(/NOPERM:count=(\d+)/.exec(await client.info("errorstats"))?.[1] ?? 0);
      const natMap = { [`localhost:${server.port}`]: `127.0.0.1:${server.port}` };
      const fields = { url: `redis://localhost:${server.port}`, user: "limited", password: PASSWORD, natMap };
      const lines = await run(async (api, id) => {
        const denied = await countDenied();
        await api.changes(id);
        await api.read(`${ROOT}/0/text`).catch(() => {});
        assert.ok((await countDenied()) > denied);
      }, fields);
      assert.deepEqual(lines, []);
    });

    it("are unknown to a user who may not run INFO", async () => {
      await client.call("ACL", "SETUSER", "blind", "on", `>${SECRET}`, "~*", "+@all", "-info");
      assert.equal(await run(() => fail("LPOP", "text"), { user: "blind", password: PASSWORD }), undefined);
    });

    it("are a lower bound or unknown after the counters were reset", async () => {
      const reset = () => fail("LPOP", "text").then(() => client.config("RESETSTAT"));
      assert.equal(await run(reset), undefined);
      assert.deepEqual(await run(() => reset().then(() => fail("SADD", "text", "a"))), [
        "At least 1 SADD command failed (WRONGTYPE)",
      ]);
    });

    it("are a lower bound after a restart", async () => {
      const lines = await run(async (api, id) => {
        await server.end();
        await server.start();
        await redisCli(server, ["EVAL", "redis.call('set', 'text', 1) redis.pcall('lpop', 'text')", "0"]);
        // This call may still meet the closed connection.
        await api.changes(id);
      });
      assert.deepEqual(lines, ["At least 1 LPOP command failed (WRONGTYPE)"]);
    });
  });
