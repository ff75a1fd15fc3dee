import assert from "node:assert/strict";
import * as fc from "fast-check";
import { encodeUtf8 } from "../../../src/core/bytes";
import type { UsageEntry } from "../../../src/core/contract/usage";
import { type Selection, select } from "../../../src/features/usage/select";
import { UsageTable } from "../../../src/features/usage/usage-table";
import { NEVER } from "../../support/session";

function tableOf(entries: Readonly<Record<string, Omit<UsageEntry, "name">>>): UsageTable {
  const table = new UsageTable(":");
  for (const [name, entry] of Object.entries(entries)) table.add({ name: encodeUtf8(name), ...entry });
  return table;
}

const everything: Selection = { filter: "", types: [], sort: "bytes", descending: true, limit: 10 };

async function namesOf(table: UsageTable, wanted: Partial<Selection> = {}): Promise<string[]> {
  const { indexes } = await select(table, { ...everything, ...wanted }, NEVER);
  return indexes.map((index) => Buffer.from(table.nameAt(index)).toString());
}

describe("what was measured", () => {
  const table = tableOf({
    "user:1": { type: "hash", bytes: 300, ttl: -1, idle: 5_000 },
    "user:2:cart": { type: "list", bytes: 900, ttl: 60_000, idle: 9_000 },
    "user:ada": { type: "hash", bytes: 100 },
    session7: { type: "string", bytes: 50, ttl: 2_000 },
  });

  it("is in the order of any measure, what is unknown last", async () => {
    assert.deepEqual(await namesOf(table), ["user:2:cart", "user:1", "user:ada", "session7"]);
    assert.deepEqual(await namesOf(table, { sort: "ttl", descending: false }), [
      "session7",
      "user:2:cart",
      "user:1",
      "user:ada",
    ]);
    assert.deepEqual(await namesOf(table, { sort: "idle" }), ["user:2:cart", "user:1", "user:ada", "session7"]);
    assert.deepEqual((await namesOf(table, { sort: "name", descending: false }))[0], "session7");
  });

  it("is filtered by name and type, and says how many there are in all", async () => {
    assert.deepEqual(await namesOf(table, { filter: "user:*", types: ["hash"] }), ["user:1", "user:ada"]);
    const { indexes, count } = await select(table, { ...everything, limit: 1 }, NEVER);
    assert.deepEqual([indexes.length, count], [1, 4]);
  });

  it("is summed up by patterns, where ids stand for each other", () => {
    const sums = [...table.patterns].map(([name, { count, bytes, lasting }]) => [name, count, bytes, lasting]);
    assert.deepEqual(sums, [
      ["session*", 1, 50, 0],
      ["user:*", 2, 400, 1],
      ["user:*:cart", 1, 900, 0],
    ]);
    assert.deepEqual([table.total.count, table.total.bytes], [4, 1_350]);
    assert.deepEqual(
      table.expiry.map(({ count }) => count),
      [1, 1, 0, 0, 0, 1],
    );
  });

  it("has the same first entries as a whole sort", async () => {
    const sizes = fc.array(fc.nat(50), { maxLength: 200 });
    await fc.assert(
      fc.property(sizes, fc.integer({ min: 1, max: 20 }), fc.boolean(), async (all, limit, descending) => {
        const random = new UsageTable(":");
        for (const [at, bytes] of all.entries()) random.add({ name: encodeUtf8(`${at}`), bytes });
        const { indexes } = await select(random, { ...everything, limit, descending }, NEVER);
        const sorted = [...all].sort((one, other) => (descending ? other - one : one - other)).slice(0, limit);
        assert.deepEqual(
          indexes.map((index) => random.at("bytes", index)),
          sorted,
        );
      }),
    );
  });
});
