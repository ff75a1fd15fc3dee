// @needs own:redis own:kafka @alone

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fillOrders } from "../../dev/demo/examples";
import { LIBS } from "../../dev/servers/folders";
import { brokerProcess, startKafka } from "../../dev/servers/kafka";
import { type Daemon, daemonsIn, freePort, running, stop } from "../../dev/servers/process";
import { MASTER_NAME, startSentinels } from "../../dev/servers/redis-sentinel";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { HealthPanel } from "./health-panel";

describe("Cluster Health of replicated servers", () => {
  let dir: string;
  let master: number;
  let workbench: OpenedWorkbench;
  let panel: HealthPanel;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "co-health-"));
    const redis = await startSentinels({ libs: LIBS, dir, nodes: 3 });
    master = redis.master;
    const properties = { "default.replication.factor": "3", "min.insync.replicas": "2" };
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const kafka = await startKafka({ libs: LIBS, dir, ...ports, nodes: 3, controllers: 3, heap: "384m", properties });
    await fillOrders({ kafka }, () => {});
    const [first, ...sentinels] = redis.sentinels.map((port) => `127.0.0.1:${port}`);
    const connections = [
      { system: "redis", url: `redis://${first}`, master: MASTER_NAME, sentinels },
      { system: "kafka", brokers: kafka.brokers },
    ];
    const settings = {
      "clusterObserver.profiles": [{ name: "staging", connections }],
      "clusterObserver.health.interval": 2,
    };
    workbench = await openWorkbench({ settings, viewport: { width: 1440, height: 900 } });
    panel = new HealthPanel(workbench);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await Promise.all(daemonsIn(dir).map((daemon) => stop(daemon, 0)));
    rmSync(dir, { recursive: true, force: true });
  });

  async function stopNode(daemon: Daemon | undefined) {
    if (!daemon) throw new Error("The node is not running");
    await stop(daemon);
  }

  it("draws the quorum, and says what a failure of its leader does", async () => {
    await workbench.runCommand("Cluster Observer: Cluster Health");
    await panel.shows(
      /^Kafka \| Available, tolerates 1 failure \(all nodes on one machine\)$/,
      /^Redis \| Available, tolerates 2 failures \(all nodes on one machine\)$/,
    );
    await panel.open("Kafka");
    await panel.select(/leader/, /once another node has taken over/);
  });

  it("shows a stopped broker, and links a finding to its topic", async () => {
    await stopNode(brokerProcess(dir, 3));
    await panel.shows(/^Kafka \| Degraded: broker 3 is down; the next failure stops writes to orders/);
    await panel.select(/^broker 1/, /If broker 1 fails, this stops: writes to orders/);
    await panel.details.locator(".timeline").getByText("Down: broker 3").waitFor();
    const finding = panel.details
      .locator(".sentences li", { has: panel.frame.getByTitle("at-min-isr") })
      .filter({ hasText: "orders" });
    await finding.getByRole("button", { name: "Show in Tree" }).click();
    await workbench.page.locator(".monaco-list-row.selected", { hasText: "orders" }).waitFor();
    await workbench.picture("health");
  });

  it("puts a failover on the timeline", async () => {
    await panel.open("Redis");
    await stopNode(running(`redis-${master}`, dir));
    await panel.details
      .locator(".timeline")
      .getByText(new RegExp(`the leader (changed from 127.0.0.1:${master} to|is) `))
      .waitFor();
    await panel.shows(/^Kafka/, new RegExp(`^Redis \\| Degraded: .*${master} is down; tolerates 1 failure`));
    await workbench.picture("health-sentinel");
  });
});
