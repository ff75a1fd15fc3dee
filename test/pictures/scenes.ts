import { spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fillCheckout } from "../../dev/demo/checkout-data";
import { runCheckout } from "../../dev/demo/checkout-workspace";
import { Tools } from "../systems/kafka/tools";
import { TROUBLE, writeDepot } from "../ui/depot";
import { HealthPanel } from "../ui/health-panel";
import { LagPanel } from "../ui/lag-panel";
import { LocksPanel } from "../ui/locks-panel";
import { SearchPanel } from "../ui/search-panel";
import type { OpenedWorkbench } from "../workbench/browser";
import type { TreeView } from "../workbench/tree-view";
import { LAYOUT_MS, resize, shoot } from "./camera";
import type { Shop } from "./shop";

type Scene = (workbench: OpenedWorkbench, shop: Shop) => Promise<void>;

/** The consumer hangs soon after its start, and the verdict takes up to five minutes. */
const STALL_TIMEOUT_MS = 480_000;
/** The time that the charts of the Overview get to fill. */
const CHART_MS = 60_000;
/** The time that a lock's timeline gets to show what followed its finding. */
const AFTER_FINDING_MS = 5_000;

const run = (workbench: OpenedWorkbench, title: string, choice?: string) =>
  workbench.runCommand(`Cluster Observer: ${title}`, choice);

async function hideSidebar(workbench: OpenedWorkbench): Promise<void> {
  if (await workbench.page.locator(".part.sidebar").isVisible())
    await workbench.runCommand("View: Toggle Primary Side Bar Visibility");
}

/** Shows the tree with only this path expanded. */
async function openTree(workbench: OpenedWorkbench, ...path: string[]): Promise<TreeView> {
  const view = await workbench.view("Cluster Observer");
  await view.find(path.slice(0, 1));
  await view.press("Collapse All");
  await view.expand(...path);
  return view;
}

async function openOrders(workbench: OpenedWorkbench): Promise<SearchPanel> {
  const view = await openTree(workbench, "local", "Kafka", "Topics");
  await (await view.row("local", "Kafka", "Topics", "orders")).locator(".monaco-icon-label").click();
  const panel = new SearchPanel(workbench);
  await panel.has("orders", (rows) => rows.length > 5);
  return panel;
}

/** Closes what the scene before has opened. */
export async function clear(workbench: OpenedWorkbench): Promise<void> {
  await resize(workbench, 900);
  await workbench.runCommand("View: Close All Editor Groups");
}

