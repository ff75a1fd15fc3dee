import assert from "node:assert/strict";
import { compileFilter } from "../../../../../src/features/search/filter";
import type { Sessions } from "../../../../../src/observer/sessions";
import { findHint } from "../../../../../src/vscode/panels/pages/search/reading/hints";
import { buildPlan } from "../../../../../src/vscode/panels/pages/search/reading/queries";
import type { PlacesSnapshot } from "../../../../../src/vscode/panels/pages/search/reading/snapshot";
import type { Query } from "../../../../../src/webview/panel/protocol/search";
import { say } from "../../../../support/session";

function hintFor(from: string, to: string): string {
  const range = { from: { at: from }, to: { at: to } };
  const query = { text: "", conditions: [], places: [], partitions: "", ...range } as unknown as Query;
  const nothing = { hits: [], places: [] } as unknown as PlacesSnapshot;
  const hint = findHint({} as Sessions, nothing, query, { ...buildPlan(query), filter: compileFilter({}) }, false);
  return hint ? say(hint) : "";
}

describe("the hint of a page without records", () => {
  it("says that the range ends before it starts", () => {
    assert.match(hintFor("2026-03-04 11:00", "2026-03-04 10:00"), /The range is empty/);
    assert.equal(hintFor("2026-03-04 10:00", "2026-03-04 11:00"), "");
  });
});
