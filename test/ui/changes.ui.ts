// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { runInvoiceJobs } from "../../dev/shop/invoice-jobs";
import { eventually } from "../support/eventually";
import { evictByUse } from "../systems/redis/evict-by-use";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { ChangesPanel } from "./changes-panel";

const DB = 6;
const HOUR = 3_600;
const DIFFERENCES = [
  `cart:* field “total” redis/${DB} | a positive number | text`,
  `order:* deleted redis/${DB} | 1 | 0`,
  `cart:* written redis/${DB} | 3 | 2`,
];

describe("the Changes panel", () => {
  let redis: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;
  let panel: ChangesPanel;

  /** Finds a row by the whole name with which its tooltip begins. */
  const row = (name: string) =>
    panel.frame
      .locator(".list tbody")
      .getByTitle(new RegExp(`^${name}(\\s|$)`))
      .first();
  const names = (...expected: string[]) =>
    panel.has(expected.join(), (rows) => rows.map(([name]) => name).join() === expected.join());

  before(async () => {
    redis = await ownServer();
    client = writer(redis, DB);
    await evictByUse(client);
    await client.set("cart:1", '{"status":"NEW","items":["tea"]}', "EX", HOUR);
    await client.set("cart:2", '{"status":"NEW","items":[]}', "EX", HOUR);
    await client.set("session:1", "ada", "EX", HOUR);
    await client.hset("stats:today", { orders: 12, declined: 0 });
    const connection = { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` };
    const settings = { "clusterObserver.profiles": [{ name: "mine", connections: [connection] }] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new ChangesPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await redis?.stop();
  });

  it("offers Mark Current State without a mark, beside the editor", async () => {
    await workbench.runCommand("File: New Untitled Text File");
    await workbench.page.getByRole("tab", { name: /^Untitled-1/ }).waitFor();
    await workbench.runCommand("Cluster Observer: Show Changes");
    await panel.heading("See what your program changes");
    await panel.button("Mark Current State").waitFor();
    assert.equal(await workbench.page.locator(".editor-group-container").count(), 2);
    await workbench.picture("changes-none");
  });

  it("asks before it reads values, and says how to change a refusal", async () => {
    await workbench.runCommand("View: Close Editor");
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", `db${DB}`], "Mark Current State");
    assert.match(await workbench.dialog("Names Only"), /Read the values in mine › redis to show how they change\?/);
    await panel.fact("Partly marked");
    await workbench.dismiss("run “Mark and Ask About Values”");
    await workbench.runCommand("Cluster Observer: Mark and Ask About Values");
    await workbench.dialog("Read Values");
    await panel.frame.locator(".heading-facts", { hasText: "Partly marked" }).waitFor({ state: "hidden" });
    await panel.heading("Now run your program");
    await panel.button("Show Changes").click();
    await panel.fact("No changes");
    await workbench.picture("changes-calm");
  });

  it("shows findings, totals and what differs", async () => {
    const writes = client.pipeline();
    for (let id = 0; id < 301; id++)
      writes.set(`order:${id}`, JSON.stringify({ id, status: "PAID", total: id === 77 ? null : 25 }), "EX", HOUR);
    writes.set("cart:1", '{"status":"PAID","items":["tea","milk"]}', "KEEPTTL").del("cart:2");
    await writes.set("session:1", "ada").hincrby("stats:today", "orders", 301).exec();
    await assert.rejects(client.lpush("session:1", "x"), /WRONGTYPE/);
    await panel.button("Refresh Now").click();
    await panel.fact("305 changes");
    await panel.heading("1 finding");
    await panel.frame.getByText("1 LPUSH command failed (WRONGTYPE)").waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("changes-summary");
    await panel.openTab("All Changes");
    await panel.frame.getByText("status: NEW → PAID, + items: milk").waitFor();
    await panel.frame.getByText('orders: "12" → "313"').waitFor();
    await assertAccessible(panel.frame);
    await workbench.picture("changes");
  });

  it("narrows to a finding, to a group and to a value", async () => {
    await panel.openTab("Summary");
    await panel.button("Show").press("Enter");
    await names("session:~1", "1");
    await panel.openTab("Summary");
    await panel.button("cart:").click();
    await names("cart:~1 −1", "1", "2");
    await panel.button("Show All").click();
    await row("298 more…").click();
    await row("order:9").waitFor();
    await row("order:").click();
    await panel.frame.getByText("25 ×300, null").waitFor();
    await workbench.picture("changes-group");
    await panel.button("Show All").click();
    // “Show All” also clears the filter, once the extension has responded.
    await row("session:").waitFor();
    await panel.frame.getByRole("textbox", { name: "Filter names and values" }).fill("total: null");
    await names("order:+1", "77");
    await panel.button("Clear Filter").click();
  });

  it("opens before and after in the diff editor, and searches the workspace", async () => {
    await row("cart:1").click();
    await panel.frame.getByRole("grid", { name: "Difference" }).getByText("milk").waitFor();
    await panel.frame.locator("section.details").getByRole("button", { name: "Compare Before and After" }).click();
    await workbench.page.locator(".monaco-diff-editor .view-line", { hasText: "PAID" }).first().waitFor();
    await workbench.page.getByRole("tab", { name: /cart:1 \(Before ↔ After\)/ }).waitFor();
    await workbench.picture("changes-diff");
    await row("stats:today").click();
    await panel.frame.getByRole("grid", { name: "Difference" }).getByText("313").waitFor();
    await workbench.page.keyboard.press("Enter");
    await workbench.page.getByRole("tab", { name: /stats:today \(Before ↔ After\)/ }).waitFor();
    // The next step needs the panel, which this document must not cover.
    await row("cart:1").click();
    await panel.frame.getByRole("grid", { name: "Difference" }).getByText("milk").waitFor();
    await panel.pickFromMenu("Open Document", panel.frame.locator("section.details"));
    await workbench.page.locator('.tab.active[data-resource-name="cart:1"]').waitFor();
    await panel.openTab("Summary");
    await panel.pickFromMenu("Find in Workspace", panel.card("session:"));
    const query = workbench.page.locator(".search-view .search-widget textarea").first();
    await eventually(
      "the search text",
      () => query.inputValue(),
      (value) => value === "session:",
    );
  });

  it("ignores a finding with a reason, and counts it", async () => {
    await panel.pickFromMenu("Ignore…", panel.card("session:"));
    await workbench.quickInput.asks("Ignore Findings of no-expiry");
    assert.equal(await workbench.quickInput.text(), "session:*");
    await workbench.quickInput.accept();
    await workbench.quickInput.says("Why is this intended?");
    await workbench.quickInput.answer("Sessions end at logout.");
    await panel.frame.getByText("Your settings ignore 1 finding.").waitFor();
    await workbench.picture("changes-ignored");
  });

  it("marks again without asking, and forgets the mark on request", async () => {
    await panel.button("Mark Again").click();
    await panel.heading("Now run your program");
    await workbench.runCommand("Cluster Observer: Clear Mark");
    await panel.heading("See what your program changes");
  });

  it("folds the keys of a job queue into one line, above its failed job", async () => {
    await panel.button("Mark Current State").click();
    await panel.heading("Now run your program");
    await runInvoiceJobs(redis, DB);
    await client.hincrby("stats:today", "declined", 1);
    await panel.button("Show Changes").click();
    await panel.frame.getByText(/Task: charge\. Error: card declined/).waitFor();
    await panel.openTab("All Changes");
    await panel.frame.getByText("6 finished, 1 failed · BullMQ").waitFor();
    await row("bull:invoices:4").waitFor();
    assert.equal(await row("bull:invoices:meta").count(), 0);
    await workbench.picture("changes-jobs");
    await panel.frame.getByText(/^\d+ more…$/).click();
    await row("bull:invoices:meta").waitFor();
  });

  it("says how a run differs from the previous one, and shows the rows of a difference", async () => {
    const run = async (carts: number, total: unknown, deleted: string) => {
      await panel.button("Mark Again").click();
      await panel.heading("Now run your program");
      for (let id = 0; id < carts; id++) await client.set(`cart:${id}`, JSON.stringify({ total }), "EX", HOUR);
      await client.multi().hincrby("stats:today", "orders", 1).del(deleted).exec();
      await panel.button("Show Changes").click();
      await panel.button("Save as Baseline").waitFor();
    };
    await run(3, 5, "order:1");
    await run(2, "5", "nothing");
    await panel.heading("3 differences from the last run");
    await panel.hasDifferences(...DIFFERENCES);
    await assertAccessible(panel.frame);
    await workbench.picture("changes-differences");
    await panel.button("cart:* written").click();
    await names("cart:~2", "0", "1");
  });

  it("saves a baseline, which the editor completes and checks", async () => {
    await panel.openTab("Summary");
    await panel.button("Save as Baseline").click();
    await workbench.quickInput.asks("Save as Baseline");
    await workbench.quickInput.accept();
    await workbench.editorText("total: text");
    assert.match(
      readFileSync(join(WORKSPACE, "run.baseline.yaml"), "utf8"),
      /cart:\*:\n +type: string\n +written: 2\n/,
    );
    const { keyboard } = workbench.page;
    await keyboard.press("Control+End");
    await keyboard.type("ig");
    await keyboard.press("Control+Space");
    await workbench.page.locator(".suggest-widget").getByText("ignore", { exact: true }).waitFor();
    await keyboard.press("Enter");
    await keyboard.type("7");
    await workbench.editorText("ignore: 7");
    await workbench.page.locator(".squiggly-error").waitFor();
    // The first problem may still be that of the unfinished word.
    const problem = workbench.page.locator(".marker-widget").getByText("This must be a list of patterns.");
    const showProblem = async () => {
      await keyboard.press("Escape");
      await keyboard.press("F8");
    };
    await repeatUntil("showing the problem", showProblem, () => problem.isVisible());
    await workbench.picture("changes-baseline");
    await workbench.runCommand("View: Revert and Close Editor");
  });

  it("excludes with one click what another program keeps writing", async () => {
    let sent = 0;
    const other = setInterval(() => void client.set(`ratelimit:${sent++}`, 1, "EX", HOUR), 200);
    try {
      await eventually("the other program writes", () => sent > 1);
      await panel.button("Refresh Now").click();
      await panel.heading("4 differences from the last run");
      await panel.frame.getByText("ratelimit:* kept changing after this comparison.").waitFor();
      await workbench.picture("changes-busy");
      await panel.button("Exclude It").click();
      await panel.hasDifferences(...DIFFERENCES);
      await panel.fact(/\d+ excluded/);
      await panel.frame.getByText(`Excluded: redis/${DB}/ratelimit:*.`).waitFor();
    } finally {
      clearInterval(other);
    }
  });

  it("leaves that out of a baseline, and includes it again", async () => {
    await panel.button("Save as Baseline").click();
    await workbench.quickInput.asks("Save as Baseline");
    await workbench.quickInput.saveAs(join(WORKSPACE, "quiet.baseline.yaml"));
    await workbench.editorText(`- redis/${DB}/ratelimit:*/`);
    await panel.button("Include Again…").click();
    await workbench.quickInput.pick(`mine/redis/${DB}/ratelimit:/`);
    await panel.heading("4 differences from the last run");
  });
});
