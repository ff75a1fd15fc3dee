// @needs own:redis @gate

import assert from "node:assert/strict";
import { mock } from "node:test";
import { Cluster } from "ioredis";
import type { Session, Values } from "../../../../src/core/contract/system";
import { isComplete } from "../../../../src/core/coverage";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import { scanFilter } from "../../../../src/features/locks/scan-filter";
import type { LockSnapshot } from "../../../../src/features/locks/snapshot";
import { Scan } from "../../../../src/systems/redis/keys/scanner";
import { Watching } from "../../../features/locks/watching";
import { COUNTING_LINK, Link } from "../../../support/link";
import { ManualClock } from "../../../support/manual-clock";
import { NEVER } from "../../../support/session";
import { joinCluster } from "../join-cluster";
import { locksOf, stopAll } from "../locks/masters";
import { allRows, database, keyAt, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

const TOKEN = "a6bc18c6a3c62ca8dd9ae91c1c74e3b5";
const LOCKS = Array.from({ length: 20 }, (_, index) => `lock:order:${index}`).sort();
const FILL = "for n = 1, ARGV[2] do redis.call('SET', ARGV[1] .. n, '') end";
/** With this budget, a keyspace is huge from 10,000 keys on, so that the tests need few. */
const budget = { slice: 2_000, slices: 2, maxSlices: 5 };

const namesIn = ({ locks }: LockSnapshot) => locks.map(({ name }) => Buffer.from(name).toString()).sort();
const likelyIn = (snapshot: LockSnapshot) => namesIn(snapshot).filter((name) => name.startsWith("lock:"));
const isWhole = ({ coverage }: LockSnapshot) => isComplete(coverage ?? assert.fail());
/** The clock stands still, so that no step ends early on a slow machine. */
const monitorOn = (session: Session) => Watching.on(session, { budget, clock: new ManualClock() }).monitor;
const sampleQueues = ({ jobQueues }: Session) => (jobQueues ?? assert.fail()).sample({}, NEVER);

async function findQueues(session: Session): Promise<readonly string[]> {
  for (;;) {
    const { queues, missing } = await sampleQueues(session);
    if (!missing.some(({ isScanning }) => isScanning)) return queues.map(({ name }) => name);
  }
}

describe("the scans of a large keyspace", () => {
  const link = new Link(COUNTING_LINK);
  let server: OwnServer;
  let client: ReturnType<typeof writer>;
  let distantPort: number;

  const use = <T>(work: (session: Session) => Promise<T>, values: Values = {}) =>
    withSession({ url: server.url, ...values }, {}, work);
  const useDistant = <T>(work: (session: Session) => Promise<T>) =>
    use(work, { url: `redis://127.0.0.1:${distantPort}` });

  /** How often the server has run a command during some work. */
  async function countCalls(command: string, work: () => Promise<unknown>): Promise<number> {
    await client.config("RESETSTAT");
    await work();
    return Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(await client.info("commandstats"))?.[1] ?? 0);
  }

  before(async () => {
    server = await ownServer(["--save", ""]);
    client = writer(server);
    await client.eval(FILL, 0, "user:", 60_000);
    for (const name of [...LOCKS, "invoice:7"]) await client.set(name, TOKEN, "EX", 3_500);
    await client.hset("bull:mail:meta", "version", "bullmq:5.61.0", "opts.maxLenEvents", "10000");
    distantPort = await link.relay(server.port);
  });
  afterEach(() => client.acl("SETUSER", "default", "+@all"));
  after(async () => {
    link.close();
    client?.disconnect();
    await server?.stop();
  });

  it("find all likely locks at the first call on any link, and say that others may be missing", async () => {
    for (const run of [use, useDistant]) {
      const snapshot = await run((session) => monitorOn(session).once(NEVER));
      assert.deepEqual([likelyIn(snapshot), isWhole(snapshot)], [LOCKS, false]);
    }
  });

  it("find a lock with an unusual name in a later call, and are complete only then", () =>
    use(async (session) => {
      const monitor = monitorOn(session);
      let snapshot = await monitor.once(NEVER);
      for (let calls = 1; calls < 20 && !isWhole(snapshot); calls++) snapshot = await monitor.once(NEVER);
      assert.deepEqual([namesIn(snapshot), isWhole(snapshot)], [["invoice:7", ...LOCKS], true]);
    }));

  it("cover all keys for the patterns of a profile or a call, and for a prefix", async () => {
    const own = await use((session) => monitorOn(session).once(NEVER), { "locks.patterns": ["invoice:*"] });
    assert.deepEqual(namesIn(own), ["invoice:7", ...LOCKS]);
    const named = await use((session) => monitorOn(session).once(NEVER, ["invoice:*", "lock:*"]));
    assert.deepEqual([namesIn(named), isWhole(named)], [["invoice:7", ...LOCKS], true]);
    const below = await use((session) => monitorOn(session).once(NEVER, [], Buffer.from("invoice:")));
    assert.deepEqual([namesIn(below), isWhole(below)], [["invoice:7"], true]);
  });

  it("find the likely locks for a user who may not count the keys", async () => {
    await client.acl("SETUSER", "default", "-info", "-dbsize");
    assert.deepEqual(likelyIn(await use((session) => monitorOn(session).once(NEVER))), LOCKS);
  });

  it("take 2,500 keys at a time with a pattern from a distant server that refuses TIME, and ask for it only once", async () => {
    await client.acl("SETUSER", "default", "-time");
    const request = { patterns: ["lock:*"], filter: scanFilter([]), budget: 1e6 };
    const calls = await countCalls("scan", () => useDistant((session) => locksOf(session).discover(request, NEVER)));
    assert.ok(calls >= 24 && calls <= 28, `${calls}`);
    assert.match(await client.info("commandstats"), /cmdstat_time:.*rejected_calls=1,/);
  });

  it("share a distant server's connection with a read, and each gets its own responses", () =>
    useDistant(async (session) => {
      const request = { patterns: ["lock:*"], filter: scanFilter([]), budget: 1e6 };
      const reads: Promise<string>[] = [];
      const read = async () => (await session.read(keyAt(0, "invoice:7"), { offset: 0, length: 100 }, NEVER)).bytes;
      link.onRequest = (chunk) => {
        if (/TIME.*SCAN/is.test(`${chunk}`)) reads.push(read().then((bytes) => `${Buffer.from(bytes)}`));
      };
      const distant = await locksOf(session)
        .discover(request, NEVER)
        .finally(() => {
          link.onRequest = () => {};
        });
      assert.deepEqual([...new Set(await Promise.all(reads))], [TOKEN]);
      assert.deepEqual(distant, await use((near) => locksOf(near).discover(request, NEVER)));
    }));

  it("inspect few keys for a summary, which still sees a new lock", async () => {
    await client.persist("invoice:7");
    await use(async (session) => {
      const monitor = monitorOn(session);
      let notify = () => {};
      const subscription = monitor.subscribe({
        intervalMs: 10_000,
        isSummary: true,
        listener: ({ snapshot }) => snapshot && notify(),
      });
      const awaitPoll = () =>
        new Promise<void>((resolve) => {
          notify = resolve;
        });
      await awaitPoll();
      assert.deepEqual(namesIn(monitor.last ?? assert.fail()), LOCKS);
      await client.set("lock:new", TOKEN);
      const inspections = await countCalls("pttl", async () => {
        for (let polls = 0; polls < 3; polls++) await Promise.all([awaitPoll(), subscription.read()]);
      });
      assert.ok(inspections < 100, `${inspections}`);
      assert.deepEqual(namesIn(monitor.last ?? assert.fail()), ["lock:new", ...LOCKS]);
    }).finally(() => client.multi().del("lock:new").expire("invoice:7", 3_500).exec());
  });

  it("find job queues and locks among the names that the tree has listed", () =>
    use(async (session) => {
      await allRows(session, database(0));
      // Only shared pages can have the answers now.
      await client.acl("SETUSER", "default", "-scan");
      assert.deepEqual(await findQueues(session), ["mail"]);
      const request = { patterns: ["lock:*", "other:*"], filter: scanFilter([]), budget: 1e6 };
      const countFound = async (isPoll: boolean) =>
        (await locksOf(session).discover({ ...request, isPoll }, NEVER)).names.length;
      assert.deepEqual([await countFound(false), await countFound(true), await countFound(true)], [0, 20, 0]);
    }));

  it("list the tree from the names of another scan only if nothing was written since", async () => {
    await use(async (session) => {
      await findQueues(session);
      assert.equal(await countCalls("scan", () => allRows(session, database(0))), 0);
    });
    await use(async (session) => {
      await findQueues(session);
      await client.rename("user:1", "renamed");
      assert.ok((await allRows(session, database(0))).some(({ label }) => label === "renamed"));
    });
  });

  it("look for job queues again only after a write, also if that came before the first look", () =>
    use(async (session) => {
      await allRows(session, database(0));
      await client.copy("bull:mail:meta", "bull:sms:meta");
      let now = performance.now();
      mock.method(performance, "now", () => now);
      const findLater = () => {
        now += 61_000;
        return findQueues(session);
      };
      try {
        await findLater();
        assert.deepEqual(await findLater(), ["mail", "sms"]);
        assert.equal(await countCalls("scan", findLater), 0);
        await client.del("bull:sms:meta");
        assert.deepEqual(await findLater(), ["mail"]);
      } finally {
        mock.restoreAll();
      }
    }));

  it("stay partial if a server has failed earlier in the round", () =>
    use(async (session) => {
      const request = { patterns: ["lock:*"], filter: scanFilter([]), budget: 1_000 };
      await client.multi().select(1).set("other", "").select(0).exec();
      const failure = new Failure({ code: "timeout", what: verbatim("No response") });
      // The second call is that of db1.
      mock.method(Scan.prototype, "scanPacked").mock.mockImplementationOnce(() => Promise.reject(failure), 1);
      const { cursor } = await locksOf(session)
        .discover(request, NEVER)
        .finally(() => mock.restoreAll());
      assert.ok(cursor);
      const last = await locksOf(session).discover({ ...request, budget: 1e6, cursor }, NEVER);
      assert.deepEqual([last.cursor, isComplete(last.coverage)], [undefined, false]);
    }));

  it("find the likely locks on all nodes of a cluster", async () => {
    const nodes = await Promise.all([1, 2, 3].map(() => ownServer(["--cluster-enabled", "yes"])));
    const first = await joinCluster(nodes);
    const cluster = new Cluster(nodes.map(({ port }) => ({ host: "127.0.0.1", port })));
    try {
      for (const tag of ["{a}", "{b}", "{c}"]) await cluster.eval(FILL, 1, tag, tag, 20_000);
      for (const name of LOCKS) await cluster.set(name, TOKEN);
      assert.deepEqual(namesIn(await use((session) => monitorOn(session).once(NEVER), { url: first.url })), LOCKS);
    } finally {
      cluster.disconnect();
      await stopAll(nodes);
    }
  });
});
