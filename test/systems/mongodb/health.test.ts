import assert from "node:assert/strict";
import * as fc from "fast-check";
import { inSlices } from "../../../src/core/deadline";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { allowLooking } from "../../../src/systems/mongodb/allowed";
import { TYPE } from "../../../src/systems/mongodb/bson/elements";
import { encodeDocument, type Fields, int64Value, type Written } from "../../../src/systems/mongodb/bson/write";
import { toFailure } from "../../../src/systems/mongodb/client/failures";
import type { SetReading } from "../../../src/systems/mongodb/health/reading";
import { replicaSetSample } from "../../../src/systems/mongodb/health/replica-set";
import {
  parseHello,
  parseMonitoredSets,
  parseServerStatus,
  parseSetConfig,
  parseSetStatus,
} from "../../../src/systems/mongodb/health/responses";
import { shardedSample } from "../../../src/systems/mongodb/health/sharded";
import { detectService, managedSample } from "../../../src/systems/mongodb/health/single-server";
import { verdictOn } from "../../support/health";
import { NEVER } from "../../support/session";

const NOW = 1_800_000_000_000;
const [PRIMARY, SECONDARY, RECOVERING, STARTUP2, UNKNOWN, ARBITER, DOWN, ROLLBACK] = [1, 2, 3, 5, 6, 7, 8, 9];
const REFUSED = new Failure({ code: "refused", what: verbatim("Refused.") });
const refusal = (code: number) => toFailure(encodeDocument({ ok: 0, code, errmsg: "no" }), true);
const secondsAgo = (seconds: number) => int64Value(BigInt(NOW - seconds * 1_000), TYPE.date);
const hello = (fields: Fields) =>
  parseHello(encodeDocument({ setName: "rs0", primary: "a:1", maxWireVersion: 25, ...fields }));

interface Member {
  readonly state: number;
  /** seconds */
  readonly age?: number;
  readonly config?: Fields;
}

/** What the first member reports about members named a:1, b:1 and so on. */
function reading(all: readonly Member[], status: Fields = {}): SetReading {
  const name = (index: number) => `${"abcdefg"[index]}:1`;
  const members = all.map(({ state, age = 0 }, index) => ({
    name: name(index),
    state,
    health: state === DOWN ? 0 : 1,
    optimeDate: secondsAgo(age),
  }));
  const configured = all.map(({ config }, index) => ({ host: name(index), ...config }));
  const hosts = all.flatMap(({ config }, index) => (config ? [] : [name(index)]));
  const reporter = { address: "a:1", hello: hello({ me: "a:1", ismaster: true, hosts }) };
  return {
    takenAt: NOW,
    reporter,
    contacts: [reporter],
    status: parseSetStatus(encodeDocument({ members, ...status })) ?? REFUSED,
    config: parseSetConfig(encodeDocument({ config: { members: configured } })) ?? REFUSED,
  };
}

const verdict = (one: SetReading) => verdictOn(replicaSetSample(one));
const [P, S] = [{ state: PRIMARY }, { state: SECONDARY }];
const A = { state: ARBITER, config: { arbiterOnly: true } };

