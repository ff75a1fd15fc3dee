import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, root } from "../../../src/core/address";
import { countBy } from "../../../src/core/collections/group-by";
import type { RestoreWarning } from "../../../src/core/contract/restore";
import type { ImportInput } from "../../../src/core/contract/transfer";
import { Differences, RESTORE_ACTIONS, RestoreGroups, sumCounts } from "../../../src/core/edits/restore-groups";
import { verbatim } from "../../../src/core/text";
import type { Checkpoint } from "../../../src/observer/edits/checkpoints/checkpoint";
import type { PlannedRestore } from "../../../src/observer/edits/checkpoints/plan-restore";
import { confirmationOf } from "../../support/checkpoints";

const REDIS = root("p", "redis");

const anyItem = fc.record({
  db: fc.nat(9),
  prefix: fc.stringMatching(/^[a-z]{0,100}$/),
  action: fc.constantFrom(...RESTORE_ACTIONS),
});
const anyLevel = fc.constantFrom<RestoreWarning["level"]>("loss", "warning", "note");

function buildPlan(
  items: readonly ReturnType<typeof anyItem.generate>["value"][],
  levels: readonly RestoreWarning["level"][],
) {
  const [groups, differences] = [new RestoreGroups([child(REDIS, "9")]), new Differences()];
  for (const { db, prefix, action } of items) {
    const group = groups.find(`db${db}`, prefix, () => [child(REDIS, `${db}`, prefix)]);
    differences.add(group, action, "keys", () => ({ name: prefix }));
  }
  const warnings = levels.map((level) => ({ level, text: verbatim(`A ${level}.`) }));
  const part = { places: [REDIS] as [typeof REDIS], saved: {} as ImportInput, groups };
  const checkpoint = { parts: [], omitted: [] } as unknown as Checkpoint;
  return {
    checkpoint,
    parts: [{ part, gaps: [], differences, warnings }],
    skipsNewRecords: false,
  } satisfies PlannedRestore;
}

describe("the confirmation of a restore", () => {
  it("has at most eight lines with its question, and always names the deletions and a loss", async () => {
    const property = fc.property(
      fc.array(anyItem, { maxLength: 200, size: "max" }),
      fc.array(anyLevel),
      (items, levels) => {
        const lines = confirmationOf(buildPlan(items, levels));
        assert.ok(lines.length <= 7, lines.join("\n"));
        const deleted = countBy(items, ({ db, action }) => (action === "delete" && db !== 9 ? [`${db}`] : []));
        const named = [...(lines[0]?.replace(/Moves.*/, "")?.matchAll(/(\d+) keys? in redis db(\d)/g) ?? [])];
        if (deleted.size) assert.equal(named.length, Math.min(6, deleted.size));
        for (const [, amount, db = ""] of deleted.size ? named : []) assert.equal(Number(amount), deleted.get(db));
        assert.equal(lines.includes("A loss."), levels.includes("loss"));
      },
    );
    await fc.assert(property);
  });

  it("names the one key that it replaces beside many of another prefix", () => {
    const names = [...Array.from({ length: 11 }, () => "ratelimit:*"), "upnext:42"];
    const plan = buildPlan(
      names.map((prefix) => ({ db: 0, prefix, action: "replace" })),
      [],
    );
    assert.equal(confirmationOf(plan)[0], "Replaces 12 keys in redis db0 (upnext:42, ratelimit:*).");
  });

  it("counts every item, though it has a bounded number of groups and names", () => {
    const items = Array.from({ length: 50_000 }, (_, at) => ({
      db: 0,
      prefix: `${at % 5_000}:`,
      action: "delete" as const,
    }));
    const all = buildPlan(items, []).parts.flatMap(({ differences }) => differences.all);
    assert.deepEqual([sumCounts(all), all.length], [50_000, 501]);
    assert.ok(all.flatMap((one) => one.items).length < 12_000);
  });
});
