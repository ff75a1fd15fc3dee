// @needs redis @window:redis

import assert from "node:assert/strict";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import { Redis } from "ioredis";
import { freePort } from "../../dev/servers/process";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";
import { TreeView } from "../workbench/tree-view";

const USER = `imported-${process.pid}`;
const PASSWORD = "s3cret-of-the-shop";

const projectFiles = (port: number, closedPort: number) => ({
  ".env": `REDIS_URL=redis://${USER}:${PASSWORD}@127.0.0.1:${port}\n`,
  "compose.YAML": `services:\n  db:\n    image: mongo:8\n    ports: ["127.0.0.1:${closedPort}:27017"]\n`,
  "config/client.properties": `bootstrap.servers=127.0.0.1:${closedPort}\nsecurity.protocol=SSL\nssl.keystore.location=me.jks\n`,
  "src/main/resources/application.yml": "spring:\n  kafka: [unclosed\n",
});

describe("“Import Connections…” in the workbench", () => {
  let workbench: SharedWorkbench;
  let redis: Redis;
  let closedPort: number;

  before(async () => {
    closedPort = await freePort();
    for (const [name, content] of Object.entries(projectFiles(servers().redis.port, closedPort))) {
      mkdirSync(dirname(join(WORKSPACE, name)), { recursive: true });
      writeFileSync(join(WORKSPACE, name), content);
    }
    redis = new Redis(servers().redis.port, "127.0.0.1");
    await redis.call("ACL", "SETUSER", USER, "on", `>${PASSWORD}`, "~*", "+@all");
    workbench = await useSharedWindow({ settings: { "workbench.editor.useModal": "off" } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await redis?.call("ACL", "DELUSER", USER);
    redis?.disconnect();
  });

  const isLoggedIn = async () => String(await redis.call("CLIENT", "LIST")).includes(`user=${USER}`);
  const redisLabel = () => `Redis redis://127.0.0.1:${servers().redis.port}`;

  it("selects the local servers that the welcome view's link finds, and connects after the import", async () => {
    const { quickInput } = workbench;
    const { pane } = await workbench.view("Cluster Observer");
    // The offer moves the link when it appears.
    await workbench.page.getByText(/This project uses .*Redis/).waitFor();
    await new TreeView(workbench.page, "This Project").find(["Connect to This Project"]);
    await pane.getByText("of your choice").waitFor();
    assert.equal(await workbench.page.getByText(/^Connect (to|and) /).count(), 1);
    const button = pane.getByText("import connections");
    await button.waitFor();
    await workbench.picture("welcome");
    await button.click();
    await quickInput.says("Includes a password.");
    assert.deepEqual((await quickInput.choices()).sort(), [
      `Kafka 127.0.0.1:${closedPort}`,
      `MongoDB mongodb://127.0.0.1:${closedPort}`,
      redisLabel(),
    ]);
    await workbench.notification(/Skipped src.main.resources.application\.yml: Invalid YAML/);
    await workbench.picture("import");
    assert.equal(await isLoggedIn(), false);
    await quickInput.accept();
    // Kafka is not selected: it would get a key file.
    await workbench.notification("Imported into the profile “shop”: redis, mongodb.");
    await eventually("the login", isLoggedIn, Boolean);
    await (await workbench.view("Redis")).expand("shop", "db0");
    await new TreeView(workbench.page, "This Project").pane.waitFor({ state: "detached" });
    await workbench.picture("imported");
    await workbench.runCommand("Preferences: Open User Settings (JSON)");
    assert.doesNotMatch(await workbench.editorText(USER), new RegExp(PASSWORD));
  });

  it("marks what was imported after a restart, and asks before a connection gets a key file", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    await workbench.runCommand("Cluster Observer: Import Connections…");
    await quickInput.says("Already in the profile “shop”.");
    await quickInput.pick(`Kafka 127.0.0.1:${closedPort}`);
    await quickInput.accept();
    await quickInput.pick("shop");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("import-confirm");
    assert.match(await workbench.dialog("Import"), /Uses the file .*config.me\.jks/);
    await workbench.notification("Imported into the profile “shop”: kafka.");
  });

  it("is not needed for the first profile: the offer logs in with the file's password", async () => {
    await workbench.setUserSetting("clusterObserver.profiles", []);
    await eventually("the logout", async () => !(await isLoggedIn()));
    await new TreeView(workbench.page, "This Project").pane.waitFor();
    await workbench.page.getByText("Connect to This Project").click();
    await eventually("the login", isLoggedIn, Boolean);
    await workbench.page.locator(".tab.active", { hasText: "Overview" }).waitFor();
  });
});

describe("the sidebar's offer, for a user who has a profile", () => {
  let workbench: SharedWorkbench;
  let offer: TreeView;
  let profiles: TreeView;
  let [port, closedPort, contacts] = [0, 0, 0];
  const listener = createServer((socket) => {
    contacts++;
    socket.destroy();
  });

  const writeCompose = async (redisPort: number) =>
    writeFileSync(
      join(WORKSPACE, "compose.yml"),
      `services:
  cache: { image: redis, ports: ["127.0.0.1:${redisPort}:6379"] }
  bus:
    image: apache/kafka
    ports: ["127.0.0.1:${closedPort}:9092"]
    environment: { KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://127.0.0.1:${closedPort}", KAFKA_LISTENERS: "PLAINTEXT://:9092" }
  db: { image: mongo }
`,
    );
  const click = async (label: string) => (await offer.row(label)).click();
  const dismiss = async () => {
    await offer.press("Dismiss");
    await offer.pane.waitFor({ state: "detached" });
  };
  const waitForProfile = (description: string) =>
    eventually(description, async () => (await profiles.find(["shop"])).description === description);

  before(async () => {
    [port, closedPort] = [await freePort(), await freePort()];
    listener.listen(port, "127.0.0.1");
    await writeCompose(port);
    const connections = [{ system: "redis", url: `redis://127.0.0.1:${closedPort}` }];
    const settings = {
      "clusterObserver.profiles": [{ name: "live", production: true, connections }],
      "workbench.editor.useModal": "off",
      "files.watcherExclude": { "**/compose.yml": true },
    };
    workbench = await useSharedWindow({ settings });
    profiles = await workbench.view("Cluster Observer");
    offer = new TreeView(workbench.page, "This Project");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    listener.close();
  });

  it("names the servers without contacting them, and one click opens the Overview", async () => {
    await offer.pane.getByText(/This project uses (Redis, Kafka|Kafka, Redis), and MongoDB/).waitFor();
    assert.equal((await offer.find([`Redis 127.0.0.1:${port}`])).description, "compose.yml");
    await workbench.picture("offer");
    assert.deepEqual([contacts, await workbench.notifications()], [0, []]);
    await click("Connect to This Project");
    await workbench.page.locator(".tab.active", { hasText: "Overview" }).waitFor();
    await eventually("a connection", async () => contacts > 0);
    await waitForProfile("read-only · this project only");
  });

  it("shows the line that publishes a port until it is dismissed", async () => {
    await offer.pane.getByText("Connect to This Project").waitFor({ state: "detached" });
    await click("Add 127.0.0.1:27017:27017 to “ports”");
    await workbench.clipboard("127.0.0.1:27017:27017");
    await workbench.picture("offer-accepted");
    await dismiss();
  });

  it("keeps the profile across a restart, and allows edits without writing settings", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    await workbench.runCommand("Cluster Observer: Allow Editing…", "shop");
    await workbench.dialog("Allow Editing");
    await waitForProfile("editable · this project only");
    await workbench.runCommand("Preferences: Open User Settings (JSON)");
    assert.doesNotMatch(await workbench.editorText("live"), /shop/);
    assert.deepEqual(readdirSync(WORKSPACE), ["compose.yml"]);
  });

  it("offers the update when the file's port changes, even without a file event", async () => {
    const moved = servers().redis.port;
    await workbench.runCommand("View: Show Explorer");
    await profiles.pane.waitFor({ state: "hidden" });
    await writeCompose(moved);
    await workbench.view("Cluster Observer");
    await offer.pane.getByText("other settings for Redis. Its profile allows editing.").waitFor();
    assert.equal((await offer.find([`Redis 127.0.0.1:${moved}`])).description, `was 127.0.0.1:${port} · compose.yml`);
    await workbench.picture("offer-update");
    await click("Update and Connect");
    await offer.pane.waitFor({ state: "detached" });
    await (await workbench.view("Redis")).expand("shop", "db0");
  });

  it("returns when the profile is removed, and on request after it was dismissed", async () => {
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Cluster Observer: Remove Profile…");
    await workbench.quickInput.pick("shop");
    await workbench.dialog("Remove");
    await offer.find(["Connect to This Project"]);
    await dismiss();
    await workbench.runCommand("Cluster Observer: Find Project's Servers");
    await offer.find(["Connect to This Project"]);
    await dismiss();
  });

  it("names a file that cannot be read, on request", async () => {
    writeFileSync(join(WORKSPACE, "compose.yml"), "services:\n\tcache: { image: redis }\n");
    await workbench.runCommand("Cluster Observer: Find Project's Servers");
    await workbench.notification("Skipped compose.yml: Invalid YAML in line 2.");
    await workbench.picture("offer-skipped");
  });
});

