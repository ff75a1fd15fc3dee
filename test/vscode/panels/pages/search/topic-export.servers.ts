// @needs kafka @gate

import assert from "node:assert/strict";
import { servers } from "../../../../../dev/servers/shared";
import { english } from "../../../../../src/core/text";
import { exportedHits } from "../../../../../src/observer/exports/hit-export";
import type { Observer } from "../../../../../src/observer/observer";
import { createPlainObserver } from "../../../../../src/observer/plain-host";
import type { Matches, PanelKind } from "../../../../../src/vscode/panels/frame/kind";
import { ShownExport } from "../../../../../src/vscode/panels/frame/values/shown-export";
import { ShownTable } from "../../../../../src/vscode/panels/frame/values/shown-table";
import { PanelSearch } from "../../../../../src/vscode/panels/pages/search/reading/panel-search";
import type { PlacesSnapshot } from "../../../../../src/vscode/panels/pages/search/reading/snapshot";
import { searchFrame, searchTable } from "../../../../../src/vscode/panels/pages/search/rows/hit-rows";
import { listHitMatches, markHitRow, readHitCell } from "../../../../../src/vscode/panels/pages/search/rows/hit-values";
import type { Frame } from "../../../../../src/webview/panel/protocol/messages";
import type { SearchChoices } from "../../../../../src/webview/panel/protocol/search";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { eventually } from "../../../../support/eventually";
import { say } from "../../../../support/session";
import { at } from "../../../../systems/kafka/opened";
import { Tools } from "../../../../systems/kafka/tools";
import { choices } from "../../../../webview/panel/example";

const listKeys = (prefix: string, length: number) => Array.from({ length }, (_, id) => `${prefix}${id}`);
const toMessages = (keys: readonly string[], timestamp?: number) =>
  keys.map((key) => ({ key, value: "x", timestamp: timestamp?.toString() }));

describe("the export of a topic's page", () => {
  const { kafka } = servers();
  const tools = new Tools(kafka);
  const createTopic = tools.topicFactory("page-export");
  const closers: (() => unknown)[] = [];
  let observer: Observer;

  before(() => {
    observer = createPlainObserver({
      profiles: [{ name: "p", connections: [{ system: "kafka", brokers: kafka.brokers }] }],
      timeoutMs: 300_000,
    });
  });
  after(async () => {
    for (const close of closers.reverse()) await close();
    await observer.dispose();
    await tools.cleanUp();
  });

  async function open(topic: string, wanted: Partial<SearchChoices>) {
    const view = { reader: english(), connection: at("topics", topic), choices };
    const panel = new PanelSearch(observer, view.connection, () => [], { intervalMs: 0, listener() {} });
    closers.push(() => panel.dispose());
    panel.search(buildQuery({ ...EVERYTHING, ...wanted }, true));
    await eventually(async () => assert.match(panel.state.status, /paused|done|failed/));
    assert.ifError(panel.state.failure);
    const snapshot = panel.state.snapshot ?? assert.fail();
    const kind = {
      readCell: readHitCell,
      markRow: markHitRow,
      listMatches: () => listHitMatches(observer, snapshot, view, String),
      exported: () => exportedHits(snapshot.hits),
    } as Partial<PanelKind<PlacesSnapshot>> as PanelKind<PlacesSnapshot>;
    const table = await searchTable(snapshot, view, String);
    const frame = searchFrame(view.reader, false, snapshot) as Partial<Frame> as Frame;
    const ids = table.rows.map(({ id }) => id);
    return new ShownTable(kind, snapshot, table, frame, view).deliver(ids, false);
  }

  async function write(matches: Matches | undefined, format: "csv" | "jsonl" = "csv") {
    // Rows in order need a file to be sorted in.
    const rows = { read: (matches ?? assert.fail()).read };
    const table = new ShownExport(rows, { columns: [{ id: "key", label: "Key" }] }, { format, locale: "en" });
    const lines = (await table.toText()).trim().split(/\r?\n/);
    return { lines, note: table.notes.map((note) => say(note)).join() };
  }

  it("keeps the page's period and partitions for all matches", async () => {
    const topic = await createTopic("range", 2);
    const start = Date.now() - 3_600_000;
    const wanted = listKeys("wanted", 250);
    await tools.produce(topic, toMessages(["early"], start - 1_000), 1);
    await tools.produce(topic, toMessages(wanted, start + 1_000), 1);
    await tools.produce(topic, toMessages(["late"], start + 61_000), 1);
    await tools.produce(topic, toMessages(["elsewhere"], start + 1_000), 0);
    const toBound = (time: number) => ({ kind: "time", at: new Date(time).toISOString() }) as const;
    const { shown } = await open(topic, { from: toBound(start), to: toBound(start + 60_000), partitions: "1" });
    assert.deepEqual(await write(shown?.all), { lines: ["Key", ...wanted], note: "" });
  });

  it("marks and counts the records of aborted and open transactions in each form", async () => {
    const topic = await createTopic("transactions");
    const producer = tools.client.producer({
      transactionalId: topic,
      maxInFlightRequests: 1,
      idempotent: true,
      transactionTimeout: 900_000,
    });
    closers.push(() => producer.disconnect());
    await producer.connect();
    const send = async (keys: readonly string[]) => {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: toMessages(keys) });
      return transaction;
    };
    const [committed, aborted] = [listKeys("c", 190), listKeys("a", 150)];
    await (await send(committed)).commit();
    await (await send(aborted)).abort();
    await tools.waitForEnd(topic, 342);
    const pending = await send(["o"]);
    closers.push(() => pending.abort());
    const { shown, fixed } = await open(topic, { order: "oldest" });

    const lines = ["Key,Transaction", ...committed.map((key) => `${key},`), ...aborted.map((key) => `${key},aborted`)];
    const all = await write(shown?.all);
    assert.deepEqual(all.lines, [...lines, "o,open"]);
    assert.match(all.note, /^150 records were aborted.* 1 record is held back.*“Transaction”/);
    const loaded = await write(shown?.listed);
    assert.deepEqual(loaded.lines, lines.slice(0, 201));
    assert.match(loaded.note, /^10 records were aborted/);
    const json = (await write(shown?.listed, "jsonl")).lines.slice(189, 191).map((line) => JSON.parse(line));
    assert.deepEqual(json, [{ Key: "c189" }, { Key: "a0", Transaction: "aborted" }]);

    assert.deepEqual(fixed.header, ["address", "time", "key", "value", "headers", "found"]);
    assert.equal(fixed.lines.filter((line) => `${line.at(-1)}`.startsWith("[aborted transaction]")).length, 10);
    assert.match(say(fixed.notes?.[0]), /^10 records were aborted.*“found”/);
  });
});
