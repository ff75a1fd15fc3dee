// @needs own:redis

import assert from "node:assert/strict";
import type { Redis } from "ioredis";
import type { SessionPool } from "../../../../../src/connections/session-pool";
import { formatAddress } from "../../../../../src/core/address";
import type { Values } from "../../../../../src/core/contract/system";
import { english } from "../../../../../src/core/text";
import type { Observer } from "../../../../../src/observer/observer";
import { Sessions } from "../../../../../src/observer/sessions";
import { ShownExport } from "../../../../../src/vscode/panels/frame/values/shown-export";
import { writeKeyRows } from "../../../../../src/vscode/panels/pages/search/kinds/key-rows";
import { KeySearch } from "../../../../../src/vscode/panels/pages/search/kinds/key-search";
import { listHitMatches } from "../../../../../src/vscode/panels/pages/search/rows/hit-values";
import { cellText, sortRows } from "../../../../../src/webview/panel/lines";
import { type SearchChoices, SHOW_VALUES } from "../../../../../src/webview/panel/protocol/search";
import type { Row } from "../../../../../src/webview/panel/protocol/table";
import { buildQuery, EVERYTHING } from "../../../../../src/webview/panel/search/choices";
import { eventually } from "../../../../support/eventually";
import { type SessionOptions, say } from "../../../../support/session";
import { searchAll } from "../../../../systems/kit/search/search-all";
import { allRows, below, database, opened } from "../../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../../systems/redis/own-server";
import { choices } from "../../../../webview/panel/example";

const BIKES = below(0, "bike:");
const column = ({ rows }: { readonly rows: readonly Row[] }, id: string) =>
  rows.map(({ cells }) => cellText(cells[id]));

