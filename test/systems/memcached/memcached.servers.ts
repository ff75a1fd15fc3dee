// @needs own:memcached

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { connect } from "node:net";
import {
  memcached as memcachedServer,
  startMemcached,
  stored,
  tellMemcached,
} from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { type Address, child, root } from "../../../src/core/address";
import type { SearchQuery } from "../../../src/core/contract/search";
import { listDetails, type Node, type Session } from "../../../src/core/contract/system";
import type { UsageEntry } from "../../../src/core/contract/usage";
import { english, renderAll } from "../../../src/core/text";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { compileFilter } from "../../../src/features/search/filter";
import { namespaceAt } from "../../../src/systems/kit/names/name-address";
import { memcached } from "../../../src/systems/memcached/system";
import { CACHE_SAMPLES, hasPage } from "../../decoders/frameworks/cache-samples";
import { listChanges, withApi } from "../../support/change-lines";
import { keepsTheContract } from "../../support/contract";
import { listGroups, withCount } from "../../support/count";
import { itUnless } from "../../support/platform";
import { facts, NEVER, openSystem, readForEditor, say } from "../../support/session";
import { searchAll } from "../kit/search/search-all";

const ROOT = root("p", "memcached");
const NAMES = [
  "app:",
  "app:a::b",
  "::",
  ":x",
  "a/b/../c",
  "..",
  "~",
  "~slabs",
  "~41",
  "100%",
  "%41",
  "商店:茶",
  "a?b#c",
  "[x](y)",
];
/** The server's own list of all items. It takes no further request meanwhile, not even QUIT. */
async function listed(port: number): Promise<string> {
  const socket = connect(port, "127.0.0.1");
  socket.write("lru_crawler metadump all\r\n");
  let answer = "";
  for await (const chunk of socket) {
    answer += chunk.toString("latin1");
    if (answer.endsWith("END\r\n")) break;
  }
  return answer;
}

/** of Debian's package */
const TOOL = "/usr/share/memcached/scripts/memcached-tool";

