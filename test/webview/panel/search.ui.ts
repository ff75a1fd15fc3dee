// @needs nothing

import assert from "node:assert/strict";
import { keptChoices } from "../../../src/vscode/panels/frame/messages";
import type { Frame } from "../../../src/webview/panel/protocol/messages";
import type { SearchView } from "../../../src/webview/panel/protocol/search";
import { EVERYTHING } from "../../../src/webview/panel/search/choices";
import { type OpenedPanel, type PanelOptions, Panels } from "../opened-panel";
import { choices, frame, groupRow, rowsMessage } from "./example";

const FROM = Date.UTC(2026, 11, 23, 12);
const search: SearchView = {
  places: [
    {
      id: "cluster://shop/kafka/topics/orders",
      label: "kafka › topics/orders",
      state: "enough",
      text: "Scanned 606 of 900 offsets",
      why: "Showing the newest 200.",
      canContinue: true,
    },
    {
      id: "cluster://shop/redis/0",
      label: "redis › db0",
      state: "searching",
      text: "Searched 119 names",
      progress: 0.4,
      canContinue: false,
    },
  ],
  speed: "300 MB a second",
  hidden: "12 matches hidden by your settings",
  fields: ["key", "value.customer", "value.amount"],
  times: { from: FROM, step: 60_000, counts: [4, 0, 9, 2], partial: [1] },
};

