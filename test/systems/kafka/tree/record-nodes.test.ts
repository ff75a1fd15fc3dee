import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { SchemaRegistry } from "../../../../src/core/contract/decoding";
import { isComplete } from "../../../../src/core/coverage";
import { cancelled } from "../../../../src/core/deadline";
import { text } from "../../../../src/core/text";
import { createDecoder } from "../../../../src/decoders/decode";
import { Caches, type CallContext } from "../../../../src/systems/kafka/call-context";
import type { Entry } from "../../../../src/systems/kafka/client/records/log";
import { RecordDecoder } from "../../../../src/systems/kafka/records/record-decoder";
import { decodeEntries } from "../../../../src/systems/kafka/tree/record-nodes";
import { recordPage } from "../../../../src/systems/kafka/tree/record-page";
import { batchOf } from "../client/records/written";
import { MemoryCluster } from "../search/memory-cluster";

describe("the meanings of rows", () => {
  it("follow by themselves where the registry is slow, and on request where it takes even longer", async () => {
    let answer = () => {};
    const answered = new Promise<void>((resolve) => {
      answer = resolve;
    });
    const registry: SchemaRegistry = {
      schema: async (id) => {
        await answered;
        return { type: "AVRO", id, subjects: [], text: '"string"', references: new Map() };
      },
    };
    const bytes = batchOf([{ offset: 0n, value: Buffer.from("\0\0\0\0\x07\x0aorder") }]);
    const log = { batches: [{ first: 0n, last: 0n, bytes, times: [] }], start: 0n, end: 1n };
    let timeout = 200;
    const call = {
      cluster: new MemoryCluster({ orders: [log] }),
      connection: { profile: { id: "p" }, name: "kafka" },
      context: { timeout: () => timeout },
      caches: new Caches(),
      decoder: new RecordDecoder(createDecoder({ registry })),
    } as unknown as CallContext;
    const page = async (resume: boolean) => {
      const { nodes, coverage } = await recordPage(call, { topic: "orders", partition: 0 }, { limit: 5, resume });
      const complete = isComplete(coverage);
      const [partial] = coverage.gaps;
      return [complete, partial?.state, nodes.map(({ hasSchema }) => hasSchema ?? false)];
    };
    assert.deepEqual(await page(false), [false, "scanning", [false]]);
    assert.deepEqual(await page(true), [false, "resume", [false]]);
    answer();
    timeout = 60_000;
    assert.deepEqual(await page(true), [true, undefined, [true]]);
  });

  it("leave no rejection behind where nobody waits for them any more", async () => {
    const leaving = new AbortController();
    const record = { offset: 0n, key: null, value: Buffer.of(1), headers: [] };
    const entries = [1, 2].map(() => ({ is: "record", record })) as unknown as readonly Entry[];
    const decoder = {
      mayBeEncoded() {
        // Longer than one slice of work.
        for (const end = performance.now() + 10; performance.now() < end;);
        return true;
      },
      async meanings() {
        leaving.abort(cancelled(text("The rows")));
        throw leaving.signal.reason;
      },
    };
    const call = { cluster: { signal: leaving.signal }, decoder } as unknown as CallContext;
    const unhandled: unknown[] = [];
    const others = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection").on("unhandledRejection", (reason) => unhandled.push(reason));
    try {
      await assert.rejects(decodeEntries(call, { topic: "t", partition: 0 }, entries), { code: "cancelled" });
      await nextTurn();
    } finally {
      process.removeAllListeners("unhandledRejection");
      for (const other of others) process.on("unhandledRejection", other);
    }
    assert.deepEqual(unhandled, []);
  });
});
