import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { root } from "../../../src/core/address";
import type { EntryPage, EntryRequest } from "../../../src/core/contract/entries";
import { Failure } from "../../../src/core/failure";
import { text } from "../../../src/core/text";
import { EntryList, MAX_ROWS, PAGE_ROWS } from "../../../src/features/entries/entry-list";
import { parsePosition, parseStreamStart } from "../../../src/features/entries/parse-start";

/** A collection whose responses the test can hold back or fail. */
function listOf(length: number) {
  const server = { length, requests: [] as EntryRequest[], failure: undefined as Failure | undefined };
  const read = async (request: EntryRequest): Promise<EntryPage> => {
    server.requests.push(request);
    await setImmediate();
    if (server.failure) throw server.failure;
    const from = Number(request.cursor ?? 0);
    const to = Math.min(server.length, from + PAGE_ROWS);
    const ids = Array.from({ length: to - from }, (_, at) => `${from + at}`).filter((id) =>
      id.includes(request.find ?? ""),
    );
    const entries = ids.map((id) => ({ id, target: () => root("p", "c") }));
    return { type: "list", total: server.length, entries, edits: {}, cursor: to < server.length ? `${to}` : undefined };
  };
  const lengths: number[] = [];
  const list = new EntryList(read, ({ snapshot }) => lengths.push(snapshot?.entries.length ?? 0));
  const settled = async () => {
    while (list.state.status === "searching") await setImmediate();
    return list.state.snapshot ?? assert.fail("no snapshot");
  };
  const scroll = async () => {
    list.setVisibleRows([(await settled()).entries.at(-1)?.id ?? ""]);
    return settled();
  };
  list.set({ paused: false });
  return { list, server, settled, scroll, lengths };
}

describe("EntryList", () => {
  it("reads more only when the last row is visible, and keeps a bounded number", async () => {
    const { list, server, settled, scroll } = listOf(MAX_ROWS + 50);
    await settled();
    list.setVisibleRows(["0", "1"]);
    assert.equal(server.requests.length, 1);
    while ((await scroll()).rest === "more");
    assert.deepEqual([(await scroll()).entries.length, (await settled()).rest], [MAX_ROWS, "full"]);
    list.nextRows();
    const { entries, dropped, rest } = await settled();
    assert.deepEqual([entries[0]?.id, dropped, rest], [`${MAX_ROWS}`, MAX_ROWS, "end"]);
  });

  it("withdraws its rows when another query fails", async () => {
    for (const query of [{ find: "a = (", condition: {} }, { find: "x".repeat(1_000_001) }]) {
      const { list, settled } = listOf(5);
      await settled();
      list.select(query);
      assert.deepEqual([list.state.failure?.code, list.state.snapshot], ["invalid", undefined]);
      list.select({ find: "3", condition: undefined });
      assert.equal((await settled()).entries.length, 1);
    }
  });

  it("keeps its rows on the screen during a refresh", async () => {
    const { list, scroll, settled, lengths } = listOf(1_000);
    await scroll();
    lengths.length = 0;
    list.refresh();
    await settled();
    assert.deepEqual(new Set(lengths), new Set([2 * PAGE_ROWS]));
  });

  it("drops the responses to an earlier query, and continues a paused search", async () => {
    const { list, server, settled } = listOf(1_000);
    list.select({ find: "99" });
    list.select({ find: "999" });
    list.set({ paused: true });
    assert.equal(list.state.status, "paused");
    list.set({ paused: false });
    assert.deepEqual(
      (await settled()).entries.map(({ id }) => id),
      ["999"],
    );
    assert.equal(server.requests.at(-1)?.cursor, "800");
  });

  it("keeps the rows after a failure, but not those of a deleted collection", async () => {
    const { list, server, settled } = listOf(5);
    await settled();
    for (const [code, rows] of [
      ["timeout", 5],
      ["notFound", 0],
    ] as const) {
      server.failure = new Failure({ code, what: text("failed") });
      list.refresh();
      assert.deepEqual([(await settled()).entries.length, list.state.status], [rows, "failed"]);
    }
  });

  it("reads positions, IDs and times as the rows show them", () => {
    assert.deepEqual(parsePosition(" 12,345 "), { start: { position: 12_345 } });
    assert.ok("problem" in parsePosition("-1"));
    assert.deepEqual(parseStreamStart("5-18446744073709551615", "UTC"), { start: { id: "5-18446744073709551615" } });
    assert.deepEqual(parseStreamStart("2023-11-14 22:13:20.000", "UTC"), { start: { id: "1700000000000" } });
    assert.ok("problem" in parseStreamStart("5-18446744073709551616", "UTC"));
  });
});
