import assert from "node:assert/strict";
import * as fc from "fast-check";
import { root } from "../../../src/core/address";
import { inSlices } from "../../../src/core/deadline";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import type { RingNode } from "../../../src/systems/cassandra/client/ring";
import type { Keyspace } from "../../../src/systems/cassandra/client/schema";
import { computeLayout, type Topology } from "../../../src/systems/cassandra/health/layout";
import { deduce, planCounts, type ReplicaCount, withSignsOfLife } from "../../../src/systems/cassandra/health/liveness";
import { detectService } from "../../../src/systems/cassandra/health/managed";
import { type Member, selectMembers } from "../../../src/systems/cassandra/health/members";
import type { Reading } from "../../../src/systems/cassandra/health/reading";
import { parseReplication } from "../../../src/systems/cassandra/health/replication";
import { buildHealthSample } from "../../../src/systems/cassandra/health/sample";
import { murmur3 } from "../../../src/systems/cassandra/health/tokens";
import { verdictOn } from "../../support/health";
import { NEVER } from "../../support/session";

// The driver's hash is the reference. It has no types for it.
const { Murmur3Tokenizer } = require("cassandra-driver/lib/tokenizer");

const node = (host: string, more: Partial<RingNode> = {}): RingNode => ({
  name: `${host}:9042`,
  host,
  port: 9042,
  internode: `${host}:7000`,
  datacenter: "east",
  rack: "r",
  version: "5.0.6",
  id: host,
  tokens: Array.from({ length: 16 }, (_, index) => `${murmur3(Buffer.from(`${host} ${index}`))}`),
  schema: "v1",
  ...more,
});
const ringOf = (size: number, more: (index: number) => Partial<RingNode> = () => ({})) =>
  selectMembers(
    Array.from({ length: size }, (_, index) => node(`n${index}`, more(index))),
    9042,
  );

const keyspace = (name: string, strategy: string, options: Record<string, number | string> = {}): Keyspace => ({
  name,
  replication: new Map([["class", `org.apache.cassandra.locator.${strategy}`], ...Object.entries(options)]),
});
const simple = (name: string, factor: number) => keyspace(name, "SimpleStrategy", { replication_factor: factor });
const byDatacenter = (name: string, factors: Record<string, number>) =>
  keyspace(name, "NetworkTopologyStrategy", factors);
const SYSTEM = [simple("system_auth", 1), simple("system_traces", 2), simple("system_distributed", 3)];

const layOut = (members: readonly Member[], keyspaces: readonly Keyspace[], more: Partial<Topology> = {}) =>
  inSlices(
    computeLayout({ members, keyspaces: [...keyspaces, ...SYSTEM], partitioner: "Murmur3Partitioner", ...more }),
    NEVER,
  );

interface Scene extends Partial<Pick<Topology, "partitioner" | "user">>, Partial<Pick<Reading, "direct">> {
  /** indexes of nodes */
  readonly down?: readonly number[];
  readonly unknown?: readonly number[];
}

async function judge(members: readonly Member[], keyspaces: readonly Keyspace[], scene: Scene = {}) {
  const { down = [], unknown = [], direct = new Map(), ...topology } = scene;
  const states = new Map(
    members.flatMap(({ id }, i) => (unknown.includes(i) ? [] : [[id, !down.includes(i)] as const])),
  );
  const layout = await layOut(members, keyspaces, topology);
  const reading = { takenAt: 0, top: root("p", "c"), members, layout, liveness: { states, counts: [] }, direct };
  const health = await verdictOn(await inSlices(buildHealthSample(reading), NEVER));
  return { ...health, rules: health.findings.map(({ rule }) => rule).filter((rule) => !rule.startsWith("unbalanced")) };
}

