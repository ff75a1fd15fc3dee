// A refresh of Consumer Lag for many stream groups, against a pipeline of the same commands in ioredis.
import assert from "node:assert/strict";
import { LagMonitor } from "../../src/features/lag/monitor";
import { NEVER } from "../support/session";
import { withSession } from "../systems/redis/opened";
import { ownServer, writer } from "../systems/redis/own-server";
import { median, tenths, thousandths, timed } from "./figures";

const MAX_RATIO = 2;
const WARM_UP = 10;

/** Collects first, so that no side pays for the garbage of another. */
function timedAlone<T>(call: () => Promise<T>) {
  globalThis.gc?.({ type: "minor" });
  return timed(call);
}

export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const [groups, rounds] = smoke ? [20, 3] : [1_000, 41];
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
      for (const key of keys) reads.xinfo("STREAM", key).xinfo("GROUPS", key);
      assert.ok((await reads.exec())?.every(([error]) => !error));
    }

    return await withSession({ url: server.url }, {}, async ({ lag }) => {
      const monitor = new LagMonitor({ run: (signal, call) => call(lag ?? assert.fail(), signal) });
      const [ours, reads, theirs]: [number[], number[], number[]] = [[], [], []];
      for (let round = 0; round < WARM_UP + rounds; round++) {
        const { ms, result } = await timedAlone(() => monitor.once(NEVER));
        assert.equal(result.groups.filter((group) => group.lag.total === 20n).length, groups);
        ours.push(ms);
        theirs.push((await timedAlone(bare)).ms);
        reads.push((await timedAlone(async () => lag?.sample({ describe: new Set() }, NEVER))).ms);
      }
      monitor.dispose();
      const [refreshMs, pipelineMs] = [median(ours.slice(WARM_UP)), median(theirs.slice(WARM_UP))];
      const ratio = thousandths(refreshMs / pipelineMs);
      return {
        groups,
        refreshMs: tenths(refreshMs),
        withoutVerdictsMs: tenths(median(reads.slice(WARM_UP))),
        pipelineMs: tenths(pipelineMs),
        ratio,
        maxRatio: MAX_RATIO,
      };
    });
  } finally {
    client.disconnect();
    await server.stop();
  }
}
