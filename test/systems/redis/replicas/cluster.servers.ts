// @needs own:redis

import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import type { Session, Values } from "../../../../src/core/contract/system";
import { coverageWarning } from "../../../../src/core/coverage";
import { eventually } from "../../../support/eventually";
import { facts, NEVER, say } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { Editor } from "../edits/editing";
import { allEntries } from "../entries/read-entries";
import { joinCluster } from "../join-cluster";
import { allRows, below, database, firstPage, keyAt, withSession } from "../opened";
import { type OwnServer, ownServer } from "../own-server";
import { analyze } from "../restricted/views";
import {
  assertOnlyTopology,
  callsDuring,
  cli,
  countsOf,
  fromReplica,
  load,
  nameOf,
  PATIENT,
  QUICK,
  serving,
  signal,
  stopAll,
  synced,
} from "./replicated";

const KEYS = 6_000;
/** In the slots 3,300, 7,365 and 15,495: one key for each primary. */
const [FIRST, SECOND, THIRD] = ["b", "c", "a"];

describe("reads from the replicas of a cluster", () => {
  let nodes: OwnServer[] = [];
  /** The first primary has two replicas, the others have one. */
  const PRIMARY_OF = [0, 0, 1, 2];
  const primary = (at: number) => nodes[at] ?? assert.fail();
  const replica = (at: number) => nodes[3 + at] ?? assert.fail();
  const idOf = (node: OwnServer) => cli(node, "CLUSTER", "MYID");

  before(async () => {
    // No failover happens by itself, however busy the machine is.
    const args = [...QUICK, "--cluster-enabled", "yes", "--cluster-replica-no-failover", "yes"];
    for (let n = 0; n < 7; n++) nodes.push(await ownServer(args, "cluster"));
    await joinCluster(nodes.slice(0, 3));
    await Promise.all(
      PRIMARY_OF.map(async (of, at) => {
        await cli(replica(at), "CLUSTER", "MEET", "127.0.0.1", `${primary(of).port}`);
        const replicate = async () => cli(replica(at), "CLUSTER", "REPLICATE", await idOf(primary(of)));
        await eventually("the replica to join", replicate, (reply) => reply === "OK");
        await eventually(
          "its slots",
          () => cli(replica(at), "CLUSTER", "INFO"),
          (info) => info.includes("state:ok"),
        );
      }),
    );
    const client = new Cluster([{ host: "127.0.0.1", port: primary(0).port }]);
    try {
      await Promise.all(Array.from({ length: KEYS }, (_, n) => client.set(`user:${n}`, `value ${n}.`)));
      for (const key of [FIRST, SECOND, THIRD]) await client.set(key, `value of ${key}`);
      await client.sadd(
        `{${FIRST}}set`,
        Array.from({ length: 2_000 }, (_, n) => `member ${n}`),
      );
    } finally {
      client.disconnect();
    }
    for (const [at, of] of PRIMARY_OF.entries()) await synced(primary(of), replica(at));
  });

  after(async () => {
    await stopAll(nodes);
    nodes = [];
  });

  const withReplicas = (values: Values, use: (session: Session) => Promise<void>, usable = 4) =>
    withSession(
      { url: primary(1).url, readFrom: "replica", ...values },
      { ...PATIENT, access: "edit" },
      async (session) => {
        await serving(session, usable);
        await use(session);
      },
    );

  it("go to the shard of the key, and are balanced within it", async () => {
    const weighted = { balance: "weighted", weights: { [nameOf(replica(1))]: "4" } };
    for (const [values, shares] of [
      [{}, [10, 10]],
      [weighted, [4, 16]],
    ] as const) {
      await withReplicas(values, async (session) => {
        const calls = await callsDuring(nodes, async () => {
          for (let n = 0; n < 20; n++)
            for (const key of [FIRST, SECOND, THIRD]) assert.equal((await load(session, key)).text, `value of ${key}`);
        });
        assert.deepEqual(countsOf(calls, "getrange"), [0, 0, 0, ...shares, 20, 20]);
      });
    }
  });

  it("scan one replica of each shard, and send only topology commands to the primaries", () =>
    withReplicas({}, async (session) => {
      for (const scan of [
        async () => assert.equal((await allRows(session, below(0, "user:"))).length, KEYS),
        async () =>
          assert.deepEqual((await searchAll(session.search, database(0), { text: "e 4711." })).names, ["user:4711"]),
        async () => assert.equal((await analyze(session, database(0))).entries.length, KEYS + 4),
      ]) {
        const calls = await callsDuring(nodes, scan);
        calls.slice(0, 3).forEach(assertOnlyTopology);
        const [one, other, ...rest] = countsOf(calls.slice(3), "scan").map(Boolean);
        assert.deepEqual([one !== other, ...rest], [true, true, true]);
      }
      const calls = await callsDuring(nodes, async () =>
        assert.equal((await allEntries(session, `{${FIRST}}set`)).length, 2_000),
      );
      assert.equal(countsOf(calls, "sscan").filter(Boolean).length, 1);
    }));

  it("show an edit, which the primary has made", () =>
    withReplicas({}, async (session) => {
      const plan = await new Editor(session).save(keyAt(0, "user:1"), "saved", (await load(session, "user:1")).bytes);
      await plan.apply(() => {}, NEVER);
      assert.equal((await load(session, "user:1")).text, "saved");
    }));

  it("skip a replica on which the user may not run READONLY, and say so", async () => {
    await cli(replica(0), "ACL", "SETUSER", "default", "-readonly");
    try {
      await withReplicas(
        {},
        async (session) => {
          assert.match(facts(await session.check(NEVER))[`Replica ${nameOf(replica(0))}`] ?? "", /NOPERM.*readonly/);
          for (const _ of [1, 2]) assert.equal((await load(session, FIRST)).label, fromReplica(replica(1)));
        },
        3,
      );
    } finally {
      await cli(replica(0), "ACL", "SETUSER", "default", "+readonly");
    }
  });

  it("follow a slot to the replica of its new shard", () =>
    withReplicas({}, async (session) => {
      const [from, to, slot] = [primary(1), primary(2), await cli(primary(1), "CLUSTER", "KEYSLOT", SECOND)];
      assert.equal((await load(session, SECOND)).label, fromReplica(replica(2)));
      await cli(to, "CLUSTER", "SETSLOT", slot, "IMPORTING", await idOf(from));
      await cli(from, "CLUSTER", "SETSLOT", slot, "MIGRATING", await idOf(to));
      const keys = (await cli(from, "CLUSTER", "GETKEYSINSLOT", slot, "100")).split("\n");
      await cli(from, "MIGRATE", "127.0.0.1", `${to.port}`, "", "0", "60000", "KEYS", ...keys);
      await synced(from, replica(2));
      assert.equal((await load(session, SECOND)).text, `value of ${SECOND}`);
      for (const node of [to, from, primary(0)]) await cli(node, "CLUSTER", "SETSLOT", slot, "NODE", await idOf(to));
      const { text } = await eventually(
        "the new shard",
        () => load(session, SECOND),
        ({ label }) => label === fromReplica(replica(3)),
      );
      assert.equal(text, `value of ${SECOND}`);
    }));

  it("move to the former primary after a failover", () =>
    withReplicas({}, async (session) => {
      await cli(replica(3), "CLUSTER", "FAILOVER", "TAKEOVER");
      await eventually(
        "the new replica",
        () => load(session, THIRD),
        ({ label }) => label === fromReplica(primary(2)),
      );
    }));

  it("list the other shards if one has no replica, and say what is missing", () =>
    withReplicas({}, async (session) => {
      await signal(replica(2), "SIGKILL");
      const missing = new RegExp(`No replica of ${nameOf(primary(1))} is available`);
      const [calls] = await callsDuring([primary(1)], async () => {
        const page = await firstPage(session, database(0));
        assert.match(say(coverageWarning(page.coverage)), missing);
        assert.ok(page.nodes.some(({ label }) => label === FIRST));
        assert.match((await analyze(session, database(0))).warning, missing);
      });
      // The analysis still counts the keys there, for its progress.
      const { dbsize: _, ...others } = calls ?? {};
      assertOnlyTopology(others);
    }));
});