/** Each scene takes the picture of its name. Lag comes late, because a consumer of the shop hangs only after minutes. */
export const SCENES: Readonly<Record<string, Scene>> = {
  async trees(workbench) {
    await resize(workbench, 1_400, 1_400);
    const view = await openTree(workbench, "local", "HDFS", "data");
    await view.expand("local", "Redis", "db0");
    await view.expand("local", "Kafka", "Topics");
    await (await view.row("local", "Kafka", "Topics", "clicks")).locator(".monaco-icon-label").click();
    await new SearchPanel(workbench).has("clicks", (rows) => rows.length > 5);
    await resize(workbench, 830, 1_320);
    await shoot(workbench, "trees", "window");
  },

  async browse(workbench) {
    const view = await openTree(workbench, "local", "Redis", "db0", "shop:");
    await (await view.row("local", "Redis", "db0", "shop:", "events")).locator(".monaco-icon-label").click();
    await new SearchPanel(workbench).has("entries", (rows) => rows.length > 5);
    await resize(workbench, 606, 1_420);
    await shoot(workbench, "browse", "window");
  },

  async data(workbench) {
    const warehouse = ["local", "HDFS", "data", "shop", "warehouse"];
    const view = await openTree(workbench, ...warehouse);
    await view.menu([...warehouse, "orders"], "Open as Table");
    await workbench.panelFrame().locator(".data-cell").first().waitFor();
    await resize(workbench, 502, 1_580);
    await shoot(workbench, "data", "window");
  },

  async count(workbench) {
    const panel = await openOrders(workbench);
    await hideSidebar(workbench);
    await panel.button("Count").click();
    await panel.frame.getByRole("combobox", { name: "Count by" }).fill("value.city");
    await panel.frame.getByRole("combobox", { name: "Sum, min, max and mean of" }).fill("value.total");
    await panel.frame.getByRole("dialog").getByRole("button").click();
    await panel.frame
      .locator(".search-status")
      .getByText(/\d groups/)
      .waitFor();
    await resize(workbench, 480);
    await shoot(workbench, "count", "editor");
  },

  async fields(workbench) {
    const panel = await openOrders(workbench);
    await hideSidebar(workbench);
    await panel.frame.getByRole("tab", { name: "Fields" }).click();
    await panel.frame.getByText(/^Fields of all/).waitFor();
    await resize(workbench, 730, 1_200);
    await shoot(workbench, "fields", "editor");
  },

  async locks(workbench) {
    const panel = new LocksPanel(workbench);
    await hideSidebar(workbench);
    await workbench.runCommand("Redis: Lock Status", "local");
    await panel.open("shop:lock:price-import");
    await resize(workbench, 690, 1_300);
    await shoot(workbench, "locks", "editor");
  },

  async recording(workbench) {
    const panel = new LocksPanel(workbench);
    await hideSidebar(workbench);
    await workbench.runCommand("Redis: Lock Status", "local");
    await panel.press("Record");
    await workbench.dialog("Start Recording");
    await panel.frame.locator(".heading-facts").getByText("expired in use").waitFor();
    await panel.open("shop:lock:stock");
    await sleep(AFTER_FINDING_MS);
    await resize(workbench, 800, 1_300);
    await shoot(workbench, "recording", "editor");
    await panel.press("Stop");
  },

  async search(workbench) {
    const panel = new SearchPanel(workbench);
    await hideSidebar(workbench);
    await run(workbench, "Find Everywhere…", "local");
    await workbench.quickInput.asks("Find Everywhere");
    await workbench.quickInput.answer("O-700042");
    await workbench.quickInput.says("payments");
    await workbench.quickInput.accept();
    await panel.has("the order in Redis", (rows) => rows.some((row) => row.includes("redis › db0")));
    await panel.button("Searched 4 places").waitFor();
    await resize(workbench, 400, 1_400);
    await shoot(workbench, "search", "editor");
  },

  async health(workbench) {
    const panel = new HealthPanel(workbench);
    await hideSidebar(workbench);
    await run(workbench, "Cluster Health", "local");
    await panel.open("HDFS");
    await panel.details.locator(".diagram-node").first().click();
    await resize(workbench, 640);
    await shoot(workbench, "health", "editor");
  },

  async keys(workbench) {
    const view = await openTree(workbench, "local", "Redis");
    await view.menu(["local", "Redis", "db0"], "Analyze Keys…");
    await new SearchPanel(workbench).has("keys", (rows) => rows.some(([name]) => name === "shop:events"));
    await hideSidebar(workbench);
    await resize(workbench, 472);
    await shoot(workbench, "keys", "editor");
  },

  async wizard(workbench) {
    await run(workbench, "Add Connection…");
    await workbench.quickInput.asks();
    await workbench.quickInput.type("rediss://cache.example.com:6380/2");
    await shoot(workbench, "wizard", "input");
    await workbench.quickInput.cancel();
  },

  async edit(workbench) {
    const view = await openTree(workbench, "dev", "Redis", "db0", "shop:");
    await view.menu(["dev", "Redis", "db0", "shop:", "bestsellers"], "Delete…");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await shoot(workbench, "edit", "dialog");
    await workbench.dialog("Cancel");
  },

  async changes(workbench, { servers, workspace }) {
    const { frame } = new SearchPanel(workbench);
    await hideSidebar(workbench);
    await fillCheckout(servers);
    await run(workbench, "Show Changes");
    await frame.getByRole("heading").first().waitFor();
    await run(workbench, "Mark Current State", "dev");
    await frame.getByRole("heading", { name: "Now run your program" }).waitFor();
    await runCheckout(workspace);
    await frame.getByRole("button", { name: "Show Changes", exact: true }).first().click();
    await frame.getByRole("heading", { name: /5 findings/ }).waitFor();
    await frame.getByText("Checking the rules").waitFor({ state: "hidden" });
    await resize(workbench, 730);
    await shoot(workbench, "changes", "editor");
  },

  async lag(workbench) {
    const panel = new LagPanel(workbench);
    await hideSidebar(workbench);
    await workbench.runCommand("Kafka: Consumer Lag", "local");
    await panel
      .row("session-replay")
      .getByText(/^Stalled for/)
      .waitFor({ timeout: STALL_TIMEOUT_MS });
    await panel.open("review-import");
    await resize(workbench, 728, 1_300);
    await shoot(workbench, "lag", "editor");
  },

  async overview(workbench) {
    await hideSidebar(workbench);
    await run(workbench, "Open Overview", "local");
    const frame = workbench.panelFrame();
    const lock = frame.locator(".block-card", { hasText: "shop:lock:price-import" });
    // Only older versions of Redis need consent.
    const consent = frame.getByRole("button", { name: "Check", exact: true });
    await lock.or(consent).first().waitFor();
    if (await consent.isVisible()) await consent.click();
    await lock.waitFor();
    await sleep(CHART_MS);
    // The number of findings varies, so the window ends below the servers wherever they are.
    await resize(workbench, 1_600, 1_140);
    await sleep(LAYOUT_MS);
    const servers = await frame.locator(".tiles").boundingBox();
    if (!servers) throw new Error("The servers are not visible.");
    await resize(workbench, Math.ceil(servers.y + servers.height) + 30, 1_140);
    await shoot(workbench, "overview", "editor");
  },

  /** It comes last, since its groups are no part of the shop. */
  async breakpoint(workbench, { servers: { kafka, redis }, workspace }) {
    const [panel, tools, topic] = [new LagPanel(workbench), new Tools(kafka), "parcels"];
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(topic, [{ key: "P-1", value: "Oslo" }]);
    writeDepot(workspace, { brokers: kafka.brokers, redisPort: redis.port, prefix: "depot-", topic });
    const billing = spawn(process.execPath, [join(workspace, "billing.js")], { stdio: "ignore" });
    try {
      await workbench.runCommand("Kafka: Consumer Lag", "local");
      await panel.frame.locator(".toolbar .filter input").fill("depot-");
      await panel.has("depot-billing", "OK");
      await workbench.runCommand("Debug: Start Debugging");
      await panel.has("depot-labels", "OK");
      await tools.produce(topic, [{ key: TROUBLE, value: "Lima" }]);
      await workbench.editorText("debugger");
      await workbench.runCommand("View: Close Editor");
      await hideSidebar(workbench);
      await panel.has("depot-labels", "Paused · Stopped");
      await panel.open("depot-labels");
      await resize(workbench, 720, 1_300);
      await shoot(workbench, "breakpoint", "editor");
    } finally {
      billing.kill();
      await tools.cleanUp().catch(() => {});
    }
  },
};
