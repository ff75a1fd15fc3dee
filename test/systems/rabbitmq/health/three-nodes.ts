import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "amqplib";
import { rabbitmqctl, runRabbitTool } from "../../../../dev/servers/neighbours/rabbitmq";
import {
  type RabbitCluster,
  type RabbitClusterNode,
  startRabbitCluster,
} from "../../../../dev/servers/neighbours/rabbitmq-cluster";
import { callManagement, LOGIN } from "../../../../dev/servers/neighbours/rabbitmq-shop";
import { formatAddress } from "../../../../src/core/address";
import type { Session } from "../../../../src/core/contract/system";
import { rabbitmq } from "../../../../src/systems/rabbitmq/system";
import { healthOf } from "../../../support/health";
import { openSystem, using } from "../../../support/session";
import { eventually } from "../../../workbench/eventually";
import { connected } from "../connected";
import { opened, queueAt } from "../opened";

type Verdict = Awaited<ReturnType<typeof healthOf>>;

const idOf = ({ amqpPort }: RabbitClusterNode): string => `localhost:${amqpPort}`;
const rulesOf = ({ findings }: Verdict): string[] => findings.map(({ rule }) => rule);
const quorumOf = ({ quorums }: Verdict, queue: string) => quorums.find(({ name }) => name === queue);

/** Whether the broker confirms a message. A broker that cannot store one usually stays silent. */
async function confirms({ amqpPort }: RabbitClusterNode, queue: string): Promise<boolean> {
  const closing = new AbortController();
  const address = { hostname: "127.0.0.1", port: amqpPort, ...LOGIN };
  // A blocked connection cannot be closed politely.
  const socketOptions = { noDelay: true, signal: closing.signal };
  const connection = await connect(address, socketOptions);
  connection.on("error", () => {});
  try {
    const channel = await connection.createConfirmChannel();
    let isReturned = false;
    channel.on("error", () => {}).on("return", () => (isReturned = true));
    channel.sendToQueue(queue, Buffer.from("x"), { persistent: true, mandatory: true });
    const confirmed = channel.waitForConfirms().then(
      () => !isReturned,
      () => false,
    );
    return await Promise.race([confirmed, sleep(2_000, false)]);
  } finally {
    closing.abort();
  }
}

