import assert from "node:assert/strict";
import { Failure } from "../../../../src/core/failure";
import { verbatim } from "../../../../src/core/text";
import { compileFilter } from "../../../../src/features/search/filter";
import { batchOf } from "../client/records/written";
import { MemoryCluster, searchOf } from "./memory-cluster";
import { searchAll } from "./search-all";

/** Reads the newest records of partitions whose batches each need a Fetch of their own. */
async function readLargeBatches(hasThrottled: boolean, mutesFirstRound = false) {
  const bytes = batchOf([{ offset: 0n, key: null, value: Buffer.alloc(300_000, "x") }]);
  const batches = [{ first: 0n, last: 0n, bytes, times: [] }];
  const cluster = new MemoryCluster({ t: Array.from({ length: 12 }, () => ({ batches, start: 0n, end: 1n })) });
  // A throttle time that has long run out still shows that there is a quota.
  if (hasThrottled) cluster.getThrottle().until = 1;
  const askNode = cluster.askNode.bind(cluster);
  let open = 0;
  let mostOpen = 0;
  cluster.askNode = async (...request) => {
    if (request[1] !== "Fetch") return askNode(...request);
    mostOpen = Math.max(mostOpen, ++open);
    await new Promise(setImmediate);
    const isLastOfMany = --open === 0 && mostOpen > 1;
    if (mutesFirstRound && isLastOfMany && cluster.getThrottle().until === 0) {
      cluster.getThrottle().until = 1;
      throw new Failure({ code: "timeout", what: verbatim("no response") });
    }
    return askNode(...request);
  };
  const { hits } = await searchAll(searchOf(cluster), ["topics", "t"], { filter: compileFilter({}), limit: 200 });
  return { hits: hits.length, isOneByOne: mostOpen === 1 };
}

describe("the Fetch requests of a round", () => {
  it("are sent together", async () => assert.deepEqual(await readLargeBatches(false), { hits: 12, isOneByOne: false }));

  it("are sent one by one to a broker that has throttled", async () =>
    assert.deepEqual(await readLargeBatches(true), { hits: 12, isOneByOne: true }));

  it("are repeated if they time out behind the first throttled response", async () =>
    assert.equal((await readLargeBatches(false, true)).hits, 12));
});
