// @needs own:redis python

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Redis } from "ioredis";
import { valkeyProgram } from "../../../../dev/servers/valkey";
import { ANY_VERSION } from "../../../../src/core/contract/entries";
import { EditHistory } from "../../../../src/features/entries/edit-history";
import type { EntryQuery } from "../../../../src/features/entries/entry-list";
import { FollowedEntries, type FollowObstacle } from "../../../../src/features/entries/followed-entries";
import { filterByCell } from "../../../../src/vscode/panels/frame/values/cell-filter";
import { saveCell } from "../../../../src/vscode/panels/pages/entries/cell-edit";
import { explainUnsaved } from "../../../../src/vscode/panels/pages/entries/entry-fields";
import { buildQuery, entryFrame } from "../../../../src/vscode/panels/pages/entries/entry-frame";
import { entryTable } from "../../../../src/vscode/panels/pages/entries/entry-rows";
import { readEntryCell } from "../../../../src/vscode/panels/pages/entries/entry-values";
import { eventually } from "../../../support/eventually";
import { ManualClock } from "../../../support/manual-clock";
import { NEVER, say } from "../../../support/session";
import { applyWithCopy } from "../../../support/undo";
import { Editor, planned, saidBy } from "../edits/editing";
import { keyAt } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";
import { firstPageOf, namesOf } from "./read-entries";