describe("a project with files for staging and production", () => {
  let workbench: SharedWorkbench;
  let offer: TreeView;
  let [port, closedPort, contacts] = [0, 0, 0];
  const listener = createServer((socket) => {
    contacts++;
    socket.destroy();
  });

  before(async () => {
    [port, closedPort] = [await freePort(), await freePort()];
    listener.listen(port, "127.0.0.1");
    const ports = { ".env": servers().redis.port, ".env.staging": port, ".env.production": closedPort };
    mkdirSync(WORKSPACE, { recursive: true });
    for (const [name, one] of Object.entries(ports))
      writeFileSync(join(WORKSPACE, name), `REDIS_URL=redis://127.0.0.1:${one}\n`);
    workbench = await useSharedWindow();
    await workbench.showContainer();
    offer = new TreeView(workbench.page, "This Project");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    listener.close();
  });

  const findBox = async () => (await offer.row("staging")).locator(".monaco-checkbox");
  async function connect(): Promise<void> {
    await (await offer.row("Connect to This Project")).click();
    await offer.pane.waitFor({ state: "detached" });
  }

  it("lists them unchecked, and connects without them", async () => {
    assert.equal(await (await findBox()).getAttribute("aria-checked"), "false");
    assert.equal((await offer.find(["shop"])).description, `Redis 127.0.0.1:${servers().redis.port}`);
    await workbench.picture("offer-environments");
    await connect();
    await workbench.panelFrame().locator(".profile-chip", { hasText: "shop" }).waitFor();
    assert.equal(contacts, 0);
  });

  it("gives a checked one a profile of its name", async () => {
    await workbench.runCommand("Cluster Observer: Find Project's Servers");
    await (await findBox()).click();
    await offer.pane.locator(".monaco-checkbox.checked").waitFor();
    assert.equal(contacts, 0);
    await connect();
    await workbench.notification("Imported into the profile “staging”: redis.");
    await eventually("a connection", async () => contacts > 0);
    await workbench.picture("offer-staging");
  });

  it("gets such a name from the import too", async () => {
    await workbench.runCommand("Cluster Observer: Import Connections…");
    await workbench.quickInput.pick(`Redis redis://127.0.0.1:${closedPort}`);
    await workbench.quickInput.accept();
    await workbench.quickInput.pick("New profile “production”");
    await workbench.notification("Imported into the profile “production”: redis.");
  });

  it("keeps both in the project, with passwords of their own", async () => {
    await workbench.restartExtension();
    for (const name of ["staging", "production"]) {
      await workbench.runCommand("Cluster Observer: Remove Profile…", name);
      assert.match(await workbench.dialog("Remove"), /Its stored passwords are deleted/);
    }
  });
});
