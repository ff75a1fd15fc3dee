// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { redisCli } from "../../../dev/servers/redis";
import { child, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session } from "../../../src/core/contract/system";
import { english } from "../../../src/core/text";
import { compileFilter } from "../../../src/features/search/filter";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { findTab } from "../../../src/vscode/panels/frame/tabs/select-tab";
import { listServerTabs } from "../../../src/vscode/panels/pages/overview/server-page";
import { eventually } from "../../support/eventually";
import { NEVER, say } from "../../support/session";
import { choices } from "../../webview/panel/example";
import { allRows, ROOT, withSession } from "./opened";
import { type OwnServer, ownServer, writer } from "./own-server";

async function report(session: Session, id: string) {
  const { bytes, notice, facts = [] } = await session.read(child(ROOT, id), { offset: 0, length: 1 << 20 }, NEVER);
  return { byNode: JSON.parse(Buffer.from(bytes).toString()), notice: say(notice), summary: facts.map(say) };
}

describe("the reports of a Redis server", () => {
  let server: OwnServer;
  let client: Redis;
  let node: string;

  before(async () => {
    server = await ownServer(["--slowlog-log-slower-than", "0", "--slowlog-max-len", "5000"]);
    node = `127.0.0.1:${server.port}`;
    client = writer(server);
    await client.client("SETNAME", "42");
    await client.set("key", "needle");
    await client.set("key", Buffer.from([0xff]));
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  it("are the tabs of the server's page", async () => {
    const profiles = [{ name: "p", connections: [{ system: "redis", url: server.url }] }];
    const observer = createPlainObserver({ profiles });
    const view = { reader: english(), connection: root("p", "redis"), choices: { ...choices, tab: "clients" } };
    const feed = (await observer.monitors()).followOverview(view.connection, { intervalMs: 1_000, listener() {} });
    const readRows = async () => {
      const { snapshot } = feed.state;
      const tab = findTab(listServerTabs(snapshot, assert.fail), "clients");
      return JSON.stringify(snapshot ? (await tab.table(snapshot, view)).rows : []);
    };
    try {
      feed.choose(view.choices);
      feed.set({ paused: false });
      await eventually("the writer's row", readRows, (rows) => rows.includes(`:${client.stream.localPort}"`));
    } finally {
      feed.dispose();
      await observer.dispose();
    }
  });

  it("follow the databases, on pages of any size", () =>
    withSession({ url: server.url }, {}, async (session) => {
      for (const limit of [1, 2, 3, 10]) {
        const rows = await allRows(session, ROOT, { limit });
        assert.deepEqual(
          rows.map(({ label }) => label),
          ["db0", "Channels", "Info", "Clients", "Slow Log"],
        );
        for (const row of rows) assert.deepEqual(await session.find(row.address, NEVER), row);
      }
    }));

  it("show INFO, the clients and the slow log, whose arguments are not logged", async () => {
    const sent = new SentLog(1_000);
    await withSession({ url: server.url }, { sent }, async (session) => {
      assert.equal((await report(session, "info")).byNode[node].Server.tcp_port, server.port);
      const clients: { id: number; name: string }[] = (await report(session, "clients")).byNode[node];
      assert.equal(clients.find(({ name }) => name === "42")?.id, await client.client("ID"));
      const entries: { command: unknown[]; clientName: string }[] = (await report(session, "slowlog")).byNode[node];
      const writes = entries.filter(({ command }) => command[0] === "set");
      assert.deepEqual([writes.length, writes[1]?.command, writes[1]?.clientName], [2, ["set", "key", "needle"], "42"]);
    });
    assert.match(JSON.stringify(sent.after(0)), /SLOWLOG GET/);
    assert.doesNotMatch(JSON.stringify(sent.after(0)), /needle/);
  });

  it("sum up INFO in one line", () =>
    withSession({ url: server.url }, {}, async (session) => {
      await client.config("SET", "maxmemory", "100mb");
      await client.config("RESETSTAT");
      for (const key of ["key", "key", "absent"]) await client.get(key);
      const { summary, byNode } = await report(session, "info");
      const { Clients, Stats } = byNode[node];
      assert.match(summary[0] ?? "", /^Memory [\d.]+ [KM]B of 100 MB$/);
      assert.match(summary[2] ?? "", new RegExp(`^${Stats.instantaneous_ops_per_sec} commands?/s$`));
      assert.deepEqual(summary.toSpliced(2, 1).slice(1), [
        `${Clients.connected_clients} clients`,
        "hit rate 66.6%",
        "0 keys evicted",
        "includes Cluster Observer's reads",
      ]);
    }));

  it("are not searched", () =>
    withSession({ url: server.url }, {}, async ({ search }) => {
      const request = { filter: compileFilter({ text: "needle" }), limit: 10 };
      let cursor: string | undefined;
      do {
        const step = await (search ?? assert.fail()).search(ROOT, { ...request, cursor }, NEVER);
        assert.deepEqual(step.hits, []);
        cursor = step.cursor;
      } while (cursor !== undefined);
    }));

  it("say when the slow log has more entries", async () => {
    await Promise.all(Array.from({ length: 1_000 }, () => client.ping()));
    const { byNode, notice } = await withSession({ url: server.url }, {}, (session) => report(session, "slowlog"));
    assert.equal(byNode[node].length, 1_000);
    assert.match(notice, /The newest 1,000 of 1,\d+ slow commands/);
  });

  it("name a denied command", async () => {
    await client.acl("SETUSER", "dev", "on", ">secret", "~*", "+@all", "-@dangerous", "-client");
    await withSession({ url: server.url, user: "dev" }, { secrets: { password: "secret" } }, async (session) => {
      for (const [id, command] of Object.entries({ info: "INFO", clients: "CLIENT LIST", slowlog: "SLOWLOG GET" }))
        await assert.rejects(report(session, id), { code: "denied", message: new RegExp(`to run ${command}\\.`) });
    });
  });

  it("cover the masters and replicas of a cluster, and name a node that is down", async () => {
    const start = () => ownServer(["--cluster-enabled", "yes"], "reports");
    const [master, replica] = await Promise.all([start(), start()]);
    try {
      await redisCli(master, ["CLUSTER", "ADDSLOTS", ...Array.from({ length: 16_384 }, (_, slot) => `${slot}`)]);
      await redisCli(replica, ["CLUSTER", "MEET", "127.0.0.1", `${master.port}`]);
      const id = (await redisCli(master, ["CLUSTER", "MYID"])).trim();
      const says = (asked: OwnServer, args: readonly string[], words: string) =>
        eventually(
          words,
          () => redisCli(asked, args),
          (response) => response.includes(words),
        );
      await says(replica, ["CLUSTER", "REPLICATE", id], "OK");
      await says(master, ["CLUSTER", "NODES"], "slave");
      await withSession({ url: master.url }, {}, async (session) => {
        const roles = async () => {
          const { byNode, notice } = await report(session, "info");
          return [[master, replica].map(({ port }) => byNode[`127.0.0.1:${port}`]?.Replication.role), notice] as const;
        };
        assert.deepEqual((await roles())[0], ["master", "slave"]);
        assert.equal((await report(session, "info")).summary[0], "2 nodes");
        await replica.end();
        assert.equal((await report(session, "info")).summary[0], "1 of 2 nodes");
        const [left, notice] = await roles();
        assert.deepEqual(left, ["master", undefined]);
        assert.match(notice, new RegExp(`^127.0.0.1:${replica.port}: `));
      });
    } finally {
      await Promise.all([master.stop(), replica.stop()]);
    }
  });
});
