import assert from "node:assert/strict";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { redisCli } from "../../../dev/servers/redis";
import type { RedisServer } from "../../../dev/servers/shared";
import { MAX_MARKED_ITEMS } from "../../../src/features/changes/copy";
import { ownServer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import { measureGrowth } from "../growth";
import { run as runMatrix } from "../matrix/matrix";
import { type BenchOptions, runParts } from "../options";
import { buildObserver, measureProcess } from "../processes";
import { alternate, planRounds, type Side } from "../rounds";
import { measureRecordLimit } from "./kafka";

/**
 * A mark of a Redis database and a comparison with it, against a bare socket that reads the same values and TTLs. Each
 * client is a new process that measures its own time, once it is connected.
 */
export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  await buildObserver(smoke);
  const server = await ownServer(["--appendonly", "no"], "bench-changes");
  try {
    const ours = [await bundle("test/bench/changes/mark.ts", server.dir), join(REPOSITORY, "dist", "observer.js")];
    const bare = [await bundle("test/bench/changes/bare-pipeline.ts", server.dir)];
    const measure = async (keys: number, rounds: number) => {
      await fill(server, keys);
      const sides = { ours: prepare(ours, server, keys), barePipeline: prepare(bare, server, keys) };
      return alternate(sides, planRounds(smoke, rounds));
    };
    return await runParts(options, {
      mark: () => measure(smoke ? 2_000 : 100_000, 9),
      million: async () => (smoke ? {} : measure(1_000_000, 3)),
      ...(!smoke && {
        kafka: () => runMatrix({ smoke, parts: ["kafka.changes"] }),
        recordLimit: measureRecordLimit,
        keyLimit: () =>
          measureGrowth(MAX_MARKED_ITEMS, async (keys) => {
            await fill(server, keys);
            const command = ["redis-cli", "-p", `${server.port}`, "SET", "app:session:0", "changed"];
            return ["changes", `${server.url}/0`, "--allow-trace", "--jsonl", "--", ...command];
          }),
      }),
    });
  } finally {
    await server.stop();
  }
}

function prepare(program: readonly string[], { port }: RedisServer, keys: number): Side {
  return async () => {
    const { output } = await measureProcess({ command: process.execPath, args: [...program, `${port}`] });
    const sample = JSON.parse(output);
    assert.equal(sample.keys, keys);
    return sample;
  };
}

/** 70% strings of 200 bytes, half of them with a TTL; the others are hashes, lists and sorted sets of ten members. */
async function fill(server: RedisServer, keys: number): Promise<void> {
  await redisCli(server, ["FLUSHALL"]);
  // Not in sorted order, so that the mark has to sort them.
  const members = [3, 7, 1, 9, 0, 5, 8, 2, 6, 4];
  const toCommand = (n: number): string => {
    if (n % 10 < 7) return `SET app:session:${n} ${`${n}`.padEnd(200, "x")}${n % 2 ? " EX 86400" : ""}`;
    if (n % 10 === 7) return `HSET app:user:${n} ${members.map((at) => `field${at} value-${n}-${at}`).join(" ")}`;
    if (n % 10 === 8) return `RPUSH app:queue:${n} ${members.map((at) => `job-${n}-${at}`).join(" ")}`;
    return `ZADD app:rank:${n} ${members.map((at) => `${at} player-${n}-${at}`).join(" ")}`;
  };
  for (let first = 0; first < keys; first += 100_000) {
    const commands = Array.from({ length: Math.min(100_000, keys - first) }, (_, at) => toCommand(first + at));
    await redisCli(server, ["--pipe"], `${commands.join("\r\n")}\r\n`);
  }
}
