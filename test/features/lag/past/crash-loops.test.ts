// @needs nothing @gate
// Crash loops that rebalances or repeated commits could hide, each beside healthy consumers that look like them.
import assert from "node:assert/strict";
import { inEnglish } from "../../../../src/core/text";
import type { GroupLag } from "../../../../src/features/lag/snapshot";
import { findInGroups } from "../../../../src/features/trouble/findings";
import { type Offsets, type Script, steady, World } from "./world";

const look = (script: Script, second: number) => new World(script, second).look();
const listStates = (groups: readonly GroupLag[]) => [...new Set(groups.map(({ verdict }) => verdict.state))];
const listFindings = (group: GroupLag) => findInGroups({ takenAt: 0, groups: [group], missing: [] }, false).findings;
const hasAlarm = (group: GroupLag) => listFindings(group).some(({ severity }) => severity !== "info");
const sayVerdict = (group?: GroupLag) => inEnglish(group?.verdict.text ?? assert.fail());

async function lookRepeatedly(script: Script, from: number, to: number, step: number): Promise<GroupLag[]> {
  const seen: GroupLag[] = [];
  for (let second = from; second <= to; second += step) seen.push(await look(script, second));
  return seen;
}

describe("three workers, of which the owner of one record crashes without leaving", () => {
  const SESSION = 45;
  const countCrashes = (s: number) => Math.max(0, Math.floor((s - 600) / SESSION));
  const listWorkers = (s: number) => [0, 1, 2].map((n) => `w${countCrashes(s) + n}`);
  /** The other partitions are read only in the two seconds between two rebalances. */
  const between: Offsets = (s) => [s < 600 ? steady()(s)[0] : 10 * (600 + SESSION * countCrashes(s)), 10 * s + 3];
  const crashing: Script = {
    partitions: [between, between, steady(600)],
    members: listWorkers,
    owner: (s, index) => listWorkers(s)[2 - index],
    joining: (s) => (s >= 600 && (s - 600) % SESSION >= 2 ? [`w${countCrashes(s) + 3}`] : undefined),
    limit: () => ({ kind: "poll", ms: 300_000 }),
  };

  it("are STALLED at that record in every first look once two owners are lost", async () => {
    const seen = await lookRepeatedly(crashing, 691, 900, 7);
    const findings = seen.map(({ verdict, cause }) => `${verdict.state} ${verdict.partition} ${cause?.id}`);
    assert.deepEqual([...new Set(findings)], ["STALLED 2 bad-record"]);
  });

  it("are STALLED after three lost owners if their commit interval is unknown", async () => {
    const fresh: Script = { ...crashing, partitions: [between, between, (s) => [7, s < 600 ? 7 : 50]] };
    assert.deepEqual(listStates(await lookRepeatedly(fresh, 736, 800, 7)), ["STALLED"]);
  });

  for (const isDenied of [false, true]) {
    const past = isDenied ? "without the past" : "with the past";

    it(`stay STALLED, and are never OK in the sidebar after 30 seconds, ${past}`, async () => {
      const seen = (await new World({ ...crashing, isDenied }, 503).follow(500)).slice(27);
      assert.deepEqual(seen.filter((group) => !listFindings(group).length).map(sayVerdict), []);
      const first = seen.findIndex(({ verdict }) => verdict.state === "STALLED");
      assert.deepEqual(listStates(seen.slice(first)), ["STALLED"]);
      assert.equal(seen.at(-1)?.cause?.id, "bad-record");
    });
  }

  it("have the partition that waits in the sentence of their first rebalance", async () => {
    const group = await look({ ...crashing, partitions: [(s) => [s, s], (s) => [s, s], steady(600)] }, 640);
    assert.equal(group.verdict.state, "REBALANCING");
    assert.match(sayVerdict(group), /orders\/2 has had no commit for 40 s\./);
  });
});

describe("a stall that was reported", () => {
  const cases: Record<string, Partial<Script>> = {
    "a rebalance, although nothing is written any more": { joining: (s) => (s >= 800 ? ["b"] : undefined) },
    "the replacement of its only member": { members: (s) => [s < 800 ? "a" : "b"] },
  };
  for (const [title, script] of Object.entries(cases))
    it(`outlasts ${title}, and ends with a commit`, async () => {
      const offsets: Offsets = (s) => (s < 840 ? [steady(600)(s)[0], 10 * Math.min(s, 610)] : [6_100, 6_100]);
      const seen = await new World({ partitions: [offsets], ...script }, 700).follow(140);
      assert.deepEqual(listStates(seen.slice(0, -1)), ["STALLED"]);
      assert.notEqual(seen.at(-1)?.verdict.state, "STALLED");
    });
});

