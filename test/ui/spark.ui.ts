// @needs hdfs java python

import assert from "node:assert/strict";
import { servers } from "../../dev/servers/shared";
import { type OwnSpark, startOwnSpark } from "../spark/own-spark";
import { eventually } from "../support/eventually";
import { Link } from "../support/link";
import { Files } from "../systems/hdfs/files";
import { assertAccessible } from "../workbench/accessibility";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";

const TOP = "spark-ui";
const ROWS = 900_000;
const CITIES = ["Oslo", "Lyon", "Graz"];

describe("a large table behind a slow link", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  // The table has 16 MB, and so takes over two minutes.
  const link = new Link({ roundTripMs: 20, mbit: 1 });
  let spark: OwnSpark;
  let workbench: SharedWorkbench;

  const frame = () => workbench.panelFrame();
  const button = (name: string) => frame().getByRole("button", { name, exact: true });
  const note = (text: string | RegExp) => frame().locator(".strip", { hasText: text });
  const showsCells = (...cells: string[]) =>
    eventually(async () =>
      assert.deepEqual((await frame().locator(".data-row .data-cell").allInnerTexts()).slice(0, cells.length), cells),
    );

  before(async () => {
    const lines = Array.from({ length: ROWS }, (_, id) => `${id},${CITIES[id % 3]},${id % 1_000}.50\n`);
    await files.write([TOP, "orders.csv"], Buffer.from(`id,city,total\n${lines.join("")}`));
    spark = await startOwnSpark({});
    const { beans } = (await (await fetch(`${hdfs.url}/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo`)).json()) as {
      beans: [{ LiveNodes: string }];
    };
    const port = /"infoAddr":"[^"]*:(\d+)"/.exec(beans[0].LiveNodes)?.[1];
    const hostMap = await link.map([`localhost:${port}`]);
    const connections = [{ system: "hdfs", url: hdfs.url, user: "hadoop", hostMap, spark: spark.url }];
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": [{ name: "lake", connections }] } });
    const view = await workbench.view("HDFS", { alone: true });
    await view.expand("lake", TOP);
    await view.menu(["lake", TOP, "orders.csv"], "Open as Table");
    await showsCells("0", "Oslo");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    link.close();
    await spark?.stop();
    await files.remove(TOP);
  });

  it("says what a filter will cost, and offers Spark", async () => {
    await workbench.leaveSidebar();
    await frame().locator(".filter input").fill("id > 899997");
    await note(/Reading the whole table transfers about \d+(\.\d)? MB, and will take about .* more/).waitFor();
    await workbench.picture("spark-offer");
  });

  it("shows the rows from Spark, says so, and opens their details", async () => {
    await button("Run on Spark").click();
    await note(/^Spark: /).waitFor();
    await workbench.picture("spark-running");
    await note("Computed by Spark").waitFor();
    await showsCells("899998", "Lyon", "998.50", "899999");
    assert.match(`${await frame().locator(".data-row").first().textContent()}`, /^–/);
    await frame().locator(".data-row .data-cell").first().dblclick();
    await frame().getByText('"998.50"').waitFor();
    await assertAccessible(frame());
    await workbench.picture("spark-rows");
  });

  it("still has them after another editor was in front", async () => {
    await workbench.runCommand("File: New Untitled Text File");
    await workbench.runCommand("View: Close Editor");
    await note("Computed by Spark").waitFor();
    await showsCells("899998", "Lyon", "998.50", "899999");
  });

  it("starts no job for a changed query, and cancels one on request", async () => {
    await frame().locator(".filter input").fill("");
    // A filter applies a moment after the typing, and would then end the job as any changed query does.
    await showsCells("0", "Oslo");
    await frame()
      .getByRole("columnheader", { name: /^total/ })
      .click();
    await button("Run on Spark").click();
    await note(/^Spark: /)
      .getByRole("button", { name: "Cancel" })
      .click();
    await note("The job on Spark was cancelled.").waitFor();
    await workbench.picture("spark-cancelled");
  });

  it("sorts, and loads further rows", async () => {
    await button("Run Here").click();
    await button("Run on Spark").click();
    await note("Showing the first 10,000 of 900,000 rows.").waitFor();
    await showsCells("0", "Oslo", "0.50", "1000");
    await button("Load More").click();
    await note("Showing the first 20,000 of 900,000 rows.").waitFor();
    await button("Clear Sort").click();
  });

  it("counts, shows the rows of a group, and returns to the same groups", async () => {
    await frame().getByRole("columnheader", { name: /^city/ }).click({ button: "right" });
    await frame().getByRole("menuitem", { name: "Count by This Column" }).click();
    await button("Run on Spark").click();
    await frame().getByText("900,000 items in 3 groups").waitFor();
    await workbench.picture("spark-groups");
    await frame().getByText("Lyon", { exact: true }).first().dblclick();
    await button("Run on Spark").click();
    await note("Showing the first 10,000 of 300,000 rows.").waitFor();
    await showsCells("1", "Lyon", "1.50", "4");
    await frame()
      .getByRole("button", { name: /Back to Groups/ })
      .click();
    await frame().getByText("900,000 items in 3 groups").waitFor();
    await note("Computed by Spark").waitFor();
  });

  it("copies the count as PySpark", async () => {
    await button("Copy as PySpark").click();
    const program = await eventually(
      "the program",
      () => workbench.page.evaluate("navigator.clipboard.readText()"),
      (text) => `${text}`.includes("spark.read"),
    );
    assert.match(`${program}`, new RegExp(`load\\("hdfs://[^"]+/${TOP}/orders.csv"\\)\\s+\\.groupBy`));
  });

  it("starts no job after a reload, and says why one fails", async () => {
    await spark.stop();
    await workbench.reload();
    await frame()
      .getByText(/\d rows read/)
      .waitFor();
    await button("Run on Spark").click();
    await note(/Spark at localhost:\d+/).waitFor();
    await workbench.picture("spark-failed");
    await button("Run Here").click();
    await frame()
      .getByText(/\d rows read/)
      .waitFor();
  });
});
