import assert from "node:assert/strict";
import { join } from "node:path";
import { Redis } from "ioredis";
import { fetchFromConda } from "../../dev/servers/conda";
import { LIBS } from "../../dev/servers/folders";
import { redisCli } from "../../dev/servers/redis";
import type { RedisServer } from "../../dev/servers/shared";
import { COUNTING_LINK, Link } from "../support/link";
import { ownServer } from "../systems/redis/own-server";
import { bundle } from "./bundle";
import { tenths, thousandths } from "./figures";
import { type BenchOptions, runParts } from "./options";
import { measureProcess } from "./processes";
import type { Indexing } from "./redis/index-keys";
import { alternate, planRounds, type Side } from "./rounds";

const REDIS = { name: "redis-server", version: "8.8" };

/**
 * The index of a database with many keys `app:{u}:n:field`, against a bare socket and `redis-cli --scan`. Each client
 * is a new process. The two in Node measure their own time, without their start; `processMs` includes it.
 * `analysis` compares the key analysis with `redis-cli --memkeys`, both from their start.
 */
export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const keys = smoke ? 5_000 : 1_000_000;
  const server = await ownServer(["--appendonly", "no"], "bench-redis");
  try {
    await fill(server, keys);
    const ours = await prepareIndex(server, keys);
    const bareSocket = await prepareBareScan(server, keys);
    return await runParts(options, {
      async index() {
        const redisCli = await prepareCli(server, keys, smoke);
        const medians = await alternate({ ours, bareSocket, redisCli }, planRounds(smoke, 9));
        return { ...medians, wholeProcessRatio: thousandths(Number(medians.ours.processMs) / medians.redisCli.ms) };
      },
      // A distant server gets larger calls, which are timed.
      async distantIndex() {
        const link = new Link(COUNTING_LINK);
        const distant = await prepareIndex({ ...server, port: await link.relay(server.port) }, keys);
        return alternate({ ours: distant, near: ours }, planRounds(smoke, 3, 0)).finally(() => link.close());
      },
      async analysis() {
        const args = [await bundle("test/bench/redis/analyze-keys.ts", server.dir), server.url];
        const analysis: Side = async () => {
          const { sample, output } = await measureProcess({ command: process.execPath, args });
          const { keys: measured, peakMb } = JSON.parse(output);
          assert.equal(measured, keys);
          return { ...sample, peakMb };
        };
        const memkeys = { command: "redis-cli", args: ["-p", `${server.port}`, "--memkeys"] };
        const redisCli: Side = async () => (await measureProcess(memkeys)).sample;
        return alternate({ ours: analysis, redisCli }, planRounds(smoke, 3, 0));
      },
      // Apart from the others, because the third client slows them down.
      async ping() {
        const pings = new Pings(server);
        const measure = (side: Side) => async () => ({ ms: await pings.during(side) });
        const sides = { ours: measure(ours), bareSocket: measure(bareSocket) };
        return alternate(sides, planRounds(smoke, 5, 0)).finally(() => pings.close());
      },
    });
  } finally {
    await server.stop();
  }
}

async function fill(server: RedisServer, keys: number): Promise<void> {
  const fields = ["name", "email", "cart", "seen"];
  const commands: string[] = [];
  for (let i = 0; i < keys; i++) {
    const key = `app:${i >> 3}:${(i >> 2) & 1}:${fields[i & 3]}`;
    commands.push(`*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$1\r\n1\r\n`);
  }
  await redisCli(server, ["--pipe"], commands.join(""));
}

async function prepareIndex({ dir, port }: RedisServer, keys: number): Promise<Side> {
  const args = [await bundle("test/bench/redis/index-keys.ts", dir), `redis://127.0.0.1:${port}`];
  return async () => {
    const { sample, output } = await measureProcess({ command: process.execPath, args });
    const indexing: Indexing = JSON.parse(output);
    assert.equal(indexing.keys, keys);
    return { ...indexing, processMs: sample.ms, processCpuMs: sample.cpuMs };
  };
}

async function prepareBareScan({ dir, port }: RedisServer, keys: number): Promise<Side> {
  const args = [await bundle("test/bench/redis/bare-scan.ts", dir), `${port}`, `${keys}`];
  return async () => {
    const { sample, output } = await measureProcess({ command: process.execPath, args });
    return { ms: JSON.parse(output).ms, processMs: sample.ms, processCpuMs: sample.cpuMs };
  };
}

/** `--count` needs redis-cli 7.2; without it, each SCAN returns about ten keys. A smoke run downloads nothing. */
async function prepareCli({ port }: RedisServer, keys: number, smoke: boolean): Promise<Side> {
  const command = smoke ? "redis-cli" : join(await fetchFromConda(LIBS, REDIS), "bin", "redis-cli");
  const args = ["-p", `${port}`, "--scan", ...(smoke ? [] : ["--count", "1000"])];
  return async () => {
    const { sample, output } = await measureProcess({ command, args, suffix: "| wc -l" });
    assert.equal(Number(output), keys);
    return sample;
  };
}

/** Another client, which wants an answer about every two milliseconds. */
class Pings {
  private readonly client: Redis;

  constructor(server: RedisServer) {
    this.client = new Redis({ host: "127.0.0.1", port: server.port });
  }

  /** The 99th percentile of the response times in milliseconds. */
  async during(act: () => Promise<unknown>): Promise<number> {
    const times: number[] = [];
    let acting = true;
    const done = act().finally(() => {
      acting = false;
    });
    while (acting) {
      const begin = performance.now();
      await this.client.ping();
      times.push(performance.now() - begin);
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    await done;
    times.sort((a, b) => a - b);
    return tenths(times[Math.floor(times.length * 0.99)] ?? Number.NaN);
  }

  close(): void {
    this.client.disconnect();
  }
}
