// @needs own:redis @window:standalone

import assert from "node:assert/strict";
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { chooseFromMenu } from "../workbench/pointer";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

// The actions under test avoid `runCommand` and `menu`, which would repeat a lost one.
describe("the sidebar beside a program that keeps writing", () => {
  let server: OwnServer;
  let redis: Redis;
  let timer: NodeJS.Timeout;
  let workbench: SharedWorkbench;
  let view: TreeView;

  const writeEnvironment = (name: string, db: number) =>
    writeFileSync(join(WORKSPACE, `.env.${name}`), `REDIS_URL=redis://127.0.0.1:${server.port}/${db}\n`);

  before(async () => {
    server = await ownServer();
    redis = writer(server);
    await redis.mset("cart:ada", "tea", "cart:bob", "milk", "event:a", "", "event:b", "", "motto", "first");
    let written = 0;
    timer = setInterval(() => void redis.set(`event:${written++}`, ""), 200);
    const profiles = [{ name: "dev", connections: [{ system: "redis", url: server.url }] }];
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": profiles } });
    view = await workbench.view("Redis");
    await view.expand("dev", "db0", "cart:");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    clearInterval(timer);
    await workbench?.close();
    redis?.disconnect();
    await server?.stop();
  });

  async function waitForRepaint(): Promise<void> {
    const readCount = async () => (await view.find(["event:"])).description;
    const before = await readCount();
    await eventually("a new count", readCount, (count) => count !== before);
  }

  it("keeps the palette open, with all that is typed", async () => {
    const { page, quickInput } = workbench;
    await view.pane.locator(".monaco-list").focus();
    await waitForRepaint();
    await page.keyboard.press("F1");
    await quickInput.asks();
    for (const words of ["Cluster Observer: ", "Go to"]) {
      await page.keyboard.type(words, { delay: 50 });
      await waitForRepaint();
    }
    assert.equal(await quickInput.text(), ">Cluster Observer: Go to");
    await quickInput.says("Go to…");
    await page.keyboard.press("Enter");
    await quickInput.asks("Go to");
    await quickInput.cancel();
  });

  it("applies a menu's entry to its row, which has moved since the menu opened", async () => {
    await waitForRepaint();
    await (await view.row("motto")).click({ button: "right" });
    await workbench.page.locator(".monaco-menu").waitFor();
    await redis.set("cart:eve", "salt");
    await view.find(["cart:", "eve"]);
    await chooseFromMenu(workbench.page, "Copy Address");
    await workbench.clipboard("cluster://dev/redis/0/motto");
  });

  it("opens the page of a row that is clicked before the window has received its repaint", async () => {
    await waitForRepaint();
    // A blocked window stands for a slow link to the extension host, which repaints the count meanwhile.
    await workbench.page.evaluate(`{
      const labels = [...document.querySelectorAll(".sidebar .monaco-list-row .label-name")];
      for (const end = Date.now() + 5000; Date.now() < end; );
      labels.find((label) => label.textContent === "db0").dispatchEvent(new MouseEvent("click", { bubbles: true }));
    }`);
    await new SearchPanel(workbench).has("the keys", (rows) => rows.length > 0);
    await workbench.runCommand("View: Close All Editors");
  });

  it("remembers what was expanded in a collapsed connection, but not after Collapse All", async () => {
    const listExpanded = async () => (await view.rows()).flatMap(({ label, expanded }) => (expanded ? label : []));
    await view.collapse("dev");
    await view.press("Refresh All");
    await view.expand("dev");
    await eventually(async () => assert.deepEqual(await listExpanded(), ["Redis", "db0", "cart:"]));
    await waitForRepaint();
    await view.press("Collapse All");
    await view.press("Refresh All");
    await view.expand("dev", "db0");
    assert.deepEqual(await listExpanded(), ["Redis", "db0"]);
  });

  it("takes each click on a check box of This Project, also as the view returns and while its files change", async () => {
    const offer = new TreeView(workbench.page, "This Project");
    const findBox = async (name: string) => (await offer.row(name)).locator(".monaco-checkbox");
    writeFileSync(join(WORKSPACE, ".env"), `REDIS_URL=${server.url}\n`);
    writeEnvironment("staging", 1);
    writeEnvironment("uat", 2);
    writeEnvironment("qa", 3);
    await workbench.execute("clusterObserver.findProjectServers");
    await offer.find(["staging"]);
    await offer.press("Dismiss");
    await offer.pane.waitFor({ state: "detached" });
    // VS Code would merge the view's removal with a return that follows at once.
    await waitForRepaint();
    await waitForRepaint();

    const clickAtFirstSight = workbench.page.waitForFunction(`{
      const rows = [...document.querySelectorAll(".sidebar .monaco-list-row")];
      const box = rows.find((row) => row.textContent.includes("staging"))?.querySelector(".monaco-checkbox");
      box?.click();
      box?.getBoundingClientRect().y;
    }`);
    const [firstY] = await Promise.all([clickAtFirstSight, workbench.execute("clusterObserver.findProjectServers")]);

    await (await findBox("uat")).click();
    await workbench.page.mouse.down();
    writeEnvironment("qa", 4);
    await workbench.execute("clusterObserver.findProjectServers");
    await offer.pane.getByText(`${server.port}/4`).waitFor();
    await workbench.page.mouse.up();
    assert.equal((await (await findBox("staging")).boundingBox())?.y, await firstY.jsonValue(), "the rows have moved");
    assert.equal(await (await findBox("uat")).getAttribute("aria-checked"), "false");
    assert.equal(await (await findBox("staging")).getAttribute("aria-checked"), "true");
    await workbench.picture("busy-offer");

    await (await offer.row("Connect to This Project")).click();
    await offer.pane.waitFor({ state: "detached" });
    const listProfiles = async () => (await view.allRows()).flatMap(({ label, level }) => (level === 1 ? label : []));
    await eventually(async () => assert.deepEqual((await listProfiles()).sort(), ["dev", "staging"]));
  });

  it("shows the new message of This Project together with its rows, when the view returns with another one", async () => {
    await waitForRepaint();
    await waitForRepaint();
    const readAtFirstSight = workbench.page.waitForFunction(`{
      const rows = [...document.querySelectorAll(".sidebar .monaco-list-row")];
      const pane = rows.find((row) => row.textContent.includes("uat"))?.closest(".pane");
      pane && [pane.querySelector(".message").textContent];
    }`);
    appendFileSync(join(WORKSPACE, ".env"), "KAFKA_BROKERS=localhost:9092\n");
    const [message] = await Promise.all([readAtFirstSight, workbench.execute("clusterObserver.findProjectServers")]);
    await workbench.picture("busy-offer-returned");
    assert.deepEqual(await message.jsonValue(), ["This project uses Kafka."]);
  });
});
