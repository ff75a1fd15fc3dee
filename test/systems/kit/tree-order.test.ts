import assert from "node:assert/strict";
import * as fc from "fast-check";
import { inSlices } from "../../../src/core/deadline";
import { type Piece, rankName, sliceNames, slicePage, sliceServerList } from "../../../src/systems/kit/paging";
import { comparePositions, SortedRows, toPosition } from "../../../src/systems/kit/tree-order";
import { NEVER } from "../../support/session";

const locate = (name: string) => toPosition(0, Buffer.from(name));
/** The digits around each name must not count. */
const locateInside = (name: string) => ({
  rank: 0,
  bytes: Buffer.from(`1${name}05`),
  begin: 1,
  end: 1 + Buffer.byteLength(name),
});
const compare = (one: string, other: string) => comparePositions(locateInside(one), locateInside(other));
const someText = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), maxLength: 6 });
const someName = someText("0", "0", "1", "2", "9", "a", "-", ":", "é");
const someNames = fc.uniqueArray(someName, { maxLength: 40, size: "max" });

describe("the order of a tree", () => {
  it("sorts numbers of any size as numbers", () => {
    const sorted = ["", "-1", "0", "00", "2", "007", "7", "7a", "10", "a", "a2", "a2b3", "a2b10", "a10"];
    sorted.push("b9007199254740992", "b9007199254740993", "b10000000000000000");
    assert.deepEqual(sorted.toReversed().sort(compare), sorted);
  });

  it("agrees with the collator of VS Code's Explorer on letters and digits", async () => {
    const collator = new Intl.Collator("en", { numeric: true });
    const name = someText("0", "1", "2", "9", "a", "b");
    await fc.assert(
      fc.property(name, name, (one, other) => {
        const expected = collator.compare(one, other) || Buffer.compare(Buffer.from(one), Buffer.from(other));
        assert.equal(Math.sign(compare(one, other)), Math.sign(expected));
      }),
      { numRuns: 2_000 },
    );
  });

  it("is a total order", async () => {
    await fc.assert(
      fc.property(someNames, (names) => {
        for (const [i, one] of names.sort(compare).entries())
          for (const [j, other] of names.entries()) assert.equal(Math.sign(compare(one, other)), Math.sign(i - j));
      }),
    );
  });

  it("puts the name that equals the filter first", () => {
    const names = ["a-b10", "a-b2", "b"];
    assert.deepEqual(sliceNames(names, { limit: 9, filter: "B" }, String).items, ["b", "a-b2", "a-b10"]);
    assert.deepEqual(sliceNames(names, { limit: 9 }, String).items, ["a-b2", "a-b10", "b"]);
  });

  it("keeps a rank apart from a number", () => {
    const keys = [rankName(0, "2024"), rankName(1, "admin")];
    assert.deepEqual(sliceNames(keys, { limit: 9 }, String).items, keys);
  });

  /** The numbers below `size` as rows in the order of their bytes, with a count of the rows that were looked at. */
  function openNumbers(size: number) {
    const names = Array.from({ length: size }, (_, n) => `${n}`).sort();
    const positions = names.map(locate);
    const cost = { rows: 0 };
    const sorted = new SortedRows(size, (index) => {
      cost.rows++;
      return positions[index] ?? assert.fail(`There is no row ${index}.`);
    });
    function* list(after: number | undefined, limit: number) {
      const { indexes } = yield* sorted.page(after === undefined ? undefined : locate(`${after}`), limit);
      return indexes.map((index) => Number(names[index]));
    }
    return { cost, list };
  }

  it("sorts a long list once for all of its pages", async () => {
    const { cost, list } = openNumbers(50_000);
    for (let first = 0; first < 50_000; first += 100) {
      const expected = Array.from({ length: 100 }, (_, n) => first + n);
      assert.deepEqual(await inSlices(list(first ? first - 1 : undefined, 100), NEVER), expected);
    }
    // A pass for each page would look at each row 500 times, and quicksort does so about 20 times.
    assert.ok(cost.rows < 60 * 50_000, `${cost.rows}`);
  });

  it("serves pages that are read in turns, or given up half-way", () => {
    const { list } = openNumbers(30_000);
    const canceled = list(20_000, 2);
    canceled.next();
    canceled.return([]);
    const readers = [list(undefined, 2), list(9_999, 2), list(29_998, 2)];
    const pages: number[][] = [];
    for (let turn = 0; Object.keys(pages).length < readers.length; turn = (turn + 1) % readers.length) {
      const step = pages[turn] ? undefined : readers[turn]?.next();
      if (step?.done) pages[turn] = step.value;
    }
    assert.deepEqual(pages, [[0, 1], [10_000, 10_001], [29_999]]);
  });

  const readServer = (names: readonly string[], cursor: string | undefined, limit: number, maxItems: number) =>
    sliceServerList({ cursor, limit, shownIn: "sidebar" }, maxItems, String, async (request) =>
      slicePage(names.toSorted(), { ...request, limit: Math.min(request.limit, 4) }, String),
    );

  it("has each untouched name on exactly one page beside a writer, also where the server pages", async () => {
    const writes = fc.array(someNames, { minLength: 1, maxLength: 4 });
    const maxItems = fc.option(fc.integer({ min: 20, max: 80 }));
    await fc.assert(
      fc.property(someNames, writes, fc.integer({ min: 1, max: 7 }), maxItems, async (own, others, limit, max) => {
        const listNames = (page: number) => [...new Set([...own, ...(others[page % others.length] ?? [])])];
        const seen: string[] = [];
        let piece: Piece<string> | undefined;
        for (let page = 0; !piece || piece.next !== undefined; page++) {
          const cursor: string | undefined = piece?.next;
          piece = max
            ? await readServer(listNames(page), cursor, limit, max)
            : sliceNames(listNames(page), { cursor, limit }, String);
          seen.push(...piece.items);
        }
        const isSorted = !max || listNames(0).length <= max;
        assert.deepEqual(seen, [...new Set([...seen, ...own])].sort(isSorted ? compare : undefined));
      }),
    );
  });

  it("does not read on without end if a sorted list has grown", async () => {
    const { next } = await readServer(["1", "2"], undefined, 1, 2);
    const grown = Array.from({ length: 100 }, (_, n) => `${n}`);
    await assert.rejects(readServer(grown, next, 1, 2), { code: "changed" });
  });
});
