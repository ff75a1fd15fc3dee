import assert from "node:assert/strict";
import { inEnglish } from "../../../../src/core/text";
import type { GroupLag } from "../../../../src/features/lag/snapshot";
import { Scenario, group as toGroup } from "../scenario";
import { type Offsets, type Script, steady, toSecond, toTime, World } from "./world";

const NOW = 1_002;
const look = (script: Script, second = NOW) => new World(script, second).look();
const listStates = (groups: readonly GroupLag[]) => [...new Set(groups.map(({ verdict }) => verdict.state))];
const listEvents = (group: GroupLag) =>
  group.story?.(0).events.map(({ kind, from, to }) => [kind, toSecond(from), to && toSecond(to)]);

const away = (from: number, to: number) => (s: number) => (s < from ? ["a"] : s < to ? [] : ["b"]);
/** From second 600 on, a member lives for the first 2 seconds of each period. */
const crashing = (period: number) => (s: number) =>
  s < 602 ? ["a"] : (s - 600) % period < 2 ? [`a${Math.floor((s - 600) / period)}`] : [];
const NEVER_JOINS = { members: () => [], more: { isSimple: true } };
const everyMinute: Offsets = (s) => [10 * (s - (s % 60)), 10 * s + 3];
const oneShort: Offsets = (s) => [Math.min(s, 9), Math.min(s, 9) + 1];
const busyOneShort: Offsets = (s) => [s, s + 1];
const slow: Offsets = (s) => [5 * (s - (s % 5)), 10 * s + 3];

