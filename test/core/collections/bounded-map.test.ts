import assert from "node:assert/strict";
import * as fc from "fast-check";
import { BoundedMap } from "../../../src/core/collections/bounded-map";

describe("a bounded map", () => {
  it("keeps and evicts what a list of the newest entries does", async () => {
    const step = fc.tuple(fc.nat(20), fc.nat(7), fc.nat(12));
    await fc.assert(
      fc.property(fc.array(step, { size: "large" }), (steps) => {
        let list: [number, number][] = [];
        const evicted: unknown[] = [];
        const map = new BoundedMap<number, number>(3, {
          maxWeight: 10,
          weigh: (value) => value,
          onEvict: (value, key) => evicted.push([key, value]),
        });
        for (const [action, key, value] of steps) {
          list = list.filter(([other]) => action > 0 && other !== key);
          if (action === 0) map.clear();
          else if (action < 4) map.delete(key);
          else {
            map.set(key, value);
            list.push([key, value]);
          }
          const dropped = [];
          while (list.length > 3 || (list.length > 1 && list.reduce((sum, [, one]) => sum + one, 0) > 10))
            dropped.push(list.shift());
          assert.deepEqual([[...map], evicted.splice(0)], [list, dropped]);
        }
      }),
    );
  });
});
