// @needs own:redis kafka hdfs

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { Kafka, logLevel } from "kafkajs";
import { fillCheckout } from "../../dev/demo/checkout-data";
import { CHECKOUT_PLACES, runCheckout, writeCheckout } from "../../dev/demo/checkout-workspace";
import { localProfile } from "../../dev/demo/local-profile";
import { LIBS } from "../../dev/servers/folders";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { freePort } from "../../dev/servers/process";
import { startRedis, stopRedis } from "../../dev/servers/redis";
import { type Servers, servers } from "../../dev/servers/shared";
import { HdfsWriter } from "../../dev/shop/logs";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { assertAccessible } from "../workbench/accessibility";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { ChangesPanel } from "./changes-panel";
import { LagPanel } from "./lag-panel";

/** The shared windows have no debugger and no Markdown preview. */
describe("F5 with the example service", () => {
  const { kafka, hdfs } = servers();
  const files = new HdfsWriter(hdfs);
  let shop: Servers;
  let folder: string;
  let service: string;
  let dir: string;
  let workbench: OpenedWorkbench;
  let panel: ChangesPanel;

  const finding = (hasText: RegExp) => panel.card(hasText).waitFor();
  const isChecked = () => panel.button("Stop").waitFor({ state: "hidden" });
  const readSetting = (name: string): unknown =>
    JSON.parse(readFileSync(join(folder, ".vscode", "settings.json"), "utf8"))[`clusterObserver.changes.${name}`];

  /** Unlike the mark of F5, this one has no time limit, so it is complete on a busy machine too. */
  async function markAndRun(button: string, { isInMenu = false } = {}): Promise<void> {
    await (isInMenu ? panel.pickFromMenu(button) : panel.button(button).click());
    await panel.heading("Now run your program");
    await runCheckout(folder);
    await panel.button("Show Changes").click();
    await panel.heading(/\d findings/);
    await isChecked();
  }

  async function restore(): Promise<void> {
    await workbench.runCommand("Notifications: Clear All Notifications");
    await workbench.runCommand("Cluster Observer: Restore Checkpoint…");
    await workbench.quickInput.asks("Restore Checkpoint");
    await workbench.quickInput.widget.getByText("Checkpoint of").click();
    await workbench.dialog("Show Plan");
    await panel.button("Skip New Records").click();
    await panel.button("Read New Records").waitFor();
    await panel.button("Restore…").click();
    await workbench.dialog("Restore");
    await workbench.notification("The checkpoint was restored.");
    await workbench.runCommand("Notifications: Clear All Notifications");
  }

  async function readCommits(): Promise<readonly string[] | undefined> {
    const admin = kafkaClient(kafka.brokers).admin();
    await admin.connect();
    const [topic] = await admin.fetchOffsets({ groupId: "checkout" }).finally(() => admin.disconnect());
    return topic?.partitions.sort((one, other) => one.partition - other.partition).map(({ offset }) => offset);
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-runs-"));
    folder = join(dir, "shop");
    service = join(folder, "checkout", "service.js");
    const redis = await startRedis({ libs: LIBS, dir, port: await freePort() });
    shop = { redis, kafka, hdfs };
    writeCheckout(folder, shop);
    // As in a new project: nothing resets the servers, and the Debug Console opens.
    const launch = { name: "service", type: "node", request: "launch", program: service, sourceMaps: false };
    writeFileSync(join(folder, ".vscode", "launch.json"), JSON.stringify({ configurations: [launch] }));
    await fillCheckout(shop);
    const profile = { ...localProfile(shop), search: CHECKOUT_PLACES };
    workbench = await openWorkbench({
      folder,
      builtIn: ["ms-vscode.js-debug", "markdown-language-features"],
      settings: {
        "clusterObserver.profiles": [profile],
        // A test cannot read a terminal that is drawn on a canvas.
        "terminal.integrated.gpuAcceleration": "off",
      },
      viewport: { width: 1440, height: 900 },
    });
    panel = new ChangesPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await stopRedis(dir);
    rmSync(dir, { recursive: true, force: true });
    const admin = new Kafka({ brokers: [...kafka.brokers], logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    await admin
      .deleteGroups(["checkout"])
      .then(() => admin.deleteTopics({ topics: ["checkout.orders", "checkout.results"] }))
      .finally(() => admin.disconnect());
    for (const path of ["/tmp/checkout", "/user/hadoop/.Trash"]) await files.remove(path);
  });

  describe("before marks are turned on", () => {
    const GROUP = "runs-consumer";
    const OWN_STOP = "when you stopped a program in this window";
    const tools = new Tools(kafka);
    let source: Buffer;
    let committed = 0;
    let lag: LagPanel;

    const waitForEnd = () => workbench.page.locator(".debug-toolbar").waitFor({ state: "hidden" });

    /** Starts a consumer that commits one more record, and crashes when the file `crash` appears. */
    async function consume(start = () => workbench.runCommand("Debug: Start Debugging")): Promise<void> {
      const [joined, crash] = [join(dir, "joined"), join(dir, "crash")];
      for (const file of [joined, crash]) rmSync(file, { force: true });
      const given = { joined, crash, library: require.resolve("kafkajs"), brokers: kafka.brokers, topic: GROUP };
      writeFileSync(
        service,
        `const { joined, crash, library, brokers, topic } = ${JSON.stringify(given)};
        const fs = process.getBuiltinModule("node:fs");
        const { Kafka } = process.getBuiltinModule("node:module").createRequire(library)(library);
        const consumer = new Kafka({ brokers }).consumer({ groupId: topic, sessionTimeout: 10000, maxWaitTimeInMs: 500 });
        process.on("SIGINT", () => consumer.disconnect().then(() => process.exit(0)));
        setInterval(() => fs.existsSync(crash) && process.exit(1), 100);
        consumer.subscribe({ topic })
          .then(() => consumer.run({ autoCommit: false, eachMessage: async () => {} }))
          .then(() => consumer.commitOffsets([{ topic, partition: 0, offset: "${++committed}" }]))
          .then(() => fs.writeFileSync(joined, ""));`,
      );
      await start();
      await eventually("the consumer has joined", () => existsSync(joined));
      await lag.has(GROUP, /^(?!Stopped)/);
    }

    before(async () => {
      source = readFileSync(service);
      lag = new LagPanel(workbench);
      await tools.createTopics({ topic: GROUP, numPartitions: 1 });
      await tools.produce(
        GROUP,
        [..."abcde"].map((value) => ({ value })),
      );
    });

    after(async () => {
      writeFileSync(service, source);
      await tools.cleanUp();
      await workbench.runCommand("View: Close All Editors");
      await workbench.runCommand("View: Show Explorer");
    });

    it("shows nothing and connects to nothing in a workspace that has never connected", async () => {
      const proof = join(dir, "ran");
      writeFileSync(service, `process.getBuiltinModule("node:fs").writeFileSync(${JSON.stringify(proof)}, "");`);
      await workbench.runCommand("Debug: Start Debugging");
      await eventually("the program has run", () => existsSync(proof));
      await waitForEnd();
      await workbench.runCommand("View: Show Explorer");
      assert.deepEqual(await workbench.notifications(), []);
      const signs = '.statusbar-item[id*="clusterObserver"], .activitybar .badge-content:visible';
      assert.equal(await workbench.page.locator(signs).count(), 0);
      const redis = new Redis(shop.redis.port);
      assert.match(await redis.info("clients").finally(() => redis.disconnect()), /connected_clients:1\r/);
    });

    it("offers marks only after a run, and knows that its consumer was stopped on purpose", async () => {
      await workbench.runCommand("Kafka: Consumer Lag");
      await lag.frame.locator(".toolbar .filter input").fill(GROUP);
      await consume();
      assert.deepEqual(await workbench.notifications(), []);
      await workbench.page.keyboard.press("Shift+F5");
      await workbench.dismiss("Show what your next runs change");
      await lag.has(GROUP, "Stopped");
      await lag.open(GROUP);
      await lag.details.getByText(OWN_STOP).waitFor();
      await workbench.picture("runs-stopped");
    });

    it("offers them only once, and reports a consumer that has crashed", async () => {
      await consume();
      writeFileSync(join(dir, "crash"), "");
      await waitForEnd();
      await lag.details.getByText("Start a consumer").waitFor();
      assert.equal(await lag.details.getByText(OWN_STOP).count(), 0);
      assert.deepEqual(await workbench.notifications(), []);
    });

    it("takes Ctrl+C in a terminal for a stop, although the program exits with 0", async () => {
      const { keyboard } = workbench.page;
      await consume(async () => {
        await workbench.runCommand("Terminal: Create New Terminal");
        await workbench.page.locator(".terminal-command-decoration").first().waitFor();
        await keyboard.type(`"${process.execPath}" checkout/service.js\n`);
      });
      await workbench.page.locator(".xterm-rows", { hasText: "RoundRobinAssigner" }).waitFor();
      await keyboard.press("Control+C");
      await lag.details.getByText(OWN_STOP).waitFor();
      await workbench.runCommand("Debug Console: Focus on Debug Console View");
    });
  });

  describe("with marks", () => {
    it("saves a checkpoint before the first run, and reports that run", async () => {
      for (const name of ["checkout", "service.js"])
        await workbench.page.locator(".explorer-folders-view").getByText(name, { exact: true }).click();
      await workbench.editorText("order service");
      await workbench.runCommand("Cluster Observer: Show Changes of Each Run (F5)");
      await workbench.page.locator(".statusbar-item", { hasText: "Each run now shows its changes." }).waitFor();
      await workbench.runCommand("Debug: Start Debugging");
      await panel.fact(/change/);
      await isChecked();
      await panel.heading("service");
      await panel.frame.getByTitle("local › redis/2, kafka/topics/checkout.orders").first().waitFor();
      await panel.frame.getByText("The next run will be compared with this one.").waitFor();
      await workbench.picture("runs-first");
    });

    it("restores the checkpoint of the first run with one confirmation, and runs again", async () => {
      const redis = new Redis({ port: shop.redis.port, db: 2 });
      try {
        const revenue = await redis.hgetall("checkout:revenue");
        const commits = (await readCommits())?.map((offset) => `${Number(offset) + 10}`);
        await redis.mset("left-over", "1", "mine:note", "1");
        await panel.button("Restore and Run Again").click();
        await workbench.dismiss("is read-only", "Allow Editing…");
        await workbench.dialog("Allow Editing");
        await workbench.page.locator(".monaco-dialog-box").getByRole("button", { name: "Show Plan" }).waitFor();
        await workbench.picture("runs-restore");
        const lines = (await workbench.dialog("Show Plan")).split("\n").filter(Boolean);
        assert.ok(lines.length <= 8, lines.join("\n"));
        assert.match(
          lines.join("\n"),
          /Deletes \d+ keys in redis db2 .*1 file in hdfs .* to the trash.*start after up to 30 rec/s,
        );
        await panel.button("Read New Records").click();
        await finding(/will read up to 30 records/);
        await panel.button("Skip New Records").click();
        await finding(/start after up to 30 records/);
        await assertAccessible(panel.frame);
        await workbench.picture("runs-plan-summary");
        await panel.openTab("All Differences");
        await panel.frame.getByRole("textbox", { name: "Filter" }).fill("mine");
        await panel.has("only that group", (rows) => rows.length === 2);
        await panel.frame.locator(".list tbody tr", { hasText: "mine:*" }).getByText("Leave Out").click();
        await panel.frame.locator(".list tbody tr", { hasText: "left out" }).first().waitFor();
        await panel.frame.getByRole("textbox", { name: "Filter" }).fill("");
        await panel.has("all groups", (rows) => rows.length > 2);
        await workbench.picture("runs-plan");
        await panel.button("Restore and Run…").click();
        assert.match(await workbench.dialog("Restore and Run"), /Leaves out 1 key in redis db2 \(mine:\*\)/);
        // Each run adds 10 orders to each partition, and must get as far as the first one.
        await eventually(async () => assert.deepEqual(await readCommits(), commits));
        await workbench.page.locator(".debug-toolbar").waitFor({ state: "hidden" });
        await panel.fact(/change/);
        await isChecked();
        assert.deepEqual([await redis.hgetall("checkout:revenue"), await redis.get("left-over")], [revenue, null]);
        assert.equal(await redis.del("mine:note"), 1);
        await workbench.picture("runs-restored");
      } finally {
        redis.disconnect();
      }
    });

    it("has room for 13 rows with their whole names, beside an editor and above the Debug Console", async () => {
      await restore();
      await markAndRun("Mark Again", { isInMenu: true });
      await panel.openTab("All Changes");
      await workbench.picture("runs-again");
      await workbench.page.locator(".part.panel .repl").waitFor();
      const names = await panel.frame.locator(".list .scroller").evaluate((scroller) =>
        [...scroller.querySelectorAll("tbody tr")]
          .filter((row) => row.getBoundingClientRect().bottom <= scroller.getBoundingClientRect().bottom)
          .flatMap((row) => row.querySelector(".text") ?? [])
          .filter((name) => name.scrollWidth <= name.clientWidth)
          .map((name) => name.textContent),
      );
      assert.ok(names.length >= 13, names.join());
      assert.deepEqual(names.slice(0, 2), ["checkout.orders", "K-1021"]);
    });

    it("excludes a topic with one click, and changes the marked places", async () => {
      const group = panel.frame.locator(".list tbody tr", { hasText: "checkout.results" }).first();
      await group.hover();
      await group.getByRole("button", { name: "Exclude from This and Future Runs" }).click();
      await group.waitFor({ state: "detached" });
      assert.deepEqual(readSetting("exclude"), ["local/kafka/topics/checkout.results"]);
      await panel.button("Change Marked Places…").click();
      await workbench.quickInput.asks("Marked Places");
      await workbench.picture("runs-places");
      await workbench.quickInput.widget.getByRole("button", { name: "OK" }).click();
      await eventually(async () =>
        assert.deepEqual(
          readSetting("markOnDebug"),
          CHECKOUT_PLACES.map((place) => `local/${place}`),
        ),
      );
    });

    it("keeps the result over a reload, and then says which findings are still there", async () => {
      await workbench.reload();
      await panel.frame.getByText("Single changes, values and hints are not kept").waitFor();
      await panel.frame.getByRole("row", { name: /checkout.orders records.* 30$/ }).waitFor();
      await panel.fact(/\d+ excluded/);
      await workbench.picture("runs-kept-counts");
      await panel.openTab("Summary");
      await finding(/lock:customer/);
      await assertAccessible(panel.frame);
      await workbench.picture("runs-kept");
      await markAndRun("Mark Current State");
      await finding(/still there.*chekout:/);
      await finding(/still there.*lock:customer/);
      await workbench.page.locator(".statusbar-item", { hasText: "still there" }).waitFor();
      await workbench.picture("runs-second");
    });

    it("opens the manual at the rule of a finding, and then at another rule of that page", async () => {
      const changes = workbench.panelFrame("cluster-observer");
      const manual = workbench.panelFrame("markdown-language-features");
      for (const [rule, hasText] of [
        ["similar-name", "chekout:"],
        ["lock-left", "lock:customer"],
      ]) {
        await changes.locator(".block-card", { hasText }).first().getByRole("button", { name: "More Actions" }).click();
        await changes.getByRole("menuitem", { name: `Show ${rule} in the Manual` }).click();
        const title = manual.getByRole("heading", { name: rule, exact: true });
        // The preview replaces its frame for each link, which can interrupt a reading.
        const readTop = () => title.evaluate((element) => element.getBoundingClientRect().top).catch(() => Number.NaN);
        await eventually(`${rule} at the top of the preview`, readTop, (top) => Math.abs(top) < 30);
      }
      await workbench.picture("runs-rule");
      const tab = workbench.page.getByRole("tab", { name: /^Preview changes\.md/ });
      await tab.locator(".tab-actions .action-label").click();
      await tab.waitFor({ state: "detached" });
    });

    it("says which are gone, and shows an excluded topic again", async () => {
      writeFileSync(service, readFileSync(service, "utf8").replace("`chekout:", "`checkout:"));
      await restore();
      await files.file("/tmp/checkout/receipts.csv", "order,customer,total\n", { owner: "hadoop" });
      await markAndRun("Mark Again");
      await finding(/gone.*chekout:/);
      await panel.button("Include Again…").click();
      await workbench.quickInput.pick("local/kafka/topics/checkout.results");
      await finding(/checkout.results/);
      await workbench.picture("runs-third");
    });

    it("shows the lines of a file", async () => {
      await panel.openTab("All Changes");
      await panel.frame.getByRole("textbox", { name: "Filter names and values" }).fill("receipts");
      // The row exists before the filter applies, and then moves.
      await eventually(async () => assert.equal(await panel.frame.locator(".list tbody tr").count(), 2));
      await panel.frame
        .locator(".list tbody")
        .getByText(/\+ K-\d+,C-/)
        .dblclick();
      await workbench.page.locator(".monaco-diff-editor .view-line", { hasText: "K-1001,C-2001,12" }).first().waitFor();
      await workbench.picture("runs-file");
    });

    it("saves a checkpoint by hand, and runs a task again", async () => {
      await restore();
      await workbench.runCommand("Cluster Observer: Save Checkpoint");
      await workbench.notification("Saved a checkpoint of local › redis/2");
      await workbench.runCommand("Cluster Observer: Clear Mark");
      await panel.heading("See what your program changes");
      await workbench.runCommand("Cluster Observer: Run Task and Show Changes…", "Run checkout");
      await panel.heading(/\d findings/);
      // A task is not compared with a launch.
      await panel.frame.getByText("The next run will be compared with this one.").waitFor();
      const commits = (await readCommits())?.map((offset) => `${Number(offset) + 10}`);
      await panel.button("Restore and Run Again").click();
      await workbench.dialog("Restore and Run");
      await eventually(async () => assert.deepEqual(await readCommits(), commits));
      await panel.heading(/\d findings/);
      await panel.heading(/from the last run/);
    });

    it("restores and launches after a reload", async () => {
      await isChecked();
      const commits = (await readCommits())?.map((offset) => `${Number(offset) + 10}`);
      await workbench.reload();
      await workbench.runCommand("Cluster Observer: Restore and Run Again");
      await workbench.dialog("Restore and Run");
      await eventually(async () => assert.deepEqual(await readCommits(), commits));
      await workbench.page.locator(".debug-toolbar").waitFor({ state: "hidden" });
      await panel.fact(/change/);
      // The launch is compared with its own run before the reloads.
      await panel.heading(/from the last run/);
      await workbench.picture("runs-differences");
    });

    it("says first why a restore is incomplete, and offers to undo it", async () => {
      const redis = new Redis({ port: shop.redis.port, db: 2 });
      try {
        await isChecked();
        await workbench.runCommand("Notifications: Clear All Notifications");
        await redis.multi().set("left-over", "1").acl("SETUSER", "default", "-rename").exec();
        await panel.button("Restore and Run Again").click();
        assert.match(await workbench.dialog("Restore and Run"), /Replaces .*checkout:revenue/);
        await workbench.notification("The restore is incomplete, so service was not started.");
        await workbench.picture("runs-incomplete");
        await redis.set("left-over", "2");
        await workbench.dismiss("The restore is incomplete", "Try Again");
        await workbench.dialog("Restore and Run");
        await workbench.notification("The restore is incomplete");
        assert.equal(await redis.get("left-over"), null);
        await redis.acl("SETUSER", "default", "+rename");
        await workbench.dismiss("The restore is incomplete", "Undo");
        assert.match(await workbench.dialog("Restore"), /Undo the restore of/);
        await workbench.notification("The restore was undone.");
        assert.equal(await redis.get("left-over"), "1");
      } finally {
        redis.disconnect();
      }
    });

    it("deletes both checkpoints and the undo copies of five restores, one of which took two attempts", async () => {
      const { widget } = workbench.quickInput;
      await workbench.runCommand("Cluster Observer: Delete Checkpoints…");
      await workbench.quickInput.asks("Delete Checkpoints");
      await widget.getByRole("checkbox", { name: "Toggle all checkboxes" }).click();
      await workbench.picture("runs-checkpoints");
      await widget.getByRole("button", { name: "OK" }).click();
      assert.match(await workbench.dialog("Delete"), /Delete 8 checkpoints/);
    });
  });
});
