import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { guardClicks } from "../../../src/vscode/tree/lasting-clicks";
import { collectGarbage } from "../../support/collect-garbage";
import { eventually } from "../../support/eventually";

interface Row {
  name: string;
}

function buildTree(command = "show") {
  const registered = new Map<string, () => unknown>();
  let loads = 0;
  const tree = guardClicks<Row>(
    {
      getChildren: () => [{ name: `load ${++loads}` }],
      getTreeItem: (row) => ({ command: { command, title: "Open", arguments: [row, row.name] } }),
    },
    {
      registerCommand(id, run) {
        registered.set(id, run);
        return { dispose: () => registered.delete(id) };
      },
      executeCommand: async (id, _row, name) => `${id} ${name}`,
    },
  );
  const paint = (row: Row) => tree.getTreeItem(row).command ?? assert.fail();
  return {
    registered,
    paint,
    load: async () => paint((await tree.getChildren())?.[0] ?? assert.fail()).command,
    click: (id: string) => registered.get(id)?.(),
  };
}

describe("a click on a row that is repainted", () => {
  it("needs no arguments from the window, and uses the newest ones", async () => {
    const { paint, click, registered } = buildTree();
    const row = { name: "old" };
    const shown = paint(row);
    assert.equal(shown.arguments, undefined);
    row.name = "new";
    assert.deepEqual([paint(row), registered.size], [shown, 1]);
    assert.equal(await click(shown.command), "show new");
  });

  it("is left to the window for a document, which a double click keeps open", () => {
    assert.equal(buildTree("vscode.open").paint({ name: "key" }).command, "vscode.open");
  });

  it("works while the next rows are on their way, and is released after that", async () => {
    const { load, click, registered } = buildTree();
    const ids = [await load(), await load(), await load()];
    await eventually(async () => {
      await setImmediate();
      collectGarbage();
      await setImmediate();
      assert.deepEqual([...registered.keys()], ids.slice(1));
    });
    assert.deepEqual(await Promise.all(ids.map(click)), [undefined, "show load 2", "show load 3"]);
  });
});
