import assert from "node:assert/strict";
import type { Entry, EntryType } from "../../../../src/core/contract/locks";
import type { Change } from "../../../../src/features/changes/change";
import { LockWatch } from "../../../../src/features/changes/rules/lock-left";
import { CONVENTIONS, recogniseAmong } from "../../../../src/features/locks/conventions";
import { loadKeys } from "../../../core/frameworks/recording/recorded";
import { added, changed, item, key, toSentences } from "./sample-changes";

const UUID = "6f1c0c1e-52d4-4f0b-9d0e-3a7b1c2d4e5f";
const HOUR = 3_600_000;

/** A lock's entry at a number of milliseconds after the watch began. */
type Timeline = (now: number) => Entry;

const string = (value: string, ttl: number | null): Entry =>
  ttl !== null && ttl <= 0
    ? { type: "none" }
    : { type: "string", value: Buffer.from(value, "latin1"), length: value.length, ttl };
const held =
  (value: string, ttl: number | null): Timeline =>
  (now) =>
    string(value, ttl && ttl - now);
const redisson = (ttl: number): Entry => ({
  type: "hash",
  fields: [[Buffer.from(`${UUID}:1`), Buffer.from("1")]],
  length: 1,
  ttl,
});

interface Options {
  readonly patterns?: readonly string[];
  readonly entryTypes?: readonly EntryType[];
}

/** Samples twice a second, as the check does. */
function watch(change: Change, timeline: Timeline, { patterns = [], entryTypes }: Options = {}) {
  const locks = new LockWatch({ settings: { masters: [], patterns, conventions: [] }, entryTypes });
  const lock = locks.findLock(change, () => ({ name: Buffer.from(change.name.path) }));
  if (lock) locks.add(change, lock);
  locks.start();
  const requested = new Set<string>();
  for (let now = 0; !locks.isDone; now += 500) {
    const read = locks.listReads().map(({ entries }) => ({
      entries: entries.map(({ as }, at): Entry => {
        requested.add(as);
        const entry = at ? { type: "none" as const } : timeline(now);
        return as === "any" || as === entry.type || !("length" in entry)
          ? entry
          : { type: "other", is: entry.type, ttl: entry.ttl };
      }),
    }));
    locks.take({ id: "m", sentAt: now, receivedAt: now, locks: read });
  }
  return { sentences: toSentences(locks.listFindings()), requested: [...requested] };
}

const taken = (name: string) => added(key(name, { value: Buffer.from("token") }));
const isLeft = (name: string, timeline: Timeline, options?: Options) =>
  watch(taken(name), timeline, options).sentences.length > 0;

