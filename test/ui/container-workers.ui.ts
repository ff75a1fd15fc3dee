// @needs engine:kafka engine:workers

import assert from "node:assert/strict";
import { runEngine } from "../../dev/containers/clients";
import type { ComposeProject } from "../support/containers/compose";
import { produce, startWorkersProject } from "../support/containers/workers";
import { eventually } from "../support/eventually";
import { assertAccessible } from "../workbench/accessibility";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { LagPanel } from "./lag-panel";
import { LocksPanel } from "./locks-panel";

describe("workers that run in containers", () => {
  let project: ComposeProject;
  let workbench: OpenedWorkbench;
  let lag: LagPanel;
  let locks: LocksPanel;

  const selectEditor = (hasText: string) => workbench.page.locator(".tab", { hasText }).click();
  const detailsSay = (pattern: RegExp) =>
    eventually(async () => assert.match((await lag.details.textContent()) ?? "", pattern));
  const sidebarSays = (pattern: RegExp) =>
    eventually(async () => assert.match((await workbench.page.locator(".part.sidebar").textContent()) ?? "", pattern));

  async function startWorkers(name: string): Promise<void> {
    await produce(project, name, "0=print", "1=print");
    await project.up(name);
    await lag.has(name, "OK");
    await lag.open(name);
    await detailsSay(new RegExp(`${name}-1.*has ${name}/\\d.*${name}-2.*has ${name}/\\d`, "s"));
  }

  before(async () => {
    project = await startWorkersProject([
      { name: "printer", language: "Python" },
      { name: "billing", language: "Python" },
    ]);
    workbench = await openWorkbench({ folder: project.folder, viewport: { width: 1500, height: 1000 } });
    [lag, locks] = [new LagPanel(workbench), new LocksPanel(workbench)];
    await workbench.view("Cluster Observer");
    await workbench.page.getByText("Connect to This Project").click();
    await workbench.panelFrame().getByRole("heading", { name: "Overview" }).waitFor();
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  it("lead from a member that waits for a lock to its holder's log", async () => {
    await workbench.runCommand("Redis: Lock Status");
    await locks.press("Record");
    await workbench.dialog("Start Recording");
    await locks.frame.getByRole("tab", { name: "Recording", selected: true }).waitFor();
    await workbench.runCommand("Kafka: Consumer Lag");
    await startWorkers("billing");
    await produce(project, "billing", "0=hang lock:account:7");
    await eventually(async () =>
      assert.equal(await project.exec("redis", "redis-cli", "exists", "lock:account:7"), "1"),
    );
    await produce(project, "billing", "1=lock lock:account:7");
    await detailsSay(/billing-\d waits for lock:account:7, which billing-\d holds\./);
    await workbench.picture("workers-lock-wait");
    await lag.press("Show Lock");
    await eventually(async () => assert.match(await workbench.activeTab(), /clusterObserver\.locks/));
    await locks.says(/billing-\d has been waiting for it.*billing-\d holds it\./s);
    await assertAccessible(locks.frame);
    await workbench.picture("workers-recording");
    await locks.selectTab("Now");
    await locks.open("lock:account:7");
    await locks.says(/Connected Containers/);
    await workbench.picture("workers-lock");
    await locks.details
      .getByRole("row", { name: /Holder.*Show Log/ })
      .getByText("Show Log")
      .click();
    await workbench.editorText("waiting for the tax service");
    await workbench.runCommand("View: Close Editor");
    await project.stop("billing");
  });

  it("show a pause in gray", async () => {
    await selectEditor("Consumer Lag");
    await startWorkers("printer");
    await runEngine("pause", "parcels-printer-1");
    await detailsSay(/printer-1 is paused/);
    await workbench.picture("workers-paused");
    await runEngine("unpause", "parcels-printer-1");
    await detailsSay(/printer-1 continued after/);
  });

  it("turn red when they keep exiting, and open the traceback, also after a reload", async () => {
    await produce(project, "printer", "1=crash");
    await lag.has("printer", "Keeps exiting");
    await sidebarSays(/1 with a crash loop/);
    await detailsSay(
      /printer keeps exiting at printer\/1, offset 1\..*printer-\d exited with code 1, and was restarted/s,
    );
    await assertAccessible(lag.frame);
    await workbench.picture("workers-crash-loop");
    await workbench.reload();
    await lag.has("printer", "Keeps exiting");
    await lag.open("printer");
    await lag.press("Show Log");
    await workbench.editorText("ValueError: the label has no address");
    assert.match(await workbench.activeTab(), /^printer-\d .*\.log$/);
    await workbench.picture("workers-log");
  });
});
