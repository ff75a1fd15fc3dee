// @needs kafka

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { HistogramBars, HistogramScope } from "../../../../src/core/contract/histogram";
import type { Session } from "../../../../src/core/contract/system";
import { inEnglish } from "../../../../src/core/text";
import { NEVER } from "../../../support/session";
import { at, opened } from "../opened";
import { Tools } from "../tools";

const MINUTE = 60_000;
const BEGIN = Date.now() - 180 * MINUTE;

const spread = (length: number, from: number, spanMs: number) =>
  Array.from({ length }, (_, index) => from + Math.floor((index * spanMs) / length));
const STEADY = spread(2_000, BEGIN, 170 * MINUTE);

/** Compares the bars with a count of the timestamps that were written. */
function assertCounts(bars: HistogramBars | undefined, times: readonly number[]): asserts bars {
  const { from, step, counts } = bars ?? assert.fail("no bars");
  const expected = counts.map(() => 0);
  for (const bar of times.map((time) => Math.floor((time - from) / step))) expected[bar] = (expected[bar] ?? 0) + 1;
  assert.deepEqual(counts, expected);
}

describe("the histogram of a topic", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("histogram");
  let session: Session;

  before(async () => {
    session = await opened({ brokers: kafka.brokers }, { timeout: 600_000 });
  });
  after(async () => {
    await session.close();
    await tools.cleanUp();
  });

  const write = (topic: string, times: readonly number[], partitions = 1) =>
    tools.produce(
      topic,
      times.map((time, id) => ({ key: `${id}`, value: "", timestamp: `${time}`, partition: id % partitions })),
    );

  async function fill(name: string, times: readonly number[], partitions = 1, config = {}): Promise<string> {
    const topic = await createTopic(name, partitions, { "retention.ms": "-1", ...config });
    await write(topic, times, partitions);
    return topic;
  }

  async function read(topic: string, scope: HistogramScope = {}) {
    const { bars, notes } = (await session.pages?.readHistogram?.(at("topics", topic), scope, NEVER)) ?? assert.fail();
    return { bars, note: notes.map(inEnglish).join(" ") };
  }

  it("counts a burst of an hour ago, in one partition, in a period, and after further records", async () => {
    const from = Math.floor(BEGIN / MINUTE + 120) * MINUTE;
    const to = from + 2 * MINUTE;
    const times = [...STEADY, ...spread(6_000, from, to - from)].sort((one, other) => one - other);
    const topic = await fill("burst", times, 3);
    const { bars, note } = await read(topic);
    assertCounts(bars, times);
    assert.deepEqual([bars.step, bars.partial, note], [2 * MINUTE, [], ""]);
    assertCounts(
      (await read(topic, { partitions: [1] })).bars,
      times.filter((_, id) => id % 3 === 1),
    );
    assertCounts(
      (await read(topic, { from, to })).bars,
      times.filter((time) => time >= from && time < to),
    );
    const more = spread(50, BEGIN + 170 * MINUTE, 9 * MINUTE);
    await write(topic, more, 2);
    assertCounts((await read(topic)).bars, [...times, ...more]);
  });

  it("leaves out timestamps that are missing, ancient or in the future, and says so", async () => {
    const topic = await fill("outliers", [-1, 1, Date.UTC(2001, 0), ...STEADY, Date.now() + 55 * MINUTE]);
    const { bars, note } = await read(topic);
    assertCounts(bars, STEADY);
    assert.match(note, /^Up to 3 records with much older .* 1 record with a future/);
    assert.deepEqual(bars.partial, []);
  });

  it("covers the time of a topic that was stamped years ago, and gives bounds if it is compacted", async () => {
    const times = spread(500, Date.UTC(2020, 0), 90 * MINUTE);
    const { bars } = await read(await fill("old", times, 1, { "cleanup.policy": "compact" }));
    assertCounts(bars, times);
    assert.equal(bars.step, MINUTE);
  });

  const misleading = {
    "a future timestamp hides later records": STEADY.with(1_950, Date.now() + 55 * MINUTE),
    "a backfill looks like a burst": STEADY.toSpliced(1_000, 0, ...spread(100, Date.UTC(2020, 0), MINUTE)),
    "two batches come late": [400, 1_400].reduce(
      (all, at) => all.toSpliced(at, 60).toSpliced(at + 200, 0, ...all.slice(at, at + 60)),
      STEADY.slice(1),
    ),
  };
  for (const [title, written] of Object.entries(misleading))
    it(`calls only the wrong counts and their neighbors unknown if ${title}`, async () => {
      // Which records the samples hit depends on where the bars begin.
      for (let shift = 0; shift < 2 * MINUTE; shift += 5_000) {
        const times = written.map((time) => time - shift);
        const { bars, note } = await read(await fill(`misleading-${times.length}-${shift}`, times));
        assert.match(note, /out of order/);
        const { from, step, counts, partial } = bars ?? assert.fail();
        const countIn = (bar: number) => times.filter((time) => Math.floor((time - from) / step) === bar).length;
        const sure = [...counts.keys()].filter((bar) => !partial.includes(bar));
        assert.deepEqual(
          sure.map((bar) => counts[bar]),
          sure.map(countIn),
        );
        assert.ok(sure.reduce((sum, bar) => sum + countIn(bar), 0) > times.length / 2);
      }
    });

  it("has no bars for timestamps in reverse order, or without any", async () => {
    for (const [name, times] of Object.entries({ order: STEADY.toReversed(), missing: STEADY.map(() => -1) })) {
      const { bars, note } = await read(await fill(name, times));
      assert.equal(bars, undefined);
      assert.match(note, new RegExp(`^Offsets cannot be counted .*${name}`));
    }
  });

  it("calls a time unknown once a partition's records of it are deleted", async () => {
    const topic = await fill("deleted", STEADY, 2);
    await read(topic);
    await tools.deleteRecords(topic, 0, 500);
    const { bars, note } = await read(topic);
    assertCounts(
      bars,
      STEADY.filter((_, id) => id % 2 || id >= 1_000),
    );
    assert.equal(bars.partial.length, Math.ceil(((STEADY[1_000] ?? 0) - bars.from) / bars.step));
    assert.match(note, /^Some records before .* were deleted\.$/);
  });
});
