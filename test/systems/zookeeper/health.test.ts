// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import {
  type LearnerCounts,
  parseMntr,
  parseServerId,
  parseSrvr,
  type ServerStatus,
} from "../../../src/systems/zookeeper/client/four-letter-words";
import {
  findClientAddress,
  parseMembership,
  serverIdOfSession,
} from "../../../src/systems/zookeeper/health/membership";
import type { ServerReading } from "../../../src/systems/zookeeper/health/reading";
import { buildHealthSample } from "../../../src/systems/zookeeper/health/sample";
import { verdictOn } from "../../support/health";

const REFUSED = new Failure({ code: "refused", what: verbatim("Refused.") });

/** A configuration with a server for each letter: p for a participant, o for an observer. */
const configOf = (roles: string) =>
  [...roles]
    .map((role, at) => `server.${at + 1}=zk${at + 1}:2888:3888:${role === "o" ? "observer" : "participant"}`)
    .join("\n");

type Response = ServerStatus["mode"] | (ServerStatus & { counts?: LearnerCounts }) | undefined;

/** @param responses by id; undefined for a server that refuses the connection */
function verdict(config: string | Failure, ...responses: readonly Response[]) {
  const servers = responses.map((response, index): ServerReading => {
    const status = typeof response === "string" ? { mode: response, counts: undefined } : response;
    return { address: `zk${index + 1}:2181`, id: `${index + 1}`, status: status ?? REFUSED, counts: status?.counts };
  });
  return verdictOn(
    buildHealthSample({
      takenAt: 0,
      membership: typeof config === "string" ? parseMembership(config) : config,
      servers,
    }),
  );
}

const leader = (followers: number, observers = 0, learners = followers + observers): Response => ({
  mode: "leader",
  counts: { followers, observers, learners },
});
const ups = async (health: ReturnType<typeof verdict>) => (await health).quorums[0]?.members.map(({ up }) => up);

describe("ZooKeeper's responses about its health", () => {
  it("count the followers in old and new versions", () => {
    const state = "zk_server_state\tleader\n";
    assert.deepEqual(parseMntr(`${state}zk_followers\t3\nzk_synced_followers\t2\n`), {
      learners: 3,
      followers: 2,
      observers: undefined,
    });
    const current =
      "zk_learners\t4\nzk_synced_followers\t3\nzk_synced_non_voting_followers\t1\nzk_synced_observers\t1\n";
    assert.deepEqual(parseMntr(state + current), { learners: 4, followers: 2, observers: 1 });
  });

  it("keep all 64 bits of a zxid", () => {
    assert.equal(parseSrvr("Zxid: 0x7fffffff00000001\nMode: leader\n")?.zxid, 0x7fffffff00000001n);
  });

  it("lead to the client address of each member", () => {
    const addresses = (config: string, tls = false) => {
      const membership = parseMembership(config);
      return membership.members
        .map((member) => findClientAddress(member, membership, { port: 9, tls }))
        .map((address) => address && `${address.host} ${address.port}`);
    };
    const config = [
      "server.1=a:2888:3888:participant;0.0.0.0:2181",
      "server.2=[fd00::2]:2888:3888|b:2888:3888:observer;[0:0:0:0:0:0:0:0]:2182;0.0.0.0:2282",
      "server.3=c:2888:3888:participant",
      "server.4=0.0.0.0:2888:3888:participant;0.0.0.0:2181",
      "server.5=shared:1:2:participant",
      "server.10=shared:3:4:participant;outside:2183",
    ].join("\n");
    assert.deepEqual(addresses(config), ["a 2181", "fd00::2 2182", "c 9", undefined, undefined, "outside 2183"]);
    assert.deepEqual(addresses(config, true), ["a 9", "fd00::2 2282", "c 9", undefined, undefined, "outside 2183"]);
  });

  it("name a server by a session only if that is unambiguous", () => {
    const { members } = parseMembership([1, 200, 257, 258].map((id) => `server.${id}=h:1:2`).join("\n"));
    assert.deepEqual(
      ["0x100000000000001", "0x200000000000001", "0xc800000000000001"].map((one) => serverIdOfSession(one, members)),
      [undefined, "258", "200"],
    );
  });

  it("may be any text", async () => {
    const pieces = fc.constantFrom(
      ...["\n", "\n", "\t", ":", ";", "=", "[", "]", "1", "2", "-1", "99999999999999999999", "0x", "x", "leader"],
      ...["server.1=", "server.", "group.1=", ":observer", "Mode: ", "Mode: leader\n", "Mode: follower\n", "Zxid: 0x"],
      ...["Connections: ", "Outstanding: ", "serverId=", "zk_server_state\t", "zk_synced_followers\t", "zk_learners\t"],
    );
    const anyText = fc.array(pieces, { maxLength: 30 }).map((parts) => parts.join(""));
    await fc.assert(
      fc.property(anyText, fc.array(anyText, { minLength: 1, maxLength: 3 }), async (config, responses) => {
        const servers = responses.map((response, index) => ({
          address: `zk${index}:1`,
          id: parseServerId(response) ?? `${index}`,
          status: parseSrvr(response) ?? REFUSED,
          counts: parseMntr(response),
        }));
        const { tolerates } = await verdictOn(
          buildHealthSample({ takenAt: 0, membership: parseMembership(config), servers }),
        );
        assert.ok(tolerates === null || (Number.isInteger(tolerates) && tolerates >= 0));
      }),
      { numRuns: 300 },
    );
  });
});