/** The tests run in order on one cluster, which they take apart. The API is that of the first node. */
export function predictsFailures(findBin: () => Promise<string | undefined>): void {
  let major: number;
  let cluster: RabbitCluster;
  let first: RabbitClusterNode;
  let second: RabbitClusterNode;
  let third: RabbitClusterNode;
  let session: Session;

  const put = (path: string, body: object, node = first) => callManagement(node.port, "PUT", path, body);
  const declare = (node: RabbitClusterNode, name: string, type: string) =>
    put(`queues/%2F/${name}`, { durable: true, arguments: { "x-queue-type": type } }, node);
  const until = (what: string, accept: (health: Verdict) => boolean, from = session) =>
    eventually(what, () => healthOf(from), accept);
  const untilHealthy = () =>
    until(
      "a healthy cluster",
      ({ summary, missing }) => summary === "Available, tolerates 1 failure" && !missing.length,
    );
  const untilConfirmed = (queue: string) => eventually(`a confirm of ${queue}`, () => confirms(first, queue), Boolean);
  const loginAs = (user: string) =>
    openSystem(
      rabbitmq,
      "rabbitmq",
      { url: `http://127.0.0.1:${first.port}`, user },
      { secrets: { password: "secret" } },
    );

  async function quorumStatus() {
    const output = await runRabbitTool(first.dir, "rabbitmq-queues", "--formatter", "json", "quorum_status", "orders");
    const rows: { "Node Name": string; "Raft State": string; Term: number }[] = JSON.parse(output);
    return cluster.nodes.map((node) => {
      const row = rows.find((one) => one["Node Name"] === node.name) ?? assert.fail(output);
      return { id: idOf(node), role: row["Raft State"], term: row.Term };
    });
  }

  /** The warnings and errors that the first node logs during an action. */
  async function complaintsDuring(action: () => Promise<unknown>): Promise<string[]> {
    const readUpToMarker = async () => {
      const marker = randomUUID();
      const headers = { authorization: `Basic ${btoa(`${marker}:x`)}` };
      await (await fetch(`http://127.0.0.1:${first.port}/api/whoami`, { headers })).text();
      const read = async () => readFileSync(join(first.dir, "rabbitmq.log"), "utf8");
      const log = await eventually("the marker in the log", read, (content) => content.includes(marker));
      return log
        .split("\n")
        .filter((line) => /\[(warning|error)\]/.test(line) && !line.includes("invalid credentials"));
    };
    const { length } = await readUpToMarker();
    await action();
    return (await readUpToMarker()).slice(length).filter((line) => /HTTP|cowboy|mgmt/.test(line));
  }

  before(async () => {
    const configuration = ["net_ticktime = 12", "collect_statistics_interval = 1000"];
    cluster = await startRabbitCluster({ bin: await findBin(), configuration });
    [first, second, third] = cluster.nodes;
    const overview = (await callManagement(first.port, "GET", "overview")) as { rabbitmq_version: string };
    major = Number.parseInt(overview.rabbitmq_version, 10);
    await declare(second, "orders", "quorum");
    await declare(second, "events", "stream");
    session = await opened(first);
  });

  after(async () => {
    await session?.close();
    await cluster?.stop();
  });

  it("has the leader and members of quorum_status, and tolerates one failure", async () => {
    const health = await untilHealthy();
    const status = await quorumStatus();
    const orders = quorumOf(health, "orders");
    assert.deepEqual(
      orders?.members.map(({ id, role, up }) => ({ id, role, up })),
      status.map(({ id, role }) => ({ id, role, up: true })),
    );
    const leader = status.find(({ role }) => role === "leader");
    assert.deepEqual([orders?.leader, orders?.term], [leader?.id, major >= 4 ? leader?.term : undefined]);
    assert.equal(quorumOf(health, "events")?.members.length, 3);
    assert.deepEqual(health.critical, []);
    assert.deepEqual(
      health.balance[0]?.shares,
      cluster.nodes.map((node) => ({ node: idOf(node), value: node === second ? 2 : 0 })),
    );
  });

  it("does not count exclusive and auto-delete queues", () =>
    connected(third, async (channel) => {
      await channel.assertQueue("replies", { exclusive: true });
      await channel.assertQueue("notifications", { autoDelete: true });
      const health = await until(
        "both queues",
        ({ balance, missing }) => balance[0]?.shares[2]?.value === 2 && !missing.length,
      );
      assert.equal(health.summary, "Available, tolerates 1 failure");
      await channel.deleteQueue("notifications");
    }));

  it("names the permission that a user lacks, and provokes no denied request", async () => {
    await put("vhosts/other", {});
    await put("queues/other/hidden", { durable: true });
    for (const [user, why] of [
      ["management", /tag “monitoring”/],
      ["monitoring", /needs permissions for them/],
    ] as const) {
      await put(`users/${user}`, { password: "secret", tags: user });
      await put(`permissions/%2F/${user}`, { configure: "", write: "", read: "" });
      const look = () =>
        using(loginAs(user), async (own) => {
          const health = await until(user, ({ missing }) => missing.length === 1, own);
          assert.deepEqual([health.state, health.tolerates], ["available", null]);
          assert.match(JSON.stringify(health.missing), why);
          assert.equal(quorumOf(health, "orders")?.members.filter(({ up }) => up).length, 3);
        });
      assert.deepEqual(await complaintsDuring(look), []);
    }
    await callManagement(first.port, "DELETE", "vhosts/other");
    const headers = { authorization: `Basic ${btoa("management:secret")}` };
    const denied = async () => (await fetch(`http://127.0.0.1:${first.port}/api/nodes`, { headers })).text();
    assert.equal((await complaintsDuring(denied)).length, 1);
  });

  it("is unavailable while an alarm on another node blocks publishers", async () => {
    await runRabbitTool(third.dir, "rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "1MB");
    const health = await until("the alarm", (one) => rulesOf(one).includes("memory-alarm"));
    assert.equal(health.summary, `Unavailable: a memory alarm on ${third.name} blocks publishers`);
    assert.equal((await using(loginAs("management"), healthOf)).summary, "Unavailable: RabbitMQ has a resource alarm");
    assert.equal(await confirms(first, "orders"), false);
    await runRabbitTool(third.dir, "rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "512MB");
    await untilHealthy();
  });

  it("judges queues while statistics are turned off", async () => {
    const disable = (value: boolean) =>
      runRabbitTool(
        first.dir,
        "rabbitmqctl",
        "eval",
        `application:set_env(rabbitmq_management, disable_management_stats, ${value}).`,
      );
    await disable(true);
    const health = await using(opened(first), healthOf);
    await disable(false);
    // Before 3.13, the members of the stream are part of the statistics.
    assert.deepEqual([health.state, health.tolerates], ["available", major >= 4 ? 1 : null]);
    assert.equal(quorumOf(health, "orders")?.leader, second.name);
    assert.match(JSON.stringify(health.missing), /statistics are turned off/);
  });

  it("does not count a node in maintenance mode", async () => {
    await runRabbitTool(third.dir, "rabbitmq-upgrade", "drain");
    // The queues may show the stopped member before the list of nodes shows the reason.
    await eventually(async () => {
      const health = await healthOf(session);
      assert.equal(health.state, "degraded");
      assert.deepEqual(health.critical, [first, second].map(idOf));
      assert.ok(rulesOf(health).includes(major >= 4 ? "node-in-maintenance" : "member-behind"));
    });
    await runRabbitTool(third.dir, "rabbitmq-upgrade", "revive");
    await untilHealthy();
  });

  it("survives the one failure that it tolerates, that of the leader", async () => {
    await second.kill();
    await untilConfirmed("orders");
    await untilConfirmed("events");
    // The statistics may name the old leader for a moment longer.
    const hasNewLeader = (one: Verdict) => [first, third].map(idOf).includes(quorumOf(one, "orders")?.leader ?? "");
    // The list of nodes is another response, which may still call the node running.
    const health = await until(
      "the failover",
      (one) => one.state === "degraded" && hasNewLeader(one) && rulesOf(one).includes("node-down"),
    );
    assert.match(health.summary, /^Degraded: node rabbit-2@localhost is down; the next failure stops writes to /);
    assert.deepEqual([health.tolerates, health.critical], [0, [first, third].map(idOf)]);
    const orders = quorumOf(health, "orders");
    assert.deepEqual(
      orders?.members.map(({ id, up }) => [id, up]),
      cluster.nodes.map((node) => [idOf(node), node !== second]),
    );
    const rows = (await rabbitmqctl(first.dir, "list_queues", "name", "leader")) as { name: string; leader: string }[];
    const leader = cluster.nodes.find(({ name }) => name === rows.find((row) => row.name === "orders")?.leader);
    assert.equal(orders?.leader, leader && idOf(leader));
  });

  it("finds a node that was down before the first sample", async () => {
    for (const [open, expected] of [
      [() => opened(first), "degraded"],
      // This user cannot see whether one of the other nodes is drained.
      [() => loginAs("management"), major >= 4 ? "unknown" : "degraded"],
    ] as const) {
      const isExpected = ({ state, summary }: { state: string; summary: string }) =>
        state === expected && summary.includes(`${second.name} is down`);
      const health = await using(open(), (own) => until("the failure", isExpected, own));
      assert.deepEqual(quorumOf(health, "orders")?.members[1], { id: second.name, role: "follower", up: false });
      assert.equal(health.tolerates, expected === "unknown" ? null : 0);
    }
    assert.deepEqual(await complaintsDuring(() => healthOf(session)), []);
    await second.start();
    await untilHealthy();
  });

  it("names the node of a classic queue as critical, which then stops when that node freezes", async () => {
    await declare(third, "mail", "classic");
    await untilConfirmed("mail");
    const before = await until("the classic queue", ({ critical }) => critical.length > 0);
    assert.deepEqual([before.summary, before.critical], ["Available, tolerates 0 failures", [idOf(third)]]);

    let timeout = 60_000;
    await using(opened(first, { timeout: () => timeout }), async (impatient) => {
      third.signal("SIGSTOP");
      timeout = 4_000;
      const waiting = await healthOf(impatient);
      assert.equal(waiting.state, "unknown");
      assert.match(waiting.summary, /may be waiting for a node that does not respond/);
    });
    const health = await until("the stopped queue", (one) => rulesOf(one).includes("queue-down"));
    assert.equal(health.state, "unavailable");
    assert.equal(health.findings.find(({ rule }) => rule === "queue-down")?.uri, formatAddress(queueAt("mail")));
    assert.equal(await confirms(first, "mail"), false);
    await untilConfirmed("orders");
  });

  it("reports a network partition when that node continues, unless Khepri lets it catch up", async () => {
    third.signal("SIGCONT");
    if (major === 3) {
      const isSplit = (rules: string[]) => rules.includes("network-partition") && !rules.includes("node-down");
      const health = await until("a partition without a dead node", (one) => isSplit(rulesOf(one)));
      assert.match(health.summary, /^Unavailable: a network partition/);
    } else {
      await until("the node's return", (one) => quorumOf(one, "orders")?.members.every(({ up }) => up) === true);
    }
  });

  it("is unavailable without a majority", async () => {
    await third.kill();
    await second.kill();
    const isMinority = (one: Verdict) =>
      one.findings.some(({ text }) => text === "Queue orders has 1 of 3 members online and needs 2.");
    const health = await until("the minority", isMinority);
    assert.deepEqual([health.state, health.tolerates, quorumOf(health, "orders")?.leader], ["unavailable", 0, null]);
    await using(opened(first), (own) => until("the minority, at first sight", isMinority, own));
    assert.equal(await confirms(first, "orders"), false);
  });

  it("claims no outage when only the API is gone", async () => {
    await first.kill();
    await assert.rejects(healthOf(session), { name: "Failure", code: "refused" });
  });
}
