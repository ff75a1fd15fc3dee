import assert from "node:assert/strict";
import type { Entry, LockSample } from "../../../src/core/contract/locks";
import { attachFindings } from "../../../src/features/locks/attach-findings";
import { selectConventions } from "../../../src/features/locks/conventions";
import { findCycles } from "../../../src/features/locks/cycles";
import { LockJudge, type LockToRead } from "../../../src/features/locks/judge";
import { SampledHolds } from "../../../src/features/locks/sampled-holds";
import { Tracker } from "../../../src/features/locks/tracker";
import { applyToLocks } from "../../../src/features/rules/apply-policy";
import { FindingPolicy } from "../../../src/features/rules/policy";
import { countFindings } from "../../../src/features/trouble/counts";
import { findInLocks } from "../../../src/features/trouble/findings";
import { buildLockNotice } from "../../../src/vscode/panels/pages/locks/lock-notices";
import { NEVER } from "../../support/session";
import { bytes, said } from "./entries";
import { START } from "./story";

/** @param requests kazoo's nodes in the order of their creation, each as `<client>/<lock>`; `-` is one that has left */
function buildQueue(requests: string, lock: string, at: number): Entry {
  const children = requests.split(" ").flatMap((request, index) => {
    const [session = "", name] = request.split("/");
    const node = bytes(`${"a".repeat(32)}__lock__${`${index}`.padStart(10, "0")}`);
    return `/${name}` === lock
      ? { name: node, value: bytes(session), session, created: { zxid: BigInt(index), at } }
      : [];
  });
  return { type: "children", children, length: children.length, ttl: null };
}

/** Returns a function that takes a sample. Its times are milliseconds after the start. */
function watch({ createdAt = 0, heldSince = createdAt }: { createdAt?: number; heldSince?: number } = {}) {
  const tracker = new Tracker({ masters: [], patterns: [], conventions: [] }, 1, selectConventions(["children"]));
  for (const name of ["/x", "/y"]) tracker.add({ name: bytes(name) }, name);
  const judge = new LockJudge();
  return (after: number, requests: string, onSecondRead = requests) => {
    const now = START + after;
    const read = (asked: readonly LockToRead[], nodes: string): LockSample => {
      const locks = asked.map(({ lock }) => ({
        entries: [buildQueue(nodes, lock.name, START + createdAt)],
        age: { since: START + heldSince, by: "created" } as const,
      }));
      return { takenAt: now, missing: [], masters: [{ id: "zk", sentAt: now, receivedAt: now, locks }] };
    };
    const asked = tracker.all.map((lock) => ({ lock, reads: tracker.reads(lock) }));
    const again = async (some: readonly LockToRead[]) => read(some, onSecondRead);
    return judge.take(
      { tracker, asked, sample: read(asked, requests), missing: [], coverage: undefined, again },
      NEVER,
    );
  };
}

const CYCLE = "ann/x bob/y ann/y bob/x";

describe("the timeline of a queue", () => {
  it("begins a wait when its node was created, before the first sample", async () => {
    const [lock = assert.fail()] = (await watch({ createdAt: 3_000, heldSince: 0 })(60_000, CYCLE)).locks;
    const holds = new SampledHolds();
    holds.add(lock, START + 60_000, 2_000);
    assert.deepEqual(
      holds.timeline(lock.id)?.lanes.map(({ spans }) => spans[0]?.from),
      [START, START + 3_000],
    );
  });
});

describe("cycles of waiters", () => {
  it("are found in each graph of four members that has one", () => {
    const members = [0, 1, 2, 3];
    for (let edges = 0; edges < 1 << 16; edges++) {
      const waits = (from: number, to = from) => from !== to && (edges >> (4 * from + to)) & 1;
      const graph = new Map(members.map((from) => [from, members.filter((to) => (edges >> (4 * from + to)) & 1)]));
      const cycles = findCycles(graph);
      assert.ok(cycles.every((cycle) => cycle.every((from, at) => waits(from, cycle[(at + 1) % cycle.length]))));
      let blocked = members.filter((member) => !cycles.some((cycle) => cycle.includes(member)));
      for (const _ of members) blocked = blocked.filter((from, _at, all) => all.some((to) => waits(from, to)));
      assert.equal(blocked.length, 0, `graph ${edges}`);
    }
  });
});

describe("a deadlock in ZooKeeper", () => {
  it("is reported after 5 seconds, also at the first look", async () => {
    assert.equal((await watch()(4_999, CYCLE)).findings, undefined);
    const [finding] = (await watch()(5_000, CYCLE)).findings ?? [];
    assert.ok(finding?.doubt);
    assert.match(said(finding.what), /probably.* ann holds \/x and waits for \/y\. bob holds \/y and waits for \/x\./);
    assert.match(said(finding.doubt), /Threads.*clock/);
  });

  for (const [clock, createdAt] of Object.entries({ ahead: 3_600_000, behind: -3_600_000 }))
    it(`is timed by the samples if the server's clock is ${clock}`, async () => {
      const look = watch({ createdAt });
      await look(0, "ann/x bob/y");
      assert.equal((await look(1_000, CYCLE)).findings, undefined);
      assert.equal((await look(4_000, CYCLE)).findings, undefined);
      assert.equal((await look(6_000, CYCLE)).findings?.length, 1);
    });

  it("is not reported if a node has left during the sample", async () => {
    const look = watch();
    await look(0, CYCLE);
    assert.equal((await look(9_000, CYCLE, "- bob/y ann/y bob/x")).findings, undefined);
  });

  it("is not reported for threads in queues that move", async () => {
    assert.equal((await watch({ heldSince: 8_000 })(9_000, CYCLE)).findings, undefined);
  });

  it("is not reported if a session took its lock while it was already waiting", async () => {
    assert.equal((await watch()(9_000, "ann/x bob/x bob/y ann/y")).findings, undefined);
  });

  it("counts as trouble unless it is accepted, as a finding of a recording does", async () => {
    const snapshot = await watch()(9_000, CYCLE);
    const summarize = (one: typeof snapshot) =>
      countFindings(findInLocks(one).findings).map(({ words }) => said(words));
    assert.deepEqual(summarize(snapshot), ["1 deadlock (probable)"]);
    const policy = new FindingPolicy([{ ignore: [{ rule: "lock-deadlock", subject: "/y", reason: "threads" }] }]);
    assert.deepEqual(summarize(applyToLocks(snapshot, policy)), []);
    const recorded = snapshot.findings?.map((one) => ({
      ...one,
      rule: "lock-expired-in-use" as const,
      doubt: undefined,
    }));
    assert.deepEqual(summarize(attachFindings({ ...snapshot, locks: [], findings: [] }, recorded)), [
      "1 expired in use",
    ]);
  });

  it("notifies a watch once, which still reports the release", async () => {
    const [lock] = attachFindings(await watch()(9_000, CYCLE), undefined).locks;
    assert.ok(lock);
    const first = buildLockNotice(undefined, lock);
    assert.equal(first?.notice?.kind, "finding");
    assert.equal(buildLockNotice(first.told, lock), undefined);
    assert.equal(buildLockNotice(first.told, { ...lock, state: "free", holders: [] })?.notice?.kind, "released");
  });
});
