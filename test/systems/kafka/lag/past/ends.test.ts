// A model of one partition, since no real server can be given an hour of history in a moment. Times are seconds from now.
import assert from "node:assert/strict";
import { countLeading } from "../../../../../src/core/collections/count-leading";
import type { CommitLog } from "../../../../../src/core/contract/lag-past";
import { chooseTimes } from "../../../../../src/systems/kafka/lag/past/choose-times";
import { chooseProbes } from "../../../../../src/systems/kafka/lag/past/judge-ends";
import { PartitionPasts } from "../../../../../src/systems/kafka/lag/past/partition-pasts";
import { Random } from "../../../../support/random";

const NOW = Date.UTC(2026, 0);
const YEARS = 6 * 365 * 86_400;
const toTime = (second: number) => NOW + second * 1_000;
const range = (from: number, to: number, step = 1) =>
  Array.from({ length: (to - from) / step }, (_, index) => from + index * step);

interface Scene {
  readonly written: readonly number[];
  readonly stamp?: (written: number, offset: number) => number;
  /** When the consumer commits all that was written, up to the offset `hangsAt`. */
  readonly commits?: readonly number[];
  readonly hangsAt?: number;
}

function observe({ written, stamp = Number, commits = range(-4_000.5, 0, 5), hangsAt = Infinity }: Scene) {
  const endAt = (time: number) => countLeading(written, (second) => toTime(second) < time);
  const stamps = written.map((second, offset) => Math.max(-1, toTime(stamp(second, offset))));
  const moves = commits
    .map(toTime)
    .map((at) => ({ at, offset: BigInt(Math.min(hangsAt, endAt(at))) }))
    .filter(({ offset }, index, all) => offset !== all[index - 1]?.offset);
  const log: CommitLog = {
    times: Float64Array.from(moves, ({ at }) => at),
    offsets: BigInt64Array.from(moves, ({ offset }) => offset),
    isWhole: true,
  };
  const pasts = new PartitionPasts();
  pasts.add({ topic: "orders", partition: 0, logStart: 0n, end: BigInt(written.length) }, log);
  const [facts] = pasts.partitions;
  assert.ok(facts);
  facts.isCompacted = false;
  const times = chooseTimes(toTime(-3_600), NOW, [[log]]);
  for (const at of times) {
    const index = stamps.findIndex((one) => one >= at);
    if (!facts.findLookup(at))
      facts.addLookup({ at, offset: index < 0 ? facts.end : BigInt(index), stamp: stamps[index] ?? Infinity });
  }
  for (const offset of chooseProbes(facts, NOW)) {
    const second = Number(written[Number(offset)]);
    const [first, last] = [written.indexOf(second), written.lastIndexOf(second)];
    const [firstStamp = 0, lastStamp = 0] = [stamps[first], stamps[last]];
    facts.batches.push({
      first: BigInt(first),
      last: BigInt(last),
      firstStamp,
      lastStamp,
      hasHoles: false,
      isAppendTime: false,
    });
  }
  Array.from(pasts.judge(times, NOW, NOW));
  const { ends = [], nextWrittenAt } = pasts.get(log);
  return {
    times,
    inexact: times.filter((at, index) => ends[index] !== BigInt(endAt(at))).length,
    invented: times.filter((at, index) => (ends[index] ?? 0n) > endAt(at + 15_000)).length,
    waited: (NOW - (nextWrittenAt ?? NOW)) / 1_000,
  };
}

describe("the earlier ends of a partition", () => {
  const steady = range(-4_000, 0, 2);
  const outage = [...range(-4_000.5, -2_000, 5), ...range(-1_803.5, 0, 5)];
  const known: Record<string, readonly [Scene, waited: number]> = {
    "an outage": [{ written: steady, commits: outage, hangsAt: 1_900 }, 200],
    "a hang while records arrive": [{ written: steady, hangsAt: 1_800 }, 400],
    "a burst followed by a hang": [{ written: range(-400, -399, 1 / 8), hangsAt: 4 }, 399.5],
    "a consumer that starts minutes after a burst": [
      { written: Array(9).fill(-900), commits: [-400], hangsAt: 4 },
      400,
    ],
    "a stall that is older than the period": [{ written: range(-9_000, -8_000), commits: [-8_990] }, 8_990],
    "a topic that is seldom fed": [{ written: [-3_900, -2_000, -600, -2], hangsAt: 2 }, 600],
    "a commit every minute": [{ written: steady, commits: range(-4_010, 10, 60) }, 50],
  };
  for (const [name, [scene, waited]] of Object.entries(known)) {
    it(`are exact for ${name}`, () => {
      const seen = observe(scene);
      assert.deepEqual([seen.inexact, seen.waited], [0, waited]);
    });
  }

  const unreliable: Record<string, (written: number) => number> = {
    "years old": (second) => second - YEARS,
    "all the same": () => -YEARS,
    "minutes old": (second) => second - 300,
    "in the future": (second) => second + 300,
    absent: () => -Infinity,
    "out of order": (second) => second - 30 - new Random(-second * 7_919).below(600),
    "years old from some time on": (second) => (second > -1_000 ? second - YEARS : second),
    "years old until some time": (second) => (second < -1_000 ? second - YEARS : second),
    "minutes old until some time": (second) => (second < -1_000 ? second - 300 : second),
  };
  for (const [name, stamp] of Object.entries(unreliable)) {
    it(`invent no lag if the timestamps are ${name}`, () => {
      for (const written of [steady, range(-4_000, -500, 2)]) assert.equal(observe({ written, stamp }).invented, 0);
    });

    if (name === "out of order") continue;
    it(`show no wait for a record that has just arrived if the timestamps are ${name}`, () => {
      const { invented, waited } = observe({ written: [-3_000, -2_000, -1], stamp });
      assert.deepEqual([invented, waited <= 1], [0, true]);
    });
  }

  it("invent no lag after a producer's clock was set back", () => {
    assert.equal(
      observe({ written: steady, stamp: (second) => (second > -1_000 ? second - 300 : second) }).invented,
      0,
    );
  });

  it("invent no lag for records that a stream processor wrote late, in one batch", () => {
    for (const to of [-700, -1]) {
      const written = steady.map((second) => (second > -1_000 && second < to ? to : second));
      const { invented, waited } = observe({ written, stamp: (_, offset) => Number(steady[offset]) });
      assert.deepEqual([invented, waited < 15], [0, true]);
    }
  });

  it("show a wait inside a batch, whatever its timestamps", () => {
    assert.equal(observe({ written: [-500, -500], stamp: () => -YEARS, commits: [-400], hangsAt: 1 }).waited, 400);
  });

  it("are looked up just before a recovery, even within a small budget", () => {
    assert.ok(
      observe({ written: steady, commits: outage })
        .times.slice(0, 32)
        .includes(toTime(-1_803.5) - 1),
    );
  });

  it("are looked up every 5 s for 15 minutes, every 30 s for an hour, and every 12 minutes for a day", () => {
    const log = { times: Float64Array.of(0), offsets: BigInt64Array.of(0n), isWhole: true };
    const expected = [...range(-900, 0, 5), ...range(-3_600, 0, 30), ...range(-86_400, 0, 720)];
    assert.deepEqual(new Set(chooseTimes(toTime(-86_400), NOW, [[log]])), new Set(expected.map(toTime)));
  });
});
