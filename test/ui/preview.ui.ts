// @needs own:redis kafka @window:kafka

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const [ONE, TWO, STREAM] = ["preview-one", "preview-two", "events"];
const topicTab = (topic: string) => `Topic: ${topic}`;
const TABLE = `Key: ${STREAM}`;
const preview = (title: string) => `${title} (Preview)`;

describe("the preview tab of topics and tables", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  let server: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;
  let panel: SearchPanel;
  let topics: TreeView;
  let keys: TreeView;

  async function expandViews(): Promise<void> {
    [keys, topics] = [await workbench.view("Redis"), await workbench.view("Kafka")];
    await keys.expand("shop", "db0");
    await topics.expand("shop", "Topics");
  }

  before(async () => {
    await tools.createTopics({ topic: ONE }, { topic: TWO });
    for (const topic of [ONE, TWO]) await tools.produce(topic, [{ key: "k", value: `in ${topic}` }]);
    server = await ownServer([], "preview");
    client = writer(server);
    await client.xadd(STREAM, "1-0", "place", `in ${STREAM}`);
    for (const at of [1, 2]) await client.hset(`bike:${at}`, { battery: at * 7, city: "Oslo" });
    await client.expire("bike:2", 90_000);
    await client.set("note", "a document");
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: server.url },
    ];
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": [{ name: "shop", connections }] } });
    panel = new SearchPanel(workbench);
    await expandViews();
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await server?.stop();
    await tools.cleanUp();
  });

  const findLabel = async (name: string) =>
    (await (name === STREAM ? keys.row("shop", "db0", name) : topics.row("shop", "Topics", name))).locator(
      ".monaco-icon-label",
    );
  const shows = (name: string) => panel.has(name, (rows) => rows.length === 1 && `${rows}`.includes(`in ${name}`));
  const open = async (name: string) => {
    await (await findLabel(name)).click();
    await shows(name);
  };
  const hasTabs = (...titles: string[]) =>
    eventually(
      `the tabs ${titles}`,
      () => workbench.page.locator(".tabs-container .tab .label-name").allTextContents(),
      (found) => `${found.map((title) => title.replace("\u00a0", " ")).sort()}` === `${titles.toSorted()}`,
    );
  const closeAll = async () => {
    await workbench.runCommand("View: Close All Editors");
    await hasTabs();
  };
  const favoriteButton = () => workbench.page.getByRole("button", { name: /^Add Search to Favorites/ });

  it("shows the keys of a prefix at a click, but not for unfolding it, and opens a key from there", async () => {
    await keys.expand("shop", "db0", "bike:");
    await keys.collapse("shop", "db0", "bike:");
    await hasTabs();
    await (await keys.row("shop", "db0", "bike:")).locator(".monaco-icon-label").click();
    await panel.has("the keys", ([first]) => `${first}`.includes("bike:1,hash,never"));
    await workbench.picture("prefix-names");
    // Redis 7.2 and later are read without asking.
    if (`${await panel.rows()}`.includes("not read")) await panel.button("Show Values").click();
    await panel.has("their fields", ([first]) => `${first}`.includes("7,Oslo"));
    await panel.frame.getByRole("textbox", { name: /battery < 7/ }).waitFor();
    await workbench.picture("prefix-fields");
    await panel.frame.getByText("bike:1", { exact: true }).dblclick();
    await workbench.page.locator(".tab.active", { hasText: "Key: bike:1" }).waitFor();
    await closeAll();
  });

  it("shows one place after another in the same page, also after a document, and nothing of the previous one", async () => {
    await open(ONE);
    await panel.frame.locator("body").evaluate((body) => body.setAttribute("data-loaded", "once"));
    await panel.frame.locator("main .list tbody td:not(.check-cell)").first().click();
    await panel.frame.locator("section.details").waitFor();
    await open(TWO);
    await hasTabs(preview(topicTab(TWO)));
    assert.equal(await panel.frame.locator("section.details").count(), 0);
    await favoriteButton().waitFor();
    await workbench.picture("preview");
    await workbench.openDocument(keys, ["shop", "db0", "note"]);
    await open(STREAM);
    await hasTabs("note", preview(TABLE));
    await favoriteButton().waitFor({ state: "detached" });
    assert.equal(await workbench.page.locator(".editor-group-container").count(), 1);
    assert.equal(await panel.frame.locator("body").getAttribute("data-loaded"), "once");
  });

  it("keeps a tab on request, and one in which the user types, and returns to them", async () => {
    await workbench.page.getByRole("button", { name: /^Keep Panel Open/ }).click();
    await hasTabs("note", TABLE);
    await open(ONE);
    await panel.frame.locator("search input").fill("not sent yet");
    await hasTabs("note", TABLE, topicTab(ONE));
    await open(TWO);
    await open(STREAM);
    await hasTabs("note", TABLE, topicTab(ONE), preview(topicTab(TWO)));
    await open(ONE);
    assert.equal(await panel.frame.locator("search input").inputValue(), "not sent yet");
    await open(STREAM);
  });

  it("restores a kept table in a tab that began with a topic, and replaces a hidden preview", async () => {
    await workbench.reload();
    await shows(STREAM);
    await expandViews();
    await open(ONE);
    await (await topics.row("shop", "Topics")).locator(".monaco-icon-label").click();
    await hasTabs("note", TABLE, topicTab(ONE), preview("Topics"));
  });

  it("keeps the table of topics when a topic is opened from it, and a preview that is pinned", async () => {
    await panel.frame.getByText(TWO, { exact: true }).click();
    await hasTabs("note", TABLE, topicTab(ONE), "Topics", preview(topicTab(TWO)));
    await shows(TWO);
    await workbench.runCommand("View: Pin Editor");
    await hasTabs("note", TABLE, topicTab(ONE), "Topics", topicTab(TWO));
    await workbench.runCommand("View: Unpin Editor");
  });

  it("opens no preview if VS Code's are turned off", async () => {
    await closeAll();
    await expandViews();
    await open(ONE);
    await hasTabs(preview(topicTab(ONE)));
    await workbench.setUserSetting("workbench.editor.enablePreview", false);
    await open(TWO);
    await hasTabs(topicTab(ONE), topicTab(TWO));
  });
});
