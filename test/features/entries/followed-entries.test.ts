import assert from "node:assert/strict";
import { systemClock } from "../../../src/core/deadline";
import { FollowedEntries } from "../../../src/features/entries/followed-entries";
import { eventually } from "../../support/eventually";

describe("FollowedEntries", () => {
  it("has no snapshot while its query is refused", async () => {
    const readPage = async () => ({ type: "list", total: 0, entries: [], edits: {} }) as const;
    const entries = new FollowedEntries(
      { clock: systemClock, readPage, findObstacle: () => undefined, findPollStop: () => undefined },
      { intervalMs: 1_000, listener: () => {} },
    );
    entries.read();
    await eventually("the first snapshot", () => entries.state.snapshot !== undefined);
    entries.list.select({ find: "a = (", condition: {} });
    assert.deepEqual([entries.state.status, entries.state.snapshot], ["failed", undefined]);
    entries.list.select({ find: "a = 1" });
    await eventually("the next snapshot", () => entries.state.snapshot?.query.find === "a = 1");
    entries.dispose();
  });
});