describe("the health of a MongoDB replica set", () => {
  it("tolerates as many failures as trying all of them shows", async () => {
    const KINDS = { data: {}, passive: { priority: 0 }, voteless: { priority: 0, votes: 0 }, arbiter: A.config };
    const member = fc.record({ kind: fc.constantFrom("data", "passive", "voteless", "arbiter"), isUp: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(member, { maxLength: 6 }), async (others) => {
        const all = [{ kind: "data", isUp: true } as const, ...others];
        const voters = all.filter(({ kind }) => kind !== "voteless");
        const majority = Math.floor(voters.length / 2) + 1;
        const withData = (some: typeof all) => some.filter(({ kind }) => kind === "data" || kind === "passive").length;
        const works = (up: typeof all) =>
          up.filter((one) => voters.includes(one)).length >= majority &&
          up.some(({ kind }) => kind === "data") &&
          withData(up) >= Math.min(majority, withData(all));
        const fewest = (up: typeof all): number =>
          works(up) ? 1 + Math.min(...up.map((failed) => fewest(up.filter((one) => one !== failed)))) : 0;
        const up = all.filter(({ isUp }) => isUp);
        const stateOf = ({ kind, isUp }: (typeof all)[number]) =>
          !isUp ? DOWN : kind === "arbiter" ? ARBITER : SECONDARY;
        const health = await verdict({
          ...reading(all.map((one, index) => (index ? { state: stateOf(one), config: KINDS[one.kind] } : P))),
          w: "majority",
        });
        if (!works(up)) return assert.equal(health.state, "unavailable");
        assert.deepEqual(
          [health.state, health.tolerates],
          [up.length < all.length ? "degraded" : "available", fewest(up) - 1],
        );
        assert.deepEqual(
          health.critical,
          up
            .filter((one) => !works(up.filter((other) => other !== one)))
            .map((one) => `${"abcdefg"[all.indexOf(one)]}:1`),
        );
      }),
      { numRuns: 300 },
    );
  });

  it("judges by the write concern of the URL, of the cluster or of the server, in this order", async () => {
    const withoutSecondary = reading([P, { state: DOWN }, A]);
    const defaultTo = (w: Written) =>
      parseServerStatus(encodeDocument({ defaultRWConcern: { defaultWriteConcern: { w } } }));
    for (const [more, state] of [
      [{}, "degraded"],
      [{ w: "majority" }, "unavailable"],
      [{ w: "2" }, "unavailable"],
      [{ serverStatus: defaultTo("majority") }, "unavailable"],
      [{ serverStatus: defaultTo("majority"), w: "1" }, "degraded"],
      [{ serverStatus: defaultTo(1) }, "degraded"],
    ] as const)
      assert.equal((await verdict({ ...withoutSecondary, ...more })).state, state, JSON.stringify(more));
    assert.equal((await verdict(reading([P, S, A]))).tolerates, 1);
    assert.equal((await verdict(reading([P, S, { state: DOWN }, { state: DOWN }, A]))).state, "unavailable");
  });

  it("predicts nothing for a service behind one endpoint", async () => {
    const gateway = { msg: "isdbgrid", ismaster: true, internal: { cosmos_versions: ["1.104-1"] } };
    for (const reporter of [
      { address: "localhost:10260", hello: hello(gateway) },
      { address: "shop.mongo.cosmos.azure.com:10255", hello: hello({ ismaster: true, setName: "globaldb" }) },
    ]) {
      const { summary } = await verdictOn(
        managedSample({ takenAt: NOW, reporter }, detectService(reporter) ?? assert.fail()),
      );
      assert.equal(summary, "Available, failure tolerance unknown");
    }
    assert.equal(detectService(reading([P]).reporter), undefined);
  });

  it("takes a delay for no lag, and does not rely on a delayed voter", async () => {
    for (const field of ["secondaryDelaySecs", "slaveDelay"]) {
      const delayed = (age: number) => ({ state: SECONDARY, age, config: { priority: 0, [field]: 3_600n } });
      const health = await verdict(reading([P, S, delayed(3_602)]));
      assert.deepEqual([health.state, health.critical], ["available", ["a:1", "b:1"]]);
      assert.deepEqual(health.quorums[0]?.members[2], {
        id: "c:1",
        role: "delayed",
        up: true,
        lag: 2_000,
        lagUnit: "ms",
      });
      assert.equal((await verdict(reading([P, S, delayed(3_700)]))).state, "degraded");
    }
  });

  it("is degraded by a member that lags or has no usable data", async () => {
    assert.equal((await verdict(reading([P, S, { state: SECONDARY, age: 12 }]))).state, "available");
    for (const member of [
      { state: SECONDARY, age: 60 },
      ...[RECOVERING, STARTUP2, ROLLBACK].map((state) => ({ state })),
    ]) {
      const { summary } = await verdict(reading([P, S, member]));
      assert.equal(summary, "Degraded: member c:1 is behind; the next failure stops writes to rs0 with w: majority");
    }
  });

  it("does not need a new member for a majority during its initial sync", async () => {
    const members = [P, { state: STARTUP2 }];
    assert.equal((await verdict(reading(members, { votingMembersCount: 1 }))).state, "degraded");
    assert.equal((await verdict(reading(members, { votingMembersCount: 2 }))).state, "unavailable");
  });

  it("has an unknown tolerance while the state of a voter is unknown", async () => {
    const health = await verdict(reading([P, S, { state: UNKNOWN }]));
    assert.deepEqual(
      [health.summary, health.quorums[0]?.members[2]?.up],
      ["Available, failure tolerance unknown; the state of member c:1 is unknown", null],
    );
  });

  it("shows no lag for a secondary whose heartbeat is older than its last write", async () => {
    const members = [
      { name: "a:1", state: PRIMARY, optimeDate: secondsAgo(1), lastAppliedWallTime: secondsAgo(1) },
      { name: "b:1", state: SECONDARY, optimeDate: secondsAgo(11), lastAppliedWallTime: secondsAgo(1) },
    ];
    const { quorums } = await verdict({
      ...reading([P, S]),
      status: parseSetStatus(encodeDocument({ members })) ?? REFUSED,
    });
    assert.equal(quorums[0]?.members[1]?.lag, 0);
  });

  it("guesses no delay without the configuration", async () => {
    const hidden = { state: SECONDARY, age: 3_600, config: { hidden: true } };
    const health = await verdict({ ...reading([P, S, hidden]), config: refusal(13) });
    assert.deepEqual([health.summary, health.findings], ["Available, failure tolerance unknown", []]);
  });

  it("calls the only host critical for a restricted user, but not on a service that lacks the commands", async () => {
    const refused = (code: number) => verdict({ ...reading([P]), status: refusal(code), config: refusal(code) });
    assert.deepEqual((await refused(13)).critical, ["a:1"]);
    for (const code of [59, 115, 8_000]) {
      const { summary, critical, missing } = await refused(code);
      assert.deepEqual([summary, critical], ["Available, failure tolerance unknown", []]);
      assert.doesNotMatch(JSON.stringify(missing), /clusterMonitor/);
    }
  });

  it("sees without a privilege that no majority acknowledges writes", async () => {
    const lastWrite = { lastWriteDate: secondsAgo(0), majorityWriteDate: secondsAgo(120) };
    const reporter = { address: "a:1", hello: hello({ me: "a:1", ismaster: true, hosts: ["a:1"], lastWrite }) };
    const { summary } = await verdict({
      takenAt: NOW,
      reporter,
      contacts: [reporter],
      status: refusal(13),
      config: refusal(13),
    });
    assert.equal(summary, "Unavailable: rs0 cannot acknowledge writes with w: majority");
  });
});

