import assert from "node:assert/strict";
import { Listeners } from "../../../src/core/collections/listeners";
import { MAX_WAIT_MS, MenuRows } from "../../../src/vscode/tree/menu-rows";
import { ManualClock } from "../../support/manual-clock";

/** A list as the extension host sees it: without the rows that are being repainted. */
function createList(selected: string[], focused: string | undefined) {
  const [clock, listeners] = [new ManualClock(), new Listeners()];
  const unknown = new Set(["a", "b", "c"]);
  const selection = new Set(selected);
  const toggle = (row: string) => {
    if (!selection.delete(row)) selection.add(row);
    listeners.fire();
  };
  const rows = new MenuRows(clock, async () => focused && toggle(focused));
  rows.add({
    get selection() {
      return [...selection].filter((row) => !unknown.has(row));
    },
    onDidChangeSelection: (listener) => ({ dispose: listeners.add(listener) }),
  });
  const find = async (later: () => unknown, several?: unknown[]) => {
    const found = rows.find(several);
    await clock.pass(200);
    later();
    await clock.pass(MAX_WAIT_MS);
    return found;
  };
  return { unknown, selection, toggle, find, listeners };
}

describe("the rows of a menu that was used during a repaint", () => {
  for (const selected of [[], ["a"], ["b"]])
    it(`are the focused row, with the selection [${selected}], which stays`, async () => {
      const { find, unknown, selection } = createList(selected, "b");
      assert.deepEqual(await find(() => unknown.clear()), ["b", undefined]);
      assert.deepEqual([...selection], selected);
    });

  it("are all selected rows or none", async () => {
    const [whole, partial] = [createList(["a", "b"], "b"), createList(["a", "b"], "b")];
    assert.deepEqual(await whole.find(() => whole.unknown.clear(), [undefined, undefined]), ["b", ["a", "b"]]);
    assert.equal(await partial.find(() => partial.unknown.delete("b"), [undefined, undefined]), undefined);
  });

  it("are never the selected row that returns during an attempt", async () => {
    const { find, unknown, listeners } = createList(["a"], "b");
    assert.equal(await find(() => listeners.add(() => unknown.delete("a"))), undefined);
  });

  it("are unknown if the row is gone, or the user selects another", async () => {
    const gone = createList(["a"], undefined);
    assert.equal(await gone.find(() => gone.unknown.clear()), undefined);
    const { find, unknown, toggle } = createList([], "b");
    assert.equal(await find(() => [unknown.clear(), toggle("c")]), undefined);
  });
});