describe("the table of a key prefix", () => {
  let server: OwnServer;
  let client: Redis;
  const closers: (() => unknown)[] = [];

  before(async () => {
    // Without CLIENT, no version has NO-TOUCH. The frequency of a key then counts each access.
    const counting = ["--maxmemory-policy", "allkeys-lfu", "--lfu-log-factor", "0", "--lfu-decay-time", "0"];
    server = await ownServer([...counting, "--rename-command", "CLIENT", "HIDDEN"]);
    client = writer(server);
  });
  beforeEach(async () => {
    await client.flushall();
    for (const at of [1, 2, 3]) await client.hset(`bike:${at}`, { battery: at * 7, city: "Oslo" });
    await client.pipeline().expire("bike:2", 90_000).expire("bike:3", 9_000).set("car:1", "x").exec();
  });
  afterEach(async () => {
    for (const close of closers.splice(0)) await close();
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  async function open(values: Values = {}, options: SessionOptions = {}, rules: readonly string[] = []) {
    const session = await opened({ url: server.url, ...values }, options);
    const run: SessionPool["run"] = (_, signal, call) => call(session, signal);
    const sessions = new Sessions({ run, connection: (_) => ({ system: "redis" }) } as SessionPool);
    const panel = new KeySearch(sessions, BIKES, () => rules, { intervalMs: 0, listener() {} });
    closers.push(
      () => panel.dispose(),
      () => session.close(),
    );
    async function show(act: () => void) {
      const before = panel.state;
      act();
      await eventually(async () => assert.ok(panel.state !== before && panel.state.status !== "searching"));
      assert.ifError(panel.state.failure);
      const snapshot = panel.state.snapshot ?? assert.fail();
      const table = await writeKeyRows(snapshot, { reader: english(), connection: BIKES, choices }, () => "db0");
      return { ...table, place: snapshot.places[0] ?? assert.fail() };
    }
    return {
      session,
      search: (more: Partial<SearchChoices> = {}) =>
        show(() => panel.search(buildQuery({ ...EVERYTHING, ...more }, true))),
      sort: () => show(() => panel.choose({ sort: { column: "size", descending: true } })),
      async exportAll() {
        const snapshot = panel.state.snapshot ?? assert.fail();
        const matches = listHitMatches(
          sessions as Observer,
          snapshot,
          { reader: english(), connection: BIKES, choices },
          String,
        );
        const columns = ["key", "ttl", "value"].map((id) => ({ id, label: id }));
        const table = new ShownExport(matches ?? assert.fail(), { columns }, { format: "csv", locale: "en" });
        return { lines: (await table.toText()).trim().split("\r\n").slice(1), gaps: table.gaps };
      },
      more: (place = formatAddress(BIKES)) => show(() => panel.more(place)),
    };
  }
  const countUses = () => client.object("FREQ", "bike:1");
  const fill = (prefix: string, length: number) =>
    client.mset(Array.from({ length }, (_, at) => [`${prefix}${at}`, "x"]).flat());

  for (const length of [2_500, 21_000])
    it(`lists the first of ${length} keys in the order of the tree, and misses no match`, async () => {
      const names = Array.from({ length }, (_, at) => `bike:${at + 1}`);
      await client.mset(names.flatMap((name) => [name, "x"]));
      const { search } = await open();
      assert.deepEqual(column(await search(), "key"), names.slice(0, 200));
      const matches = await search({ text: "bike:*00", isPattern: true });
      assert.deepEqual(
        column(matches, "key"),
        names.filter((name) => name.endsWith("00")),
      );
    });

  it("has types, times to live and sizes without touching a key, and fields once that is allowed", async () => {
    const [page, uses] = [await open(), await countUses()];
    assert.ok((await allRows(page.session, database(0))).find(({ label }) => label === "bike:")?.opens === "keys");
    const table = await page.search();
    assert.deepEqual(
      ["place", "key", "type", "ttl", "size", "value"].map((id) => column(table, id)[0]),
      ["", "bike:1", "hash", "never", `${await client.memory("USAGE", "bike:1")} B`, "not read"],
    );
    const rows = sortRows(table.rows, { column: "ttl", descending: false }, "en");
    assert.deepEqual(column({ rows }, "key"), ["bike:3", "bike:2", "bike:1"]);
    const asking = await page.search({ conditions: ["not battery = 7"] });
    assert.deepEqual([asking.rows, asking.place.asksAboutTrace], [[], true]);
    const lasting = await page.search({ conditions: ["key.ttl = null"] });
    assert.deepEqual(column(lasting, "key"), ["bike:1"]);
    assert.match(lasting.search?.unreadValues ?? "", /idle time/);
    assert.equal(await countUses(), uses);

    const allowed = await page.more(SHOW_VALUES);
    assert.deepEqual(column(allowed, "field:value.battery"), ["7"]);
    assert.deepEqual([allowed.search?.unreadValues, allowed.search?.example], [undefined, "battery < 7"]);
    assert.notEqual(await countUses(), uses);
    for (const query of [{ conditions: ["battery < 10"] }, { text: "bike:1" }]) {
      const found = await page.search(query);
      assert.deepEqual([column(found, "ttl"), column(found, "field:value.city")], [["never"], ["Oslo"]]);
    }
  });

  it("does not read a large value, and hides only by values that it has read", async () => {
    await client.set("bike:photo", Buffer.alloc(100_000));
    const [page, uses] = [await open({}, {}, ["not battery > 10"]), await client.object("FREQ", "bike:photo")];
    assert.equal((await page.search()).rows.length, 4);
    const table = await page.more(SHOW_VALUES);
    assert.deepEqual(column(table, "key"), ["bike:2", "bike:3", "bike:photo"]);
    assert.match(column(table, "value")[2] ?? "", /large/);
    assert.equal(await client.object("FREQ", "bike:photo"), uses);
  });

  it("finds the same keys as a search that reads them all", async () => {
    await fill("bike:0", 2_500);
    await client.set("bike:photo", Buffer.alloc(5_000));
    const page = await open();
    for (const expression of ["key.size > 4000", "key.type = hash", "key.ttl > 10000", "key contains 99"]) {
      const { names } = await searchAll(page.session.search, BIKES, { expression });
      assert.ok(names.length, expression);
      assert.deepEqual(column(await page.search({ conditions: [expression] }), "key").sort(), names);
    }
  });

  it("loads beyond its first page once it is sorted, also for the next search", async () => {
    await fill("bike:0", 500);
    const page = await open();
    const tables = [await page.search(), await page.sort(), await page.search({ conditions: ["key.type = string"] })];
    assert.deepEqual(
      tables.map(({ rows }) => rows.length),
      [200, 503, 500],
    );
  });

  it("exports all keys without reading a value that the page may not read, and says so", async () => {
    await fill("bike:0", 500);
    const [page, uses] = [await open(), await countUses()];
    await page.search();
    const { lines, gaps } = await page.exportAll();
    assert.deepEqual([lines.length, lines.includes("bike:1,never,"), gaps.length], [503, true, 1]);
    await page.search({ conditions: ["battery = 7"] });
    const asking = await page.exportAll();
    assert.deepEqual([asking.lines, asking.gaps.length, await countUses()], [[], 1, uses]);
  });

  it("lists the keys of a counted type", async () => {
    await client.set("bike:note", "x");
    const page = await open();
    const count = { by: ["key.type"], onlyDuplicates: false };
    const id = (await page.search({ count })).search?.groups?.groups[0]?.id ?? assert.fail();
    const table = await page.search({ count: { ...count, group: { id, label: "hash" } } });
    assert.deepEqual(column(table, "key"), ["bike:1", "bike:2", "bike:3"]);
  });

  it("pauses at the scan limit, and continues to all keys without touching one", async () => {
    await Promise.all([fill("bike:x", 450), fill("car:", 30_000)]);
    const [page, uses] = [await open({}, { settings: { scanLimit: 1_000 } }), await countUses()];
    let table = await page.search();
    assert.match(say(table.place.why), /^Scanned [\d,]+ of about/);
    assert.ok(table.isPartial);
    while (table.place.canContinue) table = await page.more();
    assert.deepEqual(column(table, "key").sort(), (await client.keys("bike:*")).sort());
    assert.equal(table.isPartial, false);
    await page.search();
    assert.equal(await countUses(), uses);
  });

  it("says what a restricted user cannot know", async () => {
    await client.call("ACL", "SETUSER", "few", "on", "nopass", "~bike:1", "+@all", "-memory");
    const page = await open({ user: "few" }, { secrets: { password: "key-table-secret" } });
    await page.search();
    const table = await page.more(SHOW_VALUES);
    assert.deepEqual(column(table, "ttl"), ["never", "unknown", "unknown"]);
    assert.deepEqual(column(table, "size"), ["unknown", "unknown", "unknown"]);
    assert.deepEqual(column(table, "field:value.battery"), ["7", "", ""]);
    const sized = await page.search({ conditions: ["not key.size > 1"] });
    assert.deepEqual(sized.rows, []);
    assert.match(say(sized.place.why), /^3 keys were skipped/);
  });
});
