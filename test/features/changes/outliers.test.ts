import assert from "node:assert/strict";
import { english, render } from "../../../src/core/text";
import { findOutliers, type Sample } from "../../../src/features/changes/outliers";

/** @param values of the field `f`; undefined: an item without it */
const find = (...values: (string | undefined)[]) =>
  findOutliers(values.map((value, at) => ({ name: `k${at}`, fields: value === undefined ? [] : [["f", value]] }))).map(
    ({ value, name, count }) => `${value} ${name} ×${count}`,
  );

const NUMBERS = Array.from({ length: 100 }, (_, n) => `${n}`);

describe("the outliers of a group", () => {
  it("are the few items that lack a field, or hold another type", () => {
    assert.deepEqual(find(...NUMBERS, "null", undefined, '"5"', "null", '""'), [
      "undefined k101 ×1",
      "null k100 ×2",
      '"5" k102 ×1',
      '"" k104 ×1',
    ]);
  });

  it("are the few numbers of another order of magnitude, also in text", () => {
    assert.deepEqual(find('"45"', '"0.62"', '"56"', '"54"', '"47"', '"51000"'), ['"0.62" k1 ×1', '"51000" k5 ×1']);
  });

  it("are the few negative numbers, and Python's None among texts", () => {
    assert.deepEqual(find(...NUMBERS, "-25"), ["-25 k100 ×1"]);
    assert.deepEqual(find("1", "-2", "3", "-4", "5"), []);
    assert.deepEqual(find("a", "b", "c", "d", "None"), ["None k4 ×1"]);
  });

  it("name a plain value among objects once", () => {
    const objects = NUMBERS.map((name) => ({ name, fields: ["a", "b"].map((path) => [path, "1"] as const) }));
    assert.deepEqual(
      findOutliers([...objects, { name: "seq", fields: [["", "9"]] }]).map(({ path, names }) => [path, names]),
      [["", ["seq"]]],
    );
  });

  it("say how an item of another kind differs", () => {
    const object: Omit<Sample, "name"> = { fields: [["a", "1"]] };
    const plain = (value: string): Omit<Sample, "name"> => ({ fields: [["", value]] });
    const tombstone = { ...plain("null"), isTombstone: true };
    const explain = (usual: typeof object, ...odd: (typeof object)[]) =>
      findOutliers([...Array(8).fill(usual), ...odd].map((one, at) => ({ ...one, name: `${at}` }))).map(({ reason }) =>
        render(reason, english()),
      );
    assert.deepEqual(explain(object, tombstone, plain("null")), [
      "a tombstone, but an object in 8 others",
      "null, but an object in 8 others",
    ]);
    assert.deepEqual(explain(tombstone, object), []);
    assert.deepEqual(explain(plain("[1]"), object), ["an object, but a list in 8 others"]);
    assert.deepEqual(explain({ ...plain("[1]"), type: "zset" }, { ...object, type: "hash" }), [
      "type: hash, but zset in 8 others",
    ]);
  });

  it("have a reason, and the names of all their items", () => {
    const samples = [...NUMBERS, '"24"', '"25"'].map((value, at) => ({
      name: `k${at}`,
      fields: [["f", value] as const],
    }));
    assert.deepEqual(
      findOutliers(samples).map(({ reason, names }) => [render(reason, english()), names]),
      [["text, but a number in 100 others", ["k100", "k101"]]],
    );
  });

  it("are none among spread numbers, optional fields or a handful of items", () => {
    assert.deepEqual(find(...NUMBERS), []);
    assert.deepEqual(find("1", "2", "null", "null", undefined, undefined, "900", "800"), []);
    assert.deepEqual(find("1", "2", "3", "null"), []);
  });
});