describe("the rule lock-left", () => {
  it("says for how long it saw no renewal", () => {
    const start = "The lock lock:customer:7 was taken since the mark and is still held, with no renewal seen in";
    assert.deepEqual(watch(taken("lock:customer:7"), held(UUID, HOUR)).sentences, [`${start} 2 s.`]);
    assert.deepEqual(watch(taken("lock:customer:7"), held(UUID, 30_000)).sentences, [`${start} 11 s.`]);
  });

  it("finds locks with any token, with or without a time to live", () => {
    for (const token of [UUID, "1", "worker-3", "true"])
      for (const ttl of [HOUR, 10_000, null]) assert.ok(isLeft("order:7:lock", held(token, ttl)), `${token} ${ttl}`);
    assert.ok(isLeft("busy:7", held("1", HOUR), { patterns: ["busy:*"] }));
  });

  it("needs a new holder for a lock that existed at the mark", () => {
    const before = key("lock:a", { value: Buffer.from("one"), expiresAt: 1 });
    assert.equal(watch(changed(before, { value: Buffer.from("two") }), held("two", HOUR)).sentences.length, 1);
    assert.deepEqual(watch(changed(before, { expiresAt: HOUR }), held("one", HOUR)).sentences, []);
  });

  it("requests no value if the mark read none", () => {
    const { sentences, requested } = watch(added(key("lock:customer:7")), held(UUID, HOUR));
    assert.deepEqual([sentences.length, requested], [1, ["children"]]);
    for (const name of ["job-lock:default:report", "bull:mail:7:lock", "redbeat::lock", "lock:stats"])
      assert.deepEqual(watch(added(key(name)), held(UUID, HOUR)).sentences, [], name);
  });

  for (const program of ["flask_limiter", "rest_framework", "node_limiters"])
    it(`takes no counter of ${program} for a lock, unless the profile says so`, () => {
      for (const [name, , ttl, value] of loadKeys(program)) {
        const counter = held(value ?? assert.fail(name), ttl);
        assert.ok(!isLeft(name, counter), name);
        assert.deepEqual(watch(added(key(name)), counter).sentences, [], name);
        // Lock Status asks the same conventions.
        assert.equal(recogniseAmong(CONVENTIONS, name, new Map([[name, counter(0)]])), undefined, name);
        assert.ok(isLeft(name, counter, { patterns: ["*"] }), name);
        assert.ok(isLeft(name, held("worker-3", ttl)), name);
        assert.ok(isLeft(name, held("1", null)), name);
      }
    });

  it("finds locks whose names resemble those of counters", () => {
    for (const name of ["lock_card:7", "lock:rate-limit:7", "lock/report/5/day", "url:lock:7", ":1:throttle_lock"])
      assert.ok(isLeft(name, held("1", HOUR)), name);
  });

  it("waits for the watchdog of Redisson", () => {
    const change = added(key("order:7", { type: "hash", value: Buffer.from(`${UUID}:1 1`), expiresAt: 1 }));
    assert.deepEqual(watch(change, (now) => redisson(30_000 - (now % 10_000))).sentences, []);
    assert.equal(watch(change, (now) => redisson(30_000 - now)).sentences.length, 1);
  });

  it("finds the new first node of a ZooKeeper lock, but no waiter or leader", () => {
    const [first, second] = [`_c_${UUID}-lock-0000000000`, `_c_${UUID}-lock-0000000001`];
    const children = [first, second].map((name) => ({
      name: Buffer.from(name),
      value: Buffer.from("10.0.0.5"),
      session: "1",
    }));
    const count = (path: string) =>
      watch(
        added(item({ path, delimiter: "/" }, { type: "ephemeral" })),
        () => ({ type: "children", children, length: 2, ttl: null }),
        { entryTypes: ["children"] },
      ).sentences.length;
    assert.deepEqual([`/locks/a/${first}`, `/locks/a/${second}`, `/locks/leader/${first}`].map(count), [1, 0, 0]);
  });

  const ordinary: Record<string, readonly [name: string, timeline: Timeline]> = {
    "a release during the watch": ["lock:a", (now) => string(UUID, now < 1_500 ? HOUR - now : 0)],
    "a lock that expires at once": ["lock:a", held(UUID, 1_000)],
    "a watchdog": ["lock:a", (now) => string(UUID, 10_000 - (now % 5_000) - 1)],
    "a busy lock": ["lock:a", (now) => string(`holder-${now}`, HOUR - now)],
    "an idempotency key": ["idempotency:7", held(UUID, HOUR)],
    "a rate limiter": ["blocked:10.0.0.7", held("1", HOUR)],
    "a leader election": ["scheduler:leader:lock", held(UUID, HOUR)],
    "a flag that is off": ["lock:a", held("false", null)],
    "statistics of locks": ["lock:stats", held('{"acquired":12}', null)],
    "the state of a door": ["door:7:lock_state", held("closed", null)],
    "a cached lease": ["lease:7", held('{"tenant":"ann"}', HOUR)],
    ShedLock: ["job-lock:default:report", held("ADDED:2026-12-26T10:00:00Z@host", HOUR)],
    BullMQ: ["bull:mail:7:lock", held(`${UUID}:3`, 30_000)],
    "RQ's scheduler": ["rq:scheduler-lock:invoices", held(UUID, 61_000)],
    kombu: ["unacked_mutex", held(UUID, 300_000)],
    asynq: ["asynq:{default}:unique:card:lock:", held(UUID, HOUR)],
    RedBeat: ["redbeat::lock", held(UUID, HOUR)],
  };
  for (const [title, [name, timeline]] of Object.entries(ordinary))
    it(`accepts ${title}`, () => assert.equal(isLeft(name, timeline), false));
});