describe("the first look at a group with a past", () => {
  const cases: [string, string, Script, number?][] = [
    ["OK", "it keeps up", { partitions: [steady()] }],
    ["OK", "it keeps up with records stamped 2020", { partitions: [steady()], hasOldTimestamps: true }],
    ["UNKNOWN", "it is far behind records stamped 2020", { partitions: [slow], hasOldTimestamps: true }],
    ["OK", "it has recovered from an outage", { partitions: [steady(780, 900)], members: away(781, 898) }],
    ["OK", "a seldom fed topic has just got a record", { partitions: [(s) => [5, s < 1_000 ? 5 : 6]] }],
    ["TXN_TAIL", "only a marker has waited", { partitions: [() => [5, 6]], markers: [5] }],
    [
      "UNKNOWN",
      "a record has just followed an old marker",
      { partitions: [(s) => [5, s < 1_000 ? 6 : 8]], markers: [5, 7] },
    ],
    ["SILENT", "it has hung for 42 s", { partitions: [steady(960)] }],
    ["STALLED", "it has hung for 2 minutes", { partitions: [steady(880)] }],
    [
      "UNKNOWN",
      "only its start 2 s ago has survived compaction",
      { partitions: [steady(300)], members: away(301, 1_000), isCompacted: true },
    ],
    [
      "STALLED",
      "it hangs again after a restart ended a longer hang",
      { partitions: [(s) => (s < 900 ? steady(300) : steady(920))(s)], members: away(899, 899) },
      1_300,
    ],
    ["STALLED", "it fails on the last record of its only partition", { partitions: [(s) => [s < 40 ? 0 : 9, 10]] }],
    [
      "OK",
      "it commits every 30 s, and did so every 8 s during a scale-up",
      { partitions: [(s) => [10 * Math.min(24, s - (s % 8)), 10 * s + 3]] },
      50,
    ],
    [
      "UNKNOWN",
      "a scheduled job has just begun its run",
      {
        partitions: [(s) => [s < 988 ? 10 * (s - (s % 45)) : 9_460, 10 * s + 3]],
        members: (s) => ((s + 3) % 45 < 5 ? ["job"] : []),
      },
      989,
    ],
    [
      "UNKNOWN",
      "it commits one too low, and the log was just compacted",
      { partitions: [busyOneShort, oneShort, oneShort], isCompacted: true },
    ],
    ["STOPPED", "its members have just left", { partitions: [steady(995)], members: away(999, 2_000) }],
    [
      "UNKNOWN",
      "its consumer has just started after a long stop",
      { partitions: [steady(300)], members: away(301, 1_000) },
    ],
    ["OK", "it never joins, and commits every minute", { partitions: [everyMinute], ...NEVER_JOINS }, 1_015],
    ["UNKNOWN", "it never joins, and has committed only twice", { partitions: [everyMinute], ...NEVER_JOINS }, 110],
    ["STOPPED", "it never joins, and has stopped committing", { partitions: [steady(600)], ...NEVER_JOINS }],
    ["STOPPED", "a tool has just set its offset twice", { partitions: [(s) => [s ? 9 : 5, 50]], ...NEVER_JOINS }, 10],
    [
      "STOPPED",
      "it was stopped and then rewound",
      { partitions: [(s) => [s < 900 ? 50 : 0, 50]], members: away(800, 2_000) },
    ],
    ["OK", "it commits one too low in quiet partitions", { partitions: [oneShort, oneShort] }],
    [
      "STALLED",
      "it commits one too low, and one partition is stuck",
      { partitions: [busyOneShort, oneShort, steady(600)] },
    ],
    ["STALLED", "it fails on the last record of one partition", { partitions: [oneShort, () => [7, 7]] }],
    [
      "STALLED",
      "it hung before each partition got one record",
      { partitions: [0, 1].map(() => (s) => [5, s < 300 ? 5 : 6]) },
    ],
  ];
  for (const [state, title, script, second] of cases) {
    it(`is ${state} if ${title}`, async () => {
      const { verdict } = await look(script, second);
      assert.equal(verdict.state, state, inEnglish(verdict.text));
    });
  }

  it("names the peak of a lag that grew further after a small first batch", async () => {
    const restarted: Offsets = (s) => (s < 800 ? steady(500)(s) : s < 840 ? [5_010, 10 * s + 3] : steady()(s));
    const [event] = (await look({ partitions: [restarted] })).story?.(0).events ?? [];
    // The peak is 3,383 at second 839, and the past has only some of the seconds.
    assert.match(inEnglish(event?.text ?? assert.fail()), /reached 3,[23]\d\d, and fell/);
  });

  it("has the time of the last progress, also from before the hour", async () => {
    const { verdict } = await look({ partitions: [steady(45)] }, 7_245);
    assert.deepEqual(
      [verdict.lastProgressAt, verdict.stalledFor, verdict.isLowerBound],
      [toTime(45), 7_200_000, false],
    );
  });

  it("counts a wait from the record that follows a marker", async () => {
    const { verdict } = await look({ partitions: [(s) => [5, s < 500 ? 6 : 8]], markers: [5, 7] });
    assert.equal(verdict.stalledFor, 502_000);
  });

  it("recognizes commits that are one too low from one move, if the times of the others are unknown", async () => {
    const seen = await new World({ partitions: [busyOneShort, oneShort, oneShort], isDenied: true }, NOW).follow(60);
    assert.deepEqual(listStates(seen.slice(1)), ["OK"]);
  });

  it("keeps naming one partition of a stall while their lags overtake each other", async () => {
    const seen = await new World({ partitions: [(s) => [0, 2 * s], (s) => [0, s + 1_010]] }, NOW).follow(30);
    assert.deepEqual([...new Set(seen.map(({ verdict }) => `${verdict.state} ${verdict.partition}`))], ["STALLED 1"]);
  });

  it("keeps naming that partition when the group loses another one", async () => {
    const partitions: Offsets[] = [(s) => [0, 2 * s], (s) => [0, s + 1_010], () => [0, 0]];
    const world = new World({ partitions }, NOW);
    await world.follow(30);
    partitions.pop();
    assert.equal((await world.look(5)).verdict.partition, 1);
  });

  it("names the fix for commits that are one too low, and stays calm when a quiet partition gets a record", async () => {
    const fed: Offsets = (s) => (s < 1_005 ? oneShort(s) : [s < 1_010 ? 9 : 10, 11]);
    const seen = await new World({ partitions: [busyOneShort, oneShort, fed] }, NOW).follow(20);
    assert.match(inEnglish(seen[0]?.verdict.caveat ?? { verbatim: "" }), /Commit the offset \+ 1/);
    assert.ok(!listStates(seen).includes("STALLED"));
  });

  it("stays OK for a recovered group while samples take over from the past", async () => {
    const world = new World({ partitions: [steady(780, 900)], members: away(781, 898) }, NOW);
    assert.deepEqual(listStates(await world.follow(120)), ["OK"]);
  });

  for (const [state, script] of [
    ["FALLING_BEHIND", { partitions: [slow] }],
    ["TXN_BLOCKED", { partitions: [steady(600)], openAt: 6_000n }],
  ] as const) {
    it(`is ${state} at once, and stays so`, async () => {
      const seen = await new World(script, NOW).follow(65);
      assert.deepEqual(listStates(seen), [state]);
    });
  }
});

