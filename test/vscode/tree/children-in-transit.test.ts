import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { guardChildrenInTransit } from "../../../src/vscode/tree/children-in-transit";

function buildTree() {
  const painted: string[] = [];
  const pings: { resolve: (value?: unknown) => void; reject: (error: Error) => void }[] = [];
  const tree = guardChildrenInTransit<string>(
    {
      getChildren: (row) => [`${row}/child`],
      getTreeItem(label) {
        painted.push(label);
        return { label };
      },
    },
    () => new Promise((resolve, reject) => pings.push({ resolve, reject })),
  );
  return { tree, painted, pings };
}

async function settle() {
  await setImmediate();
  await setImmediate();
}

describe("a row whose children are on their way to the window", () => {
  it("is repainted only after they have arrived, and delays no other row", async () => {
    const { tree, painted, pings } = buildTree();
    assert.deepEqual(await tree.getChildren("kafka"), ["kafka/child"]);
    assert.equal(pings.length, 0, "a ping before the children would prove nothing");
    const item = tree.getTreeItem("kafka");
    assert.deepEqual(tree.getTreeItem("redis"), { label: "redis" });
    await settle();
    assert.deepEqual(painted, ["redis"]);

    pings[0]?.resolve();
    assert.deepEqual(await item, { label: "kafka" });
    assert.deepEqual(tree.getTreeItem("kafka"), { label: "kafka" });
  });

  it("shares one ping with the rows of the same reply", async () => {
    const { tree, pings } = buildTree();
    for (const row of ["kafka", "redis", "hdfs"]) await tree.getChildren(row);
    await settle();
    pings[0]?.resolve();
    await settle();
    assert.equal(pings.length, 1);
  });

  it("waits for another ping if its children are returned again after the first was sent", async () => {
    const { tree, painted, pings } = buildTree();
    await tree.getChildren("kafka");
    await settle();
    await tree.getChildren("kafka");
    pings[0]?.resolve();
    await settle();
    const item = tree.getTreeItem("kafka");
    await settle();
    assert.deepEqual(painted, []);

    pings[1]?.resolve();
    assert.deepEqual(await item, { label: "kafka" });
  });

  it("is repainted even if the ping fails", async () => {
    const { tree, pings } = buildTree();
    await tree.getChildren("kafka");
    const item = tree.getTreeItem("kafka");
    await settle();
    pings[0]?.reject(new Error("Canceled"));
    assert.deepEqual(await item, { label: "kafka" });
  });
});
