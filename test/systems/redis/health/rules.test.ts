import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Failure, isFailure } from "../../../../src/core/failure";
import { text } from "../../../../src/core/text";
import { type Reply, replyFailure } from "../../../../src/systems/redis/client/replies";
import { buildMembers as clusterMembers } from "../../../../src/systems/redis/health/cluster/members";
import {
  parseClusterNodes,
  parseClusterState,
  withEndpoints,
} from "../../../../src/systems/redis/health/cluster/nodes";
import { clusterParts } from "../../../../src/systems/redis/health/cluster/sample";
import { Counters } from "../../../../src/systems/redis/health/counters";
import { parseInfo } from "../../../../src/systems/redis/health/info";
import { parsed } from "../../../../src/systems/redis/health/read-server";
import type { Reading } from "../../../../src/systems/redis/health/reading";
import { assemble, type SampleParts } from "../../../../src/systems/redis/health/sample-parts";
import type { SentinelResponse } from "../../../../src/systems/redis/health/sentinel/responses";
import { sentinelParts } from "../../../../src/systems/redis/health/sentinel/sample";
import {
  type Instance,
  parseInstances,
  parseMaster,
  parseMasterAddress,
} from "../../../../src/systems/redis/health/sentinel/view";
import { standaloneParts } from "../../../../src/systems/redis/health/standalone";
import { verdictOn } from "../../../support/health";
import { ROOT } from "../opened";
import { membersOf, rulesOf } from "./observer";

const judge = (parts: readonly SampleParts[]) => verdictOn(assemble(0, parts));
const infoOf = (...lines: string[]) => parseInfo(lines.join("\r\n"));
const master = (...lines: string[]): Reading => ({
  info: infoOf("role:master", "used_memory:1", "maxmemory:0", ...lines),
});
const replica = (link = "up"): Reading => ({
  info: infoOf("role:slave", "master_host:m", "master_port:1", `master_link_status:${link}`),
});
const refused = new Failure({ code: "refused", what: text("Refused.") });
const denied = replyFailure("NOPERM this user has no permissions to run the command", text("Redis"));

