// @needs nothing @gate
import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { REPORTS } from "../../../../src/agents/reports";
import { printLag } from "../../../../src/cli/output/monitors";
import { createTerminal } from "../../../../src/cli/output/terminal";
import { checkLag } from "../../../../src/cli/verdicts";
import { english } from "../../../../src/core/text";
import { apiLag } from "../../../../src/observer/operations/lag";
import type { ConnectionOverview } from "../../../../src/observer/overview/snapshot";
import { groupDetails } from "../../../../src/vscode/panels/pages/lag/group-details";
import { overviewContent } from "../../../../src/vscode/panels/pages/overview/overview-page";
import { type Script, steady, toTime, World } from "../past/world";

/** What each front end shows of a first look. */
async function show(script: Script) {
  const snapshot = { takenAt: toTime(1_002), groups: [await new World(script, 1_002).look()], missing: [] };
  const result = apiLag(snapshot);
  const stdout = new PassThrough();
  printLag(result, createTerminal(stdout, stdout, {}));
  const connection: ConnectionOverview = {
    connection: { profile: { id: "dev", name: "dev", access: "edit" }, name: "kafka", system: "kafka", values: {} },
    isOpen: true,
    hasJobs: false,
    jobErrors: new Map(),
    lag: { snapshot },
  };
  const details = groupDetails(snapshot, "billing", english(), []);
  const texts = {
    json: JSON.stringify(result),
    terminal: String(stdout.read()),
    agent: (await REPORTS.lag({ options: {}, address: "", run: async () => result as never })).lines.join(),
    panel: JSON.stringify(details),
    overview: JSON.stringify(overviewContent({ connections: [connection], isPaused: false }, english())),
  };
  return { result, texts, buttons: details?.actions };
}

function assertEverywhere(texts: Readonly<Record<string, string>>, expected: RegExp): void {
  for (const [name, said] of Object.entries(texts)) assert.match(said, expected, `${name}: ${said}`);
}

describe("a lag verdict in all front ends", () => {
  const hung: Script = { partitions: [steady(600), steady(600), steady(600)] };
  const dropped: Script = {
    ...hung,
    client: "consumer-billing-1",
    members: (s) => (s < 903 ? ["a"] : []),
    limit: () => ({ kind: "poll", ms: 300_000 }),
  };

  it("has the same cause and fix, and no Skip for a slow handler", async () => {
    const { texts, result } = await show(dropped);
    assertEverywhere(texts, /^(?!.*skip).*max\.poll\.interval\.ms of 5 min.*Take fewer records/is);
    assert.deepEqual(Object.keys(result.groups[0]?.verdict.cause ?? {}), ["id", "text", "fix"]);
  });

  it("begins with the group, and has one name for a stall", async () => {
    const { texts } = await show(hung);
    assertEverywhere(
      texts,
      /Stalled in all 3 partitions; 12,069 records waiting, the oldest for 6 min 42 s\. orders\/0/,
    );
    assert.doesNotMatch(Object.values(texts).join(), /stuck|no progress/i);
  });

  it("says what was checked and what to do if there is no cause, and suggests no Skip within the limit", async () => {
    const {
      texts: { overview: _isBrief, ...texts },
      buttons,
    } = await show({ ...hung, limit: () => ({ kind: "poll", ms: 900_000 }) });
    assertEverywhere(texts, /No cause was found\. Checked: the members' joins.*may only be slow/);
    assertEverywhere(texts, /Look for an error in its log/);
    assert.deepEqual([buttons, (await show(hung)).buttons], [[], ["skipRecord"]]);
  });

  it("has no cause for a user who may not read the past, and fails the same check", async () => {
    const { result } = await show({ ...dropped, isDenied: true });
    const { cause, checked = "" } = result.groups[0]?.verdict ?? {};
    assert.deepEqual([cause, result.complete, checkLag(result)], [undefined, true, ["billing is STOPPED."]]);
    assert.match(checked, /Not known: the members' joins/);
  });

  it("passes a check with a minimum as its lag if a stopped group has never committed in a partition", async () => {
    const { result, texts } = await show({
      partitions: [() => [9, 9], () => [0, 1_431]],
      members: () => [],
      row: (_, index) => (index ? { committed: undefined, lag: undefined, isUnread: true } : {}),
    });
    assert.deepEqual([result.complete, checkLag(result)], [true, []]);
    assert.match(texts.terminal, /NO_COMMIT +≥0.*1,431 records/s);
  });
});