describe("a crash loop", () => {
  for (const period of [6, 100]) {
    it(`is one finding in every phase, with a restart every ${period} s`, async () => {
      const seen = await new World({ partitions: [steady(), steady(600)], members: crashing(period) }, NOW).follow(120);
      const findings = seen.map(
        ({ verdict }) => `${verdict.state} ${verdict.partition}@${verdict.inputs.committed} ${verdict.lastProgressAt}`,
      );
      assert.deepEqual([...new Set(findings)], [`STALLED 1@6000 ${toTime(600)}`]);
      assert.deepEqual(
        [seen[0]?.verdict.rejoins, seen.at(-1)?.verdict.rejoins],
        [Math.floor(402 / period), Math.floor(522 / period)],
      );
    });
  }

  it("is found again at the next bad record, soon after a long loop", async () => {
    const twice: Offsets = (s) => (s < 1_900 ? steady(600) : steady(1_910))(s);
    const { verdict } = await look({ partitions: [twice], members: crashing(6) }, 1_953);
    assert.deepEqual([verdict.rejoins, verdict.inputs.committed], [7, "19100"]);
  });

  it("names a commit that is one too low as the other cause if only the last record waits", async () => {
    const { verdict } = await look({ partitions: [(s) => [s < 600 ? 0 : 9, 10]], members: crashing(6) });
    assert.match(inEnglish(verdict.caveat ?? verdict.text), /one too low/);
  });

  it("has its true start and count before the first commit, and goes on", async () => {
    const members = (s: number) => (s < 600 ? [] : crashing(6)(s));
    const group = await look({ partitions: [], members }, 2_400);
    assert.deepEqual([group.verdict.state, group.verdict.inputs.rejoins], ["NO_COMMIT", 300]);
    assert.deepEqual(listEvents(group), [["restarts", 602, undefined]]);
  });

  it("is STOPPED after the supervisor has given up", async () => {
    const { verdict } = await look({ partitions: [steady(600)], members: (s) => (s < 800 ? crashing(6)(s) : []) });
    assert.equal(verdict.state, "STOPPED");
  });

  it("is not seen in a deployment that replaces five members", async () => {
    const members = (s: number) => [0, 1, 2, 3, 4].map((n) => `${s < 981 + 4 * n ? "old" : "new"}${n}`);
    assert.equal((await look({ partitions: [steady(980)], members })).verdict.rejoins, undefined);
  });

  it("gives its count as a lower bound where only samples show it", async () => {
    const seen = await new World({ partitions: [steady(600)], members: crashing(6), isDenied: true }, NOW).follow(120);
    assert.deepEqual(listStates(seen.slice(-8)), ["STALLED"]);
    assert.match(inEnglish(seen.at(-1)?.verdict.text ?? { verbatim: "" }), /rejoined at least \d+ times/);
  });
});

