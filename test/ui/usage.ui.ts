// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const DB = 6;

describe("the Keys panel", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await client.flushdb();
    const writes = client.pipeline();
    for (let n = 0; n < 5_000; n++) writes.set(`session:${n}`, "x".repeat(n % 100), "EX", 600 + n);
    for (let n = 0; n < 300; n++) writes.hset(`user:${n}`, { name: "Ada", note: "y".repeat(n) });
    await writes.set("report", "z".repeat(200_000)).exec();
    const connection = { system: "redis", url: `redis://127.0.0.1:${redis.port}/${DB}` };
    const settings = {
      "clusterObserver.profiles": [{ name: "mine", access: "edit", connections: [connection] }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  it("measures the example shop", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.expand("mine");
    await view.menu(["mine", "db0"], "Analyze Keys…");
    await panel.has("the latest orders", (rows) => rows.some(([name]) => name === "shop:events"));
    await workbench.picture("keys-shop");
    await workbench.runCommand("View: Close Editor");
  });

  it("names the database that the analysis of a connection covers", async () => {
    await workbench.runCommand("Redis: Analyze Keys and Memory…");
    await workbench.page.getByRole("tab", { name: `Keys: db${DB}` }).waitFor();
    await workbench.runCommand("View: Close Editor");
  });

  it("lists the biggest keys first, of all that there are", async () => {
    const view = await workbench.view("Redis", { alone: true });
    await view.menu(["mine", `db${DB}`], "Analyze Keys…");
    await panel.has("the biggest key", ([first]) => first?.[0] === "report");
    await panel.frame.locator(".heading-facts").getByText("5,301 keys", { exact: true }).waitFor();
    await panel.frame.getByText("Showing 2,000 of 5,301").waitFor();
    await workbench.picture("keys");
  });

  it("finds any of them by its name, also one that was not shown", async () => {
    await panel.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("session:100");
    await panel.has("the session", (rows) => rows.some(([name]) => name === "session:100"));
    await panel.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("");
  });

  it("leads from the keys that never expire to their list", async () => {
    await panel.frame.getByRole("tab", { name: "Expiry" }).click();
    await panel.has("the buckets by time", (rows) => rows[0]?.[0] === "within 1 min" && rows[5]?.[0] === "never");
    await panel.frame.locator("main tbody tr").last().locator("td:not(.check-cell)").first().click();
    await workbench.picture("keys-expiry");
    await panel.frame.locator("section.details").getByRole("button", { name: "Show Keys" }).click();
    await panel.frame.locator(`.list table[aria-rowcount="${301 + 1}"]`).waitFor();
    await workbench.picture("keys-never");
    await assertAccessible(panel.frame);
  });

  it("sums them up by pattern, and leads to the keys of one", async () => {
    await panel.frame.getByRole("tab", { name: "Patterns" }).click();
    await panel.has(
      "three patterns",
      (rows) =>
        rows
          .map(([name]) => name)
          .sort()
          .join() === "report,session:*,user:*",
    );
    await workbench.picture("keys-patterns");
    await panel.frame
      .locator("main tbody tr")
      .filter({ hasText: "user:*" })
      .locator("td:not(.check-cell)")
      .first()
      .click();
    await panel.button("Show Keys").click();
    await panel.has("users", (rows) => rows.length > 5 && rows.every(([name]) => name?.startsWith("user:")));
  });

  it("deletes a key of a profile that allows it, after a question", async () => {
    await panel.frame.locator("main tbody tr").first().locator("[data-cell]").first().click();
    const name = (await panel.rows())[0]?.[0] ?? "";
    await panel.button("Other Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Delete…" }).click();
    assert.match(await workbench.dialog("Delete"), new RegExp(name));
    await eventually(
      "the key to be gone",
      () => client.exists(name),
      (exists) => exists === 0,
    );
  });

  it("leads to the keys of a pattern that never expire, and changes the checked ones and then all", async () => {
    await panel.frame.getByRole("tab", { name: "Patterns" }).click();
    await panel.frame.getByText("never for 299").click();
    await workbench.page.locator(".tab.active", { hasText: "user:" }).waitFor();
    await panel.button("Delete 299 Keys…").waitFor();
    const boxes = panel.frame.locator("main .list tbody").getByRole("checkbox");
    await boxes.first().click();
    await boxes.nth(2).click({ modifiers: ["Shift"] });
    await workbench.picture("keys-checked");
    await assertAccessible(panel.frame);
    await panel.button("Set Time to Live of 3 Keys…").click();
    await workbench.quickInput.answer("1h");
    await workbench.dialog("Set Time to Live");
    await panel.button("Delete 296 Keys…").click();
    assert.match(await workbench.dialog("Delete"), /Delete 296 keys from db\d+\?/);
    await panel.frame.getByText("No key matches.").waitFor();
    assert.equal((await client.keys("user:*")).length, 3);
  });

  it("leaves a checked key alone that no longer passes the filter, and measures again", async () => {
    await client.pipeline().flushdb().mset("a", 1, "b", 2).setex("c", 3_600, 3).exec();
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Redis: Analyze Keys and Memory…");
    await panel.frame.locator("td", { hasText: "never" }).first().click({ button: "right" });
    await panel.frame.getByRole("menuitem", { name: "Filter by This Value" }).click();
    await panel.has("the lasting keys", (rows) => rows.length === 2);
    await panel.frame.getByRole("checkbox", { name: "Select All Listed Rows" }).click();
    await client.expire("b", 3_600);
    await panel.button("Delete 2 Keys…").click();
    await workbench.dialog("Delete");
    await panel.frame.getByText("Nothing matches the filter.").waitFor();
    assert.deepEqual((await client.keys("*")).sort(), ["b", "c"]);
  });
});