describe("the health of a sharded MongoDB", () => {
  const reporter = { address: "router:1", hello: parseHello(encodeDocument({ msg: "isdbgrid", ismaster: true })) };
  const sharded = async (sets: Failure | Fields, status: Fields = {}) => {
    const parsed =
      sets instanceof Failure ? sets : await inSlices(parseMonitoredSets(encodeDocument({ replicaSets: sets })), NEVER);
    return verdictOn(
      await inSlices(
        shardedSample({
          takenAt: NOW,
          reporter,
          serverStatus: parseServerStatus(encodeDocument(status)),
          sets: parsed ?? REFUSED,
        }),
        NEVER,
      ),
    );
  };

  it("is unknown without the role", async () => {
    assert.match((await sharded(refusal(13))).summary, /^Unknown: .*connPoolStats requires the role clusterMonitor/);
  });

  it("claims no tolerance for shards with several members", async () => {
    const hosts = [
      { addr: "a:1", ok: true, ismaster: true },
      { addr: "b:1", ok: true, secondary: true },
      { addr: "c:1", ok: false },
    ];
    assert.equal(
      (await sharded({ one: { hosts } })).summary,
      "Degraded: member c:1 is down; failure tolerance unknown",
    );
  });

  it("is unavailable without a config primary only if the config servers are also a shard", async () => {
    const sets = { cfg: { hosts: [{ addr: "a:1", ok: true, secondary: true }] } };
    const stateWith = async (configServerInShardCache: boolean) =>
      (
        await sharded(sets, {
          sharding: { configsvrConnectionString: "cfg/a:1" },
          shardingStatistics: { configServerInShardCache },
        })
      ).state;
    assert.deepEqual([await stateWith(false), await stateWith(true)], ["degraded", "unavailable"]);
  });

  // Seen with MongoDB 8.0: an insert into an existing collection failed with FailedToSatisfyReadPreference.
  it("is unknown without any config server", async () => {
    const sets = { cfg: { hosts: [{ addr: "a:1", ok: false }] } };
    assert.equal((await sharded(sets, { sharding: { configsvrConnectionString: "cfg/a:1" } })).state, "unknown");
  });

  it("bounds the findings about shards without a primary", async () => {
    const shards = Array.from({ length: 50 }, (_, at) => [`s${at}`, { hosts: [{ addr: `h${at}:1`, ok: true }] }]);
    const { findings } = await sharded(Object.fromEntries(shards));
    assert.deepEqual([findings.length, findings.at(-1)?.text], [21, "Further shards without a primary: 30."]);
  });
});

