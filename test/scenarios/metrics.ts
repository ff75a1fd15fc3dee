// One promise for all systems: a card has five known metrics, and they equal what the system's own client reports.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { Redis } from "ioredis";
import { MongoClient } from "mongodb";
import { withCql } from "../../dev/servers/neighbours/cassandra";
import { tellMemcached } from "../../dev/servers/neighbours/memcached";
import { callManagement } from "../../dev/servers/neighbours/rabbitmq-shop";
import { servers } from "../../dev/servers/shared";
import { dfsAdmin } from "../../dev/servers/toolbox/toolbox";
import { systems } from "../../src/systems";
import { cassandra } from "../../src/systems/cassandra/system";
import { mongodb } from "../../src/systems/mongodb/system";
import { openOverview } from "../observer/overview/opened-overview";
import { NAME, type World } from "../options/world";
import { eventually } from "../support/eventually";
import { measureMetrics } from "../support/metrics";
import { openSystem, using } from "../support/session";
import { Tools } from "../systems/kafka/tools";

const find = (report: string, label: string) => Number(new RegExp(`${label}[: ]+(\\d+)`).exec(report)?.[1]);

/** The metrics that stand still, even on the servers that other tests share. */
const READ_EXPECTED: Record<string, (port: number) => Promise<Record<string, number>>> = {
  async redis(port) {
    const redis = new Redis(port, "127.0.0.1");
    let keys = 0;
    for (let db = 0; db < 16; db++) keys += await redis.select(db).then(() => redis.dbsize());
    redis.disconnect();
    return { keys };
  },
  async kafka() {
    const report = await new Tools(servers().kafka).tool("TopicCommand", [
      "--describe",
      "--under-replicated-partitions",
    ]);
    return { underReplicated: report.match(/Partition:/g)?.length ?? 0 };
  },
  hdfs: async () => ({ missing: find(await dfsAdmin(servers().hdfs, "-report"), "Missing blocks") }),
  async memcached(port) {
    const stats = await tellMemcached(port, ["stats"]);
    return {
      keys: find(stats, "curr_items"),
      memory: find(stats, "STAT bytes"),
      evictions: find(stats, "STAT evictions"),
    };
  },
  async mongodb(port) {
    const client = new MongoClient(`mongodb://127.0.0.1:${port}`);
    const { mem, globalLock } = await client
      .db()
      .admin()
      .serverStatus()
      .finally(() => client.close());
    return { memory: mem.resident * 2 ** 20, queued: globalLock.currentQueue.total };
  },
  async rabbitmq(port) {
    const queues = (await callManagement(port, "GET", "queues")) as Record<string, number>[];
    const sum = (name: string) => queues.reduce((all, queue) => all + (queue[name] ?? 0), 0);
    return {
      ready: sum("messages_ready"),
      unacknowledged: sum("messages_unacknowledged"),
      consumers: sum("consumers"),
    };
  },
  async zookeeper(port) {
    const socket = connect(port, "127.0.0.1");
    socket.write("srvr");
    return { znodes: find(await text(socket), "Node count") };
  },
  cassandra: (port) =>
    withCql(port, async (client) => {
      const { rows } = await client.execute("SELECT sum(pending_tasks) AS pending FROM system_views.thread_pools");
      return { pending: rows[0]?.pending };
    }),
};

