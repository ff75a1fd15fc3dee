// @needs redis @window:redis

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow, WORKSPACE } from "../workbench/shared-window";

const USER = `imported-${process.pid}`;
const PASSWORD = "s3cret-of-the-shop";

const projectFiles = (port: number) => ({
  ".env": `REDIS_URL=redis://${USER}:${PASSWORD}@127.0.0.1:${port}\n`,
  "compose.yaml": 'services:\n  db:\n    image: mongo:8\n    ports: ["127.0.0.1:2:27017"]\n',
  "config/client.properties": "bootstrap.servers=127.0.0.1:1\nsecurity.protocol=SSL\nssl.keystore.location=me.jks\n",
  "src/main/resources/application.yml": "spring:\n  kafka: [unclosed\n",
});

describe("“Import Connections…” in the workbench", () => {
  let workbench: SharedWorkbench;
  let redis: Redis;

  before(async () => {
    for (const [name, content] of Object.entries(projectFiles(servers().redis.port))) {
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

  it("lists what the welcome view's button finds, and connects only after the import", async () => {
    const { quickInput } = workbench;
    const { pane } = await workbench.view("Profiles");
    const button = pane.getByRole("button", { name: "Import Connections" });
    await button.waitFor();
    await workbench.picture("welcome");
    await button.click();
    await quickInput.says("Includes a password.");
    assert.deepEqual((await quickInput.choices()).sort(), [
      "Kafka 127.0.0.1:1",
      "MongoDB mongodb://127.0.0.1:2",
      redisLabel(),
    ]);
    await workbench.notification(/Skipped src.main.resources.application\.yml: Invalid YAML/);
    await workbench.picture("import");
    await quickInput.pick(redisLabel());
    await quickInput.accept();
    await quickInput.pick("New profile “shop”");
    await workbench.notification("Imported into the profile “shop”: redis.");
    assert.equal(await isLoggedIn(), false);

    await (await workbench.view("Redis")).expand("shop");
    await eventually("the login", isLoggedIn, Boolean);
    await workbench.runCommand("Preferences: Open User Settings (JSON)");
    assert.doesNotMatch(await workbench.editorText(USER), new RegExp(PASSWORD));
  });

  it("marks what was imported after a restart, and asks before a connection gets a key file", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("View: Close All Editors");
    await workbench.restartExtension();
    await workbench.runCommand("Cluster Observer: Import Connections…");
    await quickInput.says("Already in the profile “shop”.");
    await quickInput.pick("Kafka 127.0.0.1:1");
    await quickInput.accept();
    await quickInput.pick("shop");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("import-confirm");
    assert.match(await workbench.dialog("Import"), /Uses the file .*config.me\.jks/);
    await workbench.notification("Imported into the profile “shop”: kafka.");
  });
});
