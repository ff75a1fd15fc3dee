import assert from "node:assert/strict";
import type { FeatureId, System } from "../../../src/core/contract/system";
import { openSystem, using } from "../../support/session";
import type { Fixture } from "../fixtures/fixture";

/** The editor makes its offers from what a system declares, before there is a session that could keep them. */
export function offersSuite(system: System, getFixture: () => Fixture): void {
  it("are those that its session can keep", () => {
    const { values, look } = getFixture();
    return using(openSystem(system, system.id, values, { secrets: look.secrets }), async (session) => {
      const { transfer, hasCheckpoints = false, offers = {} } = system;
      const kept = {
        mark: Boolean(session.changes),
        checkpoint: Boolean(session.edits?.restore && session.exports),
        exportAndImport: Boolean(session.exports && session.edits?.import),
        copyFiles: Boolean(session.fileCopy),
      };
      assert.deepEqual(kept, {
        // Every connection can be marked, and a baseline is made from a mark.
        mark: true,
        checkpoint: hasCheckpoints,
        exportAndImport: Boolean(transfer?.importers),
        copyFiles: Boolean(transfer && !transfer.importers),
      });
      const sources = { ...session, listTable: session.pages, queues: session.pages && session.readQueue };
      assert.ok(session.pages || !offers.overview?.tabs);
      assert.deepEqual(
        (Object.keys(offers) as FeatureId[]).filter((feature) => !sources[feature]),
        [],
      );
    });
  });
}
