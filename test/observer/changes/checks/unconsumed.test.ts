import assert from "node:assert/strict";
import type { GroupSample, LagSample } from "../../../../src/core/contract/lag";
import { text } from "../../../../src/core/text";
import type { Change } from "../../../../src/features/changes/change";
import { checkConsumers, type GroupReader } from "../../../../src/observer/changes/checks/unconsumed";
import { newRecord } from "../../../features/changes/rules/new-record";
import { NEVER, say } from "../../../support/session";

/** Both partitions ended at 10 at the mark, and have the new records 10 to 14. A marker follows at 15. */
const listRecords = (first: number) =>
  [0, 1].flatMap((partition) => [0, 1, 2, 3, 4].map((at) => newRecord(first + at, { partition })));

function group(commits: readonly (number | undefined)[], more: Partial<GroupSample> = {}): GroupSample {
  const partitions = commits.flatMap((committed, partition) =>
    committed === undefined ? [] : { topic: "orders", partition, committed: BigInt(committed), logStart: 0n },
  );
  return { id: "billing", phase: "empty", partitions, ...more };
}

const LIVE = { phase: "stable" } as const;

interface Scenario {
  readonly marked?: readonly GroupSample[];
  /** the groups after some milliseconds */
  readonly now: (ms: number) => readonly GroupSample[];
  readonly changes?: readonly Change[];
  readonly isPaused?: boolean;
  /** an offset that is a transaction marker */
  readonly marker?: bigint;
}

async function check(
  { marked = [group([10, 10])], now, changes = listRecords(10), isPaused = false, marker }: Scenario,
  reportsEarlyLeavers = false,
) {
  let waited = 0;
  const toSample = (groups: readonly GroupSample[]): LagSample => ({ takenAt: 0, groups, missing: [] });
  const reader: GroupReader = {
    sample: async ({ groups }) => toSample(now(waited).filter(({ id }) => groups?.includes(id) ?? true)),
    nextRecord: async ({ offset }) => ({ offset: offset === marker ? offset + 1n : offset }),
    now: () => waited,
    async sleep(ms) {
      waited += ms;
    },
  };
  const { findings, gaps = [] } = await checkConsumers(
    { changes, isPaused, signal: NEVER },
    toSample(marked),
    reader,
    reportsEarlyLeavers,
  );
  const rows = findings.map(({ addresses }) => addresses.map(({ path }) => path.slice(2).join("@")).join());
  return { rows, waited, texts: [...findings.map((one) => say(one.text)), ...gaps.map(({ why }) => say(why))] };
}