// The search bar without a host: what it asks for, by keyboard and pointer.
describe("the search of a panel", () => {
  const panels = new Panels();
  let panel: OpenedPanel;

  after(() => panels.close());
  afterEach(async () => {
    assert.deepEqual(await panel.complaints(), []);
    await panel.close();
  });

  async function open(options: PanelOptions = {}): Promise<void> {
    panel = await panels.open(options);
    const searching: Frame = { ...frame, title: "Search", filtering: "search", updates: "onRequest" };
    await panel.receive({ type: "frame", frame: searching, choices });
    await panel.receive(
      rowsMessage([groupRow(0), groupRow(1)], {
        search,
        fields: { columns: [], offered: [{ name: "value.amount", label: "amount" }] },
      }),
    );
    await panel.receive({ type: "status", status: { state: "searching" } });
  }

  const button = (name: string | RegExp) => panel.page.getByRole("button", { name });
  const asked = () => panel.said("search").then(({ query }) => query);
  const type = (text: string) => panel.page.keyboard.type(text);
  const press = (key: string) => panel.page.keyboard.press(key);

  it("begins with everything, and asks for what is typed with the keyboard alone", async () => {
    await open();
    assert.equal((await asked()).text, "");
    await press("Control+f");
    await type("O-1042");
    await press("Enter");
    assert.equal((await asked()).text, "O-1042");
    await button("Add Condition").focus();
    await press("Enter");
    await press("Tab");
    await type("value.customer");
    for (const key of ["Tab", "Tab"]) await press(key);
    await type('Ada "A"');
    await press("Enter");
    const { conditions, text } = await asked();
    assert.deepEqual([conditions, text], [['value.customer = "Ada \\"A\\""'], "O-1042"]);
    await button(/^Remove.*value\.customer/).press("Enter");
    assert.deepEqual((await asked()).conditions, []);
  });

  it("says whether it reads a text or a condition, switches with one click, and keeps a stored text", async () => {
    await open();
    const mode = panel.page.locator(".filter-mode");
    const sent = async () => asked().then(({ text, conditions }) => [text, conditions]);
    await panel.page.locator("search input").fill("total > 100");
    await mode.getByText("Condition").waitFor();
    await press("Enter");
    assert.deepEqual(await sent(), ["", ["total > 100"]]);
    assert.equal(keptChoices(await panel.kept())?.search?.isCondition, true);
    await mode.click();
    assert.deepEqual(await sent(), ["total > 100", []]);
    await panel.receive({ type: "show", search: { ...EVERYTHING, text: "level=error" } });
    await panel.page.locator("search input").press("Enter");
    assert.deepEqual([await sent(), await mode.textContent()], [["level=error", []], "Text"]);
    await button("Clear Search").click();
    assert.deepEqual(await sent(), ["", []]);
  });

  it("says how far a stopped search has come, and continues it", async () => {
    await open();
    await panel.receive(rowsMessage([], { summary: "0 keys", search: { fields: [], places: search.places.slice(1) } }));
    await button("Stop").click();
    await panel.said("choices", (message) => message.choices.paused);
    await panel.receive({ type: "status", status: { state: "paused" } });
    await panel.page.getByText("0 keys · 40% searched").waitFor();
    await press("Enter");
    assert.equal(keptChoices(await panel.kept())?.paused, false);
  });

  it("sends a time as it was typed", async () => {
    await open();
    await button(/^Range/).click();
    await panel.page.getByRole("combobox", { name: /^From/ }).selectOption({ label: "Time…" });
    await panel.page.getByLabel(/^From: /).fill("2026-12-23T10:00:00");
    await press("Enter");
    await panel.said(
      "search",
      ({ query }) => JSON.stringify(query.from) === JSON.stringify({ at: "2026-12-23T10:00:00" }),
    );
    await panel.receive({ type: "status", status: { state: "failed", problem: { what: "It is not a time." } } });
    await panel.page.getByRole("group", { name: "Range" }).getByText("It is not a time.").waitFor();
    await press("Escape");
    assert.equal(await panel.page.locator(".facet-box").count(), 0);
  });

  it("narrows to the bars that are drawn over, and goes on where it is told to", async () => {
    await open();
    const { x = 0, y = 0, width = 0 } = (await panel.page.locator(".histogram svg").boundingBox()) ?? {};
    await panel.page.mouse.move(x + width * 0.6, y + 5);
    await panel.page.mouse.down();
    await panel.page.mouse.move(x + width * 0.9, y + 5);
    await panel.page.mouse.up();
    const { from, to } = await asked();
    assert.deepEqual(
      [from, to].map((bound) => bound && "at" in bound && Date.parse(bound.at)),
      [FROM + 120_000, FROM + 240_000],
    );
    await button(/^Load More/).click();
    assert.equal((await panel.said("more")).place, "cluster://shop/kafka/topics/orders");
  });

  it("selects bars with the keyboard, keeps their period, and clears it with one click", async () => {
    await open();
    const chart = panel.page.getByRole("slider", { name: "Records by Time" });
    await chart.focus();
    await press("Shift+ArrowRight");
    await panel.page.locator(".histogram-axis", { hasText: /:02:00 – \d+:04:00: 11/ }).waitFor();
    await press("Enter");
    await panel.said("search", ({ query: { to } }) => !!to && "at" in to && Date.parse(to.at) === FROM + 240_000);
    await button(/^Range.*:02:00 – \d+:04:00/).waitFor();
    await button("Clear Range").click();
    await button("Clear Range").waitFor({ state: "detached" });
    const { from, to } = await asked();
    assert.deepEqual([from, to], [undefined, undefined]);
  });

  it("calls the server's counts bounds, and a deleted time unknown", async () => {
    await open();
    const times = { from: FROM, step: 60_000, counts: [0, 9], partial: [0], precision: "upTo" } as const;
    await panel.receive(rowsMessage([groupRow(0)], { search: { ...search, times } }));
    await panel.page.getByText("Highest: up to 9").waitFor();
    assert.match((await panel.page.locator(".histogram .partial").textContent()) ?? "", /: unknown$/);
  });

  it("does not draw a time that was not searched as one without records", async () => {
    await open();
    assert.match((await panel.page.locator(".histogram .partial").textContent()) ?? "", /: 0 or more$/);
    await panel.page.getByText("Shaded times may have more matches").waitFor();
  });

  it("has one status line, and lists unasked only the places that have stopped early", async () => {
    await open();
    const listed = () => panel.page.locator(".search-progress strong").allInnerTexts();
    assert.deepEqual(await listed(), ["kafka › topics/orders"]);
    assert.equal(await panel.page.locator("footer").count(), 0);
    await button("Fully searched 0 of 2 places").click();
    await panel.page.getByText("Searched 119 names").waitFor();
    assert.deepEqual(await panel.page.locator("search li strong").allInnerTexts(), [
      "kafka › topics/orders",
      "redis › db0",
    ]);
  });

  it("leaves the table in place when notices arrive, and has one button for the values of all databases", async () => {
    await open({ width: 560 });
    const places = ["0", "1", "2"].map(
      (id) => ({ id, label: id, text: "", state: "searching", canContinue: false }) as const,
    );
    const top = async () => (await panel.page.locator(".list").boundingBox())?.y;
    await panel.receive(rowsMessage([], { search: { fields: [], places } }));
    const before = await top();
    const asking = places.map((one) => ({ ...one, state: "paused", canContinue: true, traceAt: "redis" }) as const);
    await panel.receive(
      rowsMessage([groupRow(0)], {
        search: { ...search, hidden: undefined, places: asking },
        missing: [{ text: "Denied." }],
      }),
    );
    await button("1 warning").waitFor();
    assert.equal(await top(), before);
    await button(/Search Values|Continue/).click();
    await panel.said("more");
  });

  it("offers the values of listed keys apart from more rows, and suggests a condition on them", async () => {
    await open();
    const ofKeys = { places: search.places.slice(0, 1), unreadValues: "It leaves a trace.", example: "battery < 10" };
    await panel.receive(rowsMessage([groupRow(0)], { search: { ...search, ...ofKeys } }));
    await panel.page.getByRole("textbox", { name: /such as battery < 10$/ }).waitFor();
    await button("Show Values").click();
    assert.deepEqual(await panel.said("more"), { type: "more", place: "values" });
  });

  it("selects an input or a value with Ctrl+A, and nothing from a row", async () => {
    await open();
    const selectAllIn = async (selector: string) => {
      await panel.page.locator(selector).first().click();
      await press("ControlOrMeta+a");
      return panel.page.evaluate("getSelection().toString()");
    };
    assert.equal(await selectAllIn(".list td"), "");
    const code = { kind: "code", id: "value", title: "Value", code: '{ "id": 1 }', isJson: true } as const;
    await panel.receive({ type: "details", row: groupRow(0).id, title: "a", actions: [], sections: [code] });
    assert.equal(await selectAllIn(".code"), code.code);
    assert.equal(await selectAllIn(".list td"), "");
    await panel.page.locator("search input").fill("O-1");
    assert.equal(await selectAllIn("search input"), "O-1");
  });

  it("keeps a match in view in a narrow column, and cuts nothing that fits", async () => {
    await open({ width: 320 });
    const columns = [{ id: "value", label: "Value", showsMatches: true }];
    await panel.receive({
      type: "frame",
      frame: { ...frame, columns, filtering: "search" },
      choices: { ...choices, search: { ...EVERYTHING, text: "O-1042" } },
    });
    const [before, after] = ['{"customer":"Wilhelmina Montgomery-Wood","order":"', '","city":"חיפה","total":12.5}'];
    const values = [`${before}O-1042${after}`, `${"订单".repeat(20)}O-1042`, "a O-1042 b"];
    await panel.receive(rowsMessage(values.map((value) => ({ id: value, cells: { value } }))));
    const cells = await panel.page.locator(".list mark").evaluateAll((marks) =>
      marks.map((mark) => {
        const text = mark.parentElement ?? mark;
        const isCut = ({ scrollWidth, clientWidth }: typeof mark) => scrollWidth > clientWidth;
        return {
          text: text.textContent,
          cut: [text, ...text.children].filter(isCut).map(({ className }) => className),
        };
      }),
    );
    assert.deepEqual(cells, [
      { text: values[0], cut: ["before-match", "after-match"] },
      { text: values[1], cut: ["before-match"] },
      { text: values[2], cut: [] },
    ]);
  });

  it("highlights the searched text in cells and across the tokens of JSON, as text", async () => {
    await open();
    const columns = [
      { id: "time", label: "Time" },
      { id: "value", label: "Value", showsMatches: true },
    ];
    const value = '{"id":"<B>1</b>"}';
    const search = { ...EVERYTHING, text: '"id": "<b>' };
    await panel.receive({
      type: "frame",
      frame: { ...frame, columns, filtering: "search" },
      choices: { ...choices, search, open: "a" },
    });
    await panel.receive(rowsMessage([{ id: "a", cells: { time: value, value } }]));
    const code = { kind: "code", id: "value", title: "Value", code: '{ "id": "<B>1</b>" }', isJson: true } as const;
    await panel.receive({ type: "details", row: "a", title: "a", actions: [], sections: [code] });
    assert.deepEqual(await panel.page.locator(".list mark").allTextContents(), ['"id":"<B>']);
    assert.equal((await panel.page.locator(".code mark").allTextContents()).join(""), '"id": "<B>');
    assert.equal(await panel.page.locator(".code").textContent(), code.code);
    assert.equal(await panel.page.locator(".panes b").count(), 0);
  });

  it("counts from a header and opens a group with the keyboard, and keeps the count over a reload", async () => {
    await open();
    const columns = [{ id: "key", label: "Key", field: "key", sortable: true }];
    const searching: Frame = { ...frame, columns, filtering: "search" };
    await panel.receive({ type: "frame", frame: searching, choices });
    await panel.page.locator("th .sort").focus();
    for (const key of ["Alt+ArrowDown", "ArrowDown", "Enter"]) await press(key);
    const count = { by: ["key"], onlyDuplicates: true };
    assert.deepEqual((await asked()).count, count);
    const rows = ["a", "<b>"].map((id) => ({ id, values: [id], count: 2 }));
    const groups = { by: ["key"], groups: rows, total: 9, summary: "", empty: "" };
    await panel.receive(rowsMessage([], { search: { ...search, groups } }));
    assert.deepEqual(await panel.accessibility(), []);
    for (const key of ["ArrowDown", "Enter"]) await press(key);
    assert.deepEqual((await asked()).count?.group, { id: "<b>", label: "key = <b>" });
    await press("Enter");
    assert.equal((await asked()).count?.group, undefined);
    const kept = keptChoices(await panel.kept()) ?? assert.fail();
    await panel.receive({ type: "frame", frame: searching, choices: kept });
    const { query } = await panel.said("search", ({ isRestored }) => isRestored);
    assert.deepEqual([query.count?.by, query.count?.onlyDuplicates], [["key"], true]);
  });

  for (const theme of ["light", "dark", "hc-light", "hc-dark"] as const) {
    it(`is accessible in ${theme}`, async () => {
      await open({ theme });
      const clean = async (when: string) => assert.deepEqual(await panel.accessibility(), [], when);
      await clean("while it searches");
      for (const menu of [/^Range/, /^Add Condition/, /^Columns/, /^Count$/]) {
        await button(menu).click();
        await clean(`${menu}`);
        await press("Escape");
      }
    });
  }
});
