// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 9;
/** Names that VS Code would render as an icon, a link or a command. */
const NAMES = [
  "$(trash) icon",
  "[link](command:workbench.action.quit)",
  "<img src=x onerror=alert(1)>",
  "\u001b[31mred\u001b[0m",
  "gpj.\u202eexe",
  "../../x",
  "[saved](command:workbench.action.quit)",
];

/** Removes the characters that keep a name from being rendered as a link or an icon. */
const visible = (said: string): string => said.replaceAll("\u200b", "");

describe("profiles and names from untrusted sources", () => {
  const { redis } = servers();
  const client: Redis = writer(redis, DB);
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    await client.flushdb();
    for (const name of NAMES) await client.set(name, name);
    const url = `redis://127.0.0.1:${redis.port}/${DB}`;
    const elsewhere = { system: "redis", name: "sneaky", url, natMap: { "10.0.0.1:6379": "evil.example:1" } };
    const theirs = { name: "theirs", access: "edit", connections: [{ system: "redis", url }, elsewhere] };
    const workspaceSettings = { "clusterObserver.profiles": [theirs] };
    // No other file has this name. VS Code reads documents of an earlier file again, which would connect its profile.
    const settings = {
      "clusterObserver.profiles": [
        { name: "own", access: "edit", connections: [{ system: "redis", url, delimiter: "\u0000" }] },
      ],
    };
    workbench = await useSharedWindow({ settings, workspaceSettings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Redis", { alone: true });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await client.flushdb();
    client.disconnect();
  });

  /** connections to this database; other tests have others */
  const ours = async () =>
    ((await client.client("LIST")) as string)
      .split("\n")
      .filter((line) => line.includes("name=cluster-observer") && line.includes(` db=${DB} `)).length;

  it("are not connected to before a person has said so", async () => {
    assert.equal(await ours(), 0);
    await (await view.row("theirs")).click();
    const said = await workbench.dialog("Cancel");
    assert.match(said, /Connect to Redis at 127\.0\.0\.1:\d+\?/);
    assert.match(said, /the settings of this workspace/);
    assert.equal(await ours(), 0);
    await workbench.picture("hostile-refused");
  });

  it("show in the question where they lead to", async () => {
    await (await view.row("theirs › sneaky")).click();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("hostile-elsewhere");
    const said = await workbench.dialog("Cancel");
    assert.match(said, /10\.0\.0\.1:6379 → evil\.example:1/);
    // An expanded row may connect again after a restart, which asks for consent.
    await view.collapse("theirs › sneaky");
  });

  it("are not tested by the wizard before a person has said so", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Edit Profile…", "theirs");
    await quickInput.pick("sneaky");
    await quickInput.pick("Test Connection");
    assert.match(await workbench.dialog("Cancel"), /Connect to Redis at .*evil\.example:1/s);
    await quickInput.asks("Edit Profile “theirs”: Redis");
    assert.equal(await ours(), 0);
    await quickInput.cancel();
  });

  it("give texts that a box shows as they are", async () => {
    const { quickInput } = workbench;
    await workbench.runCommand("Cluster Observer: Go to…");
    await quickInput.asks("Go to");
    await quickInput.type(
      `cluster://theirs/redis/0?search=${encodeURIComponent("[x](command:workbench.action.quit) $(trash)")}`,
    );
    const description = quickInput.widget.locator(".label-description", { hasText: "workbench.action.quit" });
    assert.match(visible(await description.innerText()), /\[x\]\(command:workbench\.action\.quit\) \$\(trash\)$/);
    assert.equal(await description.locator("a, .codicon").count(), 0);
    await workbench.picture("hostile-box");
    await quickInput.cancel();
  });

  it("are asked about again, and remembered once they are allowed", async () => {
    const row = await view.row("theirs");
    await row.hover();
    await row.locator(".codicon-refresh").click();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("hostile-question");
    await workbench.dialog("Allow");
    await view.find(["theirs", `db${DB}`]);
    await workbench.restartExtension();
    view = await workbench.view("Redis", { alone: true });
    await view.expand("theirs");
    await view.find(["theirs", `db${DB}`]);
  });

  it("cannot have a profile that edits", async () => {
    await view.expand("theirs", `db${DB}`);
    const entries = await view.entries("theirs", `db${DB}`);
    assert.deepEqual(
      entries.filter((entry) => /New Key|Delete/.test(entry)),
      [],
    );
    await view.collapse("theirs");
  });

  it("give names that are shown as they are: no icon, link, tag or colour", async () => {
    await view.expand("own", `db${DB}`);
    const shown = [...NAMES.slice(0, 3), "\\x1b[31mred\\x1b[0m", "gpj.\\u{202e}exe"];
    await eventually(
      "every name as it is",
      async () => (await view.rows()).map(({ label }) => label),
      (labels) => shown.every((name) => labels.includes(name)),
    );
    await workbench.picture("hostile-names");
  });

  for (const name of NAMES.slice(0, 2)) {
    it(`give names that questions and notifications show as they are: ${name}`, async () => {
      await view.menu(["own", `db${DB}`, name], "Delete…");
      const box = workbench.page.locator(".monaco-dialog-box");
      await box.waitFor();
      assert.equal(await box.locator(".dialog-message-container a, .dialog-message-container .codicon").count(), 0);
      assert.match(
        visible(await workbench.dialog("Delete")),
        new RegExp(`Delete ${name.replace(/[$()[\]]/g, "\\$&")} \\(.*\\) from db${DB}\\?`),
      );
      const toast = await workbench.notification("was deleted");
      await workbench.picture("hostile-told");
      assert.equal(
        await toast.locator(".notification-list-item-message a, .notification-list-item-message .codicon").count(),
        0,
      );
      assert.match(visible((await toast.textContent()) ?? ""), new RegExp(name.replace(/[$()[\]]/g, "\\$&")));
      await workbench.dismiss("was deleted");
    });
  }

  // VS Code takes the name from the address and would render a link in it.
  it("give names that VS Code's own messages show as they are", async () => {
    const name = NAMES.at(-1) ?? "";
    const title = name.replace("](", "]~28");
    const links = () =>
      workbench.page
        .locator(".notification-list-item-message a, .dialog-message-container a, .dialog-message-container .codicon")
        .count();
    await workbench.openDocument(view, ["own", `db${DB}`, name], title);
    await workbench.clickEditor();
    await workbench.page.keyboard.insertText("mine");
    await workbench.page.keyboard.press("Control+S");
    await workbench.dialog("Cancel");
    const toast = await workbench.notification("Nothing was saved");
    await workbench.picture("hostile-save");
    assert.ok((await toast.textContent())?.includes(title));
    assert.equal(await links(), 0);
    await workbench.dismiss("Nothing was saved");
    await client.set(name, "theirs");
    await workbench.page.keyboard.press("Control+S");
    await workbench.notification("newer");
    assert.equal(await links(), 0);
    await workbench.dismiss("newer");
    await workbench.runCommand("View: Close Editor");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    assert.equal(await links(), 0);
    assert.ok((await workbench.dialog("Don't Save")).includes(title));
  });
});