/** NetworkTopologyStrategy as Cassandra 2 wrote it: nodes of a repeated rack wait until every rack has a replica. */
function expectedReplicas(members: readonly Member[], factors: Record<string, number>, token: bigint): string[] {
  const ring = members
    .flatMap((member) => member.tokens.map((own) => ({ member, distance: BigInt.asUintN(64, BigInt(own) - token) })))
    .sort((one, other) => (one.distance < other.distance ? -1 : 1));
  return Object.entries(factors).flatMap(([name, factor]) => {
    const local = [...new Set(ring.map(({ member }) => member))].filter(({ datacenter }) => datacenter === name);
    const firsts = local.filter((member) => local.find(({ rack }) => rack === member.rack) === member);
    return [...new Set([...firsts, ...local])].slice(0, factor).map(({ id }) => id);
  });
}

describe("Cassandra's health", () => {
  it("hashes a key as the driver does", async () => {
    const reference = new Murmur3Tokenizer();
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 50, size: "max" }), (key) => {
        assert.equal(reference.parse(`${murmur3(key)}`).compare(reference.hash(Buffer.from(key))), 0);
      }),
    );
  });

  it("places replicas by data center and rack, and accounts for every token once", async () => {
    const location = fc.record({ datacenter: fc.constantFrom("east", "west"), rack: fc.constantFrom("1", "2", "3") });
    const factors = fc.record({ east: fc.nat(4), west: fc.nat(4), gone: fc.nat(1) });
    await fc.assert(
      fc.property(fc.array(location, { minLength: 1, maxLength: 8 }), factors, async (locations, wanted) => {
        const members = ringOf(locations.length, (index) => locations[index] ?? {});
        const sets = (await layOut(members, [byDatacenter("k", wanted)])).groups[0]?.sets ?? [];
        for (const { nodes, example } of sets)
          assert.deepEqual(nodes, expectedReplicas(members, wanted, example).sort());
        assert.equal(new Set(sets.map(({ nodes }) => nodes.join())).size, sets.length);
        assert.equal(
          sets.reduce((sum, { tokens }) => sum + tokens, 0n),
          2n ** 64n,
        );
      }),
      { numRuns: 50 },
    );
  });

  it("never asks for the smallest token, which would read the whole table", async () => {
    const members = ringOf(3, (index) => ({ tokens: [`${[-(2n ** 63n), 0n, 5n][index]}`] }));
    assert.deepEqual(
      (await layOut(members, [])).traces?.sets.map(({ example }) => example),
      [6n, 1n - 2n ** 63n, 1n],
    );
  });

  it("reads transient replication, and no factor that is not a number", async () => {
    assert.equal(parseReplication(keyspace("k", "NetworkTopologyStrategy", { east: "3/1", west: "2" }))?.factor, 5);
    await fc.assert(
      fc.property(fc.constantFrom("SimpleStrategy", "NetworkTopologyStrategy"), fc.string(), (strategy, value) => {
        const parsed = parseReplication(keyspace("k", strategy, { replication_factor: value }));
        assert.ok(parsed === undefined || (/\d/.test(value) && Number.isInteger(parsed.factor)));
      }),
    );
  });

  it("deduces only what is true, and every node from pairs that include the coordinator", async () => {
    const scene = fc.tuple(
      fc.array(fc.boolean(), { minLength: 1, maxLength: 24, size: "max" }),
      fc.integer({ min: 1, max: 4 }),
    );
    await fc.assert(
      fc.property(scene, async ([others, factor]) => {
        const members = ringOf(others.length + 1);
        const truth = new Map(members.map(({ id }, index) => [id, others[index - 1] ?? true]));
        const sets = (await layOut(members, [simple("k", factor)])).groups[0]?.sets ?? [];
        const itself = new Map([["n0:9042", true]]);
        const counts: ReplicaCount[] = [];
        for (let round = 0; round < 4; round++) {
          for (const { nodes } of await inSlices(
            planCounts(sets, counts, deduce(counts, itself), members.length),
            NEVER,
          ))
            counts.push({ nodes, alive: nodes.filter((id) => truth.get(id)).length });
        }
        const states = deduce(counts, itself);
        for (const [id, isUp] of states) assert.equal(isUp, truth.get(id));
        if (factor <= 2) assert.equal(states.size, members.length);
      }),
      { numRuns: 50 },
    );
  });

  it("does not ask again about a node whose read has timed out", async () => {
    const sets = (await layOut(ringOf(3), [])).traces?.sets ?? [];
    const counts = sets.filter(({ nodes }) => nodes.join() === "n0:9042,n1:9042").map(({ nodes }) => ({ nodes }));
    const planned = await inSlices(planCounts(sets, counts, new Map([["n0:9042", true]]), 3), NEVER);
    assert.deepEqual(
      planned.map(({ nodes }) => nodes.join()),
      ["n0:9042,n2:9042"],
    );
  });

  it("lets signs of life settle a count, but not overrule it", () => {
    const [counts, known] = [[{ nodes: ["a", "b", "c"], alive: 2 }], new Map([["a", true]])];
    assert.deepEqual(Object.fromEntries(withSignsOfLife(counts, known, ["b"])), { a: true, b: true, c: false });
    assert.deepEqual(Object.fromEntries(withSignsOfLife(counts, known, ["b", "c"])), { a: true });
  });

  it("gives each member a distinct host:port, and leaves out peers without tokens", () => {
    const ids = (...nodes: RingNode[]) => selectMembers(nodes, 9142).map(({ id }) => id);
    assert.deepEqual(ids(node("::1", { port: undefined }), node("b", { tokens: [] })), ["[::1]:9142"]);
    assert.deepEqual(ids(node("a", { host: "localhost" }), node("b", { host: "localhost" })), ["a:7000", "b:7000"]);
  });

  it("raises no alarm for a single node, whatever the system keyspaces want", async () => {
    for (const keyspaces of [[], [simple("shop", 1)]]) {
      const { state, tolerates, critical, findings } = await judge(ringOf(1), keyspaces, { user: "cassandra" });
      assert.deepEqual([state, tolerates, critical, findings], ["available", 0, ["n0:9042"], []]);
    }
  });

  // Seen with Cassandra 5.0: the driver's LOCAL_QUORUM writes go on without the other data center, and
  // fail without a local majority.
  it("counts LOCAL_QUORUM in the local data center, and compares ownership within each", async () => {
    const members = ringOf(6, (index) => ({ datacenter: index < 3 ? "east" : "west" }));
    const shop = [byDatacenter("shop", { east: 3, west: 3 })];
    const health = await judge(members, shop);
    assert.deepEqual([health.tolerates, health.quorums.map(({ name }) => name)], [1, ["east", "west"]]);
    assert.deepEqual(
      health.balance.map(({ shares }) => shares.length),
      [3, 3],
    );
    const local = await judge(members, shop, { down: [1, 2] });
    assert.equal(local.summary, "Unavailable: LOCAL_QUORUM reads and writes fail in shop (data center east)");
    const remote = await judge(members, shop, { down: [3, 4, 5] });
    assert.deepEqual([remote.state, remote.tolerates], ["degraded", 1]);
    assert.match(remote.findings.find(({ rule }) => rule === "quorum-lost")?.text ?? "", /data center west/);
    const direct = new Map([["n3:9042", new Failure({ code: "refused", what: text("Refused.") })]]);
    assert.equal((await judge(members, shop, { down: [3, 4, 5], direct })).state, "unavailable");
    const logins = [...shop, byDatacenter("system_auth", { east: 3, west: 3 })];
    const stateFor = async (user: string) => (await judge(members, logins, { down: [3, 4, 5], user })).state;
    assert.deepEqual([await stateFor("app"), await stateFor("cassandra")], ["degraded", "unavailable"]);
  });

  it("counts the machines of the internode addresses", async () => {
    const members = ringOf(3, (index) => ({ internode: `${index ? "b" : "a"}:700${index}` }));
    const { tolerates, rules } = await judge(members, [simple("shop", 3)]);
    assert.deepEqual([tolerates, rules], [0, ["shared-machine"]]);
  });

  it("recognizes services whose peers are only endpoints", () => {
    const servers = [
      "cassandra.eu-west-1.amazonaws.com:9142",
      "shop.cassandra.cosmos.azure.com:10350",
      "cassandra.shop.example:9042",
    ];
    assert.deepEqual(
      servers.map((server) => detectService(server, SYSTEM)),
      ["Amazon Keyspaces", "Azure Cosmos DB", undefined],
    );
    assert.equal(detectService("localhost:9142", [simple("system_schema_mcs", 1)]), "Amazon Keyspaces");
  });

  it("takes the quorum from the factor, also where nodes or a data center are missing", async () => {
    const two = await judge(ringOf(2), [simple("shop", 3)]);
    assert.deepEqual([two.state, two.tolerates, two.rules], ["available", 0, ["replication-exceeds-nodes"]]);
    const typo = await judge(ringOf(3), [byDatacenter("system_of_mine", { East: 3 })]);
    assert.deepEqual([typo.state, typo.rules], ["unavailable", ["quorum-impossible"]]);
  });

  it("counts system_auth only for a login, and at ONE for other users before 4.1", async () => {
    const shop = [simple("shop", 3)];
    assert.equal((await judge(ringOf(3), shop)).tolerates, 1);
    assert.equal((await judge(ringOf(3), shop, { user: "app" })).critical.length, 1);
    const needed = async (version: string, user: string) =>
      (
        await layOut(
          ringOf(3, () => ({ version })),
          [simple("system_auth", 3)],
          { user },
        )
      ).login?.needed;
    assert.deepEqual(
      [await needed("4.0.17", "app"), await needed("4.0.17", "cassandra"), await needed("4.1.0", "app")],
      [1, 2, 2],
    );
  });

  it("says unknown for a placement that it cannot compute", async () => {
    const odd = [keyspace("odd", "EverywhereStrategy"), simple("shop", 3)];
    const all = await judge(ringOf(3), odd);
    assert.deepEqual([all.state, all.tolerates, all.missing.length], ["available", null, 1]);
    assert.equal((await judge(ringOf(3), odd, { down: [1] })).state, "unknown");
    const ordered = await judge(ringOf(3), [simple("shop", 3)], { partitioner: "ByteOrderedPartitioner" });
    assert.deepEqual([ordered.tolerates, ordered.balance], [null, []]);
  });

  it("tells unreachable from down, and notes a node that responds although it is marked as down", async () => {
    const shop = [simple("shop", 3)];
    const refused = new Failure({ code: "refused", what: text("Refused.") });
    const silent = await judge(ringOf(3), shop, { unknown: [1], direct: new Map([["n1:9042", refused]]) });
    assert.deepEqual([silent.state, silent.tolerates, silent.rules], ["available", null, ["node-unreachable"]]);
    const split = await judge(ringOf(3), shop, { down: [1], direct: new Map([["n1:9042", true]]) });
    assert.deepEqual(split.rules, ["node-down", "at-quorum", "split-view"]);
  });

  it("finds schema disagreement only among live nodes", async () => {
    const members = ringOf(3, (index) => ({ schema: index === 2 ? "old" : "new" }));
    assert.match((await judge(members, [])).findings[0]?.text ?? "", /2 schema versions.*: n2:9042\.$/);
    assert.deepEqual((await judge(members, [], { down: [2] })).rules, ["node-down"]);
  });

  it("bounds its findings in a large ring with many keyspaces", async () => {
    const keyspaces = Array.from({ length: 500 }, (_, index) => simple(`k${index}`, 3));
    const { rules, findings, tolerates } = await judge(ringOf(200), keyspaces, { down: [7] });
    assert.deepEqual([tolerates, rules.length], [0, 22]);
    assert.ok(findings.some((finding) => finding.text === "The same applies to 480 more keyspaces."));
  });
});