describe("the health of one Redis", () => {
  const single = (reading: Reading) => judge(standaloneParts("m:1", reading, ROOT));

  it("is unavailable if the append-only file cannot be written", async () => {
    const { summary } = await single(master("aof_enabled:1", "aof_last_write_status:err"));
    assert.equal(summary, "Unavailable: Redis cannot save its data and refuses writes");
    assert.deepEqual(rulesOf(await single(master("aof_enabled:1", "aof_last_bgrewrite_status:err"))), [
      "warning persistence-failed",
    ]);
  });

  it("is unknown after a failed snapshot if PING is denied", async () => {
    const { summary } = await single({ ...master("rdb_last_bgsave_status:err"), error: denied });
    assert.equal(summary, "Unknown: Whether m:1 accepts writes: your user is not authorized to run PING");
  });

  it("claims nothing that a managed service leaves out of INFO", async () => {
    assert.equal(
      (await single({ info: infoOf("used_memory:1", "maxmemory:0") })).summary,
      "Available, failure tolerance unknown",
    );
    assert.match((await single({ info: infoOf("role:master", "used_memory:1") })).summary, /^Unknown: .*“maxmemory”/);
  });

  // The fields are those of published outputs of each service.
  it("does not predict the failover of a managed service", async () => {
    const withReplica = ["connected_slaves:1", "slave0:ip=10.0.0.2,port=6379,state=online,offset=0,lag=0"];
    for (const reading of [
      master("os:Amazon ElastiCache", ...withReplica),
      master("os:Windows", "maxmemory_reservation:638000000"),
      master(`redis_build_id:${"0".repeat(40)}`),
      { ...master(...withReplica), lacksConfig: true },
    ]) {
      const { summary, critical, findings } = await single(reading);
      assert.deepEqual([summary, critical, findings], ["Available, failure tolerance unknown", [], []]);
    }
    for (const reading of [master("os:Amazon ElastiCache", "connected_slaves:0"), master("os:Linux", ...withReplica)])
      assert.deepEqual((await single(reading)).critical, ["m:1"]);
    const full = master(
      "os:Amazon ElastiCache",
      ...withReplica,
      "used_memory:2",
      "maxmemory:1",
      "maxmemory_policy:noeviction",
    );
    assert.equal((await single(full)).state, "unavailable");
  });

  it("is degraded by a replica that is synchronizing or silent, but not by a backup tool", async () => {
    const withReplica = (parts: string) => single(master(`slave0:ip=::1,${parts}`));
    for (const parts of ["port=2,state=wait_bgsave,offset=0,lag=0", "port=2,state=online,offset=0,lag=11"])
      assert.match((await withReplica(parts)).summary, /^Degraded: replica \[::1\]:2 is behind/);
    assert.deepEqual((await withReplica("port=0,state=send_bulk,offset=0,lag=0")).findings, []);
  });

  it("keeps all 64 bits of an offset", async () => {
    const health = await single(
      master("master_repl_offset:9007199254740995", "slave0:ip=r,port=2,state=online,offset=9007199254740992"),
    );
    assert.equal(membersOf(health)[1]?.lag, 3);
  });

  it("is out of memory above the limit if nothing can be evicted, or evicting does not help", async () => {
    const stateWith = async (policy: string, expires: number, ...lines: string[]) => {
      const keyspace = ["# Keyspace", `db3:keys=9,expires=${expires}`];
      return (await single(master("used_memory:2", "maxmemory:1", `maxmemory_policy:${policy}`, ...lines, ...keyspace)))
        .state;
    };
    assert.equal(await stateWith("volatile-ttl", 0), "unavailable");
    assert.equal(await stateWith("allkeys-lfu", 0), "available");
    const [refusals, stuck] = ["errorstat_OOM:count=1", "current_eviction_exceeded_time:5000"];
    assert.equal(await stateWith("volatile-ttl", 1, refusals), "available");
    assert.equal(await stateWith("volatile-ttl", 1, stuck), "available");
    assert.equal(await stateWith("volatile-ttl", 1, refusals, stuck), "unavailable");
  });

  it("is out of memory below the limit only with refusals that are recent and not relieved", async () => {
    const counters = new Counters();
    const stateAt = async (seconds: number, usedMb: number, errors: number) => {
      const info = infoOf(
        "role:master",
        `used_memory:${usedMb << 20}`,
        `maxmemory:${100 << 20}`,
        "maxmemory_policy:noeviction",
        `errorstat_OOM:count=${errors}`,
      );
      return (await single({ info, growth: counters.add("m:1", info, seconds * 1_000) })).state;
    };
    assert.equal(await stateAt(0, 98, 5), "available");
    assert.equal(await stateAt(5, 98, 6), "unavailable");
    assert.equal(await stateAt(6, 98, 6), "unavailable", "no flicker between two refusals");
    assert.equal(await stateAt(7, 92, 6), "available", "memory was freed");
    assert.equal(await stateAt(20, 98, 6), "available");
    assert.equal(await stateAt(1_000, 98, 9), "available", "the last sample is too old");
    assert.equal(await stateAt(1_005, 98, 0), "available", "the counter was reset");
  });
});

