import assert from "node:assert/strict";
import { root } from "../../../../src/core/address";
import type { Gap } from "../../../../src/core/contract/coverage";
import { coverageOf, coverageWarning, gap, IN_PROGRESS } from "../../../../src/core/coverage";
import { english, verbatim } from "../../../../src/core/text";
import { UsageTable } from "../../../../src/features/usage/usage-table";
import type { UsageSnapshot } from "../../../../src/features/usage/usage-task";
import { exportedUsage } from "../../../../src/vscode/panels/pages/usage/usage-details";
import { keysOfSum, usageFrame, usageTable } from "../../../../src/vscode/panels/pages/usage/usage-rows";
import { cellText, filterRows, sortRows } from "../../../../src/webview/panel/lines";
import type { Choices } from "../../../../src/webview/panel/protocol/messages";
import type { Row } from "../../../../src/webview/panel/protocol/table";
import { say } from "../../../support/session";

const top = root("p", "redis");
const choices = { filter: "", facets: {}, intervalMs: 0, paused: false, utc: false };
const panelOf = (snapshot: UsageSnapshot) => usageTable(snapshot, { reader: english(), connection: top, choices });

function snapshotOf(sizes: readonly (number | undefined)[], ...gaps: Gap[]): UsageSnapshot {
  const table = new UsageTable(":");
  for (const [index, bytes] of sizes.entries()) table.add({ name: Buffer.from(`a:${index}`), bytes });
  return { takenAt: 0, top, table, coverage: { ...coverageOf(sizes.length, ...gaps), of: 5 } };
}

describe("an incomplete key analysis", () => {
  it("never shows or exports an unknown measure as zero", async () => {
    const unknown = snapshotOf([undefined, undefined]);
    assert.equal((await panelOf(unknown)).summary, "2 keys, size unknown");
    assert.equal((await panelOf(snapshotOf([undefined, 70]))).summary, "2 keys, ≥ 70 B");
    assert.deepEqual(exportedUsage(unknown, ["pattern a:*"]).json, [
      { name: "a:*", type: null, count: 2, bytes: null, length: null, ttlMs: null, idleMs: null },
    ]);
  });

  it("has its warning in the panel and in an export, which also says that it has not finished", async () => {
    const snapshot = snapshotOf([10, 20], gap(verbatim("Denied."), { count: 3, unit: "keys" }), IN_PROGRESS);
    const { summary, missing } = await panelOf(snapshot);
    assert.equal(summary, "2 of about 5 keys, 30 B");
    assert.deepEqual(missing, [{ text: "3 keys were skipped. Denied.", tone: "warning" }]);
    const { coverage } = exportedUsage(snapshot, []);
    assert.equal(
      say(coverage && coverageWarning(coverage)),
      "3 keys were skipped. Denied. The analysis has not finished.",
    );
  });
});

describe("the Keys panel's times to live", () => {
  const table = new UsageTable(":");
  // More keys than the table shows, so that the host must select the right ones.
  for (let n = 0; n < 2_100; n++) table.add({ name: Buffer.from(`s:${n}`), type: "string", bytes: 9, ttl: 70_000 + n });
  table.add({ name: Buffer.from("config"), type: "hash", bytes: 1, ttl: -1, idle: 0 });
  table.add({ name: Buffer.from("nevermore"), type: "string", bytes: 2, ttl: 5 });
  const snapshot = { takenAt: 0, top, table, coverage: coverageOf(table.size) };

  it("says in an export that the table has only some of the keys", async () => {
    const ids = (await panelOf(snapshot)).rows.map(({ id }) => id);
    const warningFor = (chosen: readonly string[]) =>
      exportedUsage(snapshot, chosen).coverage?.gaps.map(({ why }) => say(why));
    assert.deepEqual(warningFor(ids), ["These are only the 2,000 rows that the table shows."]);
    assert.deepEqual(warningFor(ids.slice(0, 1)), []);
  });

  /** The rows after the host and the webview have both filtered and sorted them. */
  async function shownRows(wanted: Partial<Choices> = {}): Promise<readonly Row[]> {
    const all: Choices = { ...choices, ...wanted };
    const { rows } = await usageTable(snapshot, { reader: english(), connection: top, choices: all });
    return sortRows(filterRows(rows, all), all.sort ?? usageFrame(english(), []).sort, "en");
  }
  const names = async (wanted?: Partial<Choices>) => (await shownRows(wanted)).map(({ cells }) => cellText(cells.name));

  it("sort never as the longest, and find it with the filter", async () => {
    assert.deepEqual((await names({ sort: { column: "ttl", descending: true } })).slice(0, 2), ["config", "s:2099"]);
    assert.deepEqual(await names({ filter: "Never" }), ["nevermore", "config"]);
  });

  it("lead from each sum to its keys", async () => {
    assert.deepEqual(await names(keysOfSum(table, "expiry 5")), ["config"]);
    assert.deepEqual(await names(keysOfSum(table, "expiry 0")), ["nevermore"]);
    assert.deepEqual(await names(keysOfSum(table, "type hash")), ["config"]);
    assert.deepEqual(keysOfSum(table, "pattern s:*"), { tab: "keys", filter: "s:*", facets: { type: [], ttl: [] } });
  });

  it("are summed up in the order of time, whatever facets were chosen for the keys", async () => {
    const rows = await shownRows({ view: "expiry", facets: { ttl: ["5"], type: ["hash"] } });
    assert.deepEqual(
      rows.map(({ cells, actions }) => [cellText(cells.name), cellText(cells.idle), ...(actions ?? [])]),
      [
        ["within 1 min", "–", "keysOf"],
        ["within 1 h", "–", "keysOf"],
        ["within 1 d", "–"],
        ["within 7 d", "–"],
        ["in more than 7 d", "–"],
        ["never", "up to 0 ms", "keysOf", "findLasting"],
      ],
    );
    assert.deepEqual(rows.at(-1)?.cells.ttl, { text: "never for 1", sort: 1, link: "findLasting" });
  });
});
