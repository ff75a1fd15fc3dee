// @needs own:redis kafka

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../dev/servers/process";
import { servers } from "../../dev/servers/shared";
import { runMain } from "../cli/run-main";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { TROUBLE, writeAttach, writeDepot } from "./depot";
import { LagPanel } from "./lag-panel";
import { LocksPanel } from "./locks-panel";

const [TOPIC, LABELS, BILLING] = ["breakpoint-parcels", "breakpoint-labels", "breakpoint-billing"];
const PASSWORD = "Tr0ub4dor-in-argv";

/** The shared windows have no debugger. */
describe("a breakpoint beside a program that really hangs", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  let dir: string;
  let redis: OwnServer;
  let workbench: OpenedWorkbench;
  let lag: LagPanel;
  let locks: LocksPanel;
  let inspected: ChildProcess | undefined;

  const send = (key: string) => tools.produce(TOPIC, [{ key, value: "parcel" }]);
  const selectEditor = (hasText: string) => workbench.page.locator(".tab", { hasText }).click();
  const readDetails = async () => (await lag.details.textContent()) ?? "";
  const detailsSay = (pattern: RegExp) => eventually(async () => assert.match(await readDetails(), pattern));
  const readVerdict = async (group: string) => {
    const { stdout } = await runMain(["lag", `kafka://${tools.bootstrap}`, "--groups", group, "--json"]);
    return JSON.parse(stdout).groups[0]?.verdict.state;
  };

  async function showLag(): Promise<void> {
    await workbench.runCommand("Kafka: Consumer Lag");
    await lag.frame.getByRole("columnheader", { name: "Verdict" }).first().waitFor();
    await lag.frame.locator(".toolbar .filter input").fill("breakpoint-");
  }

  async function runInTerminal(line: string): Promise<void> {
    await workbench.runCommand("Terminal: Create New Terminal");
    await workbench.page.locator(".terminal-wrapper.active .terminal-command-decoration").first().waitFor();
    await workbench.page.keyboard.type(`${JSON.stringify(process.execPath)} ${line}\n`);
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-breakpoint-"));
    redis = await ownServer();
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 });
    await send("P-1");
    // The default session of 30 seconds would only make the test longer.
    const given = { brokers: kafka.brokers, redisPort: redis.port, prefix: "breakpoint-", topic: TOPIC };
    writeDepot(dir, { ...given, sessionTimeout: 15_000 });
    const connections = [
      { system: "kafka", brokers: kafka.brokers },
      { system: "redis", url: redis.url },
    ];
    workbench = await openWorkbench({
      folder: dir,
      builtIn: ["ms-vscode.js-debug"],
      // A floating toolbar would cover the tabs.
      settings: { "clusterObserver.profiles": [{ name: "depot", connections }], "debug.toolBarLocation": "docked" },
      viewport: { width: 1500, height: 1000 },
    });
    [lag, locks] = [new LagPanel(workbench), new LocksPanel(workbench)];
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    inspected?.kill("SIGKILL");
    await workbench?.close();
    await redis?.stop();
    await tools.cleanUp();
    rmSync(dir, { recursive: true, force: true });
  });

  it("lists both programs, with the terminal of one and without its password", async () => {
    await workbench.runCommand("Redis: Lock Status");
    await locks.press("Record");
    await workbench.dialog("Start Recording");
    await locks.frame.getByRole("tab", { name: "Recording", selected: true }).waitFor();
    await showLag();
    await runInTerminal(`billing.js --password ${PASSWORD}`);
    await lag.has(BILLING, "OK");
    await workbench.runCommand("View: Toggle Panel Visibility");
    await workbench.runCommand("Debug: Start Debugging");
    await lag.has(LABELS, "OK");
    await lag.open(BILLING);
    const row = lag.details.getByRole("row", { name: /node billing\.js.*probably kafkajs#/ });
    await row.waitFor();
    await detailsSay(/node labels\.js/);
    assert.ok(!(await readDetails()).includes(PASSWORD));
    await row.hover();
    await row.getByRole("button", { name: "Show Terminal" }).click();
    await workbench.page.locator(".terminal-wrapper.active").waitFor();
    await workbench.runCommand("View: Toggle Panel Visibility");
    await row.hover();
    await row.getByRole("button", { name: "Copy Process ID" }).click();
    await workbench.clipboard((await row.getByText(/^\d+$/).textContent()) ?? assert.fail());
  });

  it("shows the paused group in gray, and the other one in red", async () => {
    await send(TROUBLE);
    await workbench.editorText("debugger");
    await selectEditor("Consumer Lag");
    await lag.has(LABELS, "Paused · Stopped");
    await lag.has(BILLING, "Stopped");
    await lag.open(BILLING);
    await detailsSay(/Start a consumer/);
    assert.doesNotMatch(await readDetails(), /has been paused/);
    await lag.open(LABELS);
    await detailsSay(
      /labels has been paused at handler\.js:6 for \d+ s\. Kafka has dropped it from the group, so this record will come again\./,
    );
    await detailsSay(/raise sessionTimeout.*labels paused at handler\.js:6.*labels started in the debugger/s);
    assert.doesNotMatch(await readDetails(), /Start a consumer|No cause was found|too slow/);
    assert.equal(await readVerdict(LABELS), "STOPPED");
    await assertAccessible(lag.frame);
    await workbench.picture("breakpoint-lag");
    await lag.details.getByRole("button", { name: "Open handler.js:6" }).first().click();
    await eventually(async () => assert.equal(await workbench.activeTab(), "handler.js"));
  });

  it("excuses the lock of the paused program, and names the holder of the other", async () => {
    await selectEditor("Lock Status");
    await locks.selectTab("Recording");
    await locks.open("lock:invoice");
    await locks.says(/node billing\.js · PID \d+ still used it.*Renew it in time/s);
    assert.doesNotMatch((await locks.details.textContent()) ?? "", /labels paused/);
    await workbench.picture("breakpoint-lock-other");
    await locks.row("lock:depot:oslo").locator("td:not(.check-cell)").first().click();
    await locks.says(/labels has been paused at handler\.js:6 for .*Its lock expired during the pause\./);
    await workbench.runCommand("Debug: Continue");
    await locks.row("lock:depot:oslo").getByRole("img", { name: "Paused · Expired in use" }).waitFor();
    await locks.says(
      /labels was paused at handler\.js:6 for .*Its lock expired during the pause\..*labels continued after/s,
    );
    assert.doesNotMatch(await readDetails(), /Renew it in time/);
    await locks.frame.locator(".heading-facts").getByText("1 expired in use").waitFor();
    await assertAccessible(locks.frame);
    await workbench.picture("breakpoint-lock");
  });

  it("remarks on a second copy", async () => {
    await selectEditor("Consumer Lag");
    await lag.has(LABELS, "OK");
    await runInTerminal("labels.js");
    await detailsSay(
      /2 copies of node labels\.js are running.*2 members, 1 without a partition|2 members, 1 without a partition.*2 copies of node labels\.js/s,
    );
    await workbench.runCommand("View: Toggle Panel Visibility");
    await workbench.picture("breakpoint-copy");
    await workbench.runCommand("Terminal: Kill All Terminals");
    await detailsSay(/nothing is waiting · 1 member/);
  });

  it("keeps the pause and the stop after a reload", async () => {
    await workbench.runCommand("Debug: Stop");
    await detailsSay(/nothing is waiting · no members/);
    await send("P-3");
    await lag.has(LABELS, "Stopped");
    await workbench.reload();
    await showLag();
    await lag.open(LABELS);
    await detailsSay(/when you stopped a program in this window.*You stopped labels/s);
    await lag.details.getByRole("button", { name: /^Show all/i }).click();
    await detailsSay(/labels paused at handler\.js:6/);
    await workbench.picture("breakpoint-reloaded");
  });

  it("excuses a program to which the debugger is attached later", async () => {
    const port = await freePort();
    writeAttach(dir, port);
    const options = { cwd: dir, stdio: "ignore" } as const;
    inspected = spawn(process.execPath, [`--inspect-wait=127.0.0.1:${port}`, "labels.js"], options);
    // A process that has started within five seconds of the session would be found without its port.
    await sleep(6_000);
    await workbench.runCommand("Debug: Start Debugging");
    await selectEditor("Consumer Lag");
    await lag.has(LABELS, "OK");
    await detailsSay(/The debugger attached to inspect/);
    await send(TROUBLE);
    await workbench.editorText("debugger");
    await selectEditor("Consumer Lag");
    await lag.has(LABELS, "Paused · Stopped");
    await detailsSay(/inspect has been paused at handler\.js:6 for \d+ s\. Kafka has dropped it from the group/);
  });
});