describe("the health of a Redis Cluster", () => {
  type Line = readonly [id: string, flags: string, slotsOrMaster: string, reading?: Reading, link?: string];
  const textOf = (lines: readonly Line[]) =>
    lines
      .map(([id, flags, rest, , link = "connected"]) =>
        flags.includes("master")
          ? `${id} ${id}:1@2 ${flags} - 0 0 1 ${link} ${rest}`
          : `${id} ${id}:1@2 ${flags} ${rest} 0 0 1 ${link}`,
      )
      .join("\n");

  function cluster(...lines: Line[]) {
    const readings = new Map(
      lines.map(([id, flags, , reading]) => [id, reading ?? (flags.includes("master") ? master() : replica())]),
    );
    const members = clusterMembers(parseClusterNodes(textOf(lines)), "seed");
    return judge(
      clusterParts(
        members.map((member) => ({ ...member, reading: readings.get(member.key) })),
        ROOT,
      ),
    );
  }

  const shards = (masters: number, replicas: number): Line[] =>
    Array.from({ length: masters }, (_, n): Line[] => [
      [`m${n}`, "master", `${Math.ceil((n * 16_384) / masters)}-${Math.ceil(((n + 1) * 16_384) / masters) - 1}`],
      ...Array.from({ length: replicas }, (_, r): Line => [`r${n}-${r}`, "slave", `m${n}`]),
    ]).flat();

  it("tolerates the fewer of its replicas per master and its spare masters", async () => {
    for (const [masters, replicas, tolerates] of [
      [1, 2, 0],
      [2, 1, 0],
      [3, 0, 0],
      [3, 2, 1],
      [5, 1, 1],
      [5, 2, 2],
    ] as const) {
      const health = await cluster(...shards(masters, replicas));
      assert.deepEqual([health.state, health.tolerates], ["available", tolerates], `${masters} × ${replicas}`);
      assert.equal(health.critical.length, tolerates ? 0 : masters);
      assert.ok(health.findings.every(({ severity }) => severity === "info"));
      assert.equal(rulesOf(health).includes("info too-few-masters"), masters < 3);
    }
  });

  const withAddresses = (...lines: string[]) => {
    const members = clusterMembers(parseClusterNodes(lines.join("\n")), "seed");
    return judge(
      clusterParts(
        members.map((one) => ({ ...one, reading: one.slots ? master() : replica() })),
        ROOT,
      ),
    );
  };

  // Seen with Redis 7.0: without the address of a master and its replica, SET fails with CLUSTERDOWN.
  it("tolerates no machine that has a master and its replica", async () => {
    const placed = (shift: number) =>
      withAddresses(
        ...["0-5460", "5461-10922", "10923-16383"].flatMap((slots, n) => [
          `m${n} 127.0.0.${n + 2}:7000@17000 master - 0 0 1 connected ${slots}`,
          `r${n} 127.0.0.${((n + shift) % 3) + 2}:7001@17001 slave m${n} 0 0 1 connected`,
        ]),
      );
    const [beside, apart] = [await placed(0), await placed(1)];
    assert.deepEqual([beside.tolerates, rulesOf(beside)], [0, Array(3).fill("warning shared-machine")]);
    assert.deepEqual([apart.summary, apart.findings], ["Available, tolerates 1 machine failure", []]);
  });

  it("needs no majority of masters on a managed service", async () => {
    const host = "shop.serverless.euw1.cache.amazonaws.com";
    for (const { summary, findings } of [
      await cluster(["m", "master", "0-16383", master("os:Amazon MemoryDB")], ["r", "slave", "m"]),
      await withAddresses(
        `a ${host}:6379@16379 myself,master - 0 0 0 connected 0-16383`,
        `b ${host}:6380@16379 slave a 0 0 0 connected`,
      ),
    ])
      assert.deepEqual([summary, findings], ["Available, failure tolerance unknown", []]);
  });

  it("counts no replica that may not or cannot take over", async () => {
    const others = shards(3, 1).filter(([id]) => id !== "r0-0");
    assert.deepEqual((await cluster(...others, ["r", "slave,nofailover", "m0"])).critical, ["m0:1"]);
    const behind = await cluster(...others, ["r", "slave", "m0", replica("down")]);
    assert.deepEqual([behind.state, behind.critical], ["degraded", ["m0:1"]]);
    const unread = await cluster(...others, ["r", "slave", "m0", { info: refused }]);
    assert.deepEqual([unread.state, unread.tolerates], ["available", null]);
  });

  it("does not take a suspicion for a failure", async () => {
    const others = shards(3, 1).slice(1);
    assert.equal((await cluster(["m0", "master,fail?", "0-5461"], ...others)).state, "available");
    const silent = await cluster(["m0", "master,fail?", "0-5461", { info: refused }, "disconnected"], ...others);
    assert.deepEqual([silent.state, rulesOf(silent)], ["unknown", ["info node-unreachable"]]);
  });

  it("names a master without slots as an outlier", async () => {
    assert.deepEqual(rulesOf(await cluster(...shards(3, 1), ["new", "master", ""])), ["info unbalanced-slots"]);
  });

  it("bounds the findings and the missing parts of a large cluster", async () => {
    const health = await cluster(
      ...shards(200, 0).map(([id, flags, slots]): Line => [id, flags, slots, { info: denied }]),
    );
    assert.deepEqual([health.state, health.findings.length, health.missing.length], ["unknown", 21, 22]);
  });

  it("names nodes by their address, and dials a hostname only if clients are sent there", () => {
    const nodes = parseClusterNodes(
      [
        "a :7000@17000 myself,master - 0 0 1 connected 0-10 12 [13->-b]",
        "old 10.0.0.2:7000@17000 master,fail - 0 0 1 disconnected",
        "b 10.0.0.2:7000@17000,b.example,shard-id=1 master - 0 0 1 connected 11",
        "c fd00::3:7000 slave b 0 0 1 connected",
        "d :0@0 slave,fail,noaddr b 0 0 1 disconnected",
        "e 10.0.0.5:7000@17000 handshake - 0 0 0 connected",
      ].join("\n"),
    );
    assert.deepEqual([nodes[0]?.slots, nodes[0]?.movingSlots], [12, [13]]);
    assert.deepEqual(
      clusterMembers(nodes, "seed").map(({ id }) => id),
      ["10.0.0.2:7000", "[fd00::3]:7000", "d", "old", "seed:7000"],
    );
    for (const host of ["b.example", "10.0.0.2"])
      assert.equal(
        clusterMembers(withEndpoints(nodes, [["11", "11", [host, "7000"]]]), "seed")[0]?.address?.host,
        host,
      );
  });
});

