// @needs own:redis

import assert from "node:assert/strict";
import type { Session, Values } from "../../../../src/core/contract/system";
import { facts, NEVER, say } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { allPages } from "../entries/read-entries";
import { allRows, below, database, details, keyAt, ROOT, rowsOf, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { analyze, scanLocks, TOKEN } from "../restricted/views";
import {
  assertOnlyTopology,
  callsDuring,
  cli,
  countsOf,
  fromReplica,
  load,
  namedIn,
  nameOf,
  PATIENT,
  QUICK,
  replicaOf,
  serving,
  stopAll,
  synced,
} from "./replicated";

const KEYS = 20_000;
const FIELDS = 5_000;

describe("reads from the replicas of one primary", () => {
  let primary: OwnServer;
  let first: OwnServer;
  let second: OwnServer;
  let all: OwnServer[] = [];

  before(async () => {
    primary = await ownServer(QUICK, "primary");
    [first, second] = await Promise.all([replicaOf(primary.port), replicaOf(primary.port)]);
    all = [primary, first, second];
    const client = writer(primary);
    const writes = client.pipeline().set("greeting", "hello").set("lock", TOKEN, "EX", 3_000);
    for (let n = 0; n < KEYS; n++) writes.set(`user:${n}`, `value ${n}.`);
    for (let n = 0; n < FIELDS; n++) writes.sadd("big:set", `member ${n}`).hset("big:hash", `field ${n}`, n);
    await writes.xadd("orders", "1-1", "f", "v").xgroup("CREATE", "orders", "billing", "0").exec();
    client.disconnect();
    await synced(primary, first, second);
  });

  after(() => stopAll([primary, first, second]));

  const withReplicas = <T>(values: Values, use: (session: Session) => Promise<T>, usable = 2) =>
    withSession({ url: primary.url, readFrom: "replica", ...values }, PATIENT, async (session) => {
      await serving(session, usable);
      return use(session);
    });

  /** Opens a document as the editor does: first its row, then its value. Returns the labels and the servers' counts. */
  async function open(times: number, values: Values, usable?: number) {
    const labels: string[] = [];
    const calls = await withReplicas(
      values,
      (session) =>
        callsDuring(all, async () => {
          for (let n = 0; n < times; n++) {
            await session.find(keyAt(0, "greeting"), NEVER);
            labels.push((await load(session, "greeting")).label);
          }
        }),
      usable,
    );
    assertOnlyTopology(calls[0]);
    return {
      repeats: labels.filter((label, at) => label === labels[at - 1]).length,
      reads: countsOf(calls, "getrange"),
    };
  }

  it("take turns, by default and with round-robin", async () => {
    assert.deepEqual(await open(40, {}), { repeats: 0, reads: [0, 20, 20] });
    assert.deepEqual(await open(40, { balance: "round-robin" }), { repeats: 0, reads: [0, 20, 20] });
  });

  it("are spread at random", async () => {
    const { repeats, reads } = await open(400, { balance: "random" });
    // The bounds are ten standard deviations from the mean.
    for (const count of [repeats, ...reads.slice(1)]) assert.ok(count > 100 && count < 300, `${repeats} ${reads}`);
  });

  it("follow the weights, where 0 excludes a replica", async () => {
    const weighted = (weight: string) => ({ balance: "weighted", weights: { [nameOf(first)]: weight } });
    assert.deepEqual((await open(40, weighted("3"))).reads, [0, 30, 10]);
    assert.deepEqual((await open(40, weighted("0"), 1)).reads, [0, 0, 40]);
  });

  it("point out a weight that names no replica", async () => {
    const weights = { [nameOf(primary)]: "2", [nameOf(first)]: "2" };
    const told = await withReplicas({ balance: "weighted", weights }, (session) => session.check(NEVER));
    assert.match(
      facts(told)["Unused weights"] ?? "",
      new RegExp(`^“weights” names ${nameOf(primary)}, but the replicas are: .*${first.port}`),
    );
  });

  const scans: Readonly<Record<string, (session: Session) => Promise<void>>> = {
    async "the tree"(session) {
      assert.equal((await allRows(session, below(0, "user:"), { refresh: true })).length, KEYS);
    },
    async "a search"(session) {
      const { names, origin } = await searchAll(session.search, database(0), { text: "r 4711" });
      assert.deepEqual(names, ["big:set"]);
      assert.ok(namedIn(say(origin?.label), all));
    },
    async "an analysis"(session) {
      const { entries, warning } = await analyze(session, below(0, "user:"));
      assert.equal(new Set(entries.map(({ name }) => name.toString())).size, KEYS);
      assert.ok(entries.every(({ idle, bytes }) => idle === undefined && bytes));
      assert.match(warning, /^Idle times are missing: a replica does not know/);
    },
    async "the table of a hash"(session) {
      const pages = await allPages(session, "big:hash");
      assert.equal(new Set(pages.flatMap(({ entries }) => entries.map(({ id }) => id))).size, FIELDS);
      assert.equal(new Set(pages.map(({ origin }) => namedIn(say(origin?.label), all))).size, 1);
    },
    async "the parts of a set"(session) {
      const parts = [await load(session, "big:set")];
      while (parts.at(-1)?.next) parts.push(await load(session, "big:set", parts.at(-1)?.next));
      assert.ok(parts.length > 2);
      assert.equal(new Set(parts.flatMap(({ text }) => JSON.parse(text))).size, FIELDS);
    },
  };

  for (const [name, scan] of Object.entries(scans)) {
    it(`keep ${name} on one replica, the next one on the other, and spare the primary`, () =>
      withReplicas({}, async (session) => {
        const scanned: number[] = [];
        for (let round = 0; round < 2; round++) {
          const calls = await callsDuring(all, () => scan(session));
          assertOnlyTopology(calls[0]);
          const busy = calls.flatMap((one, at) => (Object.keys(one).some((one) => /scan|type/.test(one)) ? [at] : []));
          assert.equal(busy.length, 1, JSON.stringify(calls));
          scanned.push(...busy);
        }
        assert.deepEqual(scanned.sort(), [1, 2]);
      }));
  }

  it("read all ranges of a value from one replica", () =>
    withReplicas({}, async (session) => {
      const calls = await callsDuring(all, async () => {
        for (const offset of [0, 1, 2, 3]) await session.read(keyAt(0, "greeting"), { offset, length: 1 }, NEVER);
      });
      assert.deepEqual(countsOf(calls, "getrange").sort(), [0, 0, 4]);
    }));

  it("are labeled in rows and tooltips, which leave out the replica's idle time", () =>
    withReplicas({}, async (session) => {
      assert.deepEqual(rowsOf(await allRows(session, ROOT)), ["db0: replica · 20,005 keys"]);
      for (const row of await allRows(session, database(0))) {
        assert.match(details(row), /^replica · /);
        assert.equal(details(await session.find(row.address, NEVER)).split(" · ")[0], "replica");
      }
      for (const address of [database(0), below(0, "user:"), keyAt(0, "greeting")]) {
        const told = facts(await session.describe(address, NEVER));
        assert.ok(namedIn(told.Source ?? "", all));
        assert.equal(told["Idle for"], undefined);
      }
    }));

  it("leave locks and stream lag on the primary", () =>
    withReplicas({}, async (session) => {
      const [own, ...others] = await callsDuring(all, async () => {
        assert.ok((await scanLocks(session)).names.includes("lock"));
        await session.lag?.sample({ describe: "all" }, NEVER);
      });
      assert.ok(own?.scan && Object.keys(own).some((name) => name.startsWith("xinfo")), JSON.stringify(own));
      assert.deepEqual(others, [{}, {}]);
    }));

  it("use a replica that the URL names, and label it", () =>
    withSession({ url: first.url, readFrom: "replica" }, PATIENT, async (session) => {
      assert.equal((await load(session, "greeting")).label, fromReplica(first));
      assert.equal((await allRows(session, below(0, "big:"))).length, 2);
    }));

  it("do not happen by default, which asks for no replicas and shows no label", async () => {
    for (const values of [{}, { readFrom: "primary" }] as Values[]) {
      const [own, ...others] = await withSession({ url: primary.url, ...values }, PATIENT, (session) =>
        callsDuring(all, async () => {
          assert.equal((await load(session, "greeting")).origin, undefined);
          for (const row of await allRows(session, below(0, "big:")))
            assert.doesNotMatch(details(row), /primary|replica/);
        }),
      );
      const names = Object.keys(own ?? {}).map((name) => name.split("|")[0]);
      assert.deepEqual(names.sort(), ["dbsize", "getrange", "info", "memory", "pttl", "scan", "strlen", "type"]);
      assert.deepEqual(others, [{}, {}]);
    }
  });

  it("never use a server that replicates something else", async () => {
    const stranger = await ownServer(QUICK, "stranger");
    const its = await replicaOf(stranger.port);
    try {
      await cli(stranger, "SET", "greeting", "wrong");
      await synced(stranger, its);
      const natMap = { [nameOf(first)]: nameOf(its), [nameOf(second)]: nameOf(stranger) };
      await withSession({ url: primary.url, readFrom: "replica", natMap }, PATIENT, async (session) => {
        const { text, label } = await load(session, "greeting");
        assert.deepEqual([text, label], ["hello", "From the primary: no replica is available"]);
        const told = facts(await session.check(NEVER));
        assert.match(told[`Replica ${nameOf(first)}`] ?? "", /^skipped: .* replicates another primary/);
        assert.match(told[`Replica ${nameOf(second)}`] ?? "", /^skipped: .* is not a replica/);
      });
    } finally {
      await stopAll([its, stranger]);
    }
  });
});
