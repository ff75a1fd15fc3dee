import assert from "node:assert/strict";
import { DigestMap } from "../../../src/systems/kit/transfer/digest-map";
import { createRandom } from "../../observer/tables/random-parquet";

describe("a map of digests", () => {
  it("answers as a Map does while it grows", () => {
    const random = createRandom(1);
    const [digests, plain] = [new DigestMap(), new Map<string, number>()];
    for (let value = 0; value < 20_000; value++) {
      const [written, read] = [`${random(15_000)}`, `${random(15_000)}`];
      assert.equal(digests.set(written, value), plain.get(written));
      plain.set(written, value);
      assert.equal(digests.get(read), plain.get(read));
    }
    assert.equal(digests.size, plain.size);
  });
});
