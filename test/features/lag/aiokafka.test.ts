// aiokafka has two time limits, and Kafka records only one. The times are those of aiokafka 0.15 against a real broker.
import assert from "node:assert/strict";
import { inEnglish } from "../../../src/core/text";
import { ActivityLog } from "../../../src/features/lag/activity/activity-log";
import { buildActivity } from "../../../src/features/lag/activity/build-activity";
import { type Script, steady, toTime, World } from "./past/world";
import { EMPTY, group, partition, SECOND } from "./scenario";

const AIOKAFKA = "aiokafka-0.15.0";
const SESSION = { kind: "session", ms: 10 * SECOND } as const;

describe("a leave of aiokafka", () => {
  interface Options {
    readonly client?: string;
    /** The seconds after each join at which the member commits. */
    readonly commits?: readonly number[];
    readonly hasWork?: boolean;
  }

  /** Tells for members that follow each other, with stays of these seconds, whether their poll timeout is blamed. */
  function blame(stays: readonly number[], { client = AIOKAFKA, commits = [5], hasWork = true }: Options = {}) {
    const joins = stays.map((_, n) => 100 + 400 * n);
    const times = [0, ...joins.flatMap((join) => commits.map((after) => join + after))];
    const committed = times.length - 1;
    const end = hasWork ? 30 : committed;
    const sample = group([partition([committed, end], "orders", 0)], EMPTY);
    const now = toTime(100 + 400 * stays.length);
    const log = new ActivityLog(now);
    log.observe(sample, now);
    const rosters = joins.flatMap((join, n) => [
      {
        at: toTime(join),
        isFirst: n === 0,
        members: new Map([[`m${n}`, { id: `m${n}`, client, host: "h", sessionMs: SESSION.ms, limit: SESSION }]]),
      },
      { at: toTime(join + (stays[n] ?? 0)), members: new Map() },
    ]);
    const offsets = BigInt64Array.from(times, (_, n) => BigInt(n));
    const partitions = [{ commits: { times: Float64Array.from(times, toTime), offsets, isWhole: true } }];
    log.learn(sample, { times: [], partitions, members: { changes: [], rosters } }, now);
    const records = [{ offset: BigInt(end - 1), at: toTime(50) }];
    log.partitions.get("orders/0")?.learnWrites(0n, BigInt(end), { records, next: BigInt(end), bytes: 0 }, now);
    return buildActivity(log, { sample, lag: { total: BigInt(end - committed), complete: true } }, now)
      .events.filter(({ kind }) => kind === "leave")
      .map(({ text }) => inEnglish(text).includes("max_poll_interval_ms"));
  }

  it("is blamed on its poll timeout if members in a row stay equally long", () => {
    assert.deepEqual(blame([22, 15, 15]), [false, true, true]);
    assert.deepEqual(blame([15]), [false]);
  });

  it("is blamed on it at once after the default of five minutes", () => assert.deepEqual(blame([300]), [true]));

  it("is not blamed on it at the session timeout, or after a quick crash", () => {
    for (const seconds of [10, 2]) assert.deepEqual(blame([seconds, seconds], { commits: [] }), [false, false]);
  });

  it("is not blamed on it if the member kept committing, or had nothing to do", () => {
    assert.deepEqual(blame([15, 15], { commits: [5, 10] }), [false, false]);
    assert.deepEqual(blame([15, 15], { commits: [], hasWork: false }), [false, false]);
  });

  it("differs from that of a client whose limits Kafka records", () =>
    assert.deepEqual(blame([15, 15], { client: "kafka-python-3.0.12" }), [false, false]));
});

describe("a standstill of aiokafka", () => {
  async function readChecks(members: Script["members"], second: number): Promise<string> {
    const script = { partitions: [steady(100)], client: AIOKAFKA, limit: () => SESSION, members };
    const { checked } = await new World(script, second).look();
    return inEnglish(checked?.text ?? assert.fail());
  }

  it("points to the event loop after the first lost session, which counts from the last heartbeat", async () =>
    assert.match(await readChecks((s) => (s < 108 ? ["a"] : []), 150), /If it still runs, .* blocks the event loop/));

  it("may be a slow handler until the default poll timeout has passed", async () => {
    assert.match(await readChecks(() => ["a"], 300), /max_poll_interval_ms runs out.*may only be slow/);
    assert.doesNotMatch(await readChecks(() => ["a"], 600), /may only be slow/);
  });
});
