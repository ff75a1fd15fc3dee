import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type Piece, rankName, sliceNames, slicePage, sliceServerList } from "../../../src/systems/kit/paging";
import { compareNaturally } from "../../../src/systems/kit/tree-order";

const compare = (one: string, other: string) => compareNaturally(Buffer.from(one), Buffer.from(other));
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

  it("puts the name that equals the filter first, and leaves the order of programs", () => {
    const names = ["a-b10", "a-b2", "b"];
    assert.deepEqual(sliceNames(names, { limit: 9, filter: "B", isTree: true }, String).items, ["b", "a-b2", "a-b10"]);
    assert.deepEqual(sliceNames(names, { limit: 9, filter: "B" }, String).items, names);
  });

  it("keeps a rank apart from a number", () => {
    const request = { limit: 9, isTree: true };
    const keys = [rankName(0, "2024", request), rankName(1, "admin", request)];
    assert.deepEqual(sliceNames(keys, request, String).items, keys);
  });

  const readServer = (names: readonly string[], cursor: string | undefined, limit: number, maxItems: number) =>
    sliceServerList({ cursor, limit, isTree: true }, maxItems, String, async (request) =>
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
            : sliceNames(listNames(page), { cursor, limit, isTree: true }, String);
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