describe("the page of a collection", () => {
  let server: OwnServer;
  let client: Redis;
  let editor: Editor;

  before(async () => {
    server = await ownServer([], "valkey", await valkeyProgram());
    client = writer(server);
    editor = await Editor.open({ url: server.url });
  });

  beforeEach(() => client.flushdb());

  after(async () => {
    await editor?.close();
    client?.disconnect();
    await server?.stop();
  });

  /** Opens the key `k`. Each `tick` is one interval. */
  async function open(query: EntryQuery = {}, obstacle?: FollowObstacle) {
    const clock = new ManualClock();
    const seen = { reads: 0, obstacle, plans: [] as string[] };
    const page = new FollowedEntries(
      {
        clock,
        findPollStop: () => undefined,
        readPage(request) {
          seen.reads++;
          return firstPageOf(editor.session, "k", request);
        },
        findObstacle: () => seen.obstacle,
      },
      { intervalMs: 1_000, listener() {} },
    );
    const shown = () => page.state.snapshot ?? assert.fail("no snapshot");
    const settle = () => eventually("the read", () => clock.pending.length > 0 && page.state.status !== "searching");
    const tick = async () => {
      await clock.pass(1_000);
      await settle();
      return shown();
    };
    /** Begins to edit a cell. `meanwhile` runs while a confirmation is shown. */
    const edit = (at: number, column: string, before: string) => {
      const row = shown().entries[at]?.rowId ?? "";
      return (text: string, meanwhile?: () => Promise<unknown>) =>
        saveCell({ row, column, before, text }, shown(), async ({ id }, target, answers) => {
          const plan = await editor.edits.plan(id, [target], answers, NEVER);
          seen.plans.push(planned(plan));
          await meanwhile?.();
          return applyWithCopy(editor.edits, target, plan);
        });
    };
    page.list.select(query);
    page.set({ paused: false });
    await settle();
    return { page, clock, seen, shown, tick, edit };
  }

  const elements = () => client.lrange("k", 0, -1);
  const numbers = (length: number) => Array.from({ length }, (_, n) => n);

  it("highlights new elements, but not those that moved or came into the loaded part", async () => {
    await client.rpush("k", ...numbers(500));
    const { tick } = await open();
    await client.multi().lpop("k", 3).lpush("k", "new").exec();
    assert.deepEqual(
      (await tick()).entries.filter(({ changedAt }) => changedAt).map(({ value }) => value?.text),
      ["new"],
    );
  });

  it("keeps the row of an edited element after a poll or a shift, but gives it to no neighbor", async () => {
    await client.rpush("k", "a", "b", "c");
    const { tick, page, shown } = await open();
    const { entries } = shown();
    const [first, row = "", last] = entries.map(({ rowId }) => rowId);
    async function reportEdit() {
      await tick();
      page.list.refresh({ row, entries });
      return (await tick()).entries.map(({ rowId }) => rowId);
    }
    await client.lset("k", 1, "B");
    assert.deepEqual(await reportEdit(), [first, row, last]);
    await client.multi().lset("k", 1, "BB").lpush("k", "y", "x").exec();
    assert.deepEqual((await reportEdit()).slice(2), [first, row, last]);
    await client.lrem("k", 1, "BB");
    assert.ok(!(await reportEdit()).includes(row));
  });

  it("says that the key is gone, and shows it when it returns", async () => {
    await client.rpush("k", "job");
    const { tick, page } = await open();
    await client.lpop("k");
    const { entries, goneAt } = await tick();
    assert.deepEqual([entries, typeof goneAt, page.state.status], [[], "number", "live"]);
    await client.rpush("k", "next");
    const again = await tick();
    assert.deepEqual([again.goneAt, again.total], [undefined, 1]);
  });

  it("reads again only on request where that leaves a trace, and never while hidden or disconnected", async () => {
    await client.sadd("k", "a");
    const { tick, page, seen, clock } = await open({}, "trace");
    assert.deepEqual([(await tick()).obstacle, seen.reads], ["trace", 1]);
    page.follow();
    await tick();
    await client.sadd("k", "b");
    assert.equal((await tick()).total, 2);
    const { reads } = seen;
    seen.obstacle = "stopped";
    await tick();
    seen.obstacle = undefined;
    page.set({ paused: true });
    await clock.pass(10_000);
    assert.equal(seen.reads, reads);
  });

  it("lists the fields of a hash in the order of its document", async () => {
    await client.hset("k", ...numbers(800).flatMap((n) => [`f${n}`, n]));
    const { text } = await editor.load(keyAt(0, "k"));
    assert.deepEqual(namesOf((await open()).shown().entries), Object.keys(JSON.parse(text)));
  });

  it("finds by a condition on all pages, and names what it cannot compare", async () => {
    await client.rpush("k", ...numbers(2_500).map((n) => `{"price":${n}}`), gzipSync('{"price":9000}'), '{"price":');
    const find = async (find: string, reversed = false) => (await open({ find, reversed, condition: {} })).shown();
    const { entries, warning } = await find("price > 2498");
    assert.deepEqual(namesOf(entries), ["2499", "2500"]);
    assert.match(say(warning), /could not be compared.*not valid JSON/);
    assert.deepEqual(namesOf((await find("index < 2", true)).entries), ["1", "0"]);
    assert.match(say((await find("prize > 1")).hint), /Did you mean.*price/);
  });

  it("changes one field of JSON, and keeps its type and every other byte", async () => {
    const stored =
      '{ "id":9007199254740993, "l":[{"n":1}], "a.n":1,"n":1, "f":1.50,"o":{"zip":"1"},"e":"\\u00e9","b":true}';
    for (const [name, before, typed, old, now] of [
      ["n", "1", " 45", ',"n":1', ',"n":45'],
      ["a.n", "1", "2", '"a.n":1', '"a.n":2'],
      ["f", "1.50", "2", "1.50", "2.0"],
      ["o.zip", "1", '7"', '"1"', '"7\\""'],
      ["b", "true", "false", "true", "false"],
    ] as const) {
      await client.multi().del("k").rpush("k", stored).exec();
      await (await open()).edit(0, `field:${name}`, before)(typed);
      assert.deepEqual(await elements(), [stored.replace(old, now)]);
    }
    const { edit } = await open();
    for (const typed of ["", "many", "01", '1,"x":2'])
      assert.match(await saidBy(edit(0, "field:n", "1")(typed)), /n must be a number/);
  });

  it("writes to the element that was edited after the list has shifted, or to none", async () => {
    const job = (id: number, tries = 1) => `{"id":${id},"tries":${tries}}`;
    await client.rpush("k", job(0), job(1), job(2));
    const { edit, tick } = await open();
    const [first, second] = [edit(0, "field:tries", "1"), edit(1, "field:tries", "1")];
    await client.lpop("k");
    await assert.rejects(first("9"), { code: "changed" });
    await tick();
    await assert.rejects(first("9"), { code: "changed" });
    await second("9", () => client.lpush("k", job(3)));
    assert.deepEqual(await elements(), [job(3), job(1, 9), job(2)]);
  });

  it("does not take an equal element that has moved to the index", async () => {
    for (const reversed of [false, true]) {
      await client.multi().del("k").rpush("k", "x", "y", "x", "z", "z").exec();
      const save = (await open({ reversed })).edit(2, "value", "x");
      await assert.rejects(
        save("mine", () => client.lpush("k", "a", "b")),
        { code: "changed" },
      );
      await client.lpop("k", 2);
      await save("mine");
      assert.deepEqual(await elements(), ["x", "y", "mine", "z", "z"]);
    }
  });

  const reader = { locale: "en", now: 0, timeZone: "UTC", translate: (message: string) => message };
  const readFrame = async (query?: EntryQuery) => entryFrame(reader, ["db0", "k"], (await open(query)).shown());

  it("edits each cell in place or in the editor, or says why not", async () => {
    await client.hset("k", {
      a: "short",
      b: "two\nlines",
      c: "long ".repeat(500),
      d: Buffer.of(0xff, 0),
      e: "a\r\nb\n",
    });
    const snapshot = (await open()).shown();
    const choices = { filter: "", facets: {}, intervalMs: 1_000, paused: false, utc: true };
    const { rows } = await entryTable(snapshot, { reader, connection: keyAt(0, "k"), choices });
    assert.deepEqual(
      rows.map(({ cells }) => JSON.stringify(cells.value).includes('"edit"')),
      [true, false, false, false, false],
    );
    for (const { id, instead } of entryFrame(reader, [], snapshot).columns)
      assert.match(JSON.stringify(instead), id === "value" ? /"action":"change"/ : /"whyNot":"\w/);
    assert.deepEqual(
      snapshot.entries.map((entry) => !explainUnsaved(entry, 1 << 20)),
      [true, true, true, false, false],
    );
  });

  const [WANTED, OTHER] = ['{"id": 7, "name": "a*\\"b"}', '{"id": 77, "name": "ax\\"b"}'];
  for (const [columns, ...commands] of [
    ["name value field:id", ["HSET", "a", WANTED, "ab", OTHER]],
    ["position value field:name", ["RPUSH", WANTED, OTHER]],
    ["name", ["SADD", "a b", "a b c"]],
    ["score name", ["ZADD", "524.8", "a", "-inf", "ab"]],
    ["id time field:id", ["XADD", "1700000000000-0", "id", "77"], ["XADD", "1700000000250-0", "id", "7"]],
  ] as const) {
    it(`filters by the value of each cell after ${commands[0][0]}`, async () => {
      for (const [name, ...values] of commands) await client.call(name, "k", ...values);
      const all = (await open()).shown();
      assert.equal(all.entries.length, 2);
      for (const { rowId, id } of all.entries)
        for (const column of columns.split(" ")) {
          const cell = { row: { id: rowId, cells: {} }, column, value: await readEntryCell(all, rowId, column) };
          const { filter = "" } = filterByCell(cell, { filtering: "find", columns: [] }, { filter: "" });
          const query = buildQuery({ filter, facets: {}, intervalMs: 0, paused: false, utc: true }, "UTC");
          assert.deepEqual(
            (await open(query)).shown().entries.map((one) => one.id),
            [id],
            filter,
          );
        }
    });
  }

  it("offers to delete the matches only if it has all of them", async () => {
    await client.rpush("k", ...numbers(5_000).map((n) => `job${n}`));
    const label = async (find: string) => (await readFrame({ find })).selection?.[0]?.matching?.label;
    assert.deepEqual(
      [await label(""), await label("job"), await label("job499")],
      [undefined, "Delete {0} Loaded…", "Delete {0} Matching…"],
    );
  });

  it("offers coordinates for places, but not for points or times", async () => {
    const isOffered = async () => (await readFrame()).views?.some(({ id }) => id === "coordinates");
    await client.zadd("k", 4_200, "points", 1_767_225_600_000, "time");
    assert.equal(await isOffered(), false);
    await client.multi().del("k").geoadd("k", -176.56, -43.95, "Chatham Islands").exec();
    assert.equal(await isOffered(), true);
  });

  it("undoes edits from the newest, and goes on after one whose value has changed", async () => {
    await client.hset("k", { a: "1", b: "1" });
    const { edit, tick } = await open();
    const history = new EditHistory();
    for (const [at, before, typed] of [
      [0, "1", "2"],
      [0, "2", "3"],
      [1, "1", "2"],
    ] as const) {
      history.add((await edit(at, "value", before)(typed)) ?? assert.fail());
      await tick();
    }
    await client.hset("k", "b", "theirs");
    const undo = () => history.undo(async (planUndo) => (await planUndo(NEVER)).apply(() => {}, NEVER));
    await assert.rejects(undo(), { code: "changed" });
    await history.undo(async () => undefined);
    for (const a of ["2", "1", "1"]) {
      await undo();
      assert.deepEqual(await client.hgetall("k"), { a, b: "theirs" });
    }
  });

  it("overwrites a busy field after saying so, and keeps the rest of its JSON current", async () => {
    let plays = 0;
    const play = () => client.hset("k", "show", `{"plays":${++plays},"title":"a"}`);
    await play();
    const { edit, seen } = await open();
    await edit(0, "field:title", "a")("b", play);
    assert.deepEqual(
      seen.plans.map((plan) => plan.includes("Another client has changed")),
      [false, true],
    );
    assert.equal(await client.hget("k", "show"), '{"plays":3,"title":"b"}');
  });

  it("overwrites only the edited fields of a document", async () => {
    await client.hset("k", { plays: 1, skips: 2 });
    const { text, bytes } = await editor.load(keyAt(0, "k"));
    await client.hset("k", { plays: 3, skips: 4 });
    const plan = await editor.save({ ...keyAt(0, "k"), part: ANY_VERSION }, text.replace('"1"', '"100"'), bytes);
    assert.match(planned(plan), /Overwrites 1 of 2 fields[\s\S]*plays: 3 → 100/);
    await client.hset("k", { plays: 5, skips: 6, likes: 7 });
    await plan.apply(() => {}, NEVER);
    assert.deepEqual(await client.hgetall("k"), { plays: "100", skips: "6", likes: "7" });
  });

  it("calls an edited element of a document changed, and only a removed one deleted", async () => {
    const list = (...positions: number[]) => positions.map((position) => `{"position":${position}}`);
    await client.rpush("k", ...list(1, 2, 3, 31));
    const { bytes } = await editor.load(keyAt(0, "k"));
    const save = async (...positions: number[]) =>
      planned(await editor.save(keyAt(0, "k"), JSON.stringify(list(...positions)), bytes));
    assert.match(
      await save(1, 2, 3, 45),
      /^Change element 3 of k\?\nOverwrites 1 of 4 elements\.\n.*position: 31 → 45$/,
    );
    assert.match(await save(2, 3, 45), /Deletes 1 of 4[\s\S]*Overwrites 1 of 4[\s\S]*Element 3 › position: 31 → 45/);
  });
});
