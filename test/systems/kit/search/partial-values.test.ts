import assert from "node:assert/strict";
import type { DocumentPart } from "../../../../src/core/contract/document";
import type { SearchFilter, SearchQuery } from "../../../../src/core/contract/search";
import { verbatim } from "../../../../src/core/text";
import { createDecoder } from "../../../../src/decoders/decode";
import { narrowToGroup } from "../../../../src/features/count/counter";
import { GroupKey, identifyGroup } from "../../../../src/features/count/group-key";
import { compileFilter } from "../../../../src/features/search/filter";
import { partOfBytes } from "../../../../src/systems/kit/document-part";
import { MAX_VALUE_BYTES } from "../../../../src/systems/kit/search/read-value";
import type { SearchedSession } from "../../../../src/systems/kit/search/reading";
import { WalkSearch } from "../../../../src/systems/kit/search/walk-search";
import { say } from "../../../support/session";
import { MemoryTree, searchTree, TOP } from "./memory-tree";

/** "found", "absent", or what the search says about its only value. */
async function judge(read: SearchedSession["read"], filter: SearchFilter): Promise<string> {
  const { nodes, ...page } = await new MemoryTree({ item: "" }).children(TOP, { limit: 1 }, AbortSignal.any([]));
  const session: SearchedSession = {
    decoder: createDecoder({}),
    children: async () => ({ ...page, nodes: nodes.map((node) => ({ ...node, tabular: false })) }),
    find: async () => undefined,
    read,
  };
  const { hits, why } = await searchTree(new WalkSearch(session), { filter });
  return hits.length ? "found" : say(why) || "absent";
}

const toFilter = (query: string | SearchQuery) =>
  compileFilter(typeof query === "string" ? { expression: query } : query);

describe("a value that is read in parts", () => {
  /** Its last part is `end`. */
  const readLarge = (end: string): SearchedSession["read"] => {
    const bytes = Buffer.concat([Buffer.from("keep ".padEnd(MAX_VALUE_BYTES, "x")), Buffer.from(end)]);
    return async ({ part }, range) => ({ ...partOfBytes(bytes, part, range), source: { name: "", role: "value" } });
  };
  const SKIPPED = /^1 item was skipped\. Values larger than 16 MB [^.]*\.$/;

  it("is skipped and reported once if a condition needs all of it", async () => {
    const read = readLarge("end");
    for (const query of [
      "not value contains keep",
      "value contains end and not value contains keep",
      "value contains end and value contains keep",
      "value = end",
      "value != other",
      "value < f",
      { where: [{ field: "value", equals: "end" }] },
    ])
      assert.match(await judge(read, toFilter(query)), SKIPPED, JSON.stringify(query));
    assert.match(await judge(readLarge('{"a":1}'), toFilter("a = 1")), SKIPPED);
  });

  it("is not in the group of a value that equals one of its parts", async () => {
    const filter = narrowToGroup(compileFilter({}), ["value"], identifyGroup(["end"], new GroupKey()) ?? assert.fail());
    assert.match(await judge(readLarge("end"), filter), SKIPPED);
  });

  it("is found by a text in any part, and by its name", async () => {
    const read = readLarge("end");
    for (const query of [
      { text: "end" },
      { where: [{ field: "value", contains: "end" }] },
      "value contains end",
      "value contains keep or value = other",
      "key = item",
    ])
      assert.equal(await judge(read, toFilter(query)), "found", JSON.stringify(query));
  });
});

describe("a generated document that lacks something", () => {
  const toPart = (json: string): DocumentPart => ({ bytes: Buffer.from(json), language: "json", hasEntries: true });
  const CLIPPED = '{ "clipped": "begin", "bytes": 200000 }';
  async function assertVerdicts(read: SearchedSession["read"], expected: Readonly<Record<string, RegExp>>) {
    for (const [condition, verdict] of Object.entries(expected))
      assert.match(await judge(read, toFilter(condition)), verdict, condition);
  }

  it("decides conditions on its whole fields, but not on a truncated one", async () => {
    const skipped = /^1 item was skipped\. Long members[^.]*\.$/;
    await assertVerdicts(async () => toPart(`{ "state": "old", "body": ${CLIPPED} }`), {
      "state != new": /found/,
      "body contains begin": /found/,
      "value = old": /found/,
      "not value contains keep": skipped,
      "not body contains keep": skipped,
      "body != begin": skipped,
      "body.state is null": skipped,
    });
    await assertVerdicts(async () => toPart(`[{ "state": "old" }, ${CLIPPED}]`), {
      "state = old": /found/,
      "state != new": skipped,
    });
  });

  it("does not meet a negation if its content cannot be read", () =>
    assertVerdicts(async () => ({ ...toPart('{ "type": "module" }'), omitted: verbatim("Unreadable.") }), {
      "not value contains keep": /^1 item was skipped\. Unreadable\.$/,
    }));

  it("does not take the first item of a later piece for the first of the list", async () => {
    const first = { ...toPart(`["${"x".repeat(MAX_VALUE_BYTES - 10)}"]`), next: "1" };
    await assertVerdicts(async ({ part }) => (part ? toPart('["second", "third"]') : first), {
      "value = second": /found/,
      "value[0] = second": /skipped/,
    });
  });
});
