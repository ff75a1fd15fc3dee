import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { english, render } from "../../../src/core/text";
import type { Table } from "../../../src/decoders/table";
import type { FileEntry } from "../../../src/decoders/tables/directory/files";
import { Parts } from "../../../src/decoders/tables/parts";
import { ReadMeter } from "../../../src/observer/tables/read-meter";
import type { FileSession } from "../../../src/systems/kit/cluster-files";
import { NEVER } from "../../support/session";

const MB = 1024 * 1024;

describe("the cost of a table's read", () => {
  /** Reads 10 MB of a file in this many seconds. */
  async function estimate(seconds: number, table: Partial<Table>, rows: number, fileBytes = 100 * MB) {
    let now = 0;
    const meter = new ReadMeter({ now: () => now });
    const session = { read: async () => ({ bytes: { length: 10 * MB }, total: fileBytes }) } as unknown as FileSession;
    const ask = meter.begin();
    await meter.watch(session).read(root("p", "hdfs"), { offset: 0, length: 10 * MB }, NEVER);
    now = seconds * 1_000;
    const cost = ask(table as Table, rows);
    return cost && render(cost, english());
  }

  it("follows from the share of the rows, since only some columns are read", async () => {
    assert.match(`${await estimate(10, { total: 2_000 }, 100)}`, /about 200 MB, and will take about 4 min/);
  });

  it("follows from the bytes in a text file", async () => {
    assert.match(`${await estimate(10, {}, 100)}`, /about 100 MB, and will take about 1 min 30 s/);
  });

  it("is not shown for a read of under a minute, nor in the first seconds", async () => {
    assert.equal(await estimate(5, {}, 100), undefined);
    assert.equal(await estimate(2, { total: 1e9 }, 100), undefined);
  });

  it("extrapolates from the partitions that are listed", async () => {
    const folders = (name: string, length: number): FileEntry[] =>
      Array.from({ length }, (_, at) => ({ name: `${name}=${at}`, isDirectory: true, size: 0 }));
    const list = async (path: string) =>
      path.includes("hour") ? ["a", "b"].map((name) => ({ name, isDirectory: false, size: 50 })) : folders("hour", 4);
    const parts = new Parts({ list, open: () => assert.fail() }, []);
    parts.add("/t", folders("day", 10));
    Object.assign((await parts.at(0, NEVER)) ?? {}, { rows: 5 });
    assert.deepEqual(parts.estimateSize(), { bytes: 10 * 4 * 100, rows: 400 });
  });
});