describe("healthy consumers raise no alarm", () => {
  const shareOut = (members: (s: number) => readonly string[]): Pick<Script, "members" | "owner"> => ({
    members,
    owner: (s, index) => members(s)[index % members(s).length],
  });
  const during = (from: number, to: number, id: string) => (s: number) => (s >= from && s < to ? [id] : undefined);
  const replaceInTurn = (s: number) => [0, 1, 2].map((n) => `${s < 645 + 55 * n ? "old" : "new"}${n}`);
  const isReplacing = (s: number) => s >= 600 && s < 755 && (s - 600) % 55 < 45;
  const betweenKills: Offsets = (s) => [steady()(isReplacing(s) ? s - ((s - 600) % 55) : s)[0], 10 * s + 3];
  const scripts: Record<string, Script> = {
    "in a restart that waits for the session of a killed member": {
      partitions: [steady(600, 650)],
      ...shareOut((s) => [s < 645 ? "a" : "b"]),
      joining: during(602, 645, "b"),
    },
    "in a rolling deployment that kills each member": {
      partitions: [betweenKills, betweenKills, betweenKills],
      ...shareOut(replaceInTurn),
      joining: (s) => (isReplacing(s) ? [`new${Math.floor((s - 600) / 55)}`] : undefined),
    },
    "in a rolling deployment while a partition waits for its turn": {
      partitions: [(s) => [10 * s, 50_000], () => [5, 400]],
      members: (s) => [0, 1, 2].map((n) => `${s < 640 + 20 * n ? "old" : "new"}${n}`),
      owner: (s) => (s < 640 ? "old0" : "new0"),
      joining: (s) => (s >= 635 && s < 680 && s % 20 >= 15 ? [] : undefined),
    },
    "when they are scaled up and down": {
      partitions: [steady(600, 610), steady(600, 610), steady(600, 610)],
      ...shareOut((s) => ["a", "b", "c"].slice(0, s < 608 || s >= 720 ? 1 : s < 700 ? 3 : 2)),
      joining: during(600, 608, "b"),
    },
  };
  for (const [title, script] of Object.entries(scripts))
    it(title, async () => {
      const seen = [
        ...(await lookRepeatedly(script, 601, 800, 11)),
        ...(await new World(script, 503).follow(300)),
        ...(await new World({ ...script, isDenied: true }, 503).follow(300)),
      ];
      assert.deepEqual(seen.filter(hasAlarm).map(sayVerdict), []);
    });

  it("and are OK in the sidebar during a short rebalance", async () => {
    const group = await look({ partitions: [steady(600)], joining: during(600, 610, "b") }, 608);
    assert.deepEqual([group.verdict.state, listFindings(group)], ["REBALANCING", []]);
  });
});

describe("the cause of a crash loop that was only watched", () => {
  const watch = async (stays: number, period: number, more?: Script["more"]) => {
    const members = (s: number) => (s % period < stays ? [`m${Math.floor(s / period)}`] : []);
    const world = new World({ partitions: [steady(100)], members, more, isDenied: true }, 1_002);
    return (await world.follow(Math.max(90, 4 * period))).at(-1) ?? assert.fail();
  };

  it("is a bad record, with the time limits as unknown", async () => {
    const { cause } = await watch(8, 12);
    assert.equal(cause?.id, "bad-record");
    assert.match(inEnglish(cause.text), /could not be read/);
  });

  it("is not given if the members stay for the default time limit of their library", async () => {
    for (const group of [await watch(303, 320), await watch(31, 45, { assignor: "RoundRobinAssigner" })])
      assert.deepEqual([group.verdict.state, group.cause, group.checked?.mayBeSlow], ["STALLED", undefined, true]);
  });
});

describe("a consumer that starts from the beginning each time", () => {
  /** Each start takes 12 seconds, of which the last three are without a member. */
  const members = (s: number) => (s % 12 < 9 ? [`m${Math.floor(s / 12)}`] : []);
  const commitInSteps = (s: number) => 3 * Math.min(3, 1 + Math.floor((s % 12) / 2));
  const crashing: Script = { partitions: [(s) => [commitInSteps(s), 20]], members };

  it("is STALLED in every first look, since it never gets beyond offset 9", async () => {
    for (const group of await lookRepeatedly(crashing, 120, 132, 1)) {
      assert.deepEqual([group.verdict.state, group.cause?.id], ["STALLED", "bad-record"]);
      assert.match(sayVerdict(group), /^orders\/0: Never gets beyond offset 9/);
      const stalls = group.story?.(0).events.filter(({ kind, to }) => kind === "stall" && to === undefined);
      assert.deepEqual(
        stalls?.map(({ position }) => position?.offset),
        [9n],
      );
    }
  });

  it("is not offered a skip, which its next start would undo", async () =>
    assert.equal((await look(crashing, 125)).cause?.clearsRecord, true));

  it("is STALLED after a watch without the past", async () => {
    const seen = await new World({ ...crashing, isDenied: true }, 120).follow(150);
    assert.deepEqual(listStates(seen.slice(18)), ["STALLED"]);
  });

  const twins: Record<string, Offsets> = {
    "reaches the end each time": (s) => [commitInSteps(s), 9],
    "reaches the end, which is a transaction marker": (s) => [commitInSteps(s), 10],
    "reached the end each time until new records came": (s) => [commitInSteps(s), s < 119 ? 9 : 20],
    "gets further each time": (s) => [commitInSteps(s) * (1 + Math.floor(s / 12)), 500],
    "has just got beyond that offset": (s) => [s < 119 ? commitInSteps(s) : s - 109, 500],
  };
  for (const [title, offsets] of Object.entries(twins))
    it(`is not STALLED if it ${title}`, async () => {
      const seen = await lookRepeatedly({ partitions: [offsets], members }, 120, 132, 1);
      assert.ok(!listStates(seen).includes("STALLED"));
    });
});