export function describeMetrics(getWorld: () => World): void {
  let page: Awaited<ReturnType<typeof openOverview>>;
  afterEach(() => page?.close());

  function findServer(id: string) {
    const [{ connections }] = getWorld().profiles as [{ connections: { system: string }[] }];
    const connection = connections.find(({ system }) => system === id) ?? assert.fail();
    return { connection, port: Number(/:(\d+)/.exec(JSON.stringify(connection))?.[1]) };
  }

  for (const { id } of systems)
    it(`equal those of ${id}'s own client`, async () => {
      const { connection, port } = findServer(id);
      page = await openOverview([connection], { server: id });
      await eventually(async () => {
        const expected = await (READ_EXPECTED[id] ?? assert.fail())(port);
        const { metrics = [], missing, topics } = page.getServer()?.metrics?.snapshot ?? {};
        assert.deepEqual([missing, metrics.filter(({ value }) => value === undefined)], [[], []]);
        for (const [name, value] of Object.entries(expected))
          assert.equal(Number(page.getMetric(name)?.value), value, name);
        if (id === "kafka") assert.equal(topics?.written.get(`${NAME}-orders`), 3n);
      });
    });

  it("count MongoDB's findAndModify as a write", async () => {
    const url = `mongodb://127.0.0.1:${findServer("mongodb").port}`;
    const client = new MongoClient(url);
    const counters = client.db("metrics").collection("counters");
    const { writes } = await using(openSystem(mongodb, "mongodb", { url }, { timeout: 600_000 }), (session) =>
      measureMetrics(session, async () => {
        for (let n = 0; n < 300; n++) await counters.findOneAndUpdate({}, { $inc: { n: 1 } }, { upsert: true });
      }),
    ).finally(() => client.close());
    // Now and then, the server also writes its sessions.
    assert.ok(Number(writes?.value) >= 300 && Number(writes?.value) < 400, `${writes?.value}`);
  });

  it("count each of Cassandra's parallel, counter and conditional writes once", () => {
    const { port } = findServer("cassandra");
    return withCql(port, async (client) => {
      await client.execute("CREATE TABLE shop.visits (id int PRIMARY KEY, n counter)");
      await client.execute("CREATE TABLE shop.stock (id int PRIMARY KEY, n int)");
      await using(
        openSystem(cassandra, "cassandra", { servers: [`127.0.0.1:${port}`] }, { timeout: 600_000 }),
        async (session) => {
          for (const [metric, statement, lanes] of [
            ["writes", "INSERT INTO shop.stock (id, n) VALUES (1, 1)", 20],
            ["writes", "UPDATE shop.visits SET n = n + 1 WHERE id = 1", 1],
            ["writes", "UPDATE shop.stock SET n = 2 WHERE id = 1 IF EXISTS", 1],
            ["reads", "SELECT n FROM shop.stock WHERE id = 1", 20],
          ] as const) {
            const metrics = await measureMetrics(session, async () => {
              for (let n = 0; n < 10; n++)
                await Promise.all(Array.from({ length: lanes }, () => client.execute(statement)));
            });
            assert.equal(metrics[metric]?.value, 10 * lanes, statement);
          }
        },
      );
    });
  });

  it("come with RabbitMQ's bindings, and its dead-letter routes from arguments and policies", async () => {
    const { connection, port } = findServer("rabbitmq");
    const put = (path: string, body = {}) => callManagement(port, "PUT", path, { durable: true, ...body });
    await put("exchanges/%2F/route-dlx", { type: "fanout" });
    await put("policies/%2F/route", { pattern: "^route-work$", definition: { "dead-letter-exchange": "route-dlx" } });
    await put("queues/%2F/route-work");
    await put("queues/%2F/route-wait", {
      arguments: { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "route-work" },
    });
    await callManagement(port, "POST", "bindings/%2F/e/route-dlx/q/route-wait", {});
    // A policy is reported with the queue's next statistics.
    await eventually(async () =>
      assert.match(JSON.stringify(await callManagement(port, "GET", "queues")), /route-dlx/),
    );
    page = await openOverview([connection], { server: "rabbitmq" });
    await eventually(async () => {
      const routes = page.getServer()?.metrics?.snapshot?.routes?.filter(({ from }) => from.name.startsWith("route-"));
      assert.deepEqual(
        routes?.map(({ from, to, isDeadLetter }) => `${from.name} ${isDeadLetter ? "⇢" : "→"} ${to.name}`).sort(),
        ["route-dlx → route-wait", "route-wait ⇢ route-work", "route-work ⇢ route-dlx"],
      );
    });
  });
}
