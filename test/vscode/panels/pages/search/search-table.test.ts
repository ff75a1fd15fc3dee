import assert from "node:assert/strict";
import { type Address, child, root } from "../../../../../src/core/address";
import type { SearchHit } from "../../../../../src/core/contract/search";
import { isJsonText } from "../../../../../src/core/json/json-layout";
import { english } from "../../../../../src/core/text";
import type { Decoded } from "../../../../../src/core/values/decoded";
import { Budget } from "../../../../../src/decoders/budget";
import { parseJson } from "../../../../../src/decoders/values/json";
import type { SearchSnapshot } from "../../../../../src/features/search/running-search";
import { wordsFinder } from "../../../../../src/features/search/words";
import { exportedHits } from "../../../../../src/observer/exports/hit-export";
import { NamedItem, namedItem, textContent } from "../../../../../src/systems/kit/search/items";
import { FieldColumns } from "../../../../../src/vscode/panels/frame/field-columns";
import type { PlacesSnapshot } from "../../../../../src/vscode/panels/pages/search/reading/snapshot";
import { hitDetails } from "../../../../../src/vscode/panels/pages/search/rows/hit-details";
import { searchFrame, searchTable } from "../../../../../src/vscode/panels/pages/search/rows/hit-rows";
import { columnsThatFit, listRowColumns } from "../../../../../src/webview/panel/column-widths";
import { cellText } from "../../../../../src/webview/panel/lines";
import type { Choices } from "../../../../../src/webview/panel/protocol/messages";
import { EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { withoutEmptyColumns } from "../../../../../src/webview/panel/shown-columns";
import { NEVER } from "../../../../support/session";
import { choices } from "../../../../webview/panel/example";

const at = (...path: string[]): Address => path.reduce((parent, name) => child(parent, name), root("p", "kafka"));
const TOPIC = at("topics", "orders");

function record(offset: number, value = "{}", time = 0): SearchHit {
  const facts = new Map<string, Decoded>([
    ["topic", "orders"],
    ["partition", 2],
    ["offset", BigInt(offset)],
  ]);
  const decode = async () => ({ value: isJsonText(value) ? parseJson(value, new Budget()) : value });
  const item = new NamedItem({ name: Buffer.from("k"), facts }, { ...textContent(value), decode }, NEVER);
  return { address: at("topics", "orders", "2", `${offset}`), time, found: value, item };
}

function snapshot(
  hits: readonly SearchHit[],
  more: Partial<SearchSnapshot & { address: Address }> = {},
): PlacesSnapshot {
  const read = { dropped: 0, arrived: 0, records: 0, bytes: 0, spent: 0, hasHoles: false, unread: [] };
  const place = { address: TOPIC, hits, searched: [], state: "complete", canContinue: false, live: false } as const;
  return { takenAt: 0, hits, unit: "records", hidden: 0, places: [{ ...place, ...read, ...more }] };
}

const file = (name: string): SearchHit => ({
  address: at("tmp", "parcels", name),
  found: name,
  item: namedItem(Buffer.from(name), textContent("x"), NEVER),
});

const table = (shown: PlacesSnapshot, connection = TOPIC) =>
  searchTable(shown, { reader: english(), connection, choices }, ({ path }) => path.join("/"));

describe("the table of a search", () => {
  it("has the partition and offset of a record, and its topic only if the panel may show others", async () => {
    const position = async (address: Address, panel = address) => {
      const cells = (await table(snapshot([record(1042)], { address }), panel)).rows[0]?.cells;
      return [cells?.place, cells?.partition, cells?.offset];
    };
    assert.deepEqual(await position(TOPIC), ["", "2", "1042"]);
    assert.deepEqual(await position(at("groups", "orders")), ["orders", "2", "1042"]);
    assert.deepEqual(await position(TOPIC, at("topics", "payments")), ["kafka › orders", "2", "1042"]);
  });

  it("has columns for the headers that records share, also beside a malformed value", async () => {
    const hits = ['{"id":1}', '{"id":2}', '{"id":'].map((value, offset) => {
      const hit = record(offset, value);
      const pairs = Object.entries({ source: "web", stack: "a\nb", error: "declined", [`only${offset}`]: "x" });
      const headers = pairs.map(([key, content]) => ({ key: Buffer.from(key), value: Buffer.from(content) }));
      Object.assign(hit.item, { headers, decodedHeader: async (index: number) => pairs[index]?.[1] });
      return hit;
    });
    const { fields, rows } = await table(snapshot(hits));
    const drawn = rows.map((row) =>
      listRowColumns(fields?.columns ?? [], row, { id: "value", label: "" }).map(({ id }) => cellText(row.cells[id])),
    );
    assert.deepEqual(
      drawn,
      ["1", "2", '{"id":'].map((first) => [first, "declined", "web"]),
    );
  });

  it("names the form of an encoded match in a column that other results lack", async () => {
    const encoded = { ...record(1), found: "[uuid-csharp] 7b1f3c52" };
    const hasColumn = (hit: SearchHit) =>
      searchFrame(english(), false, snapshot([hit])).columns.some(({ id }) => id === "form");
    assert.deepEqual([hasColumn(encoded), hasColumn(record(2, "[1] other"))], [true, false]);
    const { rows } = await table(snapshot([encoded]));
    assert.deepEqual(rows[0]?.cells.form, { text: "UUID bytes, C# order", title: "7b1f3c52" });
  });

  it("states its limit once", async () => {
    const { summary, search } = await table(snapshot([record(1), record(2)], { state: "enough", canContinue: true }));
    assert.deepEqual([summary, search?.places[0]?.why], ["Newest 2", undefined]);
  });

  it("has a chart only for many records at different times", async () => {
    const hasChart = async (length: number, stepMs: number) => {
      const hits = Array.from({ length }, (_, n) => record(n, "{}", n * stepMs));
      return (await table(snapshot(hits))).search?.times !== undefined;
    };
    assert.deepEqual(
      [await hasChart(200, 0), await hasChart(200, 4), await hasChart(3, 60_000)],
      [false, false, false],
    );
    assert.equal(await hasChart(200, 1_000), true);
  });

  it("begins a value shortly before a match that its column would cut off", async () => {
    const hits = [record(1, `${"x".repeat(200)}needle`), record(2, "a needle")];
    const { rows } = await table({ ...snapshot(hits), wanted: { text: "NEEDLE", matchCase: false } });
    assert.deepEqual(
      rows.map(({ cells }) => cellText(cells.value)),
      [`…${"x".repeat(20)}needle`, "a needle"],
    );
  });

  it("shows the value's own text around a match that is far from its start", async () => {
    const long = "word ".repeat(50).trim();
    for (const [text, end] of [
      ['"id":7', '"Hi, you: ok", "id": 7}'],
      [long, long],
    ] as const) {
      const value = `${"x".repeat(600)}${end}`;
      const hit = { ...record(1, value), found: wordsFinder(text, false)(value) ?? "" };
      const { rows } = await table({ ...snapshot([hit]), wanted: { text, matchCase: false } });
      assert.equal(cellText(rows[0]?.cells.value).replace(/^…x+/, ""), end);
    }
  });

  it("makes room for the match in a name, and for the place beside the details", async () => {
    const wanted = { text: "PX-7007", matchCase: false };
    const one = { ...snapshot(["parcel:PX-7007", `${"x".repeat(40)}PX-7007`].map(file)), wanted };
    assert.deepEqual(
      (await table(one)).rows.map(({ cells }) => cellText(cells.key)),
      ["parcel:PX-7007", "…xxxxxxxxPX-7007"],
    );
    const { columns } = searchFrame(english(), false, { ...one, places: [...one.places, ...one.places] });
    const idsAt = (width: number) => columnsThatFit(columns, width).map(({ id }) => id);
    assert.deepEqual(idsAt(476), ["time", "place", "key", "value"]);
    assert.deepEqual(idsAt(320), ["place", "key", "value"]);
    assert.equal(columnsThatFit(columns, 900).find(({ id }) => id === "key")?.fitsUpTo, 250);
  });

  it("keeps the time of records in a narrow panel", async () => {
    const shown = snapshot([record(1)]);
    const columns = withoutEmptyColumns(searchFrame(english(), false, shown).columns, (await table(shown)).rows);
    const idsAt = (width: number) => columnsThatFit(columns, width).map(({ id }) => id);
    assert.deepEqual(idsAt(500), ["time", "partition", "offset", "key", "value"]);
    assert.deepEqual(idsAt(360), ["time", "key", "value"]);
  });

  it("orders log lines by their own time, marks other times, and exports the file's", async () => {
    const noon = Date.UTC(2026, 2, 4, 12);
    const log = (name: string, line: string): SearchHit => ({
      ...file(name),
      file: {},
      time: noon,
      item: namedItem(Buffer.from(name), textContent(`2026-03-04T01:00:00Z O-1\n${line}\n`), NEVER),
    });
    const hits = [
      log("a", "2026-03-04T06:34:30.629Z O-7"),
      log("b", "2026-03-04 16:00:00 O-7"),
      log("c", "O-7"),
      record(1, "O-7", Date.UTC(2026, 2, 4, 7)),
    ];
    const shown = { ...snapshot(hits), wanted: { text: "o-7", matchCase: false } };
    const times = async (timeZone: string) => {
      const reader = { ...english(), now: noon, timeZone };
      const { rows } = await searchTable(shown, { reader, connection: TOPIC, choices }, () => "");
      return rows.map(
        ({ cells: { time } }) =>
          typeof time === "object" && "text" in time && [time.short, time.suffix].join(" ").trim(),
      );
    };
    assert.deepEqual(await times("Asia/Shanghai"), [
      "03-04 20:00:00 file",
      "~03-04 16:00:00",
      "03-04 15:00:00",
      "03-04 14:34:30",
    ]);
    assert.deepEqual(await times("UTC"), [
      "~03-04 16:00:00",
      "03-04 12:00:00 file",
      "03-04 07:00:00",
      "03-04 06:34:30",
    ]);
    assert.equal([...exportedHits(hits).lines][0]?.[1], "2026-03-04T12:00:00.000Z");
  });

  it("has the folder of a file in its details", () => {
    const [facts] = hitDetails(file("day-3.log"), english(), ({ path }) => path.join("/")).sections;
    assert.ok(facts?.kind === "facts");
    assert.deepEqual(facts.facts[0], { label: "Place", value: "kafka › tmp/parcels" });
  });

  it("tells an empty topic or range from a search without a match", () => {
    const noRows = (of: bigint, from?: { time: number }) => {
      const searched = [{ what: "orders/2", address: TOPIC, from: 0n, to: of, of }];
      const wanted = { text: "", matchCase: false, from };
      return searchFrame(english(), false, { ...snapshot([], { searched }), wanted }).noRows;
    };
    assert.deepEqual(
      [noRows(0n), noRows(0n, { time: 1 }), noRows(5n)],
      ["There are no records.", "There are no records in this range.", "No record matches."],
    );
  });

  it("marks only the rows with invalid JSON", async () => {
    const { rows } = await table(snapshot(['{"n":NaN}', '{"n":1}', "[INFO] x"].map((value, n) => record(n, value))));
    assert.deepEqual(
      rows.map(({ tone }) => tone),
      ["warning", undefined, undefined],
    );
  });

  it("does not count the records of a partition that it could not read", async () => {
    const searched = [{ what: "orders/2", address: TOPIC, from: 0n, to: 0n, problem: { verbatim: "Refused." } }];
    assert.equal((await table(snapshot([], { searched, state: "paused" }))).summary, "Incomplete");
  });

  it("claims no share while it is within its first key or file", async () => {
    const findShare = async (to: bigint, of: bigint) => {
      const searched = [{ what: "scans", address: TOPIC, from: 0n, to, of }];
      return (await table(snapshot([], { searched, state: "searching" }))).search?.places[0]?.progress;
    };
    assert.deepEqual([await findShare(0n, 1n), await findShare(1n, 4n)], [undefined, 0.25]);
  });

  it("says what a live search waits for", () => {
    const searched = [{ what: "orders/2", address: TOPIC, from: 0n, to: 0n }];
    const noRows = (more: Partial<SearchSnapshot>) => searchFrame(english(), false, snapshot([], more)).noRows;
    assert.equal(noRows({ searched }), "No record matches.");
    assert.equal(noRows({ searched, live: true }), "Waiting for records…");
    assert.equal(noRows({ searched, live: true, state: "searching" }), "No match so far.");
  });
});

describe("the field columns of a search", () => {
  const ORDER = '{"id":"O-1","total":12.5,"items":[{"sku":"a"},{"sku":"b"}]}';
  const WIDE = JSON.stringify(Object.fromEntries(Array.from({ length: 20 }, (_, n) => [`f${n}`, `v${n}.`])));

  function open(chosen: Partial<Choices> = {}) {
    const view = {
      reader: english(),
      connection: TOPIC,
      choices: { ...choices, ...chosen },
      fieldColumns: new FieldColumns(),
    };
    return async (values: readonly string[], wanted?: PlacesSnapshot["wanted"]) => {
      const shown = { ...snapshot(values.map((value, n) => record(n, value))), wanted };
      const { rows, fields: { columns = [] } = {} } = await searchTable(shown, view, () => "");
      return {
        labels: columns.map(({ label }) => label),
        texts: rows.map(({ cells }) => columns.flatMap(({ id }) => (id in cells ? cellText(cells[id]) : []))),
      };
    };
  }

  it("are the shared fields, which stay when other records arrive, and leave a malformed value whole", async () => {
    const show = open();
    const { labels, texts } = await show([ORDER, ORDER, '{"id":NaN}']);
    assert.deepEqual([labels, texts[0]?.slice(0, 2), texts[2]], [["id", "total", "items"], ["O-1", "12.5"], []]);
    assert.deepEqual((await show([WIDE, WIDE, WIDE, ORDER])).labels, labels);
  });

  it("follow the result of another search, unless the user has chosen them", async () => {
    const findOwner = async (show: ReturnType<typeof open>) => {
      await show(['{"id":1,"species":"cat"}'], { text: "pet", matchCase: false });
      await show([], { text: "owner", matchCase: false });
      return (await show(['{"id":7,"city":"Oslo"}'], { text: "owner", matchCase: false })).labels;
    };
    assert.deepEqual(await findOwner(open()), ["id", "city"]);
    assert.deepEqual(await findOwner(open({ fields: ["value.species"] })), ["species"]);
  });

  it("are those of a stored search, also through a list, before those that were chosen for the topic", async () => {
    const fields = ["value.total"];
    assert.deepEqual((await open({ fields })([ORDER])).labels, ["total"]);
    const search = { ...EVERYTHING, fields: ["value.items.sku", "value.id"] };
    assert.deepEqual(await open({ fields, search })([ORDER]), {
      labels: ["items.sku", "id"],
      texts: [["a, b", "O-1"]],
    });
  });

  it("begin with a searched field that would be out of sight", async () => {
    const first = async (text: string, ...conditions: string[]) =>
      (await open()([WIDE], { text, matchCase: false, conditions })).labels[0];
    assert.deepEqual([await first("v17."), await first("", "f9 != 1"), await first("v1.")], ["f17", "f9", "f0"]);
  });

  it("give way to the value if the chosen ones lack its match", async () => {
    const show = open({ fields: ["value.id"] });
    assert.deepEqual((await show([ORDER], { text: "12.5", matchCase: false })).texts, [[]]);
    assert.deepEqual((await show([ORDER], { text: "o-1", matchCase: false })).texts, [["O-1"]]);
  });

  it("sort only a part unless all matches are loaded", async () => {
    const isPartial = async (more: Partial<SearchSnapshot>) => (await table(snapshot([record(1)], more))).isPartial;
    assert.deepEqual(
      [await isPartial({}), await isPartial({ state: "enough" }), await isPartial({ dropped: 1 })],
      [false, true, true],
    );
  });
});
