import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import type { PlaceSettings, SettingsList } from "../../../src/core/contract/settings";
import { verbatim } from "../../../src/core/text";
import { Decimal, type Decoded } from "../../../src/core/values/decoded";
import { compareTopics } from "../../../src/features/compare/compare-settings";
import { compareValues } from "../../../src/features/compare/compare-values";
import { LargestDifferences } from "../../../src/features/compare/difference";

const object = (fields: Record<string, Decoded>): Decoded => new Map(Object.entries(fields));
const listPaths = (a: Decoded, b: Decoded) =>
  compareValues({ a: { stored: a }, b: { stored: b } }).fields.map(({ path }) => path);

describe("two decoded values", () => {
  it("are equal whatever the order of their fields and the spelling of their numbers", () => {
    const one = object({ items: [object({ sku: "A", n: new Decimal("2.50") })], id: 7 });
    assert.deepEqual(listPaths(one, object({ id: new Decimal("7.0"), items: [object({ n: 2.5, sku: "A" })] })), []);
  });

  it("differ in a number's last digit, in a number that has become text, and in the order of a list", () => {
    assert.deepEqual(listPaths(object({ n: new Decimal("0.10000000000000000001") }), object({ n: 0.1 })), ["n"]);
    assert.deepEqual(listPaths(object({ n: 2n ** 63n }), object({ n: 2n ** 63n + 1n })), ["n"]);
    assert.deepEqual(listPaths(object({ n: 7 }), object({ n: "7" })), ["n"]);
    assert.deepEqual(listPaths(object({ n: [1, 2] }), object({ n: [2, 1] })), ["n"]);
  });

  it("do not show an agent the fields inside a masked object", () => {
    const toSide = (login: Decoded) => ({ stored: object({ login }), masked: object({ login: "[masked]" }) });
    const { fields } = compareValues({ a: toSide(object({ pin: 1 })), b: toSide(object({ tan: 2 })) });
    assert.deepEqual(fields, [{ path: "login", before: "[masked]", after: "[masked]", isMasked: true }]);
  });
});

describe("two lists of topics", () => {
  const topic = (name: string, defaults: Record<string, string> = {}): PlaceSettings => ({
    name,
    address: root("p", "kafka"),
    settings: new Map(Object.entries(defaults).map(([setting, value]) => [setting, { value, isDefault: true }])),
    isWhole: true,
  });
  const toList = (places: readonly PlaceSettings[], mayLackPlaces = false): SettingsList => ({
    places,
    mayLackPlaces,
    gaps: [],
  });
  const list = (a: SettingsList, b: SettingsList) => compareTopics({ a, b }, 10).differences.map(({ path }) => path);

  it("differ in missing topics first, and then in effective settings", () => {
    const a = toList([topic("a", { "retention.ms": "1" }), topic("z")]);
    assert.deepEqual(list(a, toList([topic("a", { "retention.ms": "2" })])), ["z", "a/retention.ms"]);
  });

  it("do not differ in what a side may not see, or in a default that its version lacks", () => {
    assert.deepEqual(list(toList([topic("a"), topic("z")]), toList([topic("a")], true)), []);
    assert.deepEqual(list(toList([topic("a", { "remote.storage.enable": "false" })]), toList([topic("a")])), []);
  });
});

describe("the list of differences", () => {
  it("keeps the largest of many, and counts all", () => {
    const found = new LargestDifferences(2);
    for (let n = 0; n < 5_000; n++)
      found.add({ kind: "item", path: `${n}`, aspect: "value", label: verbatim(""), size: n % 2_000 === 7 ? n : 0 });
    assert.deepEqual([found.total, found.list().map(({ path }) => path)], [5_000, ["4007", "2007"]]);
  });
});
