import assert from "node:assert/strict";
import { BSON, type Document } from "mongodb";
import { compileFilter } from "../../../src/features/search/filter";
import { encodeDocument } from "../../../src/systems/mongodb/bson/write";
import { buildFilter } from "../../../src/systems/mongodb/query/build-filter";

/** The range of numbers in the filter for a condition on `total`, as the driver reads it. */
function readRange(expression: string): readonly [from: number, to: number] {
  const { constraint = assert.fail() } = compileFilter({ expression });
  const filter = buildFilter(constraint, { indexes: [], keptLists: new Set(), isNamedById: true });
  const tests: Document[] = BSON.deserialize(encodeDocument(filter ?? {})).$or.map(({ total }: Document) => total);
  const range = tests.find(({ $gte, $lte }) => typeof ($gte ?? $lte) === "number") ?? assert.fail(expression);
  return [range.$gte ?? Number.NEGATIVE_INFINITY, range.$lte ?? Number.POSITIVE_INFINITY];
}

describe("MongoDB's filter for a number", () => {
  // A decimal or a 64-bit integer with these digits lies beside the nearest double, on either side.
  it("admits its bound in every numeric type, and little more", () => {
    for (const digits of ["0.1", "0.3", "-0.1", "0.0", "1e-400", "1e300", "9007199254740993"])
      for (const sign of ["<=", ">=", "="]) {
        const expression = `total ${sign} ${digits}`;
        const [from, to] = readRange(expression);
        const bound = Number(digits);
        const margin = Math.abs(bound) * 1e-12 + 1e-300;
        assert.ok(from < bound && bound < to, expression);
        assert.deepEqual([from > bound - margin, to < bound + margin], [sign !== "<=", sign !== ">="], expression);
      }
  });
});
