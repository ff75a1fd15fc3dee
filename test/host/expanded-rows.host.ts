// @needs own:redis @gate

import assert from "node:assert/strict";
import { systemClock } from "../../src/core/deadline";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { Badges } from "../../src/vscode/tree/badges";
import { ClusterTree } from "../../src/vscode/tree/cluster-tree";
import { rowId } from "../../src/vscode/tree/rows";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

// A window loses the event of a click only by chance, so this test makes VS Code's calls itself.
describe("a row whose children VS Code requests without reporting its expansion", () => {
  let server: OwnServer;
  let observer: Observer;
  let tree: ClusterTree;
  let stored: unknown;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await client.mset("cart:ada", "1", "cart:bob", "2", "note", "3").finally(() => client.disconnect());
  });

  beforeEach(() => {
    stored = undefined;
    const memento = {
      get: () => undefined,
      async update(_key: string, value: unknown) {
        stored = value;
      },
    };
    observer = createPlainObserver({
      profiles: [{ name: "dev", connections: [{ system: "redis", url: server.url }] }],
    });
    tree = new ClusterTree(observer, observer.profiles, new Map(), new Badges(systemClock), memento);
  });

  afterEach(async () => {
    tree.dispose();
    await observer.dispose();
  });

  after(() => server?.stop());

  async function expandDatabase() {
    const [connection = assert.fail()] = tree.roots();
    const [database = assert.fail()] = await tree.getChildren(connection);
    assert.equal(stored, undefined, "The only connection expands by itself.");
    return tree.getChildren(database);
  }

  it("is expanded again after a reload", async () => {
    await expandDatabase();
    assert.deepEqual(stored, ["cluster://dev/redis/0", "cluster://dev/redis"]);
  });

  it("is not stored if a filter has expanded it", async () => {
    tree.setFilter("redis", "cart");
    const [connection = assert.fail()] = tree.roots();
    const [database = assert.fail()] = await tree.getChildren(connection);
    const [folder = assert.fail()] = await tree.getChildren(database);
    assert.equal((await tree.getChildren(folder)).length, 2);
    assert.ok(!String(stored).includes(rowId(folder)), String(stored));
  });
});
