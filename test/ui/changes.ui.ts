// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { runInvoiceJobs } from "../../dev/shop/invoice-jobs";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const DB = 6;
const HOUR = 3_600;

describe("the Changes panel", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  const heading = (name: string | RegExp) => panel.frame.getByRole("heading", { name, level: 1 }).waitFor();
  /** Finds a row by the whole name with which its tooltip begins. */
  const row = (name: string) =>
    panel.frame
      .locator(".list tbody")
      .getByTitle(new RegExp(`^${name}(\\s|$)`))
      .first();
  const names = (...expected: string[]) =>
    panel.has(expected.join(), (rows) => rows.map(([name]) => name).join() === expected.join());

  before(async () => {
    await client.flushdb();
    await client.set("cart:1", '{"status":"NEW","items":["tea"]}', "EX", HOUR);
    await client.set("cart:2", '{"status":"NEW","items":[]}', "EX", HOUR);
    await client.set("session:1", "ada", "EX", HOUR);
    await client.hset("stats:today", { orders: 12, declined: 0 });
    const connection = { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` };
    const settings = { "clusterObserver.profiles": [{ name: "mine", connections: [connection] }] };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  it("offers Mark Now without a mark, beside the editor", async () => {
    await workbench.runCommand("File: New Untitled Text File");
    await workbench.page.getByRole("tab", { name: /^Untitled-1/ }).waitFor();
    await workbench.runCommand("Cluster Observer: Show Changes");
    await heading("There is no mark");
    await panel.button("Mark Now").waitFor();
    assert.equal(await workbench.page.locator(".editor-group-container").count(), 2);
    await workbench.picture("changes-none");
  });

  it("asks before it reads values, and says how to change a refusal", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", `db${DB}`], "Mark Now");
    assert.match(await workbench.dialog("Names Only"), /Compare the values of mine › redis too\?/);
    await heading("Partly marked");
    await workbench.dismiss("run “Mark and Ask About Values”");
    await workbench.runCommand("Cluster Observer: Mark and Ask About Values");
    await workbench.dialog("Read Values");
    await heading(/^Marked$/);
    await panel.button("Show Changes").click();
    await heading(/^No changes$/);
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
    await heading("305 changes · 1 finding");
    await panel.frame.getByText("1 LPUSH command failed (WRONGTYPE)").waitFor();
    await panel.frame.getByText("status: NEW → PAID, + items: milk").waitFor();
    await panel.frame.getByText('orders: "12" → "313"').waitFor();
    await workbench.picture("changes");
  });

  it("narrows to a finding, to a group and to a value", async () => {
    await panel.frame.getByRole("list", { name: "Findings" }).getByRole("button").first().click();
    await names("session:~1", "1");
    await panel.button("cart: ~1 −1").click();
    await names("cart:~1 −1", "1", "2");
    await panel.button("cart: ~1 −1").click();
    await row("298 more…").click();
    await row("order:9").waitFor();
    await row("order:").click();
    await panel.frame.getByText("25 ×300, null").waitFor();
    await workbench.picture("changes-group");
    await panel.button("order: +301").click();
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
    await panel.frame.locator("section.details").getByRole("button", { name: "Open Document" }).click();
    await workbench.page.locator('.tab.active[data-resource-name="cart:1"]').waitFor();
    await panel.frame
      .getByRole("list", { name: "Findings" })
      .getByRole("button", { name: "Find in Workspace" })
      .click();
    const query = workbench.page.locator(".search-view .search-widget textarea").first();
    await eventually(
      "the search text",
      () => query.inputValue(),
      (value) => value === "session:",
    );
  });

  it("ignores a finding with a reason, and counts it", async () => {
    await panel.button("Ignore…").click();
    await workbench.quickInput.asks("Ignore Findings of no-expiry");
    assert.equal(await workbench.quickInput.text(), "session:*");
    await workbench.quickInput.accept();
    await workbench.quickInput.says("Why is this intended?");
    await workbench.quickInput.answer("Sessions end at logout.");
    await heading("305 changes · 1 ignored");
    await workbench.picture("changes-ignored");
  });

  it("marks again without asking, and forgets the mark on request", async () => {
    await panel.button("Mark Again").click();
    await heading(/^Marked$/);
    await workbench.runCommand("Cluster Observer: Clear Mark");
    await heading("There is no mark");
  });

  it("sets allowTrace in the connection for “Always”, and then asks no more", async () => {
    await workbench.runCommand("Cluster Observer: Mark and Ask About Values");
    await workbench.dialog("Always for This Connection");
    await heading(/^Marked$/);
    await workbench.runCommand("Cluster Observer: Clear Mark");
    await heading("There is no mark");
    await workbench.runCommand("Cluster Observer: Mark and Ask About Values");
    await heading(/^Marked$/);
  });

  it("folds the keys of a job queue into one line, above its failed job", async () => {
    await runInvoiceJobs(redis, DB);
    await client.hincrby("stats:today", "declined", 1);
    await panel.button("Show Changes").click();
    await panel.frame.getByText("6 finished, 1 failed · BullMQ").waitFor();
    await panel.frame.getByText(/Task: charge\. Error: card declined/).waitFor();
    await row("bull:invoices:4").waitFor();
    assert.equal(await row("bull:invoices:meta").count(), 0);
    await workbench.picture("changes-jobs");
    await panel.frame.getByText(/^\d+ more…$/).click();
    await row("bull:invoices:meta").waitFor();
  });

  it("says how a run differs from the previous one, and shows the rows of a difference", async () => {
    const run = async (carts: number, total: unknown, deleted: string) => {
      await panel.button("Mark Again").click();
      await heading(/^Marked$/);
      for (let id = 0; id < carts; id++) await client.set(`cart:${id}`, JSON.stringify({ total }), "EX", HOUR);
      await client.multi().hincrby("stats:today", "orders", 1).del(deleted).exec();
      await panel.button("Show Changes").click();
      await panel.button("Save as Baseline").waitFor();
    };
    await run(3, 5, "order:1");
    await run(2, "5", "nothing");
    assert.deepEqual(await panel.frame.locator(".differences li").allInnerTexts(), [
      `redis/${DB}/cart:* 3 written before, 2 now · total is now text instead of a positive number`,
      `redis/${DB}/order:* 1 deleted before, none now`,
    ]);
    await workbench.picture("changes-differences");
    await panel.frame.locator(".differences li button").click();
    await names("cart:~2", "0", "1");
  });

  it("saves a baseline, which the editor completes and checks", async () => {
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
});
