// @needs engine @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { removeContainers, runEngine } from "../../dev/containers/clients";
import { setAddressAccess } from "../support/containers/addresses";
import { ComposeProject } from "../support/containers/compose";
import { eventually } from "../support/eventually";
import { type OpenedWorkbench, openWorkbench } from "../workbench/browser";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { TreeView } from "../workbench/tree-view";

const PARCELS = `services:
  cache: { image: redis, ports: ["6379"] }
  queue: { image: redis, ports: ["6380:6379"] }
  sessions: { image: "redis:7-alpine" }
`;
const INVOICES = 'services:\n  redis: { image: redis, ports: ["6380:6379"] }\n';

describe("a day with a Compose project, as on a desktop", () => {
  let workbench: OpenedWorkbench;
  let parcels: ComposeProject;
  let invoices: ComposeProject;
  let tree: TreeView;

  async function start(project: ComposeProject, services: readonly string[], suffix: string): Promise<void> {
    await project.up(...services);
    for (const service of services)
      await eventually(async () =>
        assert.equal(await project.exec(service, "redis-cli", "set", `${service}-${suffix}`, suffix), "OK"),
      );
  }

  const waitForRow = (label: string | RegExp) =>
    eventually(async () => {
      const rows = (await tree.allRows()).map((row) => `${row.label} ${row.description}`);
      assert.ok(
        rows.some((row) => row.match(label)),
        rows.join("\n"),
      );
    });
  const readSettings = () => readFileSync(workbench.settingsFile, "utf8");

  before(async () => {
    setAddressAccess("desktop");
    parcels = new ComposeProject("parcels", PARCELS);
    invoices = new ComposeProject("invoices", INVOICES);
    await start(parcels, ["cache", "queue", "sessions"], "monday");
    workbench = await openWorkbench({ folder: parcels.folder });
    tree = await workbench.view("Cluster Observer");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(() => workbench?.close());

  it("connects to a random, a fixed and an unpublished port, after one question about the relay", async () => {
    await workbench.page.getByText("This project uses Redis.").waitFor();
    await workbench.picture("containers-offer");
    await workbench.page.getByText("Connect to This Project").click();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("containers-relay-question");
    assert.match(await workbench.dialog("Allow"), /Run a relay in the containers of parcels\?.*bash.*nc/s);
    for (const service of ["cache", "queue", "sessions"]) {
      await tree.expand("parcels", service, "db0");
      await waitForRow(`${service}-monday`);
    }
    await workbench.picture("containers-connected");
  });

  it("follows its services through down and up, and refuses the port that another project has taken", async () => {
    await parcels.down();
    await waitForRow("not running");
    await start(invoices, ["redis"], "invoices");
    await start(parcels, ["cache", "sessions"], "tuesday");
    for (const row of ["cache-tuesday", "sessions-tuesday", "invoices has its port"]) await waitForRow(row);
    const page = workbench.panelFrame();
    await page
      .getByText("Port 6380 now belongs to the project invoices. The service queue of parcels is not running.")
      .waitFor();
    await workbench.picture("containers-port-taken");
    assert.deepEqual((await invoices.exec("redis", "redis-cli", "info", "commandstats")).match(/(?<=cmdstat_)\w+/g), [
      "set",
    ]);

    await page.getByText("Show invoices").click();
    await waitForRow("^invoices ");
    await tree.collapse("parcels");
    await tree.expand("invoices", "Redis", "db0");
    await waitForRow("redis-invoices");
    assert.match((await tree.find(["invoices"])).description, /read-only.*while it runs/);
    await workbench.picture("containers-other-project");
  });

  it("remembers the project and the answer after a reload, but not the other project", async () => {
    await workbench.reload();
    tree = await workbench.view("Cluster Observer");
    await tree.expand("parcels", "sessions", "db0");
    await waitForRow("sessions-tuesday");
    assert.ok(!(await tree.allRows()).some(({ label }) => label === "invoices"));
  });

  it("offers the containers of a test while they run, and gives their place to the next run", async () => {
    async function runTest(session: string): Promise<string> {
      const labels = ["--label=org.testcontainers=true", `--label=org.testcontainers.session-id=${session}`];
      const id = (await runEngine("run", "--detach", "--publish=6379", ...labels, "redis:7", "redis-server")).trim();
      await eventually(async () =>
        assert.match(await runEngine("exec", id, "redis-cli", "set", `run-${session}`, "1"), /OK/),
      );
      return id;
    }
    const first = await runTest("1");
    const row = await new TreeView(workbench.page, "This Project").row("Redis of a test");
    await workbench.picture("containers-test-offer");
    await row.click();
    await tree.expand("test", "Redis", "db0");
    await waitForRow("run-1");
    await workbench.picture("containers-test");
    await removeContainers(first);
    await eventually("the profile to leave", async () => !(await tree.allRows()).some(({ label }) => label === "test"));
    await workbench.panelFrame().getByText("The test has ended.").waitFor();
    await runTest("2");
    await tree.expand("test", "Redis", "db0");
    await waitForRow("run-2");
    assert.deepEqual(await workbench.notifications(), []);
    assert.doesNotMatch(readSettings(), /clusterObserver\.profiles/);
  });

  it("lists the local servers with their projects, and adds only the chosen one", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Find Local Servers");
    await quickInput.says("Already in the profile “parcels”.");
    assert.deepEqual([...new Set(await quickInput.choices())].sort(), [
      "Redis of Testcontainers",
      "Redis of invoices",
      "Redis of parcels",
    ]);
    await workbench.picture("containers-find");
    assert.doesNotMatch(readSettings(), /clusterObserver\.profiles/);
    await quickInput.pick("Redis of invoices");
    await quickInput.accept();
    await waitForRow("^invoices ");
    const { "clusterObserver.profiles": profiles } = JSON.parse(readSettings());
    assert.deepEqual(
      profiles.map(({ name, connections }: { name: string; connections: { url: string }[] }) => [
        name,
        connections.map(({ url }) => url),
      ]),
      [["invoices", ["redis://redis:6379"]]],
    );
  });
});