describe("MongoDB's responses about its health", () => {
  it("never contain the operations of other users", () => {
    assert.ok(allowLooking(encodeDocument({ currentOp: 1, $ownOps: true })));
    for (const command of [{ currentOp: 1 }, { currentOp: 1, $ownOps: true, $all: true }])
      assert.throws(() => allowLooking(encodeDocument(command)), { code: "forbidden" });
  });

  it("may have any value in any field", async () => {
    const date = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map((value) => int64Value(value, TYPE.date));
    const odd = fc.constantFrom<Written>(
      0,
      1,
      2,
      -1,
      0.5,
      Number.NaN,
      Infinity,
      2n ** 62n,
      true,
      "",
      "a:1",
      "b:1",
      [],
      {},
      ["a:1", 1],
    );
    const value = fc.oneof({ arbitrary: odd, weight: 4 }, { arbitrary: date, weight: 1 });
    const fields = (...names: string[]) =>
      fc.record(Object.fromEntries(names.map((name) => [name, value])), { requiredKeys: [] });
    const member = fc
      .tuple(
        fc.constantFrom("a:1", "b:1", "c:1"),
        fields(
          "state",
          "health",
          "optimeDate",
          "votes",
          "priority",
          "arbiterOnly",
          "secondaryDelaySecs",
          "ok",
          "ismaster",
        ),
      )
      .map(([id, rest]) => ({ name: id, host: id, addr: id, ...rest }));
    const top = fields(
      "me",
      "primary",
      "hosts",
      "arbiters",
      "ismaster",
      "term",
      "votingMembersCount",
      "connections",
      "lastWrite",
    );
    await fc.assert(
      fc.property(top, fc.array(fc.oneof(member, member, value), { maxLength: 5 }), async (rest, members) => {
        const response = encodeDocument({
          ...rest,
          members,
          config: { members },
          replicaSets: { one: { hosts: members } },
        });
        const reporter = { address: "a:1", hello: parseHello(response) };
        const base = { takenAt: NOW, reporter, serverStatus: parseServerStatus(response) };
        const [status = REFUSED, config = REFUSED] = [parseSetStatus(response), parseSetConfig(response)];
        await verdict({ ...base, contacts: [reporter], status, config });
        await verdict({ ...base, contacts: [reporter], status: refusal(13), config });
        const sets = (await inSlices(parseMonitoredSets(response), NEVER)) ?? REFUSED;
        await verdictOn(await inSlices(shardedSample({ ...base, sets }), NEVER));
      }),
      { numRuns: 500 },
    );
  });
});
