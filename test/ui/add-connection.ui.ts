// @needs redis @window:redis

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";

describe("“Add Connection…” in the workbench", () => {
  const user = `pasted-${process.pid}`;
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
    redis?.disconnect();
  });

  async function paste(input: string): Promise<void> {
    await workbench.runCommand("Cluster Observer: Add Connection…");
    await workbench.quickInput.asks("Add Connection");
    await workbench.page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(input)})`);
    await workbench.page.keyboard.press("ControlOrMeta+V");
  }

  it("saves a pasted URL, and logs in with the stored password", async () => {
    const { quickInput } = workbench;
    await paste(`export REDIS_URL="redis://${user}:${password}@127.0.0.1:${servers().redis.port}?timeout=5"`);
    await quickInput.says("Passwords go to secret storage · Ignored options: timeout");
    await workbench.picture("paste");
    await quickInput.accept();
    await quickInput.asks("Add Profile");
    await quickInput.answer("staging");
    await quickInput.pick("Test Connection");
    await quickInput.asks("Test Connection: staging › redis");
    await quickInput.pick("Done");
    await quickInput.pick("Save");
    await workbench.showContainer();
    const profiles = await workbench.view("Profiles");
    await profiles.expand("staging");
    await (await workbench.view("Redis")).expand("staging");
    const state = async () => (await profiles.find(["staging", "Redis"])).description;
    await eventually("the connection", state, (shown) => /^Available, /.test(shown));
    assert.ok(String(await redis.call("CLIENT", "LIST")).includes(`user=${user}`));
  });

  it("reads several lines of properties, and asks for what the login lacks", async () => {
    const { quickInput } = workbench;
    await paste("# Client\nbootstrap.servers=127.0.0.1:1\nsecurity.protocol=SASL_SSL\nsasl.username=app\nacks=all\n");
    await quickInput.says("Ignored options: acks");
    await quickInput.accept();
    await quickInput.pick("staging");
    await quickInput.asks("Edit Profile “staging”: Kafka › Password");
    await quickInput.answer(password);
    await quickInput.says("SSH host");
    await workbench.picture("paste-review");
    await quickInput.pick("More Fields…");
    await quickInput.says("hostMap");
    await workbench.picture("more-fields");
    await quickInput.pick("Key store", "keyStore");
    await quickInput.asks("Edit Profile “staging”: Kafka › Key store");
    await quickInput.answer("/client.jks");
    await quickInput.asks("Edit Profile “staging”: Kafka › Key store password");
    await quickInput.press("Back");
    await quickInput.asks("Edit Profile “staging”: Kafka › Key store");
    await quickInput.cancel();
  });

  it("asks which system an ambiguous address is, and explains other text", async () => {
    const { quickInput } = workbench;
    await paste("https://127.0.0.1:1");
    await quickInput.says("Which system is this?");
    assert.deepEqual((await quickInput.choices()).slice(1), ["HDFS", "RabbitMQ"]);
    await workbench.picture("paste-ambiguous");
    await quickInput.type("postgres://localhost/shop");
    await quickInput.says("No server address was recognized");
    await quickInput.cancel();
  });
});