describe("the health of a ZooKeeper ensemble", () => {
  it("is never misjudged, whichever servers run and whichever are reachable", async () => {
    const server = fc.record({ runs: fc.boolean(), isReachable: fc.boolean(), isObserver: fc.boolean() });
    await fc.assert(
      fc.property(
        fc.array(server, { maxLength: 8 }),
        fc.boolean(),
        fc.boolean(),
        async (others, isReachable, hasMntr) => {
          const all = [{ runs: true, isReachable, isObserver: false }, ...others];
          const voters = all.filter(({ isObserver }) => !isObserver);
          const running = voters.filter(({ runs }) => runs).length;
          const spare = running - (Math.floor(voters.length / 2) + 1);
          fc.pre(spare >= 0 && all.some((one) => one.runs && one.isReachable));
          const observers = all.filter((one) => one.isObserver && one.runs).length;
          const responses = all.map((one, index): Response => {
            if (!one.runs || !one.isReachable) return undefined;
            if (index === 0) return hasMntr ? leader(running - 1, observers) : "leader";
            return { mode: one.isObserver ? "observer" : "follower", counts: hasMntr ? {} : undefined };
          });
          const health = await verdict(configOf(all.map((one) => (one.isObserver ? "o" : "p")).join("")), ...responses);
          assert.match(health.state, all.every(({ runs }) => runs) ? /^available/ : /^(available|degraded)/);
          if (health.tolerates !== null || (isReachable && hasMntr)) assert.equal(health.tolerates, spare);
          for (const { id, up } of health.quorums[0]?.members ?? []) {
            const { runs, isObserver } = all[Number(id) - 1] ?? assert.fail(id);
            if (up !== null) assert.equal(up, runs);
            if (health.critical.includes(id)) assert.ok(runs && !isObserver && spare === 0);
          }
        },
      ),
      { numRuns: 500 },
    );
  });

  it("is degraded without naming a server if the counts do not tell which is missing", async () => {
    const health = verdict(configOf("ppppp"), leader(3), "follower", "follower", undefined, undefined);
    assert.equal(
      (await health).summary,
      "Degraded: not all servers are synchronized with the leader; tolerates 1 failure",
    );
    assert.deepEqual(await ups(health), [true, true, true, null, null]);
  });

  it("does not call a server down that may be synchronizing, or connected to a follower", async () => {
    assert.deepEqual(await ups(verdict(configOf("ppp"), leader(1, 0, 2), "follower", undefined)), [true, true, null]);
    const serving: Response = { mode: "follower", counts: { observers: 1 } };
    assert.deepEqual(await ups(verdict(configOf("ppo"), leader(1), serving, undefined)), [true, true, true]);
    assert.deepEqual(await ups(verdict(configOf("ppo"), leader(1), "follower", undefined)), [true, true, null]);
  });

  it("does not count a server that runs but has not joined", async () => {
    const health = await verdict(configOf("ppp"), "leader", "follower", "looking");
    assert.equal(health.summary, "Degraded: server 3 is behind; the next failure stops all reads and writes");
    assert.deepEqual(health.critical, ["1", "2"]);
  });

  it("recognizes a leader that serves no clients", async () => {
    const health = await verdict(configOf("ppp"), "follower", "looking", "follower");
    assert.deepEqual([health.summary, health.quorums[0]?.leader], ["Available, tolerates 1 failure", "2"]);
  });

  it("takes the leader of the newest epoch, and counts lag within that epoch", async () => {
    const { quorums, tolerates } = await verdict(
      configOf("ppppp"),
      { mode: "leader", zxid: 0x4_00000900n },
      { mode: "leader", zxid: 0x5_00000010n },
      { mode: "follower", zxid: 0x5_0000000cn },
      { mode: "follower", zxid: 0x4_00000900n },
      { mode: "follower", zxid: 0x5_00000011n },
    );
    assert.deepEqual([quorums[0]?.leader, quorums[0]?.term, tolerates], ["2", 5, 1]);
    assert.deepEqual(
      quorums[0]?.members.slice(2).map(({ lag }) => lag),
      [4, 16, 0],
    );
  });

  it("has an unknown tolerance with a hierarchical quorum, or without a list of members", async () => {
    for (const config of [`${configOf("ppp")}\ngroup.1=1:2:3\nweight.1=5`, REFUSED]) {
      const health = await verdict(config, "leader", "follower", "follower");
      assert.deepEqual([health.summary, health.missing.length], ["Available, failure tolerance unknown", 1]);
    }
  });

  it("warns of queued requests, in a bounded number of findings", async () => {
    const busy = (mode: "leader" | "follower", outstanding = 500): Response => ({ mode, outstanding });
    const one = await verdict(configOf("pp"), busy("leader", 3), busy("follower"));
    assert.deepEqual(
      [one.state, ...one.findings.map(({ text }) => text)],
      ["available", "500 requests are queued at server 2."],
    );
    const many = await verdict(configOf("p".repeat(30)), busy("leader"), ...Array<Response>(29).fill(busy("follower")));
    assert.equal(many.findings.length, 21);
  });
});

describe("ZooKeeper servers that share machines", () => {
  it("tolerate fewer failures", async () => {
    const toleratedOn = async (...hosts: string[]) => {
      const config = hosts.map((host, at) => `server.${at + 1}=${host}:288${at}:388${at}:participant`).join("\n");
      return (await verdict(config, "leader", ...hosts.slice(1).map(() => "follower" as const))).tolerates;
    };
    assert.deepEqual(
      [await toleratedOn("a", "a", "b", "b", "c"), await toleratedOn("a", "a", "b"), await toleratedOn("a", "a", "a")],
      [1, 0, 1],
    );
  });
});
