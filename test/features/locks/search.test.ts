import assert from "node:assert/strict";
import type { DiscoverRequest, Discovery, Entry, LockSample, LockSource } from "../../../src/core/contract/locks";
import { coverageOf, IN_PROGRESS } from "../../../src/core/coverage";
import { verbatim } from "../../../src/core/text";
import { LockMonitor } from "../../../src/features/locks/monitor";
import type { LockSnapshot } from "../../../src/features/locks/snapshot";
import { ManualClock } from "../../support/manual-clock";
import { children, hash, list, string } from "./entries";

const TOKEN = "a6bc18c6a3c62ca8dd9ae91c1c74e3b5";

/** A keyspace in memory, which is scanned in the order of its names, and counts what it is asked. */
class Keyspace {
  readonly entries = new Map<string, Entry>();
  scans = 0;
  /** names whose type and time to live were asked for, since the last look at this */
  private asked: string[] = [];

  /** @param pages so many plain keys */
  constructor(pages: number) {
    for (let index = 0; index < pages; index++) this.entries.set(`page:${index}`, string("x".repeat(400), null));
  }

  takeAsked(): readonly string[] {
    return this.asked.splice(0);
  }

  readonly source: LockSource = {
    settings: { masters: [], patterns: [], conventions: [] },
    masters: [{ id: "redis:6379", isOwn: true }],
    discover: async (request) => this.discover(request),
    sample: async ({ locks }): Promise<LockSample> => ({
      takenAt: Date.now(),
      missing: [],
      masters: [
        {
          id: "redis:6379",
          sentAt: 0,
          receivedAt: 1,
          locks: locks.map(({ entries }) => ({ entries: entries.map(({ key }) => this.at(key)) })),
        },
      ],
    }),
    address: () => ({ profile: "p", connection: "c", path: [] }),
  };

  private at(key: Uint8Array): Entry {
    return this.entries.get(Buffer.from(key).toString()) ?? { type: "none" };
  }

  private discover({ filter, budget, cursor = "0" }: DiscoverRequest): Discovery {
    this.scans++;
    const all = [...this.entries.keys()];
    const end = Number(cursor) + budget;
    const names = all.slice(Number(cursor), end).map((name) => Buffer.from(name));
    const found = names.filter((name) => {
      const worth = filter.name(name);
      if (worth !== "look") return worth === "lock";
      this.asked.push(name.toString());
      const entry = this.at(name);
      return "length" in entry && filter.shape({ name, type: entry.type, length: entry.length, ttl: entry.ttl });
    });
    const complete = end >= all.length;
    const scanned = Math.min(end, all.length);
    const coverage = {
      ...coverageOf(scanned, complete ? undefined : IN_PROGRESS),
      of: all.length,
      text: verbatim(`${scanned} of ${all.length}`),
    };
    return { names: found.map((name) => ({ name })), coverage, missing: [], ...(complete ? {} : { cursor: `${end}` }) };
  }
}

