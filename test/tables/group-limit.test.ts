// @needs nothing

import assert from "node:assert/strict";
import { warningLines } from "../../src/core/coverage";
import { openDirectory } from "../../src/decoders/tables/directory";
import { Counter } from "../../src/features/count/counter";
import { Groups } from "../../src/features/count/groups";
import { countRows } from "../../src/tables/count/count-rows";
import { filesOf } from "../decoders/tables/memory-files";
import { NEVER, say } from "../support/session";

const FILES = 20;
const FILE_ROWS = 20_000;

/** Counts by a column whose values all differ. */
async function countIds(maxGroups: number) {
  const write = (file: number) =>
    `id,n\n${Array.from({ length: FILE_ROWS }, (_, row) => `O-${file}-${row},1\n`).join("")}`;
  const files = filesOf(Object.fromEntries(Array.from({ length: FILES }, (_, at) => [`${100 + at}.csv`, write(at)])));
  const counter = Object.assign(new Counter({ by: ["id"] }, {}), { groups: new Groups(false, maxGroups) });
  const coverage = await countRows(await openDirectory(files, "/data", NEVER), counter, NEVER);
  return { coverage, seen: files.seen, listed: await counter.groups.list(1, 1, NEVER) };
}

describe("a count of a table that exceeds its groups", () => {
  it("stops reading, says so, and accounts for each row that it has read", async () => {
    const { coverage, seen, listed } = await countIds(1_000);
    assert.ok(!seen.includes(`/data/${100 + FILES - 1}.csv`));
    assert.match(warningLines(coverage).map(say).join(), /stopped at its limit of groups/);
    assert.equal(listed.distinct, 1_000);
    assert.equal(listed.total + (listed.gaps[0]?.amount?.count ?? 0), coverage.read);
  });

  it("is complete if the groups just fit", async () => {
    const { coverage, listed } = await countIds(FILES * FILE_ROWS);
    assert.deepEqual([coverage, listed.gaps], [{ read: FILES * FILE_ROWS, gaps: [] }, []]);
  });
});
