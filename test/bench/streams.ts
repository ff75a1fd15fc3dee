// A refresh of Consumer Lag for many stream groups, against a pipeline of the same commands in ioredis.
import assert from "node:assert/strict";
import { LagMonitor } from "../../src/features/lag/monitor";
import { NEVER } from "../support/session";
import { withSession } from "../systems/redis/opened";
import { ownServer, writer } from "../systems/redis/own-server";
import { alternate, measureCall, planRounds, type Side } from "./rounds";

/** Collects first, so that no side pays for the garbage of another. */
const measureAlone =
  (call: () => Promise<unknown>): Side =>
  () => {
    globalThis.gc?.({ type: "minor" });
    return measureCall(call);
  };

export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const groups = smoke ? 20 : 1_000;
  const server = await ownServer([], "bench-streams");
  const client = writer(server);
  try {
    const keys = Array.from({ length: groups }, (_, n) => `jobs:${n}`);
    const writes = client.pipeline();
    for (const key of keys) {
      for (let n = 0; n < 20; n++) writes.xadd(key, "*", "order", n);
      writes
        .xgroup("CREATE", key, "workers", "0")
        .xreadgroup("GROUP", "workers", "one", "COUNT", 5, "STREAMS", key, ">");
    }
    await writes.exec();

    async function bare(): Promise<void> {
      await client.info("keyspace");
      let cursor = "0";
      do [cursor] = await client.scan(cursor, "COUNT", 1000, "TYPE", "stream");
      while (cursor !== "0");
      const reads = client.pipeline();
      for (const key of keys) reads.xinfo("STREAM", key).xinfo("GROUPS", key).xpending(key, "workers", "-", "+", 1);
      assert.ok((await reads.exec())?.every(([error]) => !error));
    }

    return await withSession({ url: server.url }, {}, async ({ lag }) => {
      const monitor = new LagMonitor({ run: (signal, call) => call(lag ?? assert.fail(), signal) });
      const refresh = async () => {
        const result = await monitor.once(NEVER);
        assert.equal(result.groups.filter((group) => group.lag.total === 20n).length, groups);
      };
      const sides = {
        ours: measureAlone(refresh),
        withoutVerdicts: measureAlone(async () => lag?.sample({ describe: new Set() }, NEVER)),
        ioredis: measureAlone(bare),
      };
      const medians = await alternate(sides, planRounds(smoke, 41, 10));
      monitor.dispose();
      return { groups, ...medians };
    });
  } finally {
    client.disconnect();
    await server.stop();
  }
}
