import assert from "node:assert/strict";
import { english, verbatim } from "../../../../../src/core/text";
import type { GroupStory, LagEvent } from "../../../../../src/features/lag/past/story";
import type { GroupLag } from "../../../../../src/features/lag/snapshot";
import { keptChoices } from "../../../../../src/vscode/panels/frame/messages";
import { groupDetails } from "../../../../../src/vscode/panels/pages/lag/group-details";
import { groupTable } from "../../../../../src/vscode/panels/pages/lag/group-rows";
import { parsePosition } from "../../../../../src/vscode/panels/pages/lag/lag-events";
import { resample } from "../../../../../src/vscode/panels/pages/lag/lag-spark";
import { PastRequests } from "../../../../../src/vscode/panels/pages/lag/past-requests";
import { choosePeriod } from "../../../../../src/vscode/panels/pages/lag/period";
import { group, partition, snapshot, TAKEN_AT, verdict } from "./snapshot";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const ago = (minutes: number) => TAKEN_AT - minutes * 60_000;
const between = (from: number, to: number) => ({ from: ago(from), to: ago(to) });
/** Points from their lags by the minutes since. */
const toPoints = (lags: Record<number, number | null>) =>
  Object.entries(lags)
    .map(([minutes, lag]) => ({ at: ago(Number(minutes)), lag }))
    .reverse();

function open(parts: Partial<GroupStory>, more: Partial<GroupLag> = {}) {
  const story = () => ({ points: toPoints({ 60: 0, 0: 9 }), members: [], events: [], ...parts });
  const row = group("g", [partition({ logStart: 10n, end: 2n ** 60n })], { story, ...more });
  const sections = groupDetails(snapshot([row]), "g", english(), [])?.sections ?? [];
  const chart = sections.find((section) => section.kind === "chart");
  assert.ok(chart);
  return { ...chart, events: sections.find((section) => section.kind === "timeline")?.events ?? [] };
}

describe("the past of an open group", () => {
  const event = { text: verbatim("It happened."), isTrouble: true };

  it("is unknown before the first point and on both sides of a null", () => {
    const { range, unknown } = open({ points: toPoints({ 55: 1, 40: 2, 30: null, 20: 0, 10: 4, 0: null }) });
    assert.deepEqual(range, between(60, 0));
    assert.deepEqual(unknown, [between(60, 55), between(40, 20), between(10, 0)]);
  });

  it("gives two known minutes most of the chart", () => {
    const { range, unknown } = open({ points: toPoints({ 2: 5, 0: 9 }) });
    assert.deepEqual([range, unknown], [between(2.5, 0), [between(2.5, 2)]]);
  });

  it("keeps a peak that the samples of the partitions have missed", () => {
    const partitions = [0, 1].map((index) => partition({ partition: index }, { trend: toPoints({ 9: 1, 0: 2 }) }));
    const { series } = open(
      { points: toPoints({ 9: 2, 5: 456, 0: 4 }) },
      { partitions, trend: toPoints({ 9: 2, 0: 4 }) },
    );
    assert.deepEqual(
      series.map(({ values }) => values[1]),
      [456, null, null],
    );
  });

  it("marks the last progress only inside of the period", () => {
    const marks = (at: number) => open({}, { verdict: verdict("STALLED", { lastProgressAt: at }) }).marks;
    assert.deepEqual([marks(ago(17)), marks(ago(61))], [[{ at: ago(17), label: "Last progress" }], []]);
  });

  it("tells members, none and restarts apart by shape", () => {
    const members = [60, 45, 30, 15].map((from, index) => ({
      ...between(from, from - 15),
      hasMembers: index % 2 === 0,
    }));
    const { lanes } = open({ members, events: [{ ...event, kind: "restarts", from: ago(30) }] });
    assert.deepEqual(
      lanes?.[0]?.spans.map(({ shape, to }) => [shape, to]),
      [
        ["bar", ago(45)],
        ["line", ago(30)],
        ["stripes", ago(0)],
      ],
    );
  });

  it("links to the record of an event, unless it was deleted", () => {
    const positions = [2n ** 53n + 1n, 9n].map((offset) => ({ topic: "orders", partition: 0, offset }));
    const events = positions.map((position): LagEvent => ({ ...event, kind: "stall", from: ago(5), position }));
    assert.deepEqual(
      open({ events }).events.map(({ link }) => link && parsePosition(link.row)),
      [positions[0], undefined],
    );
  });
});

describe("the past of a row", () => {
  it("is spaced by time, keeps a burst, and has no line across a gap", () => {
    const draw = (lags: Record<number, number | null>) => resample(toPoints(lags), between(50, 0), 6);
    assert.deepEqual(draw({ 40: 0, 10: 30, 2: 1, 1: 99, 0: 1 }), [null, 0, 10, 20, 30, 99]);
    assert.deepEqual(draw({ 50: 7, 31: 7, 30: null, 29: 7, 0: 7 }), [7, 7, null, 7, 7, 7]);
  });

  it("is not built for rows out of sight", async () => {
    await groupTable(
      snapshot([group("g", [], { story: () => assert.fail("The story was built.") })]),
      english(),
      () => [],
    );
  });
});

describe("the period of Consumer Lag", () => {
  it("is restored, and is an hour for a state without a valid one", () => {
    const released = { filter: "a", facets: {}, intervalMs: 5_000, paused: false, utc: false };
    const restored = [DAY, undefined, "day", -1].map((periodMs) => keptChoices({ choices: { ...released, periodMs } }));
    assert.ok(restored.every((choices) => choices?.filter === "a"));
    assert.deepEqual(
      restored.map((choices) => choosePeriod(choices).ms),
      [DAY, HOUR, HOUR, HOUR],
    );
  });

  it("is read when it is chosen, but in production only after a click", () => {
    const spans: number[] = [];
    const create = (isProduction: boolean) =>
      new PastRequests(
        (ms) => spans.push(ms),
        () => isProduction,
      );
    const [live, local] = [create(true), create(false)];
    for (const ms of [DAY, HOUR]) live.choose(ms);
    live.click();
    for (const ms of [HOUR, DAY, DAY]) local.choose(ms);
    assert.deepEqual(spans, [HOUR, DAY]);
    const settled = { state: "settled", since: 0 } as const;
    assert.equal(live.isOffered(settled), false);
    live.choose(DAY);
    assert.equal(live.isOffered(settled), true);
  });
});
