// @needs own:redis

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { redisCli } from "../../../../dev/servers/redis";
import type { Session } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { readShape } from "../../../../src/systems/redis/profiler/command-keys";
import { CutProxy } from "../../../support/cut-proxy";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { joinCluster } from "../join-cluster";
import { allRows, database, keyAt, opened, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { PROFILER, ProfilerPanel } from "./profiler-panel";

const SOCKET = join(tmpdir(), `observer-profiler-${process.pid}.sock`);
const RUNNING = /MONITOR slows/;

const monitors = (wanted: number, ...servers: readonly OwnServer[]) =>
  eventually(
    `${wanted} monitors`,
    async () => (await Promise.all(servers.map((server) => redisCli(server, ["CLIENT", "LIST"])))).join(),
    (clients) => (clients.match(/ flags=O/g) ?? []).length === wanted,
  );

describe("the Redis profiler", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;
  const cleanUps: (() => unknown)[] = [];

  function show(...options: ConstructorParameters<typeof ProfilerPanel>): ProfilerPanel {
    const panel = new ProfilerPanel(...options);
    cleanUps.push(() => panel.dispose());
    return panel;
  }

  async function start(on = session): Promise<ProfilerPanel> {
    const panel = show(on);
    await panel.says(RUNNING);
    return panel;
  }

  async function open(...options: Parameters<typeof opened>): Promise<Session> {
    const other = await opened(...options);
    cleanUps.push(() => other.close());
    return other;
  }

  before(async () => {
    server = await ownServer(["--unixsocket", SOCKET]);
    client = writer(server);
    await client.ping();
    session = await opened({ url: server.url }, { rules: { "packed:*": "msgpack" } });
  });
  afterEach(async () => {
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
    await monitors(0, server);
  });
  after(async () => {
    client?.disconnect();
    await session?.close();
    await server?.stop();
  });

  it("names a client that got its name before the start, and one that gets it later", async () => {
    const [early, late] = [writer(server), writer(server)];
    cleanUps.push(
      () => early.disconnect(),
      () => late.disconnect(),
    );
    await early.client("SETNAME", "billing");
    const panel = await start();
    await late.client("SETNAME", "mailer");
    await early.get("invoice");
    await late.get("letter");
    await eventually(async () =>
      assert.deepEqual(
        panel.hits
          .slice(-2)
          .map(({ command }) => command?.clientName)
          .sort(),
        ["billing", "mailer"],
      ),
    );
  });

  it("has the lines of redis-cli monitor", async () => {
    const [third, local] = [writer(server, 3), new Redis({ path: SOCKET })];
    cleanUps.push(
      () => third.disconnect(),
      () => local.disconnect(),
    );
    await Promise.all([third.ping(), local.ping()]);
    const panel = await start();
    const cli = spawn("redis-cli", ["-p", `${server.port}`, "MONITOR"]);
    cleanUps.push(() => cli.kill());
    let printed = "";
    cli.stdout.on("data", (chunk) => {
      printed += chunk;
    });
    await eventually("redis-cli", () => printed.startsWith("OK"));
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    await client.set(bytes, bytes);
    await third.hset('a "b" \\', "", "it's\r\n", "名", "] ");
    await local.eval("return redis.call('GET', KEYS[1])", 1, "from:script");
    await third.multi().incr("n").expire("n", 600).exec();
    await client.echo("end");
    await eventually("the end", () => printed.includes('"end"\n') && panel.rows.at(-1) === "ECHO end");
    const ours = [...(await redisCli(server, ["CLIENT", "LIST"])).matchAll(/ addr=(\S+).* name=cluster-observer/g)];
    const expected = printed
      .split("\n")
      .slice(1, -1)
      .filter((line) => !ours.some(([, address]) => line.includes(`${address}]`)));
    assert.equal(expected.length, 9);
    assert.deepEqual(
      panel.hits.map(({ time, command }) => `${time} [${command?.database} ${command?.client}] ${command?.line}`),
      expected.map((line) => line.replace(/\.(\d{3})\d{3}/, "$1")),
    );
    assert.deepEqual(
      panel.hits.slice(0, 4).map(({ command }) => command?.keyAddress),
      [keyAt(0, bytes), keyAt(3, 'a "b" \\'), keyAt(0, "from:script"), keyAt(0, "from:script")],
    );
  });

  it("finds the first key where the server does", async () => {
    type Info = readonly [name: string, arity: number, flags: string[], firstKey: number, ...unknown[]];
    const all = ((await client.call("COMMAND")) as Info[]).flatMap((info) => {
      const subcommands = (info[9] ?? []) as Info[];
      return subcommands.length ? subcommands : [info];
    });
    assert.ok(all.length > 200);
    for (const [name, , flags, firstKey] of all) {
      const given = { xread: "STREAMS a 0", xreadgroup: "GROUP streams c STREAMS a 0", migrate: "h 1 a 0 5" }[name];
      const counted = /^(?:eval|fcall|b[lz]mpop|z\w+store)/.test(name) ? "0 1 a LEFT 1" : "1 a LEFT";
      const words = [...name.split("|"), ...(given ?? counted).split(" ")];
      const { keyAt: at } = readShape(words);
      if (flags.includes("movablekeys") && (given || !firstKey))
        assert.equal(words[at ?? -1], ((await client.call("COMMAND", "GETKEYS", ...words)) as string[])[0], name);
      // The server routes sharded channels like keys.
      else assert.equal(at ?? 0, /^s(?:un)?(?:subscribe|publish)$/.test(name) ? 0 : firstKey, name);
    }
  });

  it("decodes arguments, filters, and keeps the beginning of a long value", async () => {
    const panel = await start();
    await client.set("packed:1", Buffer.from("81a2696407", "hex"), "EX", 600);
    await client.set("note", "two words");
    await client.get("note");
    await panel.shows('SET packed:1 {"id":7} EX 600', 'SET note "two words"', "GET note");
    panel.filter({ conditions: ['command = "SET"', `client = "${panel.hits[0]?.command?.client}"`], key: "note" });
    await panel.shows('SET note "two words"');
    panel.filter({ conditions: [], key: "", text: "needle" });
    await client.set("huge", `${"x".repeat(200_000)}needle`);
    await client.del("huge", "needle");
    await panel.shows("DEL huge needle");
    await panel.says(/1 item was skipped\. Only the first 64 KB/);
    assert.equal(panel.questions, 1);
  });

  it("sums up by command and key pattern while it runs", async () => {
    const panel = await start();
    await client.keys("*");
    panel.page.count({ by: panel.page.state.frame?.search?.profiler?.by ?? [], onlyDuplicates: false });
    await panel.says(/KEYS blocks the server/);
    await Promise.all(Array.from({ length: 500 }, (_, id) => client.get(`user:${id}`)));
    await eventually(
      "the groups",
      async () =>
        panel.page.state.taken?.search?.groups?.groups.map(({ values, count }) => `${count} ${values.join(" ")}`),
      (groups) => groups?.join() === "500 GET user:*,1 KEYS *",
    );
  });

  it("hides our own connections behind a tunnel, old and new, also if they may not name themselves", async () => {
    const tunnel = await new CutProxy(server.port).start();
    cleanUps.push(() => tunnel.stop());
    const url = `redis://127.0.0.1:${tunnel.port}`;
    await client.call("ACL", "SETUSER", "nameless", "on", ">nameless-w0rd", "~*", "+@all", "-client|setname");
    const own = await open({ url });
    const panel = await start(own);
    for (const db of [0, 5]) await allRows(own, database(db));
    const secrets = { password: "nameless-w0rd" };
    await withSession({ url, user: "nameless" }, { secrets }, (other) => allRows(other, database(3)));
    await redisCli({ ...server, port: tunnel.port }, ["GET", "theirs"]);
    await panel.shows("GET theirs");
  });

  it("says that it cannot hide our requests on a Unix socket", async () => {
    const panel = await start(await open({ url: `unix://${SOCKET}` }));
    await panel.says(/all clients of a Unix socket look alike/);
  });

  it("disconnects for a pause and after a hidden minute, and starts again only on request", async () => {
    const panel = await start();
    panel.hide();
    await client.get("hidden");
    panel.load();
    await panel.shows("GET hidden");
    panel.hide();
    const { matchesRead } = panel;
    await client.get("late");
    await eventually("the command of the hidden minute", () => panel.matchesRead > matchesRead);
    panel.passMinute();
    await monitors(0, server);
    await client.get("missed");
    panel.load();
    await eventually("the pause", () => panel.page.state.choices.paused);
    await panel.shows("GET hidden", "GET late");
    assert.equal(panel.questions, 1);
    panel.page.choose({ paused: false });
    await panel.says(/Commands between .* were missed/);
    await client.get("resumed");
    await panel.shows("GET hidden", "GET late", "GET resumed");
    const kept = panel.page.state.choices;
    panel.page.choose({ paused: true });
    await monitors(0, server);
    panel.filter({ text: "resumed" });
    await panel.shows("GET resumed");
    await panel.says(/The profiler is off since/);
    const reloaded = show(session, { kept });
    await eventually("the pause", () => reloaded.page.state.status.state === "paused");
    assert.deepEqual([panel.questions, reloaded.questions], [2, 0]);
  });

  it("sends no MONITOR if the user declines, or for a search without its panel", async () => {
    await client.config("RESETSTAT");
    await show(session, { confirms: false }).says(/was not started/);
    const request = { filter: compileFilter({}), limit: 10, follow: true };
    await assert.rejects(session.search?.search(PROFILER, request, NEVER) ?? Promise.resolve(), { code: "notFound" });
    assert.doesNotMatch(await client.info("commandstats"), /cmdstat_monitor/);
  });

  it("stays off after a lost connection, until the user tries again", async () => {
    const panel = await start();
    const [, id = ""] = /^id=(\d+).* flags=O/m.exec(await redisCli(server, ["CLIENT", "LIST"])) ?? [];
    await client.get("last");
    await panel.shows("GET last");
    await client.client("KILL", "ID", id);
    await eventually("the failure", () => panel.page.state.status.state === "failed");
    await panel.says(/The profiler is off since/);
    panel.hide();
    panel.load();
    await eventually("the pause", () => panel.page.state.choices.paused);
    assert.equal(panel.questions, 1);
    panel.page.retry();
    await monitors(1, server);
    await client.get("again");
    await panel.shows("GET last", "GET again");
    await client.get("and again");
    await panel.shows("GET last", "GET again", "GET and again");
    assert.deepEqual([panel.page.state.status.state, panel.page.state.choices.paused], ["live", false]);
  });

  it("disconnects when it falls behind", async () => {
    let isSlow = false;
    const link = createServer((near) => {
      const far = connect(server.port, "127.0.0.1");
      near
        .on("error", () => {})
        .on("close", () => far.destroy())
        .pipe(far);
      far
        .on("error", () => {})
        .on("data", (chunk) => {
          near.write(chunk);
          if (!isSlow) return;
          far.pause();
          setTimeout(() => far.resume(), 200);
        });
    });
    await once(link.listen(0, "127.0.0.1"), "listening");
    cleanUps.push(() => link.close());
    const panel = await start(await open({ url: `redis://127.0.0.1:${(link.address() as AddressInfo).port}` }));
    isSlow = true;
    await Promise.all(Array.from({ length: 1_000 }, () => client.exists("k".repeat(10_000))));
    await panel.says(/fell behind.*less busy/);
    await monitors(0, server);
  });

  it("gives a user without the right the cause and the fix", async () => {
    await client.call("ACL", "SETUSER", "reader", "on", ">reader-w0rd", "~*", "+@read");
    const reader = await open({ url: server.url, user: "reader" }, { secrets: { password: "reader-w0rd" } });
    const panel = show(reader);
    await panel.says(/not authorized to run MONITOR.*\+monitor/);
    await client.call("ACL", "SETUSER", "reader", "+monitor");
    panel.page.retry();
    await panel.says(/CLIENT LIST or SETNAME is not available/);
    await client.get("seen");
    await eventually("the command", () => panel.rows.includes("GET seen"));
  });

  it("covers all nodes of a cluster, and shows a replicated write once", async () => {
    const options = ["--cluster-enabled", "yes", "--repl-diskless-sync-delay", "0"];
    const nodes = await Promise.all([0, 1, 2, 3].map(() => ownServer(options)));
    cleanUps.push(() => Promise.all(nodes.map((node) => node.stop())));
    const [replica, ...primaries] = nodes as [OwnServer, ...OwnServer[]];
    const first = await joinCluster(primaries);
    const id = (await redisCli(first, ["CLUSTER", "MYID"])).trim();
    await redisCli(replica, ["CLUSTER", "MEET", "127.0.0.1", `${first.port}`]);
    const wait = (node: OwnServer, command: string, pattern: RegExp) =>
      eventually(
        command,
        () => redisCli(node, command.split(" ")),
        (said) => pattern.test(said),
      );
    await wait(replica, "CLUSTER NODES", new RegExp(`^${id}`, "m"));
    await redisCli(replica, ["CLUSTER", "REPLICATE", id]);
    await wait(replica, "INFO replication", /master_link_status:up/);
    await wait(replica, "CLUSTER INFO", /cluster_state:ok/);
    await wait(first, "CLUSTER NODES", /slave/);
    const panel = await start(await open({ url: first.url }));
    await monitors(4, ...nodes);
    // The slots of these keys are on the first, second and third primary.
    for (const [at, key] of ["b", "c", "a"].entries()) await redisCli(primaries[at] ?? first, ["SET", key, "1"]);
    await wait(replica, "DBSIZE", /1/);
    const expected = ["SET b 1", "SET c 1", "SET a 1"];
    await eventually(
      "the commands",
      () => panel.rows.includes("DBSIZE") && expected.every((row) => panel.rows.includes(row)),
    );
    assert.deepEqual(
      panel.hits.flatMap(({ command }) => (command?.name === "SET" ? command.node : [])).sort(),
      primaries.map(({ port }) => `127.0.0.1:${port}`).sort(),
    );
  });
});
