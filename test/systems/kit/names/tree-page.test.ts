import assert from "node:assert/strict";
import * as fc from "fast-check";
import { child, formatAddress, root } from "../../../../src/core/address";
import type { Gap } from "../../../../src/core/contract/coverage";
import type { Page, PageRequest } from "../../../../src/core/contract/system";
import { text } from "../../../../src/core/text";
import { namespaceAt } from "../../../../src/systems/kit/names/name-address";
import { NameIndex } from "../../../../src/systems/kit/names/name-index";
import { labelBelow, NameTree } from "../../../../src/systems/kit/names/name-tree";
import { NameView } from "../../../../src/systems/kit/names/name-view";
import { NEVER } from "../../../support/session";

const TOP = root("p", "c");

async function list(keys: readonly string[], prefix: string, request: Partial<PageRequest> = {}, gaps?: Gap[]) {
  const index = new NameIndex();
  for (const key of keys) index.add(Buffer.from(key));
  await index.settle(NEVER);
  const tree = new NameTree({
    system: "redis",
    top: TOP,
    delimiter: () => Buffer.from(":"),
    names: async () => ({ view: new NameView({ arena: index.arena, order: index.order }), gaps }),
    rows: async (names, above) =>
      names.map((name) => ({
        address: child(TOP, name),
        kind: "redis.key",
        ...labelBelow(name, above),
        icon: "",
        expandable: false,
        readable: true,
      })),
  });
  return tree.children(prefix ? namespaceAt(TOP, prefix) : TOP, { limit: 500, shownIn: "sidebar", ...request }, NEVER);
}

const listLabels = ({ nodes }: Page) => nodes.map(({ label }) => label);
const withTwoKeys = (...prefixes: string[]) => prefixes.flatMap((prefix) => [`${prefix}a`, `${prefix}b`]);

describe("the pages of keys in a tree", () => {
  it("sort numbers as numbers, for programs too", async () => {
    const keys = [...withTwoKeys("u10:", "u2:", "u:"), "10", "9"];
    assert.deepEqual(listLabels(await list(keys, "")), ["u:", "u2:", "u10:", "9", "10"]);
    assert.deepEqual(listLabels(await list(keys, "", { shownIn: "list" })), ["u:", "u2:", "u10:", "9", "10"]);
  });

  it("begin with what the filter names exactly", async () => {
    const keys = [...withTwoKeys("u:joann:", "u:ann:", "u:a-ann:"), "u:ann", "u:anna"];
    assert.deepEqual(listLabels(await list(keys, "u:", { filter: "ANN" })), [
      "ann",
      "ann:",
      "a-ann:",
      "joann:",
      "anna",
    ]);
  });

  const RIDERS = ["r:10:profile", "r:9:a:x", "r:9:a:y", "r:11:a", "r:11:b:x", "r:12:", "r:8"];

  it("join a folder to its only child, in the folder's place", async () => {
    const page = await list(RIDERS, "r:");
    assert.deepEqual(listLabels(page), ["9:a:", "10:profile", "11:", "12:", "8"]);
    assert.deepEqual(
      page.nodes.map(({ address, joinedFolder }) => [address.path.join("/"), joinedFolder?.path.join("/")]),
      [
        ["r:9:a:/", "r:9:/"],
        ["r:10:profile", "r:10:/"],
        ["r:11:/", undefined],
        ["r:12:", "r:12:/"],
        ["r:8", undefined],
      ],
    );
  });

  it("join nothing for programs, during a scan, or in use", async () => {
    const plain = ["9:", "10:", "11:", "12:", "8"];
    assert.deepEqual(listLabels(await list(RIDERS, "r:", { shownIn: "list" })), ["9:", "10:", "11:", "12:", "8"]);
    assert.deepEqual(listLabels(await list(RIDERS, "r:", {}, [{ state: "scanning", why: text("gone") }])), plain);
    const keptFolders = ["r:9:", "r:10:"].map((prefix) => formatAddress(namespaceAt(TOP, prefix)));
    assert.deepEqual(listLabels(await list(RIDERS, "r:", { keptFolders })), plain);
  });

  it("expand the folders of a few matches, and the best one of many", async () => {
    const listExpanded = async (keys: readonly string[], request: Partial<PageRequest>) =>
      (await list(keys, "r:", request)).toExpand?.map(({ path }) => path[0]);
    const many = withTwoKeys(...Array.from({ length: 26 }, (_, n) => `r:${n ? `-${n}-` : ""}42:`));
    assert.deepEqual(await listExpanded(many.slice(0, 4), { filter: "42" }), ["r:42:", "r:-1-42:"]);
    assert.deepEqual(await listExpanded([...many, "r:42"], { filter: "42" }), ["r:42:"]);
    assert.equal(await listExpanded(many, {}), undefined);
  });

  it("have each untouched key in exactly one row beside a writer", async () => {
    const someKey = fc.string({ unit: fc.constantFrom("0", "1", "2", "a", ":", ":"), maxLength: 5 });
    const someKeys = fc.uniqueArray(someKey, { maxLength: 25, size: "max" });
    const writes = fc.array(someKeys, { minLength: 1, maxLength: 3 });
    const filters = fc.constantFrom(undefined, "1", "1:a");
    await fc.assert(
      fc.property(someKeys, writes, fc.integer({ min: 2, max: 6 }), filters, async (own, others, limit, filter) => {
        const pages: Page[] = [];
        do {
          const keys = [...own, ...(others[pages.length % others.length] ?? [])];
          pages.push(await list(keys, "", { cursor: pages.at(-1)?.next, limit, filter }));
        } while (pages.at(-1)?.next !== undefined);
        const nodes = pages.flatMap((page) => page.nodes);
        for (const key of own.filter((one) => one.includes(filter ?? ""))) {
          const rows = nodes.filter(({ expandable, label }) =>
            expandable ? key.startsWith(label) : label === (key || '""'),
          );
          assert.equal(rows.length, 1, key);
        }
      }),
      { numRuns: 60 },
    );
  });
});
