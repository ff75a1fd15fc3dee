import assert from "node:assert/strict";
import { mock } from "node:test";
import { Worker } from "node:worker_threads";
import { Arena, shared, writeName } from "../../../../src/systems/kit/names/arena";
import { sort } from "../../../../src/systems/kit/names/sort-thread";

describe("sorting names", () => {
  /** numbers as names, in a block, the largest first */
  function block(count: number) {
    const bytes = shared(Uint8Array, count * 8);
    const starts = shared(Uint32Array, count);
    let at = 0;
    for (let n = 0; n < count; n++) {
      starts[n] = at;
      at = writeName(bytes, at, Buffer.from(`${1_000_000 - n}`));
    }
    return { block: bytes.subarray(0, at), starts };
  }

  for (const count of [100, 50_000]) {
    it(`gives ${count} of them in order, ${count > 20_000 ? "by another thread, which leaves this one free" : "here"}`, async () => {
      let fromThread: unknown;
      const { postMessage } = Worker.prototype;
      mock.method(Worker.prototype, "postMessage", function (this: Worker, task: unknown) {
        this.prependOnceListener("message", (response) => {
          fromThread = response;
        });
        postMessage.call(this, task);
      });
      const result = await sort({ do: "sort", ...block(count), number: 0 }).finally(() => mock.restoreAll());
      const { run, block: sorted } = result;
      assert.equal(run.length, count);
      const arena = new Arena([sorted ?? new Uint8Array()]);
      const names = [0, 1, count - 1].map((at) => Buffer.from(arena.name(run[at] ?? 0)).toString());
      assert.deepEqual(names, ["1000000", `${1_000_001 - count}`, "999999"]);
      assert.equal(result === fromThread, count > 20_000);
    });
  }
});
