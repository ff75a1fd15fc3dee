// @needs redis @window:redis

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import { SystemTree } from "../workbench/system-tree";

describe("“Add Connection…” in the workbench", () => {
  const user = `pasted-${process.pid}`;
  const lock = `lock:${user}`;
  const password = "p@ss/w#rd";
  let workbench: SharedWorkbench;
  let redis: Redis;

  before(async () => {
    redis = new Redis(servers().redis.port, "127.0.0.1");
    await redis.call("ACL", "SETUSER", user, "on", `>${password}`, "~*", "+@all");
    workbench = await useSharedWindow();
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await redis?.call("ACL", "DELUSER", user);
    await redis?.del(lock);
    redis?.disconnect();
  });

  async function paste(input: string): Promise<void> {
    await workbench.runCommand("Cluster Observer: Add Connection…");
    await pasteIntoBox(input);
  }

  async function pasteIntoBox(input: string): Promise<void> {
    await workbench.quickInput.asks("Add Connection");
    await workbench.page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(input)})`);
    await workbench.quickInput.paste();
  }

  it("is offered where there is no connection, saves a pasted URL with one Enter, and continues the command", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Test Connection");
    await workbench.dismiss("No profile has a connection yet.", "Add Connection…");
    await pasteIntoBox(`export REDIS_URL="redis://${user}:${password}@127.0.0.1:${servers().redis.port}?timeout=5"`);
    await quickInput.says("Passwords go to secret storage · Ignored options: timeout");
    await workbench.picture("paste");
    await quickInput.accept();
    await new SystemTree(workbench.page, "Redis").find(["local", "db0"]);
    await quickInput.asks("Test Connection: local › redis");
    await quickInput.pick("Done");
    await workbench.picture("pasted");
    assert.ok(String(await redis.call("CLIENT", "LIST")).includes(`user=${user}`));
  });

  it("adds a read-only profile, where releasing a lock offers to allow editing and then continues", async () => {
    await redis.set(lock, randomUUID(), "PX", 3_600_000, "NX");
    await workbench.runCommand("Redis: Release Lock…");
    await workbench.dismiss("The profile “local” is read-only.", "Allow Editing…");
    assert.match(await workbench.dialog("Allow Editing"), /Allow editing in the profile “local”\?/);
    await workbench.quickInput.asks();
    await workbench.quickInput.pick(lock, lock);
    await workbench.dialog("Release");
    await eventually(
      "the release",
      () => redis.exists(lock),
      (count) => count === 0,
    );
  });

  it("has “Stop Watching…” in the palette only while something is watched", async () => {
    const { quickInput } = workbench;
    const title = "Cluster Observer: Stop Watching…";
    await workbench.openPalette();
    await quickInput.type(">Cluster Observer: St");
    await quickInput.says("Cluster Observer: Mark Current State");
    assert.ok(!(await quickInput.choices()).includes(title));
    await quickInput.cancel();
    const view = await workbench.view("Redis");
    await view.menu("local", "Watch Health");
    // An open palette does not list a command that becomes available later.
    await eventually(
      "the watch",
      () => view.find(["local"]),
      ({ description }) => description.includes("watched"),
    );
    await workbench.runCommand(title);
    await quickInput.says("Cluster Health · local › redis");
    await quickInput.cancel();
  });

  it("reads several lines of properties, and asks for what the login lacks", async () => {
    const { quickInput } = workbench;
    await paste("# Client\nbootstrap.servers=127.0.0.1:1\nsecurity.protocol=SASL_SSL\nsasl.username=app\nacks=all\n");
    await quickInput.says("Ignored options: acks");
    await quickInput.pick("Set Options First…");
    await quickInput.pick("local");
    await quickInput.asks("Edit Profile “local”: Kafka › Password");
    await quickInput.answer(password);
    await quickInput.says("SSH host");
    await workbench.picture("paste-review");
    await quickInput.pick("More Fields…");
    await quickInput.says("hostMap");
    await workbench.picture("more-fields");
    await quickInput.pick("Key store", "keyStore");
    await quickInput.asks("Edit Profile “local”: Kafka › Key store");
    await quickInput.answer("/client.jks");
    await quickInput.asks("Edit Profile “local”: Kafka › Key store password");
    await quickInput.press("Back");
    await quickInput.asks("Edit Profile “local”: Kafka › Key store");
    await quickInput.cancel();
  });

  it("asks for the system on Enter if the port names none, and then tests and saves", async () => {
    const { quickInput, page } = workbench;
    await paste(`127.0.0.1:${servers().redis.port}`);
    await quickInput.says("Which system is this?");
    await quickInput.accept();
    await page.getByPlaceholder("Which system is this?").waitFor();
    await quickInput.answer("Redis");
    await quickInput.pick("New Profile…");
    await quickInput.asks("Add Profile");
    await quickInput.answer("bare");
    await new SystemTree(page, "Redis").find(["bare"]);
    await quickInput.closed();
  });

  it("asks which system an ambiguous address is, and explains other text", async () => {
    const { quickInput } = workbench;
    await paste("https://127.0.0.1:1");
    await quickInput.says("Which system is this?");
    assert.deepEqual((await quickInput.choices()).slice(1, -1), ["HDFS", "RabbitMQ"]);
    await workbench.picture("paste-ambiguous");
    await quickInput.type("postgres://localhost/shop");
    await quickInput.says("No server address was recognized");
    await quickInput.cancel();
  });
});
