// @needs own:redis @window:standalone

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { redisCli } from "../../dev/servers/redis";
import type { GroupMemory } from "../../src/features/lag/past/memory";
import { replayScenario } from "../core/frameworks/job-queues/replay";
import { fillBullQueue } from "../support/bull-queue";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";
import { LagPanel } from "./lag-panel";
import { SearchPanel } from "./search-panel";

const CHARGE =
  "(function charge({ order }) {\n  throw new Error(order === 5 ? 'no such customer' : 'card declined for order ' + order);\n})\n";

describe("Redis streams, job queues, reports and channels in the workbench", () => {
  let server: OwnServer;
  let workbench: SharedWorkbench;
  let view: TreeView;
  let panel: LagPanel;

  before(async () => {
    server = await ownServer(["--slowlog-log-slower-than", "0"]);
    const client = writer(server);
    const writes = client
      .pipeline()
      .pfadd("visitors", "ada", "bob", "eve")
      .setbit("seen", 7, 1)
      .setbit("seen", 1042, 1);
    for (const key of ["jobs", "capped"]) {
      for (let n = 0; n < 200; n++) writes.xadd(key, `${Date.now() - 3_600_000}-${n}`, "n", n);
      writes.xgroup("CREATE", key, "mailers", "0");
      writes.xreadgroup("GROUP", "mailers", "worker-1", "COUNT", 40, "STREAMS", key, ">");
    }
    await writes.xtrim("capped", "MAXLEN", 0).xgroup("CREATE", "jobs", "audit", "0").exec();
    client.disconnect();
    mkdirSync(join(WORKSPACE, "worker"));
    writeFileSync(join(WORKSPACE, "worker", "charge.js"), CHARGE);
    // The worker has the file at another path, as in a container.
    const charge = runInThisContext(CHARGE, { filename: "/app/charge.js" });
    const failed = Array.from({ length: 12 }, (_, order) => ({ order, card: order % 2 ? "visa" : "<b>amex</b>" }));
    await fillBullQueue(server.port, { db: 1, failed, waiting: 7, charge });
    // The second connection also offers lag. It is refused at once, so that no load is pending when the file ends.
    const connections = [
      { system: "redis", url: server.url },
      { system: "kafka", brokers: ["127.0.0.1:1"] },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "mine", connections }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new LagPanel(workbench);
    view = await workbench.view("Redis", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await server?.stop();
  });

  it("opens Consumer Lag from the connection's menu without a question", async () => {
    await view.menu("mine", "Consumer Lag");
    await panel.has("mailers (capped)", "Data loss");
    await panel.has("audit (jobs)", "Stopped");
    await panel.open("mailers (jobs)");
    await panel.details.getByRole("grid", { name: "Consumers" }).waitFor({ state: "attached" });
    assert.match((await panel.details.textContent()) ?? "", /Undelivered\s*160\s*Pending\s*40/);
    await workbench.picture("streams");
  });

  const INVOICES = "invoices (BullMQ, db1)";
  const tab = (name: RegExp, selected?: boolean) => panel.frame.getByRole("tab", { name, selected });
  const check = (cell: string) => panel.row(cell).getByRole("checkbox").click();

  it("notifies of a watched job queue", async () => {
    await panel.has(INVOICES, "Stopped · 12 failed");
    await panel.open(INVOICES);
    await workbench.picture("jobs-in-lag");
    await panel.details.getByRole("button", { name: "Watch Lag" }).click();
    await workbench.page.locator(".notification-toast", { hasText: /invoices.*no worker/ }).waitFor();
    await workbench.runCommand("Notifications: Clear All Notifications");
    await panel.details.getByRole("button", { name: /^Stop Watching/ }).click();
  });

  it("opens the jobs of a queue, and the line that failed", async () => {
    await panel.press("Show Waiting Jobs");
    await tab(/^Waiting\s*7/, true).waitFor();
    await panel.frame.getByRole("columnheader", { name: "order" }).waitFor();
    await tab(/^Failed\s*12/).click();
    await panel.row("card declined for order 4").getByText("<b>amex</b>").waitFor();
    await panel.row("card declined for order 4").getByText("charge").click();
    const trace = panel.details.locator("pre", { hasText: "Error: card declined for order 4" });
    const link = trace.getByRole("button", { name: "/app/charge.js:2:9" });
    await link.waitFor();
    assert.doesNotMatch((await trace.allInnerTexts()).join(), /node_modules/);
    await workbench.picture("jobs");
    await trace
      .getByRole("button", { name: /library frames/ })
      .first()
      .click();
    await trace.filter({ hasText: "node_modules" }).waitFor();
    await link.click();
    await workbench.editorText("throw new Error");
    await workbench.page.locator(".statusbar").getByText("Ln 2, Col 1").waitFor();
    await workbench.picture("jobs-split");
    await workbench.runCommand("View: Close Editor");
  });

  const publish = (channel: string, message: string) => redisCli(server, ["PUBLISH", channel, message]);
  const subscribers = (wanted: number, ...command: string[]) =>
    eventually(
      `${wanted} subscribers`,
      async () => Number((await redisCli(server, ["PUBSUB", ...command])).trim().split("\n").at(-1)),
      (found) => found === wanted,
    );
  const shows = (text: string) => new SearchPanel(workbench).has(text, (rows) => rows.join().includes(text));

  /** Leaves a paused channel behind the jobs, so that one reload serves both. */
  async function pauseChannel(): Promise<void> {
    await workbench.runCommand("Redis: Listen to Channel…");
    await workbench.quickInput.asks("Listen to Channel as a Subscriber: mine › redis");
    await workbench.quickInput.type("orders.*");
    await workbench.quickInput.says("PSUBSCRIBE · counts as a subscriber");
    await workbench.picture("channel-prompt");
    await workbench.quickInput.accept();
    await subscribers(1, "NUMPAT");
    await new SearchPanel(workbench).button("Pause").click();
    await subscribers(0, "NUMPAT");
    await workbench.page.getByRole("tab", { name: /^Jobs/ }).click();
    await tab(/^Failed\s*12/, true).waitFor();
  }

  it("keeps the queue, its tab, the open job and the age of a wait after a reload", async () => {
    await pauseChannel();
    const before = await workbench.waitForHistory<GroupMemory>("lag", ({ waits }) => waits.length > 0);
    await workbench.reload();
    const reloadedAt = Date.now();
    await tab(/^Failed\s*12/, true).waitFor();
    await panel.details.locator("pre", { hasText: "card declined for order 4" }).waitFor();
    await assertAccessible(panel.frame);
    const after = await workbench.waitForHistory<GroupMemory>(
      "lag",
      ({ id, takenAt }) => id === before?.id && takenAt > reloadedAt,
    );
    assert.equal(after?.waits[0]?.since, before?.waits[0]?.since);
    assert.deepEqual(after?.timeline.points[0], before?.timeline.points[0]);
  });

  it("has kept a typed pattern of channels paused over that reload, then hears it, and shows the gap of a pause", async () => {
    const search = new SearchPanel(workbench);
    await workbench.page.getByRole("tab", { name: /^Channel/ }).click();
    await search.button("Resume").waitFor();
    await search.frame.getByText("Paused").first().waitFor();
    await subscribers(0, "NUMPAT");
    for (const [index, channel] of ["orders.eu", "orders.us"].entries()) {
      if (index) {
        await search.button("Pause").click();
        await subscribers(0, "NUMPAT");
      }
      await search.button("Resume").click();
      await subscribers(1, "NUMPAT");
      await publish(channel, '{"id":9007199254740993}');
      await shows(channel);
    }
    await search.frame.getByText(/Messages between .* may be missing/).waitFor();
    await workbench.picture("channel-gap");
    await workbench.runCommand("View: Close Editor");
  });

  it("retries the checked jobs after editing was allowed, and removes the matching ones and then all", async () => {
    const ask = async (...command: string[]) => (await redisCli(server, ["-n", "1", ...command])).trim();
    const cause = panel.frame.getByRole("button", { name: "11 card declined for order …" });
    await cause.click();
    await panel.frame.getByRole("button", { name: "Retry 11 Matching…" }).waitFor();
    await workbench.picture("jobs-cause");
    await cause.click();
    await check("card declined for order 2");
    await check("card declined for order 7");
    await workbench.picture("jobs-checked");
    await panel.press("Retry 2 Jobs…");
    await workbench.dialog("Allow Editing");
    assert.match(
      await workbench.dialog("Retry"),
      /Retry 2 jobs\?\s*This cannot be undone.*\s*They return to the queue “invoices”\.\s*The last error/,
    );
    await workbench.notification("2 jobs were queued again.");
    assert.equal(await ask("LRANGE", "bull:invoices:wait", "0", "1"), "8\n3");
    await tab(/^Waiting\s*9/).waitFor();
    await workbench.runCommand("Notifications: Clear All Notifications");
    const filter = panel.frame.getByRole("textbox", { name: "Filter jobs" });
    await filter.fill("declined for order 1");
    await panel.frame.getByRole("button", { name: "Retry 3 Matching…" }).waitFor();
    await workbench.picture("jobs-matching");
    await panel.press("Remove 3 Matching…");
    assert.match(await workbench.dialog("Remove"), /Remove 3 jobs from the queue “invoices”\?/);
    await tab(/^Failed\s*7/).waitFor();
    assert.equal(await ask("EXISTS", "bull:invoices:2", "bull:invoices:11", "bull:invoices:12"), "0");
    await workbench.runCommand("Notifications: Clear All Notifications");
    await filter.fill("");
    await panel.press("Remove All (7)…");
    assert.match(await workbench.dialog("Remove"), /Remove 7 jobs from the queue “invoices”\?/);
    await panel.frame.getByText("The queue holds no failed jobs.").waitFor();
    assert.equal(await ask("ZCARD", "bull:invoices:failed"), "0");
    await workbench.runCommand("Notifications: Clear All Notifications");
  });

  it("claims the checked pending entries, and acknowledges all of one consumer", async () => {
    await panel.press("Show in Consumer Lag");
    await panel.open("mailers (jobs)");
    await panel.details.getByRole("button", { name: /^Pending\s*40/ }).click();
    await tab(/^All Pending\s*40/, true).waitFor();
    const filter = panel.frame.getByRole("textbox", { name: "Filter pending entries" });
    await filter.fill("worker-1");
    await panel.frame.getByRole("button", { name: "Claim 40 Matching…" }).waitFor();
    await panel.press("Acknowledge 40 Matching…");
    assert.match(await workbench.dialog("Cancel"), /Acknowledge 40 entries\?/);
    await filter.fill("");
    await check("3");
    await check("12");
    await panel.row("12").getByText("worker-1").click();
    await panel.details.getByRole("button", { name: "Open Document" }).waitFor();
    await workbench.picture("streams-pending");
    await panel.press("Claim 2 Entries…");
    await workbench.quickInput.answer("worker-2");
    assert.match(await workbench.dialog("Claim"), /Give 2 entries to worker-2\?\s*worker-2 is not notified/);
    await tab(/^worker-2\s*2/).click();
    await panel.shows("the claimed entries", (rows) => /^\d+-3,\d+-12$/.test(rows.map(({ group: id }) => id).join()));
    await assertAccessible(panel.frame);
    await panel.press("Acknowledge All (2)…");
    await workbench.dialog("Acknowledge");
    await panel.frame.getByText("No entry is pending here.").waitFor();
    assert.match(await redisCli(server, ["XPENDING", "jobs", "mailers"]), /^38\n/);
    await workbench.runCommand("Notifications: Clear All Notifications");
    await panel.press("Show in Consumer Lag");
  });

  it("lists blocked and overdue jobs, and names a library that it does not read", async () => {
    const client = writer(server, 2);
    try {
      await replayScenario(server.port, "bullmq", "doomed", 2);
      await replayScenario(server.port, "dramatiq", "overdue", 2);
      await client.lpush("huey.redis.shop", "job");
      await panel.has("invoices (Dramatiq, db2)", "Stopped");
      await panel.frame
        .getByText(/Huey in database 2/)
        .first()
        .waitFor();
      await workbench.runCommand("Redis: Jobs");
      await tab(/^Failed/, true).waitFor();
      await panel.press("Switch Queue…");
      await workbench.quickInput.pick("reports (BullMQ, db2)");
      await tab(/^Blocked\s*1/, true).waitFor();
      await panel.row("It waits for a job that has failed.").waitFor();
      await panel.press("Switch Queue…");
      await workbench.quickInput.pick("invoices (Dramatiq, db2)");
      await panel.row("It is due, but was not moved to the queue.").first().waitFor();
      await workbench.picture("jobs-overdue");
    } finally {
      await client.flushdb().finally(() => client.disconnect());
    }
  });

  it("offers it on streams only, and shows their groups", async () => {
    await view.expand("mine", "db0");
    assert.ok(!(await view.entries("mine", "db0", "visitors")).includes("Consumer Lag"));
    await view.menu(["mine", "db0", "capped"], "Consumer Lag");
    await panel.shows("one stream", (rows) => rows.map(({ group }) => group).join() === "mailers (capped)");
    await panel.open("mailers (capped)");
    await workbench.picture("streams");
  });

  it("opens Info with a summary, the slow log, and a HyperLogLog as its estimate", async () => {
    const openJson = async (name: string) => {
      await workbench.runCommand(`Redis: Show ${name}`);
      await workbench.panelFrame().getByRole("tab", { name, selected: true }).waitFor();
      await workbench.panelFrame().getByRole("button", { name: "Open as JSON" }).click();
    };
    await openJson("Info");
    await workbench.page.locator(".codelens-decoration:visible", { hasText: /Memory.*clients?.*evicted/ }).waitFor();
    await workbench.picture("info");
    await openJson("Slow Log");
    await workbench.editorText("microseconds");
    await workbench.picture("slow-log");
    await (await view.row("mine", "db0", "visitors")).click();
    await workbench.editorText('"estimatedCount": 3');
    await workbench.picture("hyperloglog");
  });

  it("decodes a bitmap as its set bits", async () => {
    await view.menu(["mine", "db0", "seen"], "Decode As…");
    await workbench.quickInput.pick("Bits (Redis bitmap)", "bit");
    assert.match(await workbench.editorText("setBits"), /"setBits": 2,[\s\S]*"offsets": \[7, 1042\]/);
    await workbench.picture("bits");
  });

  it("profiles commands after a confirmation, sums them up, and opens a key", async () => {
    const search = new SearchPanel(workbench);
    const application = writer(server);
    const monitors = (wanted: number) =>
      eventually(
        `${wanted} monitors`,
        () => redisCli(server, ["CLIENT", "LIST"]),
        (clients) => (clients.match(/ flags=O/g) ?? []).length === wanted,
      );
    try {
      await workbench.runCommand("Redis: Open Profiler");
      assert.match(await workbench.dialog("Start Profiler"), /two thirds/);
      await search.frame.getByText("MONITOR slows the server").waitFor();
      await workbench.page.getByRole("tab", { name: /^Profiler/ }).waitFor();
      await monitors(1);
      await Promise.all(Array.from({ length: 500 }, (_, id) => application.get(`user:${id}`)));
      await application.keys("*");
      await application.set("user:7", '{"name":"Ada"}', "EX", 600);
      await search.has("the commands", (rows) => /SET,user:7,\{"name":"Ada"\} EX 600.*KEYS/.test(rows.join()));
      await search.frame.locator("main .list table tbody tr", { hasText: "Ada" }).locator("td").first().click();
      await search.frame.locator("section.details").getByText('"name":', { exact: true }).waitFor();
      await workbench.picture("profiler");
      await search.button("Summary").click();
      await search.frame.locator("tbody tr", { hasText: /GET.*user:\*.*500/ }).waitFor();
      await search.frame.getByText("KEYS blocks the server").waitFor();
      await workbench.picture("profiler-summary");
      await search.button("Summary").click();
      await search.frame
        .locator(".cell-link", { hasText: /^user:7$/ })
        .first()
        .click();
      await workbench.editorText('"Ada"');
      await workbench.runCommand("View: Close All Editors");
      await monitors(0);
    } finally {
      await application.del("user:7");
      application.disconnect();
    }
  });

  describe("a channel", () => {
    it("is listed without a subscription, and heard from its row, also while the panel is hidden", async () => {
      const search = new SearchPanel(workbench);
      const application = writer(server);
      try {
        await application.subscribe("news");
        await view.collapse("mine", "db0");
        await view.expand("mine", "Channels");
        assert.match((await view.find(["mine", "Channels", "news"])).description ?? "", /1 subscriber/);
        await subscribers(1, "NUMSUB", "news");
        await view.action(["mine", "Channels", "news"], "Listen to Channel as a Subscriber…");
        await subscribers(2, "NUMSUB", "news");
        await workbench.page.getByRole("tab", { name: /^Channel: news/ }).waitFor();
        await search.frame.getByText("Waiting for messages…").waitFor();
        await view.menu(["mine", "Channels", "news"], "Publish to Channel…");
        await workbench.quickInput.pickAndAnswer("Enter Text…", '{"title":"first"}');
        await workbench.dialog("Publish");
        await shows("first");
        await view.action("mine", "Show Server Metrics (Stats)");
        await workbench.page.locator(".tab.active", { hasText: "Server:" }).waitFor();
        await publish("news", "while hidden");
        await workbench.page.locator(".tab", { hasText: "news" }).click();
        await shows("while hidden");
        await search.frame.locator("main .list table tbody tr", { hasText: "first" }).locator("td").first().click();
        await search.frame.locator("section.details").getByText('"title":', { exact: true }).waitFor();
        await workbench.picture("channel");
        await search.frame.locator("section.details").getByRole("button", { name: "Publish to Channel…" }).click();
        await workbench.quickInput.pickAndAnswer("Enter Text…", "a reply");
        await workbench.dialog("Publish");
        await shows("a reply");
        await workbench.runCommand("Notifications: Clear All Notifications");
        await search.frame.locator("section.details").getByRole("button", { name: "Open Document" }).click();
        await workbench.editorText('"first"');
        await workbench.runCommand("View: Close All Editors");
        await subscribers(1, "NUMSUB", "news");
      } finally {
        application.disconnect();
      }
    });
  });
});
