import assert from "node:assert/strict";
import { child, root } from "../../../../src/core/address";
import type { GroupSample, LagSample } from "../../../../src/core/contract/lag";
import { text } from "../../../../src/core/text";
import type { Change } from "../../../../src/features/changes/change";
import { checkConsumers } from "../../../../src/features/changes/checks/unconsumed";
import type { GroupReader } from "../../../../src/features/changes/checks/unread-work/group-reader";
import { checkGroups } from "../../../../src/features/changes/checks/unread-work/kafka-groups";
import { isStillUnread } from "../../../../src/features/changes/rules/unread-work/group-symptom";
import { NEVER, say } from "../../../support/session";
import { newRecord } from "../rules/new-record";

/** Both partitions ended at 10 at the mark, and have the new records 10 to 14. A marker follows at 15. */
const listRecords = (first: number) =>
  [0, 1].flatMap((partition) => [0, 1, 2, 3, 4].map((at) => newRecord(first + at, { partition })));

function group(commits: readonly (number | undefined)[], more: Partial<GroupSample> = {}): GroupSample {
  const partitions = commits.flatMap((committed, partition) =>
    committed === undefined ? [] : { topic: "orders", partition, committed: BigInt(committed), logStart: 0n },
  );
  return { kind: "group", id: "billing", phase: "empty", partitions, ...more };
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
  readonly hasEnded?: boolean;
  /** the groups that got a member in the run, and when it left */
  readonly joined?: readonly string[];
  readonly leftAt?: number;
  readonly otherTopics?: readonly string[];
  /** true: old records cannot be read */
  readonly isDenied?: boolean;
  onSample?(): void;
}

async function check(scenario: Scenario, asksForWarnings = false) {
  const { marked = [group([10, 10])], now, changes = listRecords(10), isPaused = false, marker, hasEnded } = scenario;
  const { joined = [], leftAt, otherTopics = [] } = scenario;
  let waited = 0;
  const toSample = (groups: readonly GroupSample[]): LagSample => ({ takenAt: 0, groups, missing: [] });
  const toTopic = (name: string) => ({ name, address: child(root("p", "kafka"), "topics", name) });
  const partitions = new Map([0, 1].map((partition) => [partition, { start: 0n, stable: 16n, end: 16n }]));
  const stored = Array.from({ length: 15 }, (_, at) => ({
    offset: BigInt(at),
    key: null,
    value: null,
    headers: [],
    isHeldBack: false,
  }));
  const reader: GroupReader = {
    async sample({ groups }) {
      scenario.onSample?.();
      return toSample(now(waited).filter(({ id }) => groups?.includes(id) ?? true));
    },
    nextRecord: async ({ offset }) => ({ offset: offset === marker ? offset + 1n : offset }),
    markJoins: async () => new Map(),
    readJoins: async () => ({
      groups: new Map(joined.map((id) => [id, { topics: ["orders"], changedAt: leftAt }])),
      missing: [],
    }),
    listTopics: async () => ({ topics: [{ ...toTopic("orders"), partitions }], otherTopics: otherTopics.map(toTopic) }),
    read: async ({ from, to }) =>
      scenario.isDenied
        ? undefined
        : { records: stored.slice(Number(from), Number(to)), next: to, transactionEnds: [], gaps: [] },
    now: () => waited,
    async sleep(ms) {
      waited += ms;
    },
  };
  const comparison = { changes: [...changes], isPaused, hasEnded, signal: NEVER };
  const released = await checkConsumers(comparison, toSample(marked), reader);
  const result = asksForWarnings
    ? await checkGroups(comparison, { sample: toSample(marked), joins: new Map() }, reader)
    : released;
  const { findings, gaps = [], consumed = [] } = result;
  const rows = findings.map(({ items }) => items.map(({ address }) => address.path.slice(2).join("@")).join());
  const texts = [...findings.map((one) => say(one.text)), ...gaps.map(({ why }) => say(why))];
  return { rows, waited, texts, ...(asksForWarnings && { findings, consumed: consumed.map((one) => say(one.text)) }) };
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
    "a group that MirrorMaker has moved only part of the way": { now: () => [group([14, 15], { isMirrored: true })] },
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
    "a consumer without membership that goes on": {
      marked: [],
      now: (ms) => [group(ms < 5_000 ? [11, 10] : [15, 15])],
    },
    "a group that MirrorMaker has created": { marked: [], now: () => [group([14, 14], { isMirrored: true })] },
    "a console consumer": { marked: [], now: () => [group([11, 10], { id: "console-consumer-7" })] },
  };
  for (const [name, scenario] of Object.entries(NO_WARNING))
    it(`adds no warning for ${name}`, async () => assert.deepEqual((await check(scenario, true)).rows, []));
});

