// @needs own:redis python @window:standalone

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../dev/servers/valkey";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { assertAccessible } from "../workbench/accessibility";
import { repeatUntil } from "../workbench/repeat";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";
import type { TreeView } from "../workbench/tree-view";
import { SearchPanel } from "./search-panel";

const user = (n: number) => `{"id":${n},"plan":"free","total":1.50,"active":true}`;

const PRODUCTS = ["teapot", "grinder", "kettle", "moka-pot", "<b>cups</b>"];
const item = (n: number, quantity = 1) =>
  `{"product": "${PRODUCTS[n % 5]}", "quantity": ${quantity}, "price": ${4 + 3 * n}.50, "added": "2026-03-04 10:${31 + n}:00"}`;

describe("the page of a collection, in the single tree", () => {
  let server: OwnServer;
  let client: Redis;
  let workbench: SharedWorkbench;
  let view: TreeView;
  let panel: SearchPanel;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
    await client.hset("users", Object.fromEntries(Array.from({ length: 50_000 }, (_, n) => [`user:${n}`, user(n)])));
    await client.zadd("board", ...Array.from({ length: 5_000 }, (_, n) => [n, `player${n}`]).flat());
    await client.hset("tokens", "phone", "a1", "server", Date.now());
    await client.call("HEXPIRE", "tokens", 10 * 86_400 + 1_800, "FIELDS", 1, "phone");
    await client.geoadd("places", 10.75, 59.91, "oslo");
    await client.xadd("events", "1700000000250-0", "order", '{"id":7}', "state", "paid");
    await client.rpush("cart", ...Array.from({ length: 11 }, (_, n) => item(n)));
    await client.expire("cart", 7_100);
    const connections = [{ system: "redis", url: server.url }];
    const settings = {
      "clusterObserver.profiles": [{ name: "shop", access: "edit", connections }],
    };
    workbench = await useSharedWindow({ settings, viewport: { width: 1440, height: 900 } });
    panel = new SearchPanel(workbench);
    view = await workbench.view("Cluster Observer");
    await view.expand("shop", "Redis", "db0");
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    client?.disconnect();
    await server?.stop();
  });

  const at = (key: string) => ["shop", "Redis", "db0", key];
  const click = async (key: string) => (await view.row(...at(key))).locator(".monaco-icon-label").click();
  const find = (label: string, text: string) => panel.frame.getByRole("textbox", { name: label }).fill(text);
  const firstRow = () => panel.frame.locator("main .list tbody tr").first();
  const starts = (...cells: string[]) => panel.has(`${cells}`, ([row]) => cells.every((cell, n) => row?.[n] === cell));
  const press = async (action: string) => {
    await firstRow().locator("[data-cell]").first().click({ button: "right" });
    await panel.frame.getByRole("menuitem", { name: action }).click();
  };

  const hasFact = (fact: string | RegExp) => panel.frame.locator(".heading-facts", { hasText: fact }).waitFor();

  it("opens a small list with its facts and its fields as columns, and follows it", async () => {
    await click("cart");
    await hasFact(/11 elements.*Expires in 1 h.*db0/);
    await starts("0", "teapot", "1", "4.50");
    assert.equal(await panel.frame.locator(":focus").count(), 0, "the tree keeps the focus");
    await panel.frame.getByText("moka-pot").first().click();
    await client.rpush("cart", item(11));
    await panel.has("the new element", (rows) => rows.length === 12 && rows[4]?.[1] === "<b>cups</b>");
    await workbench.picture("key");
    await assertAccessible(panel.frame);
  });

  it("changes one field in its cell, also after the list has shifted", async () => {
    // The first of the two clicks opens the details again, which moves the columns.
    await panel.frame
      .locator(".details")
      .getByRole("button", { name: /^Close/ })
      .click();
    await panel.frame.locator('[data-cell="field:quantity"]').nth(3).dblclick({ delay: 100 });
    const input = panel.frame.locator("input.cell-editor");
    await input.fill("5");
    await client.lpop("cart");
    await hasFact("11 elements");
    await input.press("Enter");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("key-plan");
    assert.match(await workbench.dialog("Change"), /Change element 2 of cart\?[\s\S]*quantity: 1 → 5/);
    await panel.frame.locator(".details pre", { hasText: '"quantity": 5' }).waitFor();
    assert.deepEqual(await client.lrange("cart", 1, 3), [item(2), item(3, 5), item(4)]);
  });

  it("finds by a condition, or by the same words as text", async () => {
    await find("Find in elements", "quantity > 1");
    await starts("2", "moka-pot", "5");
    await workbench.picture("key-condition");
    await panel.frame.getByText("Condition", { exact: true }).click();
    await panel.frame.getByText("Nothing matches.").waitFor();
    await find("Find in elements", "");
  });

  it("remembers JSON for lists only, until the table is chosen again", async () => {
    await panel.button("Open as JSON").click();
    await workbench.editorText("grinder");
    await workbench.runCommand("View: Close All Editors");
    await click("tokens");
    await hasFact("2 fields");
    await click("cart");
    await workbench.editorText("grinder");
    const link = workbench.page.locator(".codelens-decoration a", { hasText: "Open as Table" });
    // A link that is being redrawn ignores clicks.
    await repeatUntil(
      "clicking Open as Table",
      () => link.click(),
      () => link.isHidden(),
    );
    await hasFact("11 elements");
    await workbench.runCommand("View: Close All Editors");
    await click("cart");
    await hasFact("11 elements");
  });

  it("changes the time to live, and says when the key has expired", async () => {
    await panel.button("Set Time to Live…").click();
    await workbench.quickInput.answer("3s");
    await workbench.dialog("Set Time to Live");
    await hasFact("No longer on the server");
    await panel.frame.getByText("The key no longer exists.").waitFor();
    await workbench.picture("key-gone");
  });

  it("opens a large hash with a click, and loads more rows at the end", async () => {
    await click("users");
    await hasFact("50,000 fields");
    const loaded = async () => {
      await panel.frame.locator("main .list table").press("End");
      return Number(
        /([\d,]+) loaded/.exec(`${await panel.frame.locator(".extent").textContent()}`)?.[1]?.replace(",", ""),
      );
    };
    await eventually("more rows", loaded, (rows) => rows > 600);
  });

  it("finds one field, and shows its JSON formatted and exact", async () => {
    await find("Find a field", "user:41234");
    await starts("user:41234", "41234", "free", "1.50", "true");
    await panel.frame.getByText("1 match", { exact: true }).waitFor();
    await firstRow().locator("[data-cell]").first().click();
    await panel.frame.locator(".details .json-number", { hasText: "1.50" }).waitFor();
    await panel.button("Exact Text").click();
    assert.equal(await panel.frame.locator(".details pre").last().textContent(), user(41_234));
    await workbench.picture("entries");
  });

  it("changes that field twice, and refuses to overwrite what it has not shown", async () => {
    for (const value of ["pro", "team"]) {
      await press("Change Value…");
      await workbench.quickInput.answer(value);
      await workbench.dialog("Change");
      await starts("user:41234", value);
    }
    assert.deepEqual([await client.hget("users", "user:41234"), await client.hlen("users")], ["team", 50_000]);
    // The field is shown before the scan reaches it, and the scan would then show the next write.
    await panel.frame.getByText("1 match", { exact: true }).waitFor();
    await client.hset("users", "user:41234", user(1));
    await workbench.waitForToastInterval();
    await press("Delete Field…");
    await workbench.notification(/has changed since it was read/);
    await workbench.runCommand("Cluster Observer: Refresh");
    await starts("user:41234", "1", "free");
  });

  it("opens the value in an editor, and reveals its key", async () => {
    await press("Open in Editor");
    await workbench.editorText('"total": 1.50,');
    await view.menu(at("places"), "Open as JSON");
    await workbench.editorText("oslo");
    await workbench.runCommand("Cluster Observer: Go to…");
    await workbench.quickInput.answer("cluster://shop/redis/0/users/user:7");
    await workbench.editorText('"id": 7,');
    await view.pane.locator(".monaco-list-row.selected", { hasText: "users" }).waitFor();
    await workbench.runCommand("View: Close Editor");
  });

  it("keeps the search over a reload, deletes the field and adds it again", async () => {
    await click("board");
    await hasFact("5,000 members");
    await workbench.runCommand("Cluster Observer: Keep Panel Open");
    await click("users");
    await starts("user:41234");
    await workbench.reload();
    await starts("user:41234");
    await panel.frame.getByRole("grid").first().press("Delete");
    await workbench.dialog("Delete");
    await panel.frame.getByText("No field matches.").waitFor();
    await panel.button("Add Field…").click();
    await panel.frame.getByPlaceholder("Field", { exact: true }).fill("user:41234");
    await panel.frame.getByPlaceholder("Value", { exact: true }).fill("back");
    await workbench.page.keyboard.press("Enter");
    await workbench.dialog("Add");
    await starts("user:41234", "back");
  });

  it("opens no second tab for a table that was hidden during that reload", async () => {
    await view.expand("shop", "Redis", "db0");
    await click("board");
    await hasFact("5,000 members");
    const tabs = workbench.page.getByRole("tab", { name: /^Key: board/ });
    await eventually(
      "one tab",
      () => tabs.count(),
      (count) => count === 1,
    );
  });

  it("shows a sorted set highest first, from a score or a rank", async () => {
    await starts("0", "4999", "player4999");
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Go to Score…" }).click();
    await workbench.quickInput.answer("1000.5");
    await starts("3,999", "1000", "player1000");
    await workbench.picture("sorted-set");
    await panel.button("First Rows").click();
    await panel.button("Score").click();
    await starts("0", "0", "player0");
  });

  it("changes a score with the keyboard", async () => {
    await firstRow().locator('[data-cell="score"]').click();
    await workbench.page.keyboard.press("F2");
    await panel.frame.locator("input.cell-editor").fill("0.1");
    await workbench.page.keyboard.press("Enter");
    assert.match(await workbench.dialog("Change"), /Score: 0 → 0\.1/);
    await starts("0", "0.1", "player0");
    await panel.frame.locator(".list table:focus").waitFor();
    await workbench.page.keyboard.press("ArrowDown");
    await panel.frame.locator("tr.active", { hasText: "player1" }).waitFor();
  });

  it("opens a small collection from its row, and decodes coordinates", async () => {
    await view.action(at("places"), "Open as Table");
    await starts("0", "3684363709426071", "oslo");
    await panel.frame.getByRole("combobox", { name: "View" }).selectOption("Decode as Coordinates");
    await panel.has("Oslo", ([row]) => /^10\.7(5000|4999)\d,59\.9(1000|0999)\d$/.test(`${row?.slice(1, 3)}`));
  });

  it("goes to a hash by its name, and shows the time to live and the date of its fields", async () => {
    await workbench.runCommand("Redis: Go to Key…");
    await workbench.quickInput.asks("Redis: Go to Key…");
    await workbench.quickInput.answer("tokens");
    await panel.has("a date", ([, row]) => /,\d{4}-\d\d-\d\d /.test(`${row}`));
    await panel.has("ten days", ([row]) => `${row}`.startsWith("phone,a1,,10 d"));
    await panel.frame.locator(".list table:focus").waitFor();
    await firstRow().locator("[data-cell]").first().click();
    await panel.frame.locator(".details").getByText("Expires").waitFor();
    await workbench.picture("field-ttl");
  });

  it("shows a stream with its times", async () => {
    await click("events");
    await starts("1700000000250-0");
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitemcheckbox", { name: "Show Times in UTC" }).click();
    await starts("1700000000250-0", "2023-11-14 22:13:20.250", "7", "paid");
    await firstRow().locator("[data-cell]").first().click();
    await panel.frame.locator(".details .json-name").waitFor();
    await client.xgroup("CREATE", "events", "mail", "0");
    await panel.frame.locator(".details").getByText("not delivered").waitFor();
    await client.xreadgroup("GROUP", "mail", "worker-1", "STREAMS", "events", ">");
    await panel.frame.locator(".details").getByText("pending with worker-1").waitFor();
    await workbench.picture("stream");
  });

  it("searches, opens and counts the entries of one stream", async () => {
    await client.del("events");
    for (const [at, state] of ["paid", "failed", "paid"].entries())
      await client.xadd("events", `170000000${at}000-0`, "state", state, "total", 10 * (at + 1));
    await workbench.runCommand("View: Close All Editors");
    await view.menu(at("events"), "Search…");
    await panel.has("three entries", (rows) => rows.length === 3);
    await panel.search("paid");
    await panel.has("the paid ones", (rows) => rows.length === 2 && rows[0]?.includes("1700000002000-0") === true);
    await firstRow().locator("[data-cell]").first().click();
    await workbench.picture("entries-search");
    await firstRow().locator("[data-cell]").first().dblclick();
    await workbench.editorText('"total": "30"');
    await workbench.runCommand("View: Close Editor");
    await panel.button("Count").click();
    await panel.frame.getByRole("combobox", { name: "Count by" }).fill("value.state");
    await panel.frame.getByRole("dialog").getByRole("button").click();
    await panel.says("2 items in 1 group");
    await hasFact("Searched 3 entries");
  });

  it("has the system's menus in the single tree", async () => {
    const entries = await view.entries("shop", "Redis");
    for (const entry of ["Search…", "New Key…", "Lock Status", "Open Console"])
      assert.ok(entries.includes(entry), `${entries}`);
    assert.ok(!entries.some((entry) => /Topic|Open as Table/.test(entry)), `${entries}`);
  });

  async function goTo(key: string): Promise<void> {
    await workbench.runCommand("View: Close All Editors");
    await workbench.runCommand("Redis: Go to Key…");
    await workbench.quickInput.asks("Redis: Go to Key…");
    await workbench.quickInput.answer(key);
  }
  const cell = (text: string) => panel.frame.locator("[data-cell]", { hasText: text });

  it("stops asking for single cells on request, and undoes them", async () => {
    await client.hset("prefs", { color: "red", size: "large" });
    await goTo("prefs");
    const change = async (old: string, typed: string) => {
      await cell(old).click();
      await workbench.page.keyboard.press("F2");
      await panel.frame.locator("input.cell-editor").fill(typed);
      await workbench.page.keyboard.press("Enter");
    };
    await change("red", "green");
    await workbench.dialog("Always Change Cells Without Asking");
    await change("green", "blue");
    await starts("color", "blue");
    await panel.frame.getByRole("grid").first().press("ControlOrMeta+z");
    await starts("color", "green");
    await panel.button("Undo the Edit Before").click();
    await starts("color", "red");
    assert.equal(await client.hget("prefs", "color"), "red");
    await panel.button("More Actions").click();
    await panel.frame.getByRole("menuitem", { name: "Ask Before Changing a Cell" }).click();
  });

  it("keeps a typed cell and the rows while another tab is in front", async () => {
    await cell("red").dblclick();
    const input = panel.frame.locator("input.cell-editor");
    await input.fill("crimson");
    await workbench.runCommand("File: New Untitled Text File");
    await workbench.page.locator(".tab.active", { hasText: "Untitled" }).waitFor();
    await workbench.runCommand("View: Close Editor");
    await cell("large").waitFor();
    assert.equal(await input.inputValue(), "crimson");
    await input.press("Escape");
  });

  it("keeps a new row that is refused, and deletes the checked rows", async () => {
    await panel.button("Add Field…").click();
    const field = panel.frame.getByPlaceholder("Field", { exact: true });
    await field.fill("size");
    await field.press("Enter");
    await workbench.page.keyboard.insertText("two\nlines");
    await workbench.page.keyboard.press("Enter");
    await workbench.dismiss("already exists");
    await field.fill("note");
    await workbench.picture("key-new-row");
    await assertAccessible(panel.frame);
    await field.press("Enter");
    await workbench.dialog("Add");
    await cell("lines").waitFor();
    for (const at of [0, 2]) await panel.frame.locator("tbody [data-check]").nth(at).click();
    await panel.button("Delete 2 Fields…").click();
    await workbench.dialog("Delete");
    await starts("note");
    assert.deepEqual(await client.hgetall("prefs"), { note: "two\nlines" });
  });

  it("takes back the deletion of a row with Ctrl+Z, straight after its dialog", async () => {
    await client.hset("lodger", { name: "Ada", city: "Oslo" });
    await goTo("lodger");
    await cell("Oslo").click();
    await workbench.page.keyboard.press("Delete");
    await workbench.dialog("Delete");
    await panel.button("Undo").waitFor();
    await eventually("the focus in the page", () =>
      panel.frame.locator("body").evaluate((body) => body.ownerDocument.hasFocus()),
    );
    await workbench.page.keyboard.press("ControlOrMeta+z");
    await cell("Oslo").waitFor();
    assert.equal(await client.hget("lodger", "city"), "Oslo");
  });

  it("opens a long element of a moving list in the editor, and saves it", async () => {
    const job = (note: string) => JSON.stringify({ ...(note.includes("\n") && { pad: "x".repeat(2_001) }), note });
    // A list of this length is not followed, so its row keeps the old index.
    await client.rpush("moving", job("first\nsecond"), ...Array.from({ length: 1_001 }, (_, n) => job(`${n}`)));
    await goTo("moving");
    await cell("second").click();
    await client.lpush("moving", "a");
    await workbench.page.keyboard.press("F2");
    await workbench.editorText("second");
    // The exact text appears first, and only its formatted form has this space.
    await workbench.clickEditor(workbench.page.locator(".monaco-editor .view-line", { hasText: /"note":\s"/ }));
    for (const key of ["End", "ArrowLeft", "x"]) await workbench.page.keyboard.press(key);
    await workbench.page.locator(".tab.active.dirty").waitFor();
    await client.lpush("moving", "b");
    await workbench.page.keyboard.press("ControlOrMeta+S");
    await workbench.dialog("Save");
    await workbench.page.locator(".tab.active.dirty").waitFor({ state: "detached" });
    assert.deepEqual(await client.lrange("moving", 0, 3), ["b", "a", job("first\nsecondx"), job("0")]);
    await workbench.picture("key-element");
    await workbench.editorText("secondx");
  });

  it("saves an element's document after an append, but not over an equal element after a shift", async () => {
    const type = async (typed: string) => {
      await workbench.clickEditor();
      await workbench.page.keyboard.press("ControlOrMeta+A");
      await workbench.page.keyboard.insertText(typed);
      await workbench.page.locator(".tab.active.dirty").waitFor();
    };
    const save = () => workbench.page.keyboard.press("ControlOrMeta+S");
    const open = async (index: number, content: string) => {
      await workbench.runCommand("Cluster Observer: Go to…");
      await workbench.quickInput.answer(`cluster://shop/redis/0/work/${index}`);
      await workbench.editorText(content);
    };
    await workbench.runCommand("View: Close All Editors");
    await client.rpush("work", "a", "twin", "middle", "twin");
    await open(2, "middle");
    await type("b");
    await client.rpush("work", "c");
    await save();
    await workbench.dialog("Save");
    await workbench.page.locator(".tab.active.dirty").waitFor({ state: "detached" });
    await workbench.runCommand("View: Close Editor");
    await open(1, "twin");
    await type("mine");
    await client.lpop("work", 2);
    await save();
    await workbench.dismiss("may have shifted");
    await type("again");
    await save();
    await workbench.dismiss("newer");
    assert.deepEqual(await client.lrange("work", 0, -1), ["b", "twin", "c"]);
    await workbench.runCommand("View: Revert and Close Editor");
  });

  it("asks in production, even if the question is turned off", async () => {
    const connections = [{ system: "redis", url: server.url }];
    await workbench.setUserSetting("clusterObserver.confirmCellEdits", false);
    await workbench.setUserSetting("clusterObserver.profiles", [
      { name: "shop", access: "edit", production: true, connections },
    ]);
    await client.hset("limits", "seats", "four");
    await goTo("limits");
    await cell("four").dblclick();
    await panel.frame.locator("input.cell-editor").fill("five");
    await workbench.page.keyboard.press("Enter");
    assert.match(await workbench.dialog("Cancel"), /four → five/);
    assert.equal(await client.hget("limits", "seats"), "four");
  });
});
