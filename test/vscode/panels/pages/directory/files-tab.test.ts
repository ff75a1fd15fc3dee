import assert from "node:assert/strict";
import { root } from "../../../../../src/core/address";
import type { DiskEntry, DiskUsageSource } from "../../../../../src/core/contract/disk-usage";
import { Measurement } from "../../../../../src/features/disk-usage/measurement";
import { createFilesTab } from "../../../../../src/vscode/panels/pages/directory/files-tab";
import { NEVER } from "../../../../support/session";
import { createView, toSnapshot } from "./opened";

const TOP = root("p", "hdfs");
const PAGE = 1_000;
const ALL = 3 * PAGE;
const NEWEST_FIRST = createView(TOP, { sort: { column: "modified", descending: true } });

const createSource = (isDirectory: boolean): DiskUsageSource => ({
  async list(_directory, cursor = "0") {
    const entries = Array.from({ length: PAGE }, (_, index): DiskEntry => {
      const number = Number(cursor) + index + 1;
      const totals = { bytes: 0n, consumed: 0n, files: 0n, directories: 0n };
      return { name: `log-${number}`, isDirectory, modified: number, totals, needsMeasuring: isDirectory };
    });
    const end = Number(cursor) + PAGE;
    return { entries, left: ALL - end, cursor: end < ALL ? `${end}` : undefined };
  },
  measure: async () => ({ bytes: 1n, consumed: 1n, files: 1n, directories: 1n }),
});

describe("the Files tab of a directory with several pages", () => {
  const tab = createFilesTab();

  async function runUntil(measurement: Measurement, isReached: () => boolean) {
    const stop = new AbortController();
    await measurement.run(stop.signal, () => isReached() && stop.abort());
    const { rows, extent } = await tab.table(toSnapshot(measurement), NEWEST_FIRST);
    return [rows[0]?.id, extent?.text];
  }

  it("shows the first page at once, and says so until the order is final", async () => {
    const measurement = new Measurement(createSource(false), TOP);
    assert.deepEqual(await runUntil(measurement, () => true), [
      "log-1000",
      "Listed 1,000 of 3,000 · The order is not final",
    ]);
    assert.deepEqual(await runUntil(measurement, () => false), ["log-3000", "Showing 2,000 of 3,000"]);
  });

  it("does not let the order by time wait for the sizes", async () => {
    const measurement = new Measurement(createSource(true), TOP);
    assert.match(
      `${await runUntil(measurement, () => measurement.isFullyListed)}`,
      /^log-3000,Measured \d\d? of 3,000$/,
    );
  });

  it("does not count a directory among its own directories", async () => {
    const measurement = new Measurement(createSource(true), TOP);
    await measurement.run(NEVER);
    const { rows } = await tab.table(toSnapshot(measurement), NEWEST_FIRST);
    assert.match(JSON.stringify(rows[0]?.cells.directories), /"text":"0"/);
  });

  it("exports all entries in their order, with exact times", async () => {
    const measurement = new Measurement(createSource(false), TOP);
    await measurement.run(NEVER);
    const times: unknown[] = [];
    for await (const row of tab.listMatches?.(toSnapshot(measurement), NEWEST_FIRST)?.read([], NEVER) ?? [])
      times.push((await row.readCell("modified"))?.value);
    assert.deepEqual(
      times,
      Array.from({ length: ALL }, (_, index) => new Date(ALL - index).toISOString()),
    );
  });
});