describe("a real Memcached", () => {
  let server: OwnNeighbour;
  let session: Session;

  before(async () => {
    // Otherwise the server moves items in the LRU by itself.
    const args = ["-o", "no_lru_maintainer"];
    server = await startOwn({ id: "memcached", start: (place) => startMemcached(place, args) });
    await tell(...Array.from({ length: 20 }, (_, index) => stored(`app:user:${index}`, "hello")).flat());
    await tell(
      ...NAMES.flatMap((name) => [...stored(`app:${name}`, "x"), ...(name ? stored(name, "x") : [])]),
      ...stored("ttl", Buffer.of(0, 255, 1), { ttl: 7_200, flags: 5 }),
    );
    // With a space, with bytes that are not UTF-8 and a line end, and as long as possible.
    await tell("ms YXBwOmEgYg== 2 b", "hi", "ms YXBwOv8vCg== 2 b", "hi", ...stored(`app:${"k".repeat(246)}`, "x"));
    session = await openSystem(memcached, "memcached", { server: `127.0.0.1:${server.port}` }, {});
  });

  after(async () => {
    await session?.close();
    await server?.stop();
  });

  const tell = (...lines: readonly string[]) => tellMemcached(server.port, lines);

  /** All rows below an address, once the scan has come to its end. */
  async function rowsBelow(parent: Address): Promise<readonly Node[]> {
    let page = await session.children(parent, { limit: 100, refresh: true }, NEVER);
    while (page.coverage.gaps[0]) page = await session.children(parent, { limit: 100, resume: true }, NEVER);
    return page.nodes;
  }

  keepsTheContract(() => session, namespaceAt(ROOT, "app:"));

  it("shows namespaces and keys with their time to live and size, after the slab classes", async () => {
    const rows = (await rowsBelow(ROOT)).map((node) => `${node.label} ${renderAll(listDetails(node), english())}`);
    assert.match(rows[0] ?? "", /^Slab classes \d.* of 64 MB/);
    assert.ok(rows.includes("app: 39 keys"), rows.join("\n"));
    assert.match(rows.at(-1) ?? "", /^~slabs \d+ B · no TTL$/);
    assert.match(rows.find((row) => row.startsWith("ttl")) ?? "", /^ttl TTL (2 h|1 h 59 min).* · \d+ B$/);
    const filtered = await session.children(namespaceAt(ROOT, "app:user:"), { limit: 9, filter: "*:1?" }, NEVER);
    assert.deepEqual([filtered.nodes.length, filtered.left], [9, 1]);
  });

  it("is looked at without a hit, and without moving an item", async () => {
    /** without the age of the oldest item, and without what the server counts of its own list and of `me` */
    const counted = async () =>
      (await tell("stats items", "stats slabs", "stats"))
        .split("\r\n")
        .filter((line) => /STAT (items:|\d+:|get_|cmd_|touch_|evict|moves_|curr_items|bytes )/.test(line))
        .filter((line) => !/age|time|crawler|cmd_meta|reclaim/.test(line));
    const order = async () => (await listed(server.port)).replace(/ la=\d+/g, "");
    const [before, itemsBefore] = [await counted(), await order()];
    for (const address of [ROOT, namespaceAt(ROOT, "app:")]) await rowsBelow(address);
    await session.describe(child(ROOT, "ttl"), NEVER);
    await session.usage?.measure(ROOT, undefined, NEVER);
    assert.deepEqual(await counted(), before);

    const { bytes, total, source, writable } = await session.read(child(ROOT, "ttl"), { offset: 1, length: 10 }, NEVER);
    assert.deepEqual([source, writable], [{ name: "ttl", role: "value", isCached: true, flags: 5 }, undefined]);
    assert.deepEqual([...bytes, total], [0xff, 1, 3]);
    assert.equal(await order(), itemsBefore);
    const changed = (await counted()).filter((line) => !before.includes(line)).map((line) => line.split(" ")[1]);
    // Only the statistics tell.
    assert.deepEqual(changed, ["1:get_hits", "cmd_get", "get_hits"]);
  });

  it("tells the flags of a value that was read, until it changes", async () => {
    const flags = async () => facts(await session.describe(child(ROOT, "flagged"), NEVER)).Flags;
    await tell(...stored("flagged", "x", { flags: 8 }));
    assert.equal(await flags(), undefined);
    await session.read(child(ROOT, "flagged"), { offset: 0, length: 10 }, NEVER);
    assert.equal(await flags(), "8");
    await tell(...stored("flagged", "x", { flags: 2 }), "delete flagged");
    await tell(...stored("flagged", "x", { flags: 2 }));
    assert.equal(await flags(), undefined);
    await tell("delete flagged");
  });

  it("says that reading a stale value took the request to renew it", async () => {
    await tell(...stored("stale", "x"), "md stale I T60");
    const read = async () => say((await session.read(child(ROOT, "stale"), { offset: 0, length: 10 }, NEVER)).notice);
    assert.match(await read(), /marked as stale/);
    assert.equal(await read(), "");
    await tell("delete stale");
  });

  it("tells the editor of a new value and a new time to live without a hit", async () => {
    const address = child(ROOT, "visible");
    const readStatus = async () => {
      const countGets = async () => (await tell("stats")).match(/STAT (cmd_get|get_\w+) \d+/g);
      const before = await countGets();
      const status = await session.status?.(address, NEVER);
      assert.deepEqual(await countGets(), before);
      return status;
    };
    await tell(...stored("visible", "one", { flags: 8 }));
    const { header, rereading, revision } = await readForEditor(session, address);
    assert.deepEqual([header, rereading], ["no TTL · 3 B · flags 8", "trace"]);
    await tell("touch visible 7200");
    const touched = await readStatus();
    assert.equal(touched?.revision, revision);
    assert.match(renderAll(touched?.facts, english()) ?? "", /^TTL [12] h.* · 3 B · flags 8$/);
    await tell(...stored("visible", "two", { flags: 8 }));
    assert.notEqual((await readStatus())?.revision, revision);
    await tell("md visible I T600");
    assert.equal((await readForEditor(session, address)).rereading, undefined);
    await tell("delete visible");
    await assert.rejects(readStatus(), { code: "notFound" });
  });

  it("reads a large value in parts", async () => {
    const value = Buffer.alloc(1_000_000, "0123456789");
    await tell(...stored("large", value));
    const { bytes, total } = await session.read(child(ROOT, "large"), { offset: 500_003, length: 5 }, NEVER);
    assert.deepEqual([bytes.toString(), total], ["34567", value.length]);
    // The rest of it is not taken for the next answer.
    assert.match(facts(await session.check(NEVER)).Server ?? "", /^Memcached/);
    await tell("delete large");
  });

  it("shows a key that the server lists, but takes no request for", async () => {
    const key = `a ${"k".repeat(230)}`;
    // Only the binary protocol can write it: SET, then QUIT.
    const head = Buffer.alloc(32);
    head.writeUInt16BE(0x8001, 0);
    head.writeUInt16BE(key.length, 2);
    head.writeUInt8(8, 4);
    head.writeUInt32BE(8 + key.length, 8);
    const socket = connect(server.port, "127.0.0.1");
    socket.write(`${head.toString("latin1")}${key}\x80\x07${"\0".repeat(22)}`, "latin1");
    await socket.toArray();
    const row = (await rowsBelow(ROOT)).find(({ label }) => label === key);
    assert.deepEqual([renderAll(listDetails(row), english()), row?.readable], ["unknown", false]);
  });

  it("measures every key, as large as the server says", async () => {
    const entries: UsageEntry[] = [];
    for (let cursor: string | undefined, isFirst = true; isFirst || cursor; isFirst = false) {
      const step = await session.usage?.measure(ROOT, cursor, NEVER);
      // A caller who gave up before a step arrived gets the same again.
      if (cursor) assert.equal(await session.usage?.measure(ROOT, cursor, NEVER), step);
      entries.push(...(step?.entries ?? []));
      cursor = step?.cursor;
    }
    const stats = await tell("stats");
    assert.equal(entries.length, Number(/curr_items (\d+)/.exec(stats)?.[1]));
    const bytes = entries.reduce((sum, entry) => sum + (entry.bytes ?? 0), 0);
    assert.equal(bytes, Number(/STAT bytes (\d+)/.exec(stats)?.[1]));
    const below = await session.usage?.measure(namespaceAt(ROOT, "app:user:"), undefined, NEVER);
    assert.equal(below?.entries.length, 20);
  });

  it("tells about the server, and what is gone", async () => {
    const about = facts(await session.describe(ROOT, NEVER));
    assert.match(about.Server ?? "", /^Memcached 1\./);
    await assert.rejects(session.read(child(ROOT, "nope"), { offset: 0, length: 1 }, NEVER), { code: "notFound" });
    assert.equal(await session.find(child(ROOT, "nope"), NEVER), undefined);
    const suggested = await session.suggest?.("goToKey", "tt", NEVER);
    assert.deepEqual(suggested, [{ label: "ttl", address: child(ROOT, "ttl") }]);
  });

  itUnless(!existsSync(TOOL) && "this package of Memcached lacks it")("equals memcached-tool", async () => {
    const tool = (mode: string) =>
      execFileSync(TOOL, [`127.0.0.1:${server.port}`, mode], { encoding: "latin1", stdio: "pipe" });
    const classes = tool("display")
      .trim()
      .split("\n")
      .slice(1)
      .map((line) => line.trim().split(/\s+/));
    const [slabs] = await rowsBelow(ROOT);
    const { nodes } = await session.children(slabs?.address ?? ROOT, { limit: 100 }, NEVER);
    const shown = await Promise.all(
      nodes.map(async ({ label, address }) => {
        const slab = facts(await session.describe(address, NEVER));
        return [
          label,
          slab["Largest item"]?.replace(" ", ""),
          slab["Pages of memory"],
          slab.Keys,
          slab["Evicted keys"] ?? "0",
        ];
      }),
    );
    assert.deepEqual(
      shown,
      classes.map((fields) => [fields[0], fields[1]?.replace(/(\.0)?K$/, "KB"), fields[3], fields[4], fields.at(-3)]),
    );
    const keys = tool("keys").match(/^key=\S+/gm) ?? [];
    const counted = facts(await session.describe(ROOT, NEVER)).Keys;
    assert.equal(`${keys.length}`, counted);
  });

  it("holds its part of the example shop, of which carts are compressed", async () => {
    await memcachedServer.fill(server);
    const cart = child(ROOT, "shop:cart:C-2001");
    const { bytes, source = assert.fail() } = await session.read(cart, { offset: 0, length: 10_000 }, NEVER);
    const { format, value } = (await session.decoder?.decode(bytes, source, NEVER)) ?? assert.fail();
    assert.deepEqual(format, ["zlib", "json"]);
    assert.match(decodedLine(value), /C-2001/);
    assert.ok((await rowsBelow(namespaceAt(ROOT, "shop:search:"))).some(({ label }) => label === "紫砂壶"));
  });

  it("searches names at once, and values after a question, since each counts as a hit", async () => {
    await memcachedServer.fill(server);
    const search = (cursor?: string) =>
      session.search?.search(ROOT, { filter: compileFilter({ text: "teapot" }), limit: 50, cursor }, NEVER);
    let step = await search();
    const byName = [...(step?.hits ?? [])];
    while (step?.state === "searching") {
      step = await search(step.cursor);
      byName.push(...(step?.hits ?? []));
    }
    assert.deepEqual([step?.state, byName.map(({ found }) => found)], ["paused", ["shop:search:teapot"]]);
    assert.match(say(step?.why), /^Searched key names only\. Searching \d+ values counts as one hit each/);
    const found: string[] = [];
    do {
      step = await search(step?.cursor);
      found.push(...(step?.hits ?? []).map(({ address }) => address.path.at(-1) ?? ""));
    } while (step?.cursor);
    assert.ok(found.includes("shop:product:P-1004"), found.join());
    assert.ok(found.includes("shop:cart:C-2015"), found.join());
  });

  it("searches what clients have compressed, and reports what it cannot decompress", async () => {
    const samples = CACHE_SAMPLES.filter(({ flags }) => flags !== undefined);
    await tell(...samples.flatMap(({ name, bytes, flags }) => stored(`clients:${name}`, bytes, { flags })));
    const search = (query: SearchQuery) => searchAll(session.search, namespaceAt(ROOT, "clients:"), query);
    const pages = await search({ text: "abc abc" });
    assert.deepEqual([pages.names, pages.why], [samples.filter(hasPage).map(({ name }) => `clients:${name}`), ""]);
    assert.deepEqual((await search({ expression: "value = 65" })).names, [
      "clients:php-memcache/integer",
      "clients:spymemcached/long",
    ]);
    await tell(...stored("clients:cut", Buffer.from("600900000361626320e0fd03", "hex"), { flags: 80 }));
    const { coverage, why } = await search({ text: "missing" });
    assert.equal(coverage.gaps[0]?.amount?.count, 1, why);
  });

  it("compares a prefix and a key with a mark, with values only after allowTrace", () =>
    withApi({ system: "memcached", server: `127.0.0.1:${server.port}` }, async (api) => {
      const base = "cluster://p/memcached/marked:";
      const set = (name: string, value: Uint8Array | string, options = {}) => stored(`marked:${name}`, value, options);
      const samples = CACHE_SAMPLES.filter(({ flags }) => flags !== undefined);
      const same = [...set("same", "1", { ttl: 3_600 }), ...set("empty", "")];
      await tell(
        ...samples.flatMap(({ bytes, flags }, at) => set(`sample${at}`, bytes, { flags })),
        ...Array.from({ length: 1_100 }, (_, at) => set(`many:${at}`, "1")).flat(),
        ...["equal", "flags", "grown", "ttl"].flatMap((name) => set(name, "1", { ttl: 3_600 })),
        ...same,
      );
      const hits = async () => /get_hits (\d+)/.exec(await tell("stats"))?.[1];
      const hitsBefore = await hits();
      const names = await api.mark(`${base}/`);
      assert.match(names.why ?? "", /counts as a hit/);
      assert.deepEqual([(await api.changes(names.id)).changes, await hits()], [[], hitsBefore]);
      const values = await api.mark(`${base}/`, { allowTrace: true });
      const keys = [await api.mark(`${base}new`), await api.mark(`${base}new`, { allowTrace: true })];
      assert.deepEqual([values.complete, values.coverage.read], [true, samples.length + 1_106]);
      const decoded = await Promise.all(samples.map(async (_, at) => (await api.decode(`${base}sample${at}`)).value));

      await tell(
        ...samples.map((_, at) => `delete marked:sample${at}`),
        ...[...same, "incr marked:equal 1", "touch marked:ttl 0", ...set("new", '{"id":7}')],
        ...[...set("flags", "1", { ttl: 3_600, flags: 2 }), ...set("grown", "1234", { ttl: 3_600 })],
      );
      const list = async (id: string) =>
        listChanges(await api.changes(id), base).filter((line) => !/sample/.test(line));
      const ttl = "changed ttl: Its time to live was removed.";
      const again = (name: string) => `changed ${name}: It was written again, perhaps with the same value.`;
      assert.deepEqual(await list(values.id), [
        ...["added new", "changed equal", "changed flags: Its flags changed from 0 to 2.", "changed grown", ttl],
      ]);
      assert.deepEqual(
        (await list(names.id)).map((line) => line.replace(/ from .*/, "")),
        [
          "added new",
          again("empty"),
          again("equal"),
          "changed flags: Its size changed",
          "changed grown: Its size changed",
          again("same"),
          ttl,
        ],
      );
      for (const { id } of keys) assert.deepEqual(await list(id), ["added new"]);
      const { changes } = await api.changes(values.id, { limit: 1_000 });
      const before = samples.map((_, at) => changes.find(({ uri }) => uri === `${base}sample${at}`)?.before);
      assert.deepEqual(before, decoded);
      await tell(
        ...(await listed(server.port)).split("\n").flatMap((line) => {
          const [, name] = /^key=(marked\S*)/.exec(line) ?? [];
          return name ? `delete ${decodeURIComponent(name)}` : [];
        }),
      );
    }));

  it("counts keys without a hit, and values only with allowTrace", async () => {
    await tell(...[1, 2, 2].flatMap((n, index) => stored(`counted:${index}`, `{"n":${n}}`)));
    const hits = async () => /get_hits (\d+)/.exec(await tell("stats"))?.[1] ?? assert.fail();
    await withCount([{ system: "memcached", server: `127.0.0.1:${server.port}` }], async (count) => {
      const before = await hits();
      assert.deepEqual(listGroups(await count("memcached/counted:/")), [[3]]);
      assert.deepEqual(listGroups(await count("memcached/c*ted:*", { by: ["key.expires"] })), [[false, 3]]);
      assert.match((await count("memcached/counted:/", { by: ["n"] })).why ?? "", /^3 keys were skipped\. Each value/);
      assert.equal(await hits(), before);
      assert.deepEqual(listGroups(await count("memcached/counted:/", { by: ["n"], allowTrace: true })), [
        [2, 2],
        [1, 1],
      ]);
    });
  });
});
