// @needs nothing @gate

import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as fc from "fast-check";
import { inSlices } from "../../../../src/core/deadline";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import type { Fields } from "../../../../src/systems/rabbitmq/client/api";
import { parseArray } from "../../../../src/systems/rabbitmq/client/parse-array";
import { nodeIds } from "../../../../src/systems/rabbitmq/health/node-ids";
import {
  parseNode,
  parseOverview,
  parseQueue,
  parseRaft,
  parseVhost,
  type Readings,
} from "../../../../src/systems/rabbitmq/health/readings";
import { buildHealthSample } from "../../../../src/systems/rabbitmq/health/sample";
import { healthOf, verdictOn } from "../../../support/health";
import { NEVER, using } from "../../../support/session";
import { opened, TOP } from "../opened";

const [A, B, C, D, E] = ["rabbit@a", "rabbit@b", "rabbit@c", "rabbit@d", "rabbit@e"] as const;
const TIMEOUT = new Failure({ code: "timeout", what: verbatim("Too slow.") });

const up = (name: string, more: Fields = {}) => ({ name, running: true, mem_used: 1, mem_limit: 9, ...more });
const down = (name: string) => ({ name, running: false });
const quorum = (name: string, more: Fields = {}) => ({ name, type: "quorum", leader: A, members: [A, B, C], ...more });
const THREE = [up(A), up(B), up(C)];

async function judge(nodes: readonly Fields[], queues: readonly Fields[], more: Partial<Readings> = {}) {
  const readings: Readings = {
    takenAt: 0,
    user: { isAdministrator: true, nodes: nodes.map(parseNode) },
    overview: parseOverview({}),
    vhosts: [],
    queues: queues.map((queue) => parseQueue({ vhost: "/", ...queue })),
    hasAlarm: false,
    usesKhepri: false,
    ...more,
  };
  const health = await verdictOn(await inSlices(buildHealthSample(readings, new Map([[A, 5672]]), TOP), NEVER));
  return { ...health, rules: health.findings.map(({ rule }) => rule) };
}