describe("the health of a master with Sentinels", () => {
  const instance = (id: string, ...flags: string[]): Instance => ({ id, flags: new Set(flags), isLinked: true });
  const answer = (
    others: number,
    replicas: readonly Instance[],
    { quorum = 2, epoch = 0n, flags = "master", host = "m" } = {},
  ): SentinelResponse => ({
    id: "s0:1",
    address: { host, port: 1 },
    view: {
      master: { ...instance("m:1", flags), quorum, epoch },
      replicas,
      others: Array.from({ length: others }, (_, n) => instance(`s${n + 1}:1`)),
    },
  });
  const group = (answers: SentinelResponse[], reading = master(), host = "m") =>
    judge(sentinelParts({ name: "main", responses: answers, address: { host, port: 1 }, reading }, ROOT));
  const REPLICAS = [instance("a:1"), instance("b:1"), instance("c:1")];

  it("tolerates the master together with the Sentinels that a failover can spare", async () => {
    for (const [sentinels, quorum, tolerates] of [
      [1, 1, 0],
      [2, 1, 1],
      [3, 2, 2],
      [3, 3, 1],
      [5, 2, 3],
      [5, 4, 2],
    ] as const)
      assert.equal(
        (await group([answer(sentinels - 1, REPLICAS, { quorum })])).tolerates,
        tolerates,
        `${quorum} of ${sentinels}`,
      );
  });

  // Seen with Redis 7.0: writes go on without one of the three addresses, and get READONLY without two.
  it("tolerates one of three machines that each have a server and a Sentinel, however the profile names it", async () => {
    const view = {
      master: { ...instance("127.0.0.2:6379"), quorum: 2, epoch: 0n },
      replicas: [instance("127.0.0.3:6379"), instance("127.0.0.4:6379")],
      others: [instance("127.0.0.3:26379"), instance("127.0.0.4:26379")],
    };
    const address = { host: "127.0.0.2", port: 6379 };
    for (const id of ["127.0.0.2:26379", "sentinel.example:26379", "localhost:26379"]) {
      const { summary, findings } = await judge(
        sentinelParts({ name: "main", responses: [{ id, address, view }], address, reading: master() }, ROOT),
      );
      assert.deepEqual([summary, findings], ["Available, tolerates 1 machine failure", []]);
    }
  });

  it("follows the promoted replica before the failover is complete", async () => {
    const health = await group([answer(2, REPLICAS, { flags: "o_down", host: "a" })], master(), "a");
    assert.deepEqual([health.state, health.quorums[0]?.leader], ["degraded", "a:1"]);
  });

  it("believes the Sentinel with the newest configuration", async () => {
    const health = await group([answer(2, []), answer(2, REPLICAS, { epoch: 4n })]);
    assert.deepEqual([health.quorums[0]?.term, health.tolerates], [4, 2]);
  });

  it("weighs what the Sentinels say against what the master does", async () => {
    assert.deepEqual(rulesOf(await group([answer(2, REPLICAS, { flags: "s_down" })])), ["warning master-suspected"]);
    const unreachable = await group([answer(2, REPLICAS)], { info: refused });
    assert.deepEqual([unreachable.state, rulesOf(unreachable)], ["unknown", ["info address-unreachable"]]);
    assert.deepEqual(rulesOf(await group([answer(2, REPLICAS)], replica())), ["error master-is-replica"]);
  });

  it("does not count on a replica that the Sentinels do not list", async () => {
    const health = await group([answer(2, [])], master("slave0:ip=new,port=1,state=online,offset=0,lag=0"));
    assert.deepEqual([health.state, health.tolerates], ["available", null]);
  });

  it("is unknown if no Sentinel responds", async () => {
    const health = await group([{ id: "s:0", failure: refused, why: refused.what }]);
    assert.deepEqual([health.state, rulesOf(health)], ["unknown", ["info node-unreachable"]]);
  });
});