describe("the rule unconsumed", () => {
  it("names the record at which a consumer stalls while it finishes the other partitions", async () => {
    assert.deepEqual(await check({ now: (ms) => [group(ms < 5_000 ? [10, 10] : [12, 15], LIVE)] }), {
      rows: ["0@12,0@13,0@14"],
      waited: 12_000,
      texts: ["The group billing has not read 3 new records of orders, starting at partition 0, offset 12."],
    });
  });

  const STALLED: Record<string, Scenario> = {
    "a program that has exited": { now: () => [group([14, 15])] },
    "a group that is new since the mark": { marked: [], now: () => [group([14, 15])] },
    "a group that has caught up since the mark": { marked: [group([2, 2])], now: () => [group([14, 15], LIVE)] },
    "a stall beside a partition that others keep filling": { now: (ms) => [group([14, 15 + ms], LIVE)] },
  };
  for (const [name, scenario] of Object.entries(STALLED))
    it(`finds ${name}`, async () => assert.deepEqual((await check(scenario)).rows, ["0@14"]));

  it("finds a stall at the very first record of a partition", async () => {
    const { rows } = await check({ marked: [], changes: listRecords(0), now: () => [group([undefined, 5])] });
    assert.deepEqual(rows, ["0@0,0@1,0@2,0@3,0@4"]);
  });

  it("counts a group as kept up if only a transaction marker was left", async () => {
    const scenario = { marked: [group([9, 10])], now: () => [group([9, 10])] };
    assert.equal((await check({ ...scenario, marker: 9n })).rows.length, 1);
    assert.deepEqual(await check(scenario), { rows: [], waited: 0, texts: [] });
  });

  const heldBack = group([12, 15]).partitions.map((row) => ({ ...row, lastStable: row.committed }));
  const streamThread = { id: "m", clientId: "app-1-StreamThread-1-consumer", host: "h" };
  const CLEAN: Record<string, Scenario> = {
    "a group that has read all records, but not the last marker": { now: () => [group([15, 15])] },
    "a breakpoint": { isPaused: true, now: () => [group([10, 10], LIVE)] },
    "records behind an open transaction": { now: () => [group([], { partitions: heldBack })] },
    "a group that was behind in one partition": { marked: [group([10, 3])], now: () => [group([10, 3], LIVE)] },
    "a new group that took one record and left": { marked: [], now: () => [group([11, 10])] },
    "a topic that the group no longer reads": { now: () => [group([10, 10], { ...LIVE, leftTopics: ["orders"] })] },
    "Kafka Streams, which commits seldom": { now: () => [group([10, 10], { ...LIVE, members: [streamThread] })] },
    "an abandoned console consumer": {
      marked: [group([10, 10], { id: "console-consumer-4711" })],
      now: () => [group([10, 10], { id: "console-consumer-4711" })],
    },
    "the generated group of an earlier run": {
      marked: [group([10, 10], { id: "test-1798000000000" })],
      now: () => [group([10, 10], { id: "test-1798000000000" }), group([15, 15], { id: "test-1798000060000" })],
    },
  };
  for (const [name, scenario] of Object.entries(CLEAN))
    it(`neither waits for nor reports ${name}`, async () =>
      assert.deepEqual(await check(scenario), { rows: [], waited: 0, texts: [] }));

  it("waits for an automatic commit, and no longer", async () => {
    const { rows, waited } = await check({ now: (ms) => [group(ms < 5_000 ? [10, 10] : [15, 15], LIVE)] });
    assert.deepEqual([rows, waited], [[], 5_000]);
  });

  it("stops waiting for a slow consumer, without a finding", async () => {
    const { rows, waited } = await check({ now: (ms) => [group([10 + Math.floor(ms / 5_000), 10], LIVE)] });
    assert.deepEqual([rows, waited], [[], 15_000]);
  });

  it("says which group it could not check", async () => {
    const problem = { kind: "loading", why: text("Its coordinator is still loading its groups.") } as const;
    const { texts } = await check({ now: () => [group([], { problem })] });
    assert.match(texts.join(), /^The group billing was not checked/);
  });

  it("warns of a new group that commits a part and leaves, also while it is watched", async () => {
    for (const leavesAt of [0, 2_000]) {
      const scenario = { marked: [], now: (ms: number) => [group([14, 14], ms < leavesAt ? LIVE : {})] };
      assert.deepEqual([(await check(scenario)).rows, (await check(scenario, true)).rows], [[], ["0@14,1@14"]]);
    }
  });

  const NO_WARNING: Record<string, Scenario> = {
    ...STALLED,
    "offsets that were only set up": { marked: [], now: () => [group([10, 10])] },
    "a new group that is still at older records": { marked: [], now: () => [group([11, 3])] },
    "a consumer without membership that goes on": {
      marked: [],
      now: (ms) => [group(ms < 5_000 ? [11, 10] : [15, 15])],
    },
    "a console consumer": { marked: [], now: () => [group([11, 10], { id: "console-consumer-7" })] },
  };
  for (const [name, scenario] of Object.entries(NO_WARNING))
    it(`adds no warning for ${name}`, async () => assert.deepEqual((await check(scenario, true)).rows, []));
});