describe("the search for locks", () => {
  const begin = (pages: number) => {
    const keyspace = new Keyspace(pages);
    const clock = new ManualClock();
    const budget = { slice: 10, slices: 2, maxSlices: 10 };
    const run = <T>(signal: AbortSignal, call: (source: LockSource, signal: AbortSignal) => Promise<T>) =>
      call(keyspace.source, signal);
    const monitor = new LockMonitor({ run, clock, budget });
    let last: LockSnapshot | undefined;
    const look = (background = false) =>
      monitor.subscribe({
        intervalMs: 1_000,
        background,
        listener: ({ snapshot }) => {
          last = snapshot;
        },
      });
    const shown = () => last?.locks.map(({ id, state }) => `${id} ${state}`);
    return { keyspace, clock, monitor, look, shown, coverage: () => last?.coverage };
  };

  it("finds a lock that is taken after the panel was opened, with the next refresh", async () => {
    const { keyspace, clock, look, shown } = begin(15);
    look();
    await clock.pass(3_000);
    assert.deepEqual(shown(), []);
    keyspace.entries.set("order:7", string(TOKEN));
    await clock.pass(1_000);
    assert.deepEqual(shown(), ["order:7 held"]);
    keyspace.entries.delete("order:7");
    await clock.pass(1_000);
    assert.deepEqual(shown(), ["order:7 free"]);
  });

  it("completes a single read of a small keyspace even when its time is over", async () => {
    const { source } = new Keyspace(15);
    const budget = { slice: 10, slices: 2, maxMs: 0 };
    const monitor = new LockMonitor({ run: (signal, call) => call(source, signal), budget });
    const { coverage } = await monitor.once(new AbortController().signal);
    assert.deepEqual([coverage?.read, coverage?.gaps], [15, []]);
  });

  it("inspects only the keys below a prefix, and scans them to the end whatever the time", async () => {
    const keyspace = new Keyspace(50);
    keyspace.entries.set("order:7", string(TOKEN));
    const budget = { slice: 10, slices: 2, maxMs: 0 };
    const monitor = new LockMonitor({ run: (signal, call) => call(keyspace.source, signal), budget });
    const { locks, coverage } = await monitor.once(new AbortController().signal, [], Buffer.from("order:"));
    assert.deepEqual([locks.map(({ id }) => id), coverage?.gaps, keyspace.takeAsked()], [["order:7"], [], ["order:7"]]);
  });

  it("asks about each name once, and again only after some rounds", async () => {
    const { keyspace, clock, look } = begin(15);
    look();
    await clock.pass(500);
    assert.equal(keyspace.takeAsked().length, 15);
    keyspace.entries.set("page:new", string("y".repeat(400), null));
    await clock.pass(1_000);
    assert.ok(keyspace.takeAsked().length <= 1 + 15 / 2);
    await clock.pass(32_000);
    const again = keyspace.takeAsked();
    assert.ok(again.length >= 15 && again.length <= 2 * 16, `${again.length}`);
  });

  it("goes through a large keyspace slice by slice, round after round, and says how old the last round is", async () => {
    const { keyspace, clock, look, shown, coverage } = begin(50);
    look();
    await clock.pass(500);
    assert.deepEqual([coverage()?.read, coverage()?.gaps.length === 0, coverage()?.completeAt], [20, false, undefined]);
    const before = clock.now();
    await clock.pass(2_000);
    assert.deepEqual([coverage()?.read, coverage()?.gaps.length === 0], [50, true]);
    const completeAt = coverage()?.completeAt ?? 0;
    assert.ok(completeAt > before);
    keyspace.entries.set("order:7", string(TOKEN));
    await clock.pass(2_000);
    assert.deepEqual([coverage()?.read, coverage()?.completeAt], [40, completeAt]);
    await clock.pass(1_000);
    assert.deepEqual(shown(), ["order:7 held"]);
  });

  it("looks through everything at once when it is asked to", async () => {
    const { keyspace, clock, look, shown } = begin(50);
    const subscription = look();
    await clock.pass(500);
    keyspace.entries.set("order:7", string(TOKEN));
    subscription.refresh();
    await clock.pass(0);
    assert.deepEqual(shown(), ["order:7 held"]);
  });

  it("calls no key a lock that a person only looks at, and lets go of it again", async () => {
    const { keyspace, clock, monitor, look, shown } = begin(5);
    keyspace.entries.set("jobs", { type: "list", items: [], length: 3, ttl: null });
    keyspace.entries.set("visits", string("twelve", null));
    keyspace.entries.set("slot", string("worker-7"));
    for (const name of ["jobs", "visits", "slot"]) monitor.follow(Buffer.from(name), "key");
    look();
    await clock.pass(500);
    assert.deepEqual(shown(), ["slot held", "jobs plain", "visits plain"]);
    for (const name of ["jobs", "slot"]) monitor.unfollow(Buffer.from(name));
    await clock.pass(1_000);
    assert.deepEqual(shown(), ["visits plain"]);
  });

  it("finds BullMQ's jobs that are active without a lock, once that is no chance", async () => {
    const { keyspace, clock, look, shown } = begin(5);
    keyspace.entries.set("bull:mail:active", list("42", "43"));
    keyspace.entries.set("bull:mail:meta", hash({ version: "bullmq:5.61.0" }, null));
    keyspace.entries.set("bull:mail:42:lock", string("0b3c1f0e-9d0b-4f5e-8a43-6cf3d7e1d001:7"));
    keyspace.entries.set("users:active", list("ada"));
    look();
    await clock.pass(3_000);
    assert.deepEqual(shown(), ["bull:mail:43:lock stalled", "bull:mail:42:lock held"]);
    keyspace.entries.set("bull:mail:active", list("42"));
    await clock.pass(1_000);
    assert.deepEqual(shown(), ["bull:mail:42:lock held", "bull:mail:43:lock free"]);
  });

  for (const [title, active, states] of [
    ["finds a stalled job in a single read", ["43"], ["stalled"]],
    ["takes no job that ends during the read for a stalled one", [], []],
  ] as const)
    it(title, async () => {
      const { keyspace, monitor } = begin(0);
      keyspace.entries.set("bull:mail:active", list("43"));
      keyspace.entries.set("bull:mail:meta", hash({ version: "bullmq:5.61.0" }, null));
      const { sample } = keyspace.source;
      keyspace.source.sample = (request, signal) => {
        if (request.locks.some(({ name }) => Buffer.from(name).includes(":43:")))
          keyspace.entries.set("bull:mail:active", list(...active));
        return sample(request, signal);
      };
      const { locks } = await monitor.once(new AbortController().signal);
      assert.deepEqual(
        locks.map(({ state }) => state),
        states,
      );
    });

  it("tells Bull's job lock under any prefix from a program's, and lists no counter of a queue", async () => {
    const { keyspace, monitor } = begin(0);
    keyspace.entries.set("shop:mail:active", list("7", "8"));
    for (const name of ["shop:mail:id", "bull:lock-cards:id", "asynq:{locks}:processed"])
      keyspace.entries.set(name, string("8", null));
    for (const name of ["shop:mail:7:lock", "shop:order:7:lock"])
      keyspace.entries.set(name, string("0b3c1f0e-9d0b-4f5e-8a43-6cf3d7e1d001"));
    const { locks } = await monitor.once(new AbortController().signal);
    assert.deepEqual(locks.map(({ name, mayBeHeldLong }) => `${Buffer.from(name)} ${mayBeHeldLong}`).sort(), [
      "shop:mail:7:lock true",
      "shop:order:7:lock false",
    ]);
  });

  it("recognises a queue again if it has changed its kind between two reads of one sample", async () => {
    const { keyspace, monitor } = begin(0);
    const writer = [`${TOKEN}__lock__0000000000`, "writer", "0x1"] as const;
    keyspace.entries.set("/stock", children([writer]));
    const { sample } = keyspace.source;
    Object.assign(keyspace.source, { entryTypes: ["children"] });
    keyspace.source.sample = async (request, signal) => {
      const result = await sample(request, signal);
      keyspace.entries.set("/stock", children([writer, [`${TOKEN}__rlock__0000000001`, "reader", "0x2"]]));
      return result;
    };
    const [lock] = (await monitor.once(new AbortController().signal)).locks;
    assert.deepEqual([lock?.convention.id, lock?.holders[0]?.mode], ["kazoo-read-write", "write"]);
  });

  it("does not go on for a watch in the background, nor for nobody", async () => {
    const { keyspace, clock, monitor, look } = begin(15);
    monitor.follow(Buffer.from("order:7"));
    look(true);
    await clock.pass(5_000);
    assert.equal(keyspace.scans, 0);
    const subscription = look();
    await clock.pass(1_000);
    assert.ok(keyspace.scans > 0);
    subscription.set({ paused: true });
    const before = keyspace.scans;
    await clock.pass(5_000);
    assert.equal(keyspace.scans, before);
  });
});