describe("the story of a group", () => {
  it("has the true lag at each point, and the time without members", async () => {
    const offsets = steady(780, 900);
    const group = await look({ partitions: [offsets], members: away(781, 898) });
    const { points = [], members = [] } = group.story?.(0) ?? {};
    assert.ok(points.length > 40);
    for (const { at, lag } of points) assert.equal(lag, offsets(toSecond(at))[1] - offsets(toSecond(at))[0]);
    assert.deepEqual(
      members.filter(({ hasMembers }) => !hasMembers),
      [{ from: toTime(781), to: toTime(898), hasMembers: false }],
    );
    assert.deepEqual(listEvents(group), [["outage", 781, 898]]);
  });

  it("has no lag where timestamps are unreliable", async () => {
    const group = await look({ partitions: [steady()], hasOldTimestamps: true });
    assert.deepEqual(
      group.story?.(0).points.filter(({ lag }) => lag !== null),
      [{ at: toTime(NOW), lag: 23 }],
    );
  });

  it("has a hang that is over, with the times of its commits", async () => {
    assert.deepEqual(listEvents(await look({ partitions: [steady(300, 480), steady(300, 480)] })), [
      ["stall", 300, 480],
    ]);
  });

  it("has the hang before a consumer was removed from its group", async () => {
    const group = await look({ partitions: [steady(300)], members: away(612, 2_000) });
    assert.deepEqual(
      listEvents(group)?.map((event) => event.slice(0, 2)),
      [
        ["outage", 612],
        ["stall", 300],
      ],
    );
    assert.deepEqual([group.verdict.state, group.verdict.lastProgressAt], ["STOPPED", toTime(300)]);
  });

  it("has no stall for a marker that waited for the next record", async () => {
    const fed: Offsets = (s) => [s < 615 ? 5 : 7, s < 610 ? 6 : 8];
    assert.deepEqual(listEvents(await look({ partitions: [fed], markers: [5, 7] })), []);
  });

  it("has the skip that ends a crash loop between two samples", async () => {
    const skipped: Offsets = (s) => (s === 1_013 ? [6_001, 10 * s + 3] : steady(600, 1_014)(s));
    const members = (s: number) => (s < 1_014 ? crashing(6)(s) : ["b"]);
    const last = (await new World({ partitions: [skipped], members }, NOW).follow(20)).at(-1);
    assert.deepEqual(last && listEvents(last), [
      ["reset", 1_013, 1_013],
      ["restarts", 602, 1_014],
      ["stall", 600, 1_013],
    ]);
  });

  it("has no trouble in restarts that held nothing up", async () => {
    const group = await look({ partitions: [steady()], members: crashing(6) });
    assert.deepEqual(
      group.story?.(0).events.map(({ isTrouble }) => isTrouble),
      [false],
    );
  });

  it("has the time in which nobody took from a queue", async () => {
    const scenario = new Scenario(toTime(300));
    const sample = toGroup([{ topic: "mail", partition: 0, lag: 0n, queue: { out: 1 } }], { kind: "queue" });
    await scenario.take(0, [sample]);
    const seconds = Array.from({ length: 30 }, (_, n) => 10 * n);
    const backlogs = seconds.map((s) =>
      s >= 100 && s < 240 ? { lag: BigInt(s), queue: { out: 0 } } : { lag: 0n, queue: { out: 1 } },
    );
    const groups = new Map([[sample.id, { times: seconds.map(toTime), partitions: [{ backlogs }] }]]);
    const request = { groups: [sample], since: toTime(0), until: scenario.now };
    await scenario.judge.fill({ request, past: { groups } }, new AbortController().signal);
    assert.deepEqual(listEvents(scenario.group()), [["stall", 100, 239]]);
  });

  it("loses a stall that turns out to be a commit that is one too low", async () => {
    const late: Offsets = (s) => (s < 1_005 ? [s, s + 2] : busyOneShort(s));
    const seen = await new World({ partitions: [(s) => [s < 40 ? 0 : 9, 10], late] }, NOW).follow(60);
    const last = seen.at(-1);
    assert.deepEqual([seen[0]?.verdict.state, last?.verdict.state, last && listEvents(last)], ["STALLED", "OK", []]);
  });

  it("has a crash loop as two lines", async () => {
    const group = await look({ partitions: [steady(600)], members: crashing(6) });
    assert.deepEqual(listEvents(group), [
      ["restarts", 602, undefined],
      ["stall", 600, undefined],
    ]);
  });

  it("has the reset of several partitions once, also after the past is read again", async () => {
    const rewound: Offsets = (s) => [s >= 900 && s < 920 ? 0 : 50, 50];
    const world = new World({ partitions: [rewound, rewound] }, NOW);
    await world.look();
    assert.deepEqual(listEvents(await world.look(100)), [["reset", 900, 900]]);
  });
});
