// @needs kafka @gate @window:core

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { LagGroups } from "./lag-groups";
import { LagPanel } from "./lag-panel";
import { SearchPanel } from "./search-panel";

// Real groups in different states, as shown in the panel and in the tree.
describe("consumer lag in the workbench", () => {
  let groups: LagGroups;
  let workbench: SharedWorkbench;
  let panel: LagPanel;

  before(async () => {
    groups = await LagGroups.start();
    const connections = [{ system: "kafka", brokers: servers().kafka.brokers }];
    const profiles = [
      { name: "local", access: "edit", connections },
      { name: "second", production: true, connections },
    ];
    const settings = { "clusterObserver.profiles": profiles, "clusterObserver.lag.interval": 2 };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new LagPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await groups?.stop();
  });

  const own = (rows: readonly { group: string }[]) =>
    rows.map(({ group }) => group).filter((group) => group.startsWith("lag-ui-"));

  const openFromPalette = (profile: string) => workbench.runCommand("Kafka: Consumer Lag", profile);

  it("opens from the palette, worst first, with verdicts", async () => {
    await workbench.runCommand("Kafka: Consumer Lag");
    await workbench.page.getByPlaceholder("Select an environment").waitFor();
    await workbench.quickInput.pick("local", "kafka");
    await panel.has("lag-ui-audit", "Data loss");
    await panel.has("lag-ui-archive", "Stopped");
    await panel.has("lag-ui-import", "No commit");
    await panel.has("lag-ui-mail", "OK");
    await panel.has("lag-ui-checkout", /^Stalled for /);
    // A stopped group's place depends on how long ago its last member left.
    const order = ["lag-ui-checkout", "lag-ui-audit", "lag-ui-import", "lag-ui-mail"];
    assert.deepEqual(
      own(await panel.rows()).filter((group) => order.includes(group)),
      order,
    );
  });

  const detailsText = async () => (await panel.details.textContent()) ?? "";

  it("shows the record that blocks a partition, opens it, and skips it once the consumer has stopped", async () => {
    // The worst row opens without a click.
    await panel.opened("lag-ui-checkout");
    const said = await eventually("the record", detailsText, (text) => text.includes('"card":NaN'));
    assert.match(said, /lag-ui-checkout\/0: Stalled at offset 109 for .*; 1,891 records waiting\./);
    assert.match(said, /Malformed: Not valid JSON at character 22/);
    assert.match(said, /The group has left lag-ui-orders/);
    await workbench.picture("lag-stalled");
    await assertAccessible(panel.frame);
    await panel.details.getByText("Skip Next Record…").click();
    assert.match(await workbench.dialog("Wait and Skip"), /offset 109 of lag-ui-checkout\/0.*You must stop.*NaN/s);
    await workbench.notification("Waiting for you to stop lag-ui-checkout-1");
    await workbench.picture("lag-waiting");
    await groups.stopCheckout();
    await workbench.dismiss("lag-ui-checkout continues at offset 110");
    assert.deepEqual(await groups.checkoutOffsets(), ["110", "2000", "2000"]);

    await panel.has("lag-ui-checkout", "Stopped");
    await eventually("the next record", detailsText, (text) => text.includes("Next Record lag-ui-checkout/0@110"));
    const table = panel.details.getByRole("treegrid", { name: "Topics and Partitions" });
    await table.focus();
    for (const key of ["Home", "ArrowDown", "Shift+F10"]) await table.press(key);
    await panel.frame.getByRole("menuitem", { name: "Skip Next Record…" }).press("Enter");
    assert.match(await workbench.dialog("Skip Record"), /^Skip the record at offset 110 /);
    await workbench.dismiss("lag-ui-checkout continues at offset 111");

    const moved = table.getByRole("row").filter({ hasText: /111\s*2,000/ });
    await moved.hover();
    await workbench.picture("lag-partitions");
    await moved.getByRole("button", { name: "Open Next Record" }).click();
    await workbench.editorText('"offset": 111');
    await workbench.runCommand("View: Close Editor");
  });

  it("explains a group: rule, chart, partitions, members", async () => {
    await panel.has("lag-ui-statistics", "Falling behind");
    await panel.open("lag-ui-statistics");
    assert.doesNotMatch(await detailsText(), /The group is committing, but/);
    await workbench.picture("lag");
    for (const name of ["Members", "Why?"]) await panel.details.getByRole("button", { name }).click();
    const said = await eventually("the rule", detailsText, (text) => text.includes("The group is committing, but"));
    assert.doesNotMatch(said, /inPerSecond/);
    assert.match(said, /lag-ui-statistics-1/);
    await panel.details.locator("canvas").first().waitFor();
    await panel.details.locator(".lane .lane-bar").first().waitFor();
  });

  it("shows a consumer that catches up", async () => {
    await panel.has("lag-ui-index", "Catching up");
  });

  it("copies what it shows as CSV", async () => {
    await panel.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("lag-ui-archive");
    await panel.shows("one group", (rows) => rows.length === 1);
    await panel.press("More Actions");
    await panel.frame.getByRole("menuitem", { name: "Copy…" }).click();
    await workbench.quickInput.pick("CSV");
    const read = () => workbench.page.evaluate<string>("navigator.clipboard.readText()");
    const copied = await eventually("the clipboard", read, (text) => text.startsWith("Group,"));
    assert.match(copied, /\r\nlag-ui-archive,Stopped,/);
    await panel.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("");
  });

  it("survives a reload of the window, with what was chosen, and also if nothing was", async () => {
    const period = () => panel.frame.getByRole("combobox", { name: "Period" });
    await period().selectOption({ label: "Last 24 hours" });
    await panel.frame
      .locator("main table thead th")
      .filter({ hasText: /^Group/ })
      .getByRole("button")
      .click();
    await openFromPalette("second");
    await panel.opened("lag-ui-audit");
    await panel.has("lag-ui-archive", "Stopped");
    await workbench.reload();
    await panel.has("lag-ui-archive", "Stopped");
    // This profile is production, so the server's past waits for a click.
    await panel.press("Read History");
    await panel.frame.getByRole("button", { name: "Read History" }).waitFor({ state: "detached" });
    await workbench.page.locator(".tab.active", { hasText: "second" }).click({ button: "middle" });
    await panel.opened("lag-ui-statistics");
    assert.equal(await period().inputValue(), "86400000");
    await panel.has("lag-ui-archive", "Stopped");
    const order = own(await panel.rows());
    assert.deepEqual(
      order,
      [...order].sort((one, other) => one.localeCompare(other)),
    );
  });

  it("shows verdict and lag on the rows of the tree, and how many are in trouble at its icon", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("local", "Consumer Groups");
    const description = async () => (await view.find(["local", "Consumer Groups", "lag-ui-archive"])).description;
    await eventually("the verdict", description, (said) => /^lag 1,300 · Stopped · no members$/.test(said));
    const badge = workbench.page.locator(".activitybar .badge-content:visible");
    await eventually(
      "the badge",
      () => badge.allInnerTexts(),
      (texts) => texts.some((text) => Number(text) >= 3),
    );
    await workbench.picture("lag-tree");
  });

  it("opens from a topic, with the groups that read it", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("local", "Topics");
    await view.menu(["local", "Topics", "lag-ui-payments"], "Consumer Lag");
    await panel.shows("the readers of the topic", (rows) => own(rows).sort().join() === "lag-ui-archive,lag-ui-mail");
    await view.collapse("local", "Topics");
  });

  it("opens from a group", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.menu(["local", "Consumer Groups", "lag-ui-audit"], "Consumer Lag");
    await panel.opened("lag-ui-audit");
    assert.match((await panel.details.textContent()) ?? "", /lag-ui-stock/);
  });

  it("tells of a watched group, once, and stops when it is told to", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.menu(["local", "Consumer Groups", "lag-ui-index"], "Watch Lag");
    const description = async () => (await view.find(["local", "Consumer Groups", "lag-ui-index"])).description;
    await eventually("the row to say so", description, (said) => said.includes("watched"));
    await groups.rewind();
    await workbench.notification("lag-ui-index: Rewound.");
    await workbench.dismiss("lag-ui-index: Rewound.", "Show");
    await panel.opened("lag-ui-index");
    await view.menu(["local", "Consumer Groups", "lag-ui-index"], "Stop Watching Lag");
    await eventually("the row to say nothing", description, (said) => !said.includes("watched"));
  });

  it("shows a crash loop with its record, and skips that between two attempts", async () => {
    await groups.whileCheckoutCrashes(async () => {
      await panel.open("lag-ui-checkout");
      const card = panel.details.locator(".cause");
      await eventually(
        "the loop",
        async () => (await card.textContent()) ?? "",
        (text) => /offset 111 in spite of restarts.*NaN/s.test(text),
      );
      await eventually("its event", detailsText, (text) => /What Happened.*left and rejoined \d+ times/.test(text));
      await card.getByRole("button", { name: "Skip Next Record…" }).click();
      // The button depends on whether the group has a member at this moment.
      await workbench.page.getByRole("button", { name: /^(Wait and Skip|Skip Record)$/ }).click();
      await workbench.dismiss("lag-ui-checkout continues at offset 112");
    });
    assert.deepEqual(await groups.checkoutOffsets(), ["112", "2000", "2000"]);
  });

  it("offers to allow editing where a profile is read-only", async () => {
    await workbench.runCommand("View: Close All Editors");
    await openFromPalette("second");
    await panel.open("lag-ui-archive");
    // Rows far below the visible part are not drawn.
    await eventually("the record", detailsText, (text) => text.includes('"order"'));
    await panel.details.getByRole("treegrid", { name: "Topics and Partitions" }).scrollIntoViewIfNeeded();
    const row = panel.details.getByRole("row").filter({ hasText: "1,200" });
    await row.click({ button: "right" });
    await panel.frame.getByRole("menuitem", { name: "Reset Offset…" }).click();
    const toast = await workbench.notification("The profile “second” is read-only.");
    await toast.getByRole("button", { name: "Allow Editing…" }).waitFor();
  });

  it("loads without a panel: for an expanded list, and for a stored watch", async () => {
    const group = ["local", "Consumer Groups", "lag-ui-archive"];
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("local", "Consumer Groups");
    const description = async () => (await view.find(group)).description;
    await eventually("the lag", description, (said) => said.includes("lag 1,300"));
    await view.menu(group, "Watch Lag");
    await eventually("the watch", description, (said) => said.includes("watched"));
    await view.collapse("local", "Consumer Groups");
    await workbench.restartExtension();
    await workbench.page.getByRole("tab", { name: /\d lag alert/ }).waitFor();
  });

  it("opens Topics as a table that sorts, is read again with the tree, and opens a topic", async () => {
    const tools = new Tools(servers().kafka);
    const [short, endless] = ["lag-ui-short", "lag-ui-endless"];
    const keep = (topic: string, value: string) => ({ topic, configEntries: [{ name: "retention.ms", value }] });
    const table = new SearchPanel(workbench);
    const startsWith = (topic: string) => table.has(`${topic} first`, ([first]) => first?.[0] === topic);
    const sortBy = (name: string) => table.frame.getByRole("columnheader", { name }).getByText(name).click();
    await workbench.runCommand("View: Close All Editors");
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("local");
    await (await view.row("local", "Topics")).locator(".monaco-icon-label").click();
    await table.has("the topics", (rows) => rows.length > 0);
    await table.frame.getByRole("textbox", { name: "Filter", exact: true }).fill("lag-ui-");
    await workbench.page.getByRole("tab", { name: /^Topics: local/ }).waitFor();
    try {
      await tools.createTopics(keep(short, "900000"), { ...keep(endless, "-1"), numPartitions: 12 });
      await view.press("Refresh All");
      await table.has("the new topics", (rows) => rows.some(([name]) => name === endless));
      await workbench.picture("topics-table");
      await sortBy("Partitions");
      await startsWith(endless);
      await sortBy("Retention");
      await sortBy("Retention");
      await startsWith(short);
      await table.frame.getByText(short, { exact: true }).click();
      await workbench.page.getByRole("tab", { name: /^Topic: local › lag-ui-short/ }).waitFor();
      await workbench.runCommand("View: Close All Editors");
    } finally {
      await tools.cleanUp();
    }
  });
});
