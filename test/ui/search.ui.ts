// @needs redis kafka hdfs @window:mixed

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SearchPanel } from "./search-panel";

const TOPIC = "search-ui";
const NEEDLE = "O-700596";
/** an order of the example shop: customer 42 has it in a list */
const ORDER = "O-700099";

describe("searching in the workbench", () => {
  const { redis, kafka, hdfs } = servers();
  const tools = new Tools(kafka);
  let workbench: SharedWorkbench;
  let panel: SearchPanel;

  before(async () => {
    await tools.createTopics({ topic: TOPIC, numPartitions: 3 });
    const customers = ["Ada", "Bo", "Cy"];
    const begin = Date.now() - 3_600_000;
    await tools.produce(
      TOPIC,
      Array.from({ length: 900 }, (_, n) => ({
        key: n === 450 ? NEEDLE : `O-${n % 50}`,
        value: JSON.stringify({ order: n, customer: customers[n % 3], amount: n }),
        headers: n % 10 ? { source: "web" } : { source: "test" },
        timestamp: `${begin + n * 1_000}`,
      })),
    );
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: `redis://127.0.0.1:${redis.port}` },
      { system: "hdfs", url: hdfs.url, user: "hdfs" },
    ];
    const search = ["kafka/topics/orders", "kafka/topics/payments", "redis/0", "hdfs/data/shop/export"];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", access: "edit", search, connections }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await tools.cleanUp();
  });

  const tab = (name: string) => workbench.page.getByRole("tab", { name });
  const facts = () => panel.frame.locator(".heading-facts");
  const pageTab = (name: RegExp) => panel.frame.getByRole("tab", { name });
  const detailsMenu = async (name: string) => {
    await panel.button("Other Actions").click();
    await panel.frame.getByRole("menuitem", { name, exact: true }).click();
  };
  const headers = () => panel.frame.locator("main .list thead th .sort").allInnerTexts();

  it("shows the newest records of a clicked topic, and where it has stopped", async () => {
    const view = await workbench.view("Kafka", { alone: true });
    await view.expand("shop", "Topics");
    await (await view.row("shop", "Topics", TOPIC)).locator(".monaco-icon-label").click();
    await tab(`Topic: ${TOPIC}`).waitFor();
    await panel.has("the newest record", ([first]) => first?.[4] === "899");
    await panel.says("Newest 200 Load More");
    await facts().getByText("900").waitFor();
    assert.deepEqual(await headers(), [
      "Time",
      "Partition",
      "Offset",
      "Key",
      "order",
      "customer",
      "amount",
      "headers.source",
    ]);
    assert.equal((await view.find(["shop", "Topics", TOPIC])).expanded, false);
    await workbench.page.keyboard.press("Control+c");
    await workbench.clipboard(TOPIC);
    await assertAccessible(panel.frame);
    await workbench.picture("search");
  });

  it("finds one record among all, and says that everything was read", async () => {
    await panel.search(NEEDLE);
    await panel.has("the record", (rows) => rows.length === 1 && rows[0]?.[3] === NEEDLE);
    await panel.says("1 record");
    await panel.frame.getByTitle("Scanned 900 of 900 offsets").waitFor();
    assert.deepEqual(await panel.frame.locator("main .list mark").allInnerTexts(), [NEEDLE]);
  });

  it("reads again after another click on the topic, which leaves the focus in the tree", async () => {
    await panel.frame.locator("main .list tbody td:not(.check-cell)").first().click();
    await panel.frame.locator("section.details").waitFor();
    await panel.search("late");
    await panel.frame.getByText("No record matches.").waitFor();
    await panel.frame.locator("section.details").waitFor({ state: "detached" });
    await tools.produce(TOPIC, [{ key: "late", value: "{}" }]);
    const view = await workbench.view("Kafka", { alone: true });
    await (await view.row("shop", "Topics", TOPIC)).locator(".monaco-icon-label").click();
    await panel.has("the new record", (rows) => rows.length === 1 && rows[0]?.[3] === "late");
    assert.equal(await workbench.page.locator(".sidebar .monaco-list:focus-within").count(), 1);
  });

  it("finds the duplicates of a topic from a column's header, and shows the records of one", async () => {
    await panel.search("");
    await panel.has("the newest records", (rows) => rows.length > 5);
    await panel.button("Actions for Key").click();
    await workbench.picture("count-menu");
    await panel.frame.getByRole("menuitem", { name: "Only Duplicates" }).click();
    await panel.says("50 repeated values in 901 records");
    const announcer = panel.frame.locator("[data-announcer]");
    await eventually(
      "the announcement",
      () => announcer.textContent(),
      (said) => said === "50 repeated values in 901 records",
    );
    const [[key = "", ...figures] = []] = await panel.rows();
    assert.deepEqual(figures, ["18", "2.0%"]);
    await workbench.picture("count-duplicates");
    await panel.frame.getByRole("gridcell", { name: key, exact: true }).click();
    await panel.has("its records", (rows) => rows.length === 18 && rows.every((row) => row[3] === key));
    await workbench.picture("count-group");
    await tools.produce(TOPIC, [{ key: "uncounted", value: "{}" }]);
    await panel.button(`Remove “key = ${key}”`).click();
    await panel.says("50 repeated values in 901 records");
  });

  it("counts by fields that are no columns, with a sum, and copies the groups", async () => {
    const count = async (by: string, andBy: string, measure: string, onlyDuplicates: boolean) => {
      await panel.button("Count").click();
      await panel.frame.getByRole("combobox", { name: "Count by" }).fill(by);
      await panel.frame.getByRole("combobox", { name: "And by" }).fill(andBy);
      await panel.frame.getByRole("combobox", { name: "Sum, min, max and mean of" }).fill(measure);
      await panel.frame.getByRole("dialog").getByRole("checkbox").setChecked(onlyDuplicates);
      if (measure) await workbench.picture("count-form");
      await panel.frame.getByRole("dialog").getByRole("button").click();
    };
    await count("key", "value", "", true);
    await panel.frame.getByText("No duplicates: every value of key + value occurs once.").waitFor();
    await count("value.custmer", "", "", false);
    await panel.frame.getByText("Did you mean “value.customer”?").waitFor();
    await count("headers.source", "", "value.amount", false);
    await panel.says("902 records in 3 groups");
    await workbench.picture("count-sum");
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Copy…" }).click();
    await workbench.quickInput.pick("CSV");
    // Every tenth of the amounts 0 to 899 is a test.
    const lines = [`web,810,${810 / 902},364500,1,899,450`, `test,90,${90 / 902},40050,0,890,445`, `,2,${2 / 902},,,,`];
    await workbench.clipboard(["headers.source,count,share,sum,min,max,mean", ...lines, ""].join("\r\n"));
    await panel.button("Remove “Count by headers.source”").click();
    await panel.has("the records again", ([first]) => first?.[3] === "uncounted");
  });

  it("takes conditions on fields, and hides the column of a field", async () => {
    await panel.search("");
    await panel.button("Add Condition").click();
    await panel.frame.getByRole("combobox", { name: "Field" }).fill("value.customer");
    await panel.frame.getByRole("textbox", { name: "Value", exact: true }).fill("Ada");
    await panel.button("Add").click();
    await panel.has("only Ada's", (rows) => rows.length > 5 && rows.every((row) => row[5] === "Ada"));
    await panel.frame.getByRole("button", { name: /^Columns/ }).click();
    await panel.frame.getByRole("checkbox", { name: "order" }).uncheck();
    await panel.frame.getByRole("checkbox", { name: "headers.source" }).check();
    await panel.has("the chosen fields", ([first]) => first?.slice(4, 7).join() === "Ada,897,web");
    await workbench.picture("search-conditions");
  });

  it("opens a record as its document, and compares it with the value before", async () => {
    const row = panel.frame.locator("main .list table tbody tr").first();
    await row.locator("td:not(.check-cell)").first().click();
    await panel.frame.locator("section.details").getByText('"customer": "Ada"').waitFor();
    await eventually("the narrow columns", headers, (names) => names.join().startsWith("Time,P,Offset,"));
    await panel.button("Compare With…").click();
    await workbench.quickInput.pick("Previous value of this key");
    await workbench.page.locator(".tab.active", { hasText: "↔" }).waitFor();
    await workbench.runCommand("View: Close Editor");
  });

  it("keeps the typed topic if sending is refused", async () => {
    await detailsMenu("Send Again…");
    await workbench.quickInput.pick("To another topic…");
    await workbench.quickInput.message("Topic name");
    await workbench.quickInput.answer("ordres");
    await workbench.dismiss("ordres");
    const input = workbench.page.locator(".quick-input-widget:visible .quick-input-box input");
    assert.equal(await input.inputValue(), "ordres");
    await input.press("Escape");
    await workbench.quickInput.closed();
  });

  it("sends a checked record again, after a question", async () => {
    const box = panel.frame.locator("main .list tbody").getByRole("checkbox").first();
    await box.click();
    await panel.button("Send 1 Record Again…").click();
    await workbench.quickInput.pick("To the same topic");
    await workbench.dialog("Send");
    await workbench.dismiss("Sent 1 record.");
    await box.click();
  });

  it("opens a record as a draft", async () => {
    await detailsMenu("Edit and Send Again…");
    assert.match(await workbench.editorText('"format"'), /"customer": "Ada"/);
    await workbench.runCommand("View: Close Editor");
  });

  it("explains an invalid time, and counts the records that a condition cannot decide", async () => {
    await panel.frame.getByRole("button", { name: /^Range/ }).click();
    await panel.frame.getByRole("group", { name: "Range" }).getByRole("combobox").first().selectOption({ index: 7 });
    const time = panel.frame.getByRole("textbox", { name: "From: Time" });
    await time.fill("03/04/2020");
    await time.press("Tab");
    await panel.frame.getByText("“03/04/2020” is not a time").first().waitFor();
    await workbench.picture("search-invalid-time");
    await time.fill("2020/3/4 10：30");
    await time.press("Tab");
    await workbench.page.keyboard.press("Escape");
    await panel.button("Add Condition").click();
    await panel.frame.getByRole("textbox", { name: /expression/i }).fill("order＜30 and amount＞1k");
    await panel.button("Add").click();
    await panel.frame.getByText("10 records were skipped. A value cannot be compared with “1k”").first().waitFor();
    await workbench.picture("search-undecided");
    await panel.button("Add Condition").click();
    await panel.frame.getByRole("textbox", { name: /expression/i }).fill("value.custmer = Ada");
    await panel.button("Add").click();
    await panel.frame
      .getByText("No scanned item has the field “value.custmer”. Did you mean “value.customer”?")
      .waitFor();
    await workbench.picture("search-absent-field");
  });

  it("follows an order from topic to key to file", async () => {
    await workbench.runCommand("Cluster Observer: Find Everywhere…");
    await workbench.quickInput.asks("Find Everywhere");
    await workbench.quickInput.answer(ORDER);
    await workbench.quickInput.says("payments");
    await workbench.quickInput.accept();
    const found = ["hdfs › data/shop/export/orders", "kafka › orders", "kafka › payments", "redis › db0"];
    const where = (rows: readonly (readonly string[])[]) => rows.map((row) => row[1]?.replace(/\/date=.*$/, "")).sort();
    await panel.has("the order in all places", (rows) => where(rows).join() === found.join());
    await eventually(
      "one line",
      () => panel.progress(),
      (lines) => /^4 matches\s*Searched 4 places$/.test(lines.join()),
    );
    await tab("Find Everywhere").waitFor();
    await workbench.picture("find-everywhere");
    await panel.frame.locator("main .list tbody td", { hasText: "hdfs ›" }).click();
    await panel.frame.locator("section.details").getByText("hdfs › data/shop/export/orders").waitFor();
    await workbench.picture("find-everywhere-details");
    await panel.button("Searched 4 places").click();
    await panel.frame
      .getByRole("listitem")
      .getByText(/Searched \d+ files/)
      .waitFor();
  });

  it("tails a topic from the palette", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Kafka: Tail Topic…");
    await workbench.quickInput.asks("Tail Topic: shop › kafka");
    await workbench.quickInput.answer(TOPIC);
    const arrives = async () => {
      await tools.produce(TOPIC, [{ key: "tailed", value: "{}" }]);
      return (await panel.rows()).filter((row) => row.includes("tailed")).length;
    };
    await eventually("records that arrive later", arrives, (rows) => rows > 3);
    await panel.frame.getByTitle(/offsets, and \d+ written since/).waitFor();
    await panel.frame.locator("search input:focus").waitFor();
  });

  it("shows Live as off while it is paused, and resumes with a click on it", async () => {
    const live = (pressed: boolean) => panel.frame.getByRole("button", { name: "Live", exact: true, pressed });
    await panel.button("Pause").click();
    await live(false).waitFor();
    await workbench.picture("tail-paused");
    await live(false).click();
    await live(true).waitFor();
    await panel.button("Pause").waitFor();
  });

  it("reports a match of a hidden tail, and marks invalid JSON in its row, details and document", async () => {
    await panel.search("card");
    await panel.frame.getByText("Waiting for records…").waitFor();
    await panel.button("Notify on Match").click();
    await panel.frame.getByRole("button", { name: "Notify on Match", pressed: true }).waitFor();
    await workbench.picture("tail-waiting");
    const view = await workbench.view("Kafka", { alone: true });
    await (await view.row("shop", "Topics", "orders")).locator(".monaco-icon-label").click();
    await tab("Topic: orders").waitFor();
    await panel.has("other records", (rows) => rows.length > 0);
    await workbench.page.locator(".statusbar-item", { hasText: "Waiting for a match" }).waitFor();
    await tools.produce(TOPIC, [{ key: "broken", value: '{"order":900,"card":NaN}' }]);
    await workbench.dismiss(`New match for “card” in shop › ${TOPIC}: broken`, "Show");
    await workbench.page.locator(".tab.active", { hasText: `Tail: ${TOPIC}` }).waitFor();
    const warning = "Not valid JSON at character 21";
    await panel.frame.getByTitle(warning).click({ position: { x: 40, y: 8 } });
    const details = panel.frame.locator("section.details");
    await details.getByText(warning).waitFor();
    assert.deepEqual(await details.locator("mark").allInnerTexts(), ["card"]);
    await workbench.picture("invalid-json");
    await details.getByRole("button", { name: "Open Document" }).click();
    await workbench.page.locator(".codelens-decoration", { hasText: warning }).waitFor();
  });

  it("changes a setting on its row, and keeps the tab over a reload", async () => {
    await workbench.runCommand("View: Close All Editors");
    await (await (await workbench.view("Kafka", { alone: true })).row("shop", "Topics", TOPIC))
      .locator(".monaco-icon-label")
      .click();
    await pageTab(/^Configuration/).click();
    await panel.frame.getByRole("gridcell", { name: "retention.ms", exact: true }).click();
    await panel.frame.locator("section.details").getByRole("button", { name: "Change…" }).click();
    await workbench.quickInput.answer("30 d");
    await workbench.dialog("Change Configuration");
    await facts().getByText("Kept for 30 d").waitFor();
    await workbench.reload();
    await panel.has("the setting", ([first]) => /^retention.ms,30 d \(2592000000\),This topic/.test(`${first}`));
    await assertAccessible(panel.frame);
  });

  it("leads from a partition to its records, and from a consumer to its lag", async () => {
    await tools.commit(`${TOPIC}-reader`, TOPIC, [0, 0, 0]);
    await pageTab(/^Partitions\s*3/).click();
    await panel.has("the partitions", (rows) => rows.length === 3);
    await assertAccessible(panel.frame);
    await panel.frame.locator("main .list tbody tr").last().locator("td:not(.check-cell)").first().click();
    await panel.frame.locator("section.details").getByRole("button", { name: "Show Records" }).click();
    await panel.has("its records", (rows) => rows.length > 5 && rows.every((row) => row[1] === "2"));
    await pageTab(/^Consumers/).click();
    await panel.has("the group", ([first]) => first?.[0] === `${TOPIC}-reader`);
    await assertAccessible(panel.frame);
    await panel.frame.getByRole("gridcell", { name: `${TOPIC}-reader` }).click();
    await workbench.page.locator(".tab.active", { hasText: "Consumer Lag" }).waitFor();
  });
});
