// @needs own:redis @window:standalone

import { SearchPanel } from "../../../ui/search-panel";
import { screenshotOnFailure } from "../../../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../../../workbench/shared-window";
import type { TreeView } from "../../../workbench/tree-view";
import { type OwnServer, ownServer, writer } from "../own-server";
import { fromReplica, QUICK, replicaOf, stopAll, synced } from "./replicated";

describe("the label of a replica's answer", () => {
  let primary: OwnServer;
  let replica: OwnServer;
  let workbench: SharedWorkbench;
  let view: TreeView;
  let panel: SearchPanel;

  before(async () => {
    primary = await ownServer(QUICK, "primary");
    replica = await replicaOf(primary.port);
    const client = writer(primary);
    await client.mset("text", "hello", "json", '{"id":7}', "binary", Buffer.from([0, 1, 2, 0xff]));
    await client.xadd("events", "1-1", "state", "paid");
    client.disconnect();
    await synced(primary, replica);
    const connections = [{ system: "redis", url: primary.url, readFrom: "replica" }];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", connections }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
    view = await workbench.view("Cluster Observer");
    await view.expand("shop", "Redis", "db0");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await stopAll([primary, replica]);
  });

  const DATABASE = ["shop", "Redis", "db0"];
  const click = async (key: string) => (await view.row(...DATABASE, key)).locator(".monaco-icon-label").click();
  const hasFact = (fact: string) => panel.frame.locator(".heading-facts", { hasText: fact }).waitFor();

  async function afterCopy(rows: string) {
    await panel.frame.getByRole("button", { name: "More Actions" }).click();
    await panel.frame.getByRole("menuitem", { name: "Copy…" }).click();
    const said = new RegExp(`Copied ${rows}\\..* The data is from a replica`);
    // The message disappears by itself.
    await Promise.all([
      workbench.page.locator(".statusbar-item", { hasText: said }).waitFor(),
      workbench.quickInput.pick("CSV"),
    ]);
  }

  it("is above a text, a decoded value and a hex dump, and in the status bar", async () => {
    const { page } = workbench;
    for (const [key, content] of [
      ["text", "hello"],
      ["json", '"id": 7'],
      ["binary", "00 01 02 ff"],
    ] as const) {
      await click(key);
      await page.locator(".view-lines", { hasText: content }).waitFor();
      await page.locator(".codelens-decoration", { hasText: fromReplica(replica) }).waitFor();
      await page.locator(".statusbar-item", { hasText: "Live · replica" }).waitFor();
    }
    await workbench.picture("replica-document");
  });

  it("is in a table", async () => {
    await click("events");
    await hasFact(fromReplica(replica));
    await workbench.picture("replica-table");
    await afterCopy("1 row");
  });

  it("is in an analysis", async () => {
    await workbench.runCommand("View: Close All Editors");
    await view.menu(DATABASE, "Analyze Keys…");
    await hasFact(fromReplica(replica));
    await workbench.picture("replica-analysis");
    await afterCopy("\\d+ rows");
  });

  it("is in a search", async () => {
    await workbench.runCommand("View: Close All Editors");
    await view.menu(DATABASE, "Search…");
    await hasFact(fromReplica(replica));
    await hasFact("4 keys");
    await workbench.picture("replica-search");
    await afterCopy("\\d+ rows");
  });
});
