import assert from "node:assert/strict";
import { Listeners } from "../../../src/core/collections/listeners";
import { guardFirstLoad, VIEW_DELAY_MS } from "../../../src/vscode/tree/first-load";
import { ManualClock } from "../../support/manual-clock";

/** What VS Code is told to refresh. A number lets that many milliseconds pass. */
async function listRefreshes(...events: readonly ("load" | "tree" | "row" | "dispose" | number)[]) {
  const clock = new ManualClock();
  const changed = new Listeners<[string | undefined]>();
  const tree = guardFirstLoad<string>(
    {
      getChildren: () => ["row"],
      getTreeItem: (label) => ({ label }),
      onDidChangeTreeData: (listener) => ({ dispose: changed.add(listener) }),
    },
    clock,
  );
  const refreshes: unknown[] = [];
  const subscription = tree.onDidChangeTreeData?.((row) => refreshes.push(row ?? "tree"));
  for (const event of events) {
    if (typeof event === "number") await clock.pass(event);
    else if (event === "load") assert.deepEqual(tree.getChildren(), ["row"]);
    else if (event === "dispose") subscription?.dispose();
    else changed.fire(event === "row" ? event : undefined);
  }
  return refreshes;
}

describe("a refresh of a whole tree", () => {
  it("is dropped before the first load", async () => {
    assert.deepEqual(await listRefreshes("tree", "load", VIEW_DELAY_MS), []);
  });

  it("waits until the first rows have been sent, unlike that of a row", async () => {
    assert.deepEqual(await listRefreshes("load", "tree", "row", VIEW_DELAY_MS - 1), ["row"]);
    assert.deepEqual(await listRefreshes("load", "tree", "tree", VIEW_DELAY_MS), ["tree"]);
  });

  it("does not wait for later loads", async () => {
    assert.deepEqual(await listRefreshes("load", VIEW_DELAY_MS, "load", "tree"), ["tree"]);
  });

  it("does not reach a disposed view", async () => {
    assert.deepEqual(await listRefreshes("load", "tree", "dispose", VIEW_DELAY_MS, "tree"), []);
  });
});
