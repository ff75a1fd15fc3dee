// @needs own:redis @gate

import assert from "node:assert/strict";
import { commands, window, workspace } from "vscode";
import { parseAddress } from "../../src/core/address";
import { systemClock } from "../../src/core/deadline";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { goTo } from "../../src/vscode/command-kit/go-to";
import { Badges } from "../../src/vscode/tree/badges";
import { ClusterTree } from "../../src/vscode/tree/cluster-tree";
import type { Row } from "../../src/vscode/tree/rows";
import type { Sidebar } from "../../src/vscode/tree/sidebar";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { setProfiles, useProfile } from "./profiles";

const toAddress = (key: string) => parseAddress(`cluster://dev/redis/0/${key}`) ?? assert.fail();

// A window loses a row only by chance, so these tests make VS Code's calls themselves.
describe("revealing a row", () => {
  let server: OwnServer;
  let profile: Parameters<typeof useProfile>[0];
  let earlierProfiles: unknown;
  let observer: Observer;
  let tree: ClusterTree;
  let database: Row;
  let repainted: Row[];

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await client.mset(Array.from({ length: 700 }, (_, n) => [`key${1000 + n}`, "1"]).flat());
    client.disconnect();
    profile = { name: "dev", connections: [{ system: "redis", url: server.url }] };
    earlierProfiles = workspace.getConfiguration("clusterObserver").inspect("profiles")?.globalValue;
    await useProfile(profile);
  });

  beforeEach(async () => {
    observer = createPlainObserver({ profiles: [profile] });
    const memento = { get: () => undefined, async update() {} };
    tree = new ClusterTree(observer, observer.profiles, new Map(), new Badges(systemClock), memento);
    [database = assert.fail()] = await tree.getChildren(tree.roots()[0] ?? assert.fail());
    await tree.getChildren(database);
    repainted = [];
    tree.onDidChange((rows) => repainted.push(...[rows ?? []].flat()));
  });

  afterEach(async () => {
    tree.dispose();
    await observer.dispose();
  });

  after(async () => {
    await commands.executeCommand("workbench.action.closeAllEditors");
    await setProfiles(earlierProfiles);
    await server?.stop();
  });

  it("repaints a level that loads meanwhile only afterwards", async () => {
    let during: boolean | undefined;
    await tree.withoutRepaint(async () => {
      await tree.branch(database).loadMore();
      during = repainted.includes(database);
    });
    assert.deepEqual({ during, after: repainted.includes(database) }, { during: false, after: true });
  });

  it("repaints that level at once if another reveal needs one of its new rows", async () => {
    let during: boolean | undefined;
    await tree.withoutRepaint(async () => {
      await tree.branch(database).loadMore();
      repainted.length = 0;
      await tree.locate(toAddress("key1699"), new AbortController().signal);
      during = repainted.includes(database);
    });
    assert.equal(during, true);
  });

  it("may fail without keeping Go to… from opening the key", async () => {
    const sidebar = {
      tree,
      view: { visible: true },
      reveal: () => Promise.reject(new Error("Data tree node not found")),
    };
    await goTo(sidebar as unknown as Sidebar, toAddress("key1007"));
    assert.match(window.activeTextEditor?.document.uri.path ?? "", /key1007/);
  });
});