describe("the health of RabbitMQ", () => {
  it("does not believe a queue that lists a dead node as online", async () => {
    const { summary, critical } = await judge([up(A), up(B), down(C)], [quorum("q", { online: [A, B, C] })]);
    assert.equal(summary, "Degraded: node rabbit@c is down; the next failure stops writes to q");
    assert.deepEqual(critical, ["a:5672", "b:5672"]);
  });

  it("tolerates no machine with a majority of a queue's members", async () => {
    const members = [A, "second@a", B];
    const { tolerates, rules } = await judge(
      members.map((name) => up(name)),
      [quorum("q", { members })],
    );
    assert.deepEqual([tolerates, rules], [0, ["shared-machine"]]);
  });

  it("advises to start a stopped node before moving others off a shared machine", async () => {
    const members = [A, "second@a", B, C, "rabbit@d"];
    const { findings } = await judge(
      members.map((name) => (name === C ? down(name) : up(name))),
      [quorum("q", { members, online: members.filter((name) => name !== C) })],
    );
    assert.match(findings.find(({ rule }) => rule === "shared-machine")?.fix ?? "", /^Start the nodes that are down/);
  });

  it("is unavailable while a queue has a majority but no leader", async () => {
    const { summary } = await judge([down(A), up(B), up(C)], [quorum("q", { state: "down" })]);
    assert.equal(summary, "Unavailable: queue q has no leader");
  });

  it("blames the timeout, not the missing tag, if the virtual hosts cannot be read", async () => {
    const { summary } = await judge([], [], { user: { isAdministrator: false }, vhosts: TIMEOUT });
    assert.match(summary, /^Unknown: The nodes: Too slow\./);
  });

  it("finds a partition that only the other side reports", async () => {
    const nodes = [up(A), up(B), { ...down(C), partitions: [A, B] }];
    const { rules, quorums } = await judge(nodes, [quorum("q", { leader: C, online: [A, B, C] })]);
    assert.deepEqual(rules, ["network-partition"]);
    assert.deepEqual([quorums[0]?.leader, quorums[0]?.members[2]?.up], ["c:5672", null]);
  });

  it("notes a queue with one copy, unless there is only one node", async () => {
    const classic = [{ name: "c", type: "classic", node: A }];
    assert.deepEqual((await judge(THREE, classic)).rules, ["queues-unreplicated"]);
    assert.deepEqual((await judge([up(A)], classic)).rules, []);
    assert.deepEqual((await judge(THREE, [quorum("q")])).rules, []);
  });

  it("counts only synchronized mirrors", async () => {
    const mirrored = (synced: string[]) => [
      { name: "m", type: "classic", node: A, slave_nodes: [B], synchronised_slave_nodes: synced },
    ];
    assert.equal((await judge(THREE, mirrored([B]))).summary, "Available, tolerates 1 failure");
    const behind = await judge(THREE, mirrored([]));
    assert.deepEqual([behind.state, behind.critical], ["degraded", ["a:5672"]]);
  });

  it("does not count a member that is not yet a voter, and shows its lag", async () => {
    const row = (node: string, index: number, Membership = "voter") =>
      parseRaft({ "Node Name": node, Membership, "Last Log Index": index, Term: 7 });
    const raft = new Map([["q", [row(A, 100), row(B, 101), row(C, 40, "promotable")]]]);
    const { state, tolerates, quorums } = await judge(THREE, [quorum("q")], { raft });
    assert.deepEqual([state, tolerates, quorums[0]?.term], ["degraded", 0, 7]);
    assert.deepEqual(
      quorums[0]?.members.map(({ role, lag }) => `${role} ${lag}`),
      ["leader undefined", "follower 0", "non-voter 60"],
    );
  });

  it("needs a majority of nodes with Khepri, and cannot tell otherwise", async () => {
    assert.equal((await judge(THREE, [], { usesKhepri: true })).tolerates, 1);
    assert.equal((await judge([up(A), down(B), down(C)], [], { usesKhepri: true })).state, "unavailable");
    assert.equal((await judge([up(A), down(B), down(C)], [], { usesKhepri: TIMEOUT })).state, "unknown");
    assert.equal((await judge([up(A), down(B), down(C)], [])).state, "degraded");
    const mnesia = await judge(THREE, []);
    assert.equal(mnesia.tolerates, null);
    assert.match(JSON.stringify(mnesia.missing), /cluster_partition_handling/);
  });

  it("needs the stream coordinator's majority to replace a stream's leader", async () => {
    const nodes = [...THREE, down(D), down(E)];
    assert.deepEqual((await judge(nodes, [quorum("s", { type: "stream" })])).critical, ["a:5672"]);
  });

  it("is unknown if hidden queues may be on a node that is down", async () => {
    const stateWith = async (nodes: readonly Fields[], queues: number) => {
      const user = { isAdministrator: false, nodes: nodes.map(parseNode) };
      const vhosts = [parseVhost({ name: "/" }), parseVhost({ name: "other" })];
      const overview = parseOverview({ object_totals: { queues } });
      const { state, tolerates } = await judge([], [quorum("q")], { user, vhosts, overview });
      return [state, tolerates];
    };
    assert.deepEqual(await stateWith(THREE, 1), ["available", 1]);
    assert.deepEqual(await stateWith(THREE, 2), ["available", null]);
    assert.deepEqual(await stateWith([up(A), up(B), down(C)], 2), ["unknown", null]);
  });

  it("is unknown without the queues or the nodes, but still shows an alarm", async () => {
    assert.equal((await judge(THREE, [], { queues: TIMEOUT })).state, "unknown");
    const blind = await judge([], [quorum("q")], { user: TIMEOUT, vhosts: TIMEOUT });
    assert.deepEqual([blind.state, blind.rules], ["unknown", []]);
    assert.equal((await judge([], [], { user: TIMEOUT, queues: TIMEOUT, hasAlarm: true })).state, "unavailable");
  });

  it("finds disk alarms, scarce file descriptors and stopped virtual hosts", async () => {
    const node = up(A, { disk_free_alarm: true, disk_free: 1024, disk_free_limit: 2048, fd_used: 900, fd_total: 1024 });
    const vhosts = [parseVhost({ name: "/", cluster_state: { [A]: "stopped" } })];
    const { rules, findings } = await judge([node], [], { vhosts, hasAlarm: true });
    assert.deepEqual(rules, ["disk-alarm", "vhost-down", "file-descriptors"]);
    assert.match(findings[0]?.text ?? "", /It has 1 KB free and needs 2 KB/);
  });

  it("judges all of many queues, and lists the worst", async () => {
    const queues = Array.from({ length: 20_000 }, (_, index) => quorum(`q${index}`));
    const last = quorum("last", { members: [A, C] });
    const { summary, quorums, rules, missing } = await judge([up(A), up(B), down(C)], [...queues, last]);
    assert.equal(summary, "Unavailable: queue last has lost its majority");
    assert.deepEqual([quorums.length, quorums[0]?.name, quorums[1]?.name], [20, "last", "q0"]);
    assert.equal(rules.filter((rule) => rule === "queue-at-risk").length, 21);
    assert.match(JSON.stringify(missing), /19,981 more queues/);
  });

  it("lists each member once, whatever the server sends", () => {
    const name = fc.constantFrom(A, B, C, "", "x");
    const value = fc.oneof(
      name,
      fc.array(name),
      fc.constantFrom("quorum", "stream", true),
      fc.jsonValue({ maxDepth: 1 }),
    );
    const keys = ["name", "type", "running", "node", "leader", "members", "online", "slave_nodes", "partitions"];
    const rows = fc.array(fc.dictionary(fc.constantFrom(...keys), value), { maxLength: 5 });
    return fc.assert(
      fc.property(rows, rows, async (nodes, queues) => {
        const { quorums, summary } = await judge([up(A), ...nodes], queues);
        assert.doesNotMatch(summary, /NaN|Infinity/);
        for (const { leader, members } of quorums)
          assert.ok(new Set(members.map(({ id }) => id)).size === members.length && leader !== "");
      }),
    );
  });

  it("does not take a failing API for an outage of the broker", async () => {
    let requests = 0;
    const server = createServer((_, response) => response.writeHead(requests++ ? 503 : 200).end("{}"));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      await assert.rejects(using(opened(server.address() as AddressInfo), healthOf), { code: "unreachable" });
    } finally {
      server.closeAllConnections();
      server.close();
    }
  });
});