describe("the parsers of Redis' health", () => {
  const words = fc.constantFrom(
    ...[
      "ip",
      "port",
      "flags",
      "quorum",
      "name",
      "role:master",
      "role:slave",
      "slave0:ip=a,port=",
      "maxmemory:",
      "used_memory:",
    ],
    ...[
      "a b:1@2 master - 0 0 1 connected ",
      "c :1 myself,slave a 0 0 x y",
      "0-16383",
      "9-1",
      "[5->-a]",
      "99999999999999999999",
    ],
    ...["cluster_state:", "1", "-1", " ", "\n", ",", ":", "="],
  );
  const line = fc
    .array(fc.oneof({ weight: 9, arbitrary: words }, fc.string()), { maxLength: 30, size: "max" })
    .map((all) => all.join(""));
  const { reply } = fc.letrec<{ reply: Reply }>((self) => ({
    reply: fc.oneof({ maxDepth: 3 }, words, line, fc.constant(null), fc.array(self("reply"))),
  }));

  it("turn any reply into a result or a failure, and any result into a verdict", () =>
    fc.assert(
      fc.property(reply, async (any) => {
        for (const parse of [parseClusterState, parseInstances, parseMaster, parseMasterAddress])
          parsed<unknown>(any, parse);
        const [info, nodes] = [parsed(any, parseInfo), parsed(any, parseClusterNodes)];
        const members = isFailure(nodes)
          ? []
          : clusterMembers(nodes, "seed").map((member) => ({ ...member, reading: { info } }));
        for (const parts of [standaloneParts("m:1", { info }, ROOT), clusterParts(members, ROOT)]) {
          const sample = assemble(0, parts);
          const ids = new Set(sample.nodes.map(({ id }) => id));
          assert.equal(ids.size, sample.nodes.length);
          assert.ok(sample.requirements.every(({ nodes }) => nodes.every((id) => ids.has(id))));
          assert.doesNotMatch(JSON.stringify(await verdictOn(sample)), /NaN|undefined/);
        }
      }),
      { numRuns: 500 },
    ));

  it("refuse a reply that would block the event loop", () => {
    assert.throws(() => parseInfo("a:1\n".repeat(300_000)), { code: "protocol" });
  });
});
