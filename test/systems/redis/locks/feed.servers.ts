// @needs own:redis @gate

import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createConnection, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { freezeRedis, redisCli } from "../../../../dev/servers/redis";
import { type Failure, paragraph } from "../../../../src/core/failure";
import { inEnglish } from "../../../../src/core/text";
import { watchedMaster } from "../../../faults/watched-master";
import { eventually } from "../../../support/eventually";
import { type OwnServer, ownServer } from "../own-server";
import { describeFeedOrder, useFeeds } from "./feed-promises";
import { sampled, stopAll } from "./masters";

const SOCKET = join(tmpdir(), `observer-feed-${process.pid}.sock`);
const idOf = ({ port }: OwnServer): string => `127.0.0.1:${port}`;
const waitFor = (server: OwnServer, command: string, pattern: RegExp) =>
  eventually(
    command,
    () => redisCli(server, command.split(" ")),
    (said) => pattern.test(said),
  );

describe("the feed of Redis' locks", () => {
  let server: OwnServer;
  let second: OwnServer;
  const { cleanUps, connect, record } = useFeeds();

  async function killMonitor(on: OwnServer): Promise<void> {
    const [, id = ""] = /^id=(\d+).* flags=O/m.exec(await redisCli(on, ["CLIENT", "LIST"])) ?? [];
    await redisCli(on, ["CLIENT", "KILL", "ID", id]);
  }

  before(async () => {
    [server, second] = await Promise.all([ownServer(["--unixsocket", SOCKET]), ownServer()]);
  });
  afterEach(() => Promise.all([server, second].map((one) => waitFor(one, "CLIENT LIST", /^(?!.*flags=O)/s))));
  after(() => stopAll([server, second]));

  describeFeedOrder(() => server);

  it("joins a function with its commands, in the database that it selects", async () => {
    const client = connect(server);
    const body = "function(keys) redis.call('select', 2) redis.call('del', keys[1]) end";
    await client.function("LOAD", `#!lua name=feed\nredis.register_function('free', ${body})`);
    const { finish } = await record({ url: server.url });
    await client.fcall("free", 1, "lock:f");
    const { calls } = await finish();
    const call = calls.find(({ inner }) => inner?.at(-1)?.join(" ") === "DEL lock:f");
    assert.deepEqual([call?.words, call?.database], [["FCALL", "free", "1", "lock:f"], "2"]);
  });

  it("finds the locks in huge values, scripts and transactions", async () => {
    const client = connect(server);
    const { finish } = await record({ url: server.url });
    await client.set("big", Buffer.alloc(100_000, '"\0'), "PX", 600_000, "NX");
    const work = "for i = 1, 8000 do redis.call('exists', i) end";
    await client.eval(
      `${" ".repeat(100_000)}redis.call('get', KEYS[1]) ${work} redis.call('del', KEYS[1])`,
      1,
      "big",
      "a",
    );
    const reads = Array.from({ length: 4_000 }, () => ["exists", "other"]);
    await client.multi([["get", "lock:h"], ...reads, ["del", "lock:h"]]).exec();
    assert.deepEqual((await finish()).lines, [
      `SET big ${'"\0'.repeat(2_048)} PX 600000 NX`,
      "EVAL 1 big a > GET big > DEL big",
      "EXEC > GET lock:h > DEL lock:h",
    ]);
  });

  it("names old and short-lived clients, none on a Unix socket, and hides only our reads", async () => {
    const [early, own] = [connect(server), connect(server)];
    const local = new Redis({ path: SOCKET, connectionName: "local" });
    cleanUps.push(() => local.disconnect());
    await early.client("SETNAME", "billing");
    await own.client("SETNAME", "cluster-observer");
    const { finish, session } = await record({ url: server.url });
    await early.set("lock:n", "a");
    await sampled(session, ["lock:n"]);
    await redisCli(server, [], "CLIENT SETNAME cron\nGET lock:n\n");
    await local.multi().get("lock:n").exec();
    await own.del("lock:n");
    assert.deepEqual(
      (await finish()).calls.map(({ words, caller }) => [words[0], caller.name, caller.address !== undefined]),
      [
        ["SET", "billing", true],
        ["GET", "cron", true],
        ["GET", undefined, false],
        ["DEL", "cluster-observer", true],
      ],
    );
  });

  it("reports progress while idle, and disconnects when it is stopped", async () => {
    const { sink, feed, stop } = await record({ url: `unix://${SOCKET}` });
    await connect(server).eval("redis.call('get', KEYS[1])", 1, "lock:p");
    const sentAt = Date.now() + 1;
    await eventually("progress", () => sink.events.some(({ kind, at }) => kind === "progress" && at > sentAt));
    assert.deepEqual(sink.lines, ["EVAL 1 lock:p > GET lock:p"]);
    stop.abort();
    assert.deepEqual([await feed.ended, sink.gaps], [undefined, []]);
    await waitFor(server, "CLIENT LIST", /^(?!.*flags=O)/s);
  });

  it("orders the commands of several masters, and continues without a lost one", async () => {
    const clients = [connect(server), connect(second, 3)];
    const { sink, feed } = await record({ url: server.url, "locks.masters": [server.url, `${second.url}/3`] });
    const sent = Array.from({ length: 200 }, (_, at) => `lock:${at}`);
    for (const [at, key] of sent.entries()) await clients[at % 2]?.del(key);
    await eventually("the calls", () => sink.calls.length === sent.length);
    assert.deepEqual(
      sink.calls.map(({ database, words }) => database + words[1]),
      sent.map((key) => `0${key}`),
    );
    await killMonitor(second);
    await clients[0]?.del("lock:later");
    await eventually("the gap", () => sink.gaps.length === 1 && sink.lines.includes("DEL lock:later"));
    assert.ok(sink.gaps[0]?.startsWith(`${idOf(second)}/3: `));
    await killMonitor(server);
    assert.deepEqual([(await feed.ended)?.code, sink.gaps.length], ["closed", 2]);
  });

  it("finishes only after the lines that are still under way", async () => {
    let delay = 0;
    const link = createServer((near) => {
      const far = createConnection(server.port, "127.0.0.1");
      for (const socket of [near, far]) socket.on("error", () => {});
      near.on("close", () => far.destroy()).pipe(far);
      let isMonitor = false;
      near.on("data", (chunk) => {
        isMonitor ||= /monitor/i.test(`${chunk}`);
      });
      far.on("data", (chunk) => (isMonitor && delay ? setTimeout(() => near.write(chunk), delay) : near.write(chunk)));
    });
    await once(link.listen(0, "127.0.0.1"), "listening");
    cleanUps.push(() => link.close());
    const { finish } = await record({ url: `redis://127.0.0.1:${(link.address() as AddressInfo).port}` });
    delay = 300;
    await connect(server).del("lock:last");
    assert.deepEqual((await finish()).lines, ["DEL lock:last"]);
  });

  it("has a gap if it cannot finish, or its session closes", async () => {
    const [hurried, closed] = [await record({ url: server.url }), await record({ url: server.url })];
    await hurried.feed.finish(AbortSignal.abort());
    await closed.session.close();
    for (const { feed, sink } of [hurried, closed])
      assert.deepEqual([!!(await feed.ended), sink.gaps.length], [true, 1]);
  });

  it("ends with a gap when its server hangs", async () => {
    let timeout = 120_000;
    const { feed, finish } = await record({ url: second.url }, { timeout: () => timeout });
    timeout = 100;
    cleanUps.push(freezeRedis(second));
    assert.deepEqual([(await finish()).gaps.length, (await feed.ended)?.code], [1, "timeout"]);
  });

  it("names the missing permission, and needs no other", async () => {
    const [client, other] = [connect(server), connect(second)];
    for (const one of [client, other]) await one.call("ACL", "SETUSER", "few", "on", ">few-w0rd", "~*", "+@read");
    const [values, options] = [{ url: server.url, user: "few" }, { secrets: { password: "few-w0rd" } }];
    await assert.rejects(record(values, options), (failure: Failure) =>
      /recording cannot start.*\+monitor/.test(paragraph(failure, inEnglish)),
    );
    await client.call("ACL", "SETUSER", "few", "+monitor");
    const { finish } = await record({ ...values, "locks.masters": [server.url, second.url] }, options);
    await client.eval("redis.call('get', KEYS[1])", 1, "lock:u");
    const { lines, gaps } = await finish();
    assert.deepEqual(lines, ["EVAL 1 lock:u > GET lock:u"]);
    assert.match(gaps.join("\n"), new RegExp(`^${idOf(second)}: .*\\+monitor.*$`));
  });

  it("ends with a gap when its server becomes a replica, and refuses to start on one", async () => {
    const { finish } = await record({ url: second.url });
    cleanUps.push(() => redisCli(second, ["REPLICAOF", "NO", "ONE"]));
    await redisCli(server, ["CONFIG", "SET", "repl-diskless-sync", "no"]);
    await redisCli(second, ["REPLICAOF", "127.0.0.1", `${server.port}`]);
    await waitFor(second, "INFO replication", /master_link_status:up/);
    await redisCli(server, [], "SET lock:r a\nWAIT 1 0\n");
    const { lines, gaps } = await finish();
    assert.deepEqual([lines, gaps.length], [[], 1]);
    await assert.rejects(record({ url: second.url }), /is a replica/);
  });

  it("records the master of a Sentinel, and has a gap after a failover", async () => {
    const group = await watchedMaster();
    cleanUps.push(() => group.stop());
    const sentinel = { ...group.master, port: group.port };
    const values = { url: `redis://${idOf(sentinel)}`, master: "main" };
    const [whole, broken] = [await record(values), await record(values)];
    await connect(group.master).del("lock:s");
    const { lines, gaps } = await whole.finish();
    assert.deepEqual([lines, gaps], [["DEL lock:s"], []]);
    // A forced failover is not repeated after a timeout.
    await redisCli(sentinel, ["SENTINEL", "SET", "main", "failover-timeout", "600000"]);
    await redisCli(sentinel, ["SENTINEL", "FAILOVER", "main"]);
    await waitFor(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME main", new RegExp(`${group.replica.port}`));
    assert.equal((await broken.finish()).gaps.length, 1);
  });

  it("covers the primaries of a cluster, and has a gap when another node gets slots", async () => {
    const start = () => ownServer(["--cluster-enabled", "yes"]);
    const nodes = await Promise.all([start(), start(), start()]);
    cleanUps.push(() => stopAll(nodes));
    const [low, high, spare] = nodes;
    // If two nodes claim a slot, the one with the higher epoch wins.
    for (const [at, node] of nodes.entries()) await redisCli(node, ["CLUSTER", "SET-CONFIG-EPOCH", `${at + 1}`]);
    await redisCli(low, ["CLUSTER", "ADDSLOTSRANGE", "0", "8191"]);
    await redisCli(high, ["CLUSTER", "ADDSLOTSRANGE", "8192", "16383"]);
    for (const { port } of [high, spare]) await redisCli(low, ["CLUSTER", "MEET", "127.0.0.1", `${port}`]);
    for (const node of nodes) await waitFor(node, "CLUSTER INFO", /cluster_state:ok/);
    const [whole, broken] = [await record({ url: low.url }), await record({ url: low.url })];
    for (const key of ["a", "b"]) await redisCli(low, ["-c", "DEL", `lock{${key}}`]);
    const { lines, gaps, calls } = await whole.finish();
    assert.deepEqual([lines, gaps, calls[0]?.master], [["DEL lock{a}", "DEL lock{b}"], [], idOf(low)]);
    assert.deepEqual(
      calls.map(({ caller }) => caller.node),
      [high, low].map(idOf),
    );
    const id = (await redisCli(spare, ["CLUSTER", "MYID"])).trim();
    await waitFor(low, "CLUSTER NODES", new RegExp(`^${id}`, "m"));
    for (const node of [spare, low]) await redisCli(node, ["CLUSTER", "SETSLOT", "0", "NODE", id]);
    assert.match((await broken.finish()).gaps.join(), /moved to another primary/);
  });
});
