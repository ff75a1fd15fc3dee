import assert from "node:assert/strict";
import type { GroupSample } from "../../../src/core/contract/lag";
import type { Period } from "../../../src/core/contract/programs";
import { type GroupEdit, OwnActionMarker } from "../../../src/features/lag/own-actions";
import { findInGroups } from "../../../src/features/trouble/findings";
import { RunLog } from "../../../src/observer/programs/run-log";
import { rowTone } from "../../../src/vscode/panels/pages/monitors/lag-figures";
import { ManualClock } from "../../support/manual-clock";
import { EMPTY, MINUTE, OWNED, Scenario, SECOND } from "./scenario";

describe("a verdict that the user has caused", () => {
  let scenario: Scenario;
  let marker: OwnActionMarker;
  let stoppedRuns: Period[];
  let edits: GroupEdit[];

  beforeEach(() => {
    scenario = new Scenario();
    marker = new OwnActionMarker();
    stoppedRuns = [];
    edits = [];
  });

  /** Takes a sample of a partition with 100 records, and returns its verdict, its tone and the number of alerts. */
  async function look(state: Partial<GroupSample>, committed: number, after = 10 * SECOND): Promise<string> {
    await scenario.run(after, [[committed, 100]], state);
    const snapshot = scenario.last ?? assert.fail();
    marker.mark(snapshot, { stoppedRuns, edits });
    return `${scenario.group().verdict.state} ${rowTone(scenario.group())} ${findInGroups(snapshot, false).findings.length}`;
  }

  const edit = (group = "billing") => edits.push({ group, from: scenario.now + SECOND, to: scenario.now + 2 * SECOND });
  const stop = (ranFor: number) => stoppedRuns.push({ from: scenario.now - ranFor, to: scenario.now });

  /** A consumer joins, and reads for 20 seconds. */
  async function consume(): Promise<void> {
    await look(EMPTY, 10);
    for (const committed of [20, 30, 40]) await look(OWNED, committed);
  }

  it("is gray after a reset, also while the consumer reads again, until somebody else rewinds", async () => {
    await look(EMPTY, 100);
    edit();
    assert.match(await look(EMPTY, 10), /^(STOPPED|REWOUND) muted 0$/);
    assert.equal(await look(OWNED, 50), "REWOUND muted 0");
    assert.equal(await look(OWNED, 40), "REWOUND warning 1");
  });

  it("stays gray while the records of a reset wait, until a consumer crashes", async () => {
    await look(EMPTY, 100);
    edit();
    await look(EMPTY, 10);
    assert.equal(await look(EMPTY, 10, 20 * MINUTE), "STOPPED muted 0");
    await look(OWNED, 10);
    assert.equal(await look(EMPTY, 10), "STOPPED error 1");
  });

  it("is an alert after the edit of another group", async () => {
    await look(EMPTY, 100);
    edit("shipping");
    assert.equal(await look(OWNED, 50), "REWOUND warning 1");
  });

  it("stays red if a record is skipped after a crash", async () => {
    await consume();
    await look(EMPTY, 40);
    edit();
    assert.equal(await look(EMPTY, 41), "STOPPED error 1");
  });

  it("is gray when a stopped member's session ends, and red after the next run crashes", async () => {
    await consume();
    stop(25 * SECOND);
    await look(OWNED, 40, 40 * SECOND);
    assert.equal(await look(EMPTY, 40), "STOPPED muted 0");
    await look(OWNED, 50);
    assert.equal(await look(EMPTY, 50), "STOPPED error 1");
  });

  it("is red for a member that went on committing after the stop", async () => {
    await consume();
    stop(25 * SECOND);
    for (const committed of [50, 60, 70]) await look(OWNED, committed);
    assert.equal(await look(EMPTY, 70), "STOPPED error 1");
  });

  it("is red for a member that was there before the run", async () => {
    await consume();
    stop(5 * SECOND);
    assert.equal(await look(EMPTY, 40), "STOPPED error 1");
  });

  for (const [seconds, expected] of [
    [5, "STOPPED muted 0"],
    [15, "STOPPED error 1"],
  ] as const)
    it(`is ${expected} if a terminal reports its command ${seconds} seconds after the join`, async () => {
      await consume();
      const log = new RunLog({ clock: new ManualClock(scenario.now), changed: () => {} });
      const joinedAt = scenario.now - 20 * SECOND;
      log.addStop(joinedAt + seconds * SECOND);
      stoppedRuns.push(...log.listStopped());
      assert.equal(await look(EMPTY, 40), expected);
    });

  it("is red for a member that left before the stop", async () => {
    await consume();
    await look(EMPTY, 40);
    await look(EMPTY, 40);
    stop(MINUTE);
    assert.equal(await look(EMPTY, 40), "STOPPED error 1");
  });

  it("is red for a member that outlived the run", async () => {
    await consume();
    stop(25 * SECOND);
    for (const committed of [50, 60, 70, 80]) await look(OWNED, committed, 30 * SECOND);
    assert.equal(await look(EMPTY, 80), "STOPPED error 1");
  });
});
