// @needs redis own:redis @window:redis

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { eventually } from "../support/eventually";
import { evictByUse } from "../systems/redis/evict-by-use";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";

const DB = 12;
const ORDER = '{"id":9007199254740993,"total":1.50,"note":"caf\\u00e9","state":"open"}';
const NOTE = gzipSync("packed note");
const SEEN = Math.floor(Date.now() / 1_000);
const DRIVER = { car: '{"make":"Fiat","seats":4}', home: '{"city": "Bonn", "zip": 1.0}', trips: "697" };

describe("formatted and decoded values in the workbench", () => {
  let redis: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;
  let view: TreeView;

  before(async () => {
    redis = await ownServer();
    client = writer(redis, DB);
    await evictByUse(client);
    await client.mset({ order: ORDER, packed: gzipSync("packed text"), raw: Buffer.of(0, 1, 0xff) });
    await client.hset("driver", DRIVER);
    await client.hset("mixed", { car: DRIVER.car, note: NOTE });
    await client.hset("session", { seen: SEEN, user: "ada" });
    await client.hset("ride", { meters: 0, route: "[1,2]", state: "new" });
    const url = `redis://127.0.0.1:${redis.port}/${DB}`;
    const connections = [{ system: "redis", url, allowTrace: true }];
    const settings = {
      "clusterObserver.profiles": [
        { name: "shop", access: "edit", connections: [{ system: "redis", url }] },
        { name: "traced", access: "edit", connections },
        { name: "live", production: true, connections },
      ],
      "workbench.editor.enablePreview": false,
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    view = await workbench.view("Redis", { alone: true });
    await view.expand("shop", `db${DB}`);
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await redis?.stop();
  });

  async function open(key: string, expected: string, profile = "shop"): Promise<void> {
    await view.menu([profile, `db${DB}`, key], (await client.type(key)) === "hash" ? "Open as JSON" : "Open");
    await workbench.editorText(expected);
  }

  /** Replaces the last word of a line's last string. */
  async function retype(word: string, replacement: string): Promise<void> {
    const { keyboard } = workbench.page;
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-line", { hasText: word }));
    await keyboard.press("End");
    if ((await workbench.editorText(word)).includes(`${word}",`)) await keyboard.press("ArrowLeft");
    await keyboard.press("ArrowLeft");
    for (const _ of word) await keyboard.press("Backspace");
    await keyboard.insertText(replacement);
  }

  const save = () => workbench.page.keyboard.press("Control+S");
  const isClean = async () => (await workbench.page.locator(".tab.dirty").count()) === 0;

  it("saves formatted JSON as compact as it was", async () => {
    await open("order", '"state": "open"');
    await retype("open", "paid");
    await save();
    assert.match(await workbench.dialog("Save"), /state: "open" → "paid"/);
    await eventually("a clean editor", isClean);
    assert.equal(await client.get("order"), ORDER.replace("open", "paid"));
  });

  it("keeps the edits of a string in sight in a split editor", async () => {
    await workbench.runCommand("View: Split Editor Right");
    const group = workbench.page.locator(".editor-group-container.active");
    const link = await group.locator(".codelens-decoration").getByText("Delete…").boundingBox();
    const editor = await group.boundingBox();
    assert.ok(link && editor && link.x + link.width < editor.x + editor.width);
    await workbench.picture("values-split");
    await workbench.runCommand("View: Close Editor");
  });

  it("saves a JSON field beside a writer of another, and shows what it would destroy of the same one", async () => {
    await open("driver", '"make": "Fiat"');
    await retype("Fiat", "Audi");
    await client.hset("driver", { trips: 698, car: DRIVER.car.replace("Fiat", "Opel") });
    await save();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("values-plan");
    assert.match(await workbench.dialog("Cancel"), /Another client has changed[\s\S]*make: "Opel" → "Audi"/);
    await workbench.dismiss("has changed in the meantime");
    assert.match(`${await client.hget("driver", "car")}`, /Opel/);
    await client.hset("driver", { trips: 699, car: DRIVER.car });

    await workbench.runCommand("File: Revert File");
    await workbench.editorText("699");
    await retype("Fiat", "Audi");
    await client.hincrby("driver", "trips", 1);
    await save();
    await workbench.dialog("Save");
    await eventually("a clean editor", isClean);
    assert.deepEqual(await client.hgetall("driver"), { ...DRIVER, car: '{"make":"Audi","seats":4}', trips: "700" });
  });

  it("overwrites a field that a program keeps raising", async () => {
    await retype("700", "5");
    await client.hincrby("driver", "trips", 1);
    await save();
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await client.hincrby("driver", "trips", 1);
    assert.match(await workbench.dialog("Overwrite"), /trips: 701 → 5/);
    await eventually("a clean editor", isClean);
    assert.equal(await client.hget("driver", "trips"), "5");
  });

  it("saves the JSON field of a hash whose binary field is shown decoded", async () => {
    await open("mixed", "packed note");
    await retype("Fiat", "Audi");
    await workbench.picture("values-mixed");
    await save();
    await workbench.dialog("Save");
    await eventually("a clean editor", isClean);
    assert.deepEqual(await client.hgetallBuffer("mixed"), {
      car: Buffer.from('{"make":"Audi","seats":4}'),
      note: NOTE,
    });
    await workbench.runCommand("View: Close Editor");
  });

  it("says that a decoded format cannot be written back", async () => {
    await open("packed", "packed text");
    await workbench.clickEditor(workbench.page.locator(".editor-instance .view-lines"));
    await workbench.page.keyboard.type("x");
    await workbench.page.locator(".monaco-editor-overlaymessage", { hasText: "cannot be written back" }).waitFor();
    await workbench.picture("values-decoded");
    await client.set("packed", gzipSync("packed again"));
    await view.press("Refresh All");
    await workbench.editorText("packed again");
  });

  it("shows the facts and edits of a key above it, and a date beside a time", async () => {
    await open("session", '"seen"');
    const header = workbench.page.locator(".codelens-decoration:visible");
    await header.getByText(/^Hash · 2 fields · no TTL · \d+ B$/).waitFor();
    assert.equal(await header.getByText("Edit…").count(), 0);
    await workbench.editorText(`, ${new Date(SEEN * 1_000).getFullYear()}, `);
    await workbench.followLens("Set TTL…", "Time to live");
    await workbench.quickInput.answer("3h");
    await workbench.dialog("Set Time to Live");
    await header.getByText(/^Hash · 2 fields · TTL 2 h \d+ min · /).waitFor();
    await workbench.picture("values-header");
    assert.ok((await client.ttl("session")) > 0);
  });

  it("follows by itself only where that is allowed, marks the change, and keeps unsaved text", async () => {
    const idles = (key: string) =>
      eventually(
        `${key} to be idle`,
        () => client.object("IDLETIME", key),
        (seconds) => Number(seconds) >= 4,
      );
    // This server resets the idle time with each read, which the first profile does not allow.
    await idles("session");
    await workbench.page.locator(".codelens-decoration:visible").getByText("Live", { exact: true }).waitFor();
    await view.collapse("shop");
    await view.expand("traced", `db${DB}`);
    await open("ride", '"state": "new"', "traced");
    await client.hset("ride", "state", "begun");
    const marked = workbench.page.locator('.editor-instance .view-overlays [class*="TextEditorDecorationType"]');
    await eventually("one marked line", async () => {
      await client.hincrby("ride", "meters", 1);
      return (await marked.count()) === 1;
    });
    await workbench.picture("values-following");
    const cursor = workbench.page.locator(".statusbar").getByText(/^Ln \d+, Col \d+/);
    await workbench.clickEditor(workbench.page.locator(".view-line:visible", { hasText: "begun" }));
    const position = await eventually(
      "the clicked line",
      async () => `${await cursor.textContent()}`.trim(),
      (shown) => !shown.startsWith("Ln 1,"),
    );
    // The changes lie on both sides of the cursor.
    await client.hset("ride", "meters", "last", "zone", "north");
    await workbench.editorText("last");
    await eventually(
      "the same cursor",
      async () => `${await cursor.textContent()}`.trim(),
      (shown) => shown === position,
    );
    await retype("begun", "mine");
    await client.hset("ride", "state", "theirs");
    await idles("ride");
    await workbench.editorText("mine");
    await workbench.runCommand("File: Revert File");
    await workbench.editorText("theirs");
    await client.del("ride");
    await workbench.page.locator(".codelens-decoration:visible").getByText("No longer on the server").waitFor();
    await view.collapse("traced");
    await view.expand("live", `db${DB}`);
    await open("session", '"seen"', "live");
    await idles("session");
    await view.collapse("live");
    await view.expand("shop", `db${DB}`);
  });

  it("restores decoded tabs, hex dumps and unsaved formatted text after a reload", async () => {
    await open("raw", "00 01 ff");
    await open("order", '"state": "paid"');
    await retype("paid", "sent");
    await workbench.editorText("sent");
    await workbench.waitForBackup('"state": "sent"');
    await workbench.reload();
    const tabs = { packed: "packed again", raw: "00 01 ff", driver: '"make": "Audi"', order: '"state": "sent"' };
    for (const [name, expected] of Object.entries(tabs)) {
      await workbench.page.locator(`.tab[data-resource-name="${name}"]`).click();
      await workbench.editorText(expected);
    }
    await save();
    await workbench.dialog("Save");
    await eventually("a clean editor", isClean);
    assert.equal(await client.get("order"), ORDER.replace("open", "sent"));
  });
});