describe("a Kafka group that takes part in a run", () => {
  /** By default, all 30 records waited at the mark, and the group is new. */
  const run = (now: GroupSample, more: Partial<Scenario> = {}) =>
    check({ marked: [], changes: [], joined: [now.id], now: () => [now], ...more }, true);
  const withMember = (clientId: string) => ({ ...LIVE, members: [{ id: "m", clientId, host: "h" }] });
  const STREAMS = withMember("billing-1-StreamThread-1-consumer");
  const generated = group([], { id: "app-1798000000000" });

  const FOUND: Record<string, [expected: string, GroupSample, Partial<Scenario>?]> = {
    "commits that end one short, before a marker": ["commit-short 0@14,1@14", group([14, 14])],
    "the same without new input": ["commit-short 0@14,1@14", group([14, 14]), { marked: [group([14, 14])] }],
    "the same with new input": [
      "commit-short 0@14,1@14",
      group([14, 14]),
      { marked: [group([9, 9])], changes: listRecords(10) },
    ],
    "a failure at the last record of one partition": ["unconsumed 1@14", group([15, 14])],
    "a stop before the second partition": ["unconsumed 0@3,1@0", group([3])],
    "a first run without a commit": ["unconsumed 0@0,1@0", group([])],
    "a later run without a commit": ["unconsumed 0@5,1@5", group([5, 5]), { marked: [group([5, 5])] }],
    "a crash that leaves a member behind": ["unconsumed 0@3", group([3, 15], withMember("app")), { hasEnded: true }],
    "a crash of Kafka Streams": ["unconsumed 0@0,1@0", { ...generated, ...STREAMS }, { hasEnded: true }],
    "Kafka Streams by its topics": [
      "unconsumed 0@0,1@0",
      generated,
      { otherTopics: [`${generated.id}-totals-changelog`] },
    ],
  };
  for (const [name, [expected, now, more]] of Object.entries(FOUND))
    it(`gets a warning for ${name}`, async () => {
      const { findings, rows } = await run(now, more);
      assert.equal(`${findings?.map(({ rule }) => rule)} ${rows}`, expected);
    });

  const feed = [10, 11, 12, 13, 14].map((offset) => newRecord(offset, { timestamp: offset * 1_000 }));
  const SILENT: Record<string, [GroupSample, Partial<Scenario>?]> = {
    "reading all but the last marker": [group([15, 15])],
    "a backlog of a group that did not run": [group([5, 5]), { marked: [group([5, 5])], joined: [] }],
    "a live consumer": [group([3, 3], withMember("app"))],
    "live Kafka Streams": [group([], STREAMS)],
    "another program's consumer": [group([3, 3], LIVE), { marked: [group([1, 1], LIVE)], joined: [], hasEnded: true }],
    "a breakpoint": [group([3, 3]), { isPaused: true }],
    "a generated name without commits": [generated],
    "a test's consumer": [group([], { id: "verify-orders" })],
    "a look at the output of a worker": [
      group([]),
      { joined: ["billing", "reader"], now: () => [group([15, 15]), group([], { id: "reader" })] },
    ],
    "a start at the latest offset": [group([15]), { changes: feed }],
    "leaving while a producer goes on": [group([12]), { changes: feed, leftAt: 12_200 }],
  };
  for (const [name, [now, more]] of Object.entries(SILENT))
    it(`is neither waited for nor reported for ${name}`, async () => {
      const { texts, waited } = await run(now, more);
      assert.deepEqual([texts, waited], [[], 0]);
    });

  it("counts records without markers, and says so if it has only offsets", async () => {
    assert.deepEqual((await run(group([16, 12]))).consumed, ["billing committed 27 of 30 records of orders"]);
    const { consumed, texts } = await run(group([16, 15]), { isDenied: true });
    assert.deepEqual(consumed, ["billing advanced by 31 of 32 offsets of orders"]);
    assert.match(texts.join(), /^The records .* were not counted/);
  });

  it("is sampled once for findings and warnings", async () => {
    let samples = 0;
    await run(group([15, 15]), { changes: listRecords(10), onSample: () => samples++ });
    assert.equal(samples, 1);
  });

  it("keeps its finding until it, or its successor, has passed the records", async () => {
    const [old, next] = [{ id: "app-1798000000000" }, { id: "app-1798000060000" }];
    const stopped = group([3, 4], old);
    const finding = (await run(stopped)).findings?.[0] ?? assert.fail();
    const later = [[stopped], [group([15, 4], old)], [stopped, group([15, 15], next)], [group([15, 15])]];
    assert.deepEqual(
      later.map((groups) => isStillUnread(finding, groups)),
      [true, true, false, undefined],
    );
  });
});