describe("the id of a RabbitMQ node", () => {
  const idsOf = (names: string[], ports: Record<string, number>) => [
    ...nodeIds(names, new Map(Object.entries(ports))).values(),
  ];

  it("has the port of the others, if the node has a host of its own", () => {
    assert.deepEqual(idsOf([A, B, "rabbit@::1"], { [A]: 5671 }), ["a:5671", "b:5671", "[::1]:5671"]);
  });

  it("is its name where no address would be right", () => {
    assert.deepEqual(idsOf([A, "hare@a"], { [A]: 1 }), ["a:1", "hare@a"]);
    assert.deepEqual(idsOf([A, "hare@a"], { [A]: 1, "hare@a": 1 }), [A, "hare@a"]);
    assert.deepEqual(idsOf([A, B, C], { [A]: 1, [B]: 2 }), ["a:1", "b:2", C]);
    assert.deepEqual(idsOf([A], {}), [A]);
  });

  it("prefers the listener without TLS", () => {
    const listeners = ["http", "amqp/ssl", "amqp"].map((protocol, port) => ({ node: A, protocol, port: port + 1 }));
    assert.equal(parseOverview({ listeners }).ports.get(A), 3);
  });
});

describe("a JSON array that is parsed in batches", () => {
  function parseWhole(json: string): unknown {
    try {
      const value = JSON.parse(json);
      return Array.isArray(value) ? value : undefined;
    } catch {
      return undefined;
    }
  }

  it("equals the one of JSON.parse, and is rejected in the same cases", () => {
    const valid = fc
      .array(fc.oneof(fc.jsonValue(), fc.constantFrom('",', "\\", "],[")))
      .chain((one) => fc.constantFrom(JSON.stringify(one), `\n${JSON.stringify(one, undefined, 1)} `));
    const damaged = fc.array(fc.constantFrom(...'[]{},"\\ 1', '"a"')).map((parts) => `[${parts.join("")}]`);
    return fc.assert(
      fc.property(fc.oneof(valid, damaged, fc.json()), fc.nat(20), async (json, batch) => {
        assert.deepEqual(
          await inSlices(
            parseArray(Buffer.from(json), (item) => item, batch),
            NEVER,
          ),
          parseWhole(json),
        );
      }),
      { numRuns: 1_000 },
    );
  });
});
