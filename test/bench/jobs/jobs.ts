// A refresh of Consumer Lag for the job queues of each library, among many other keys.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Redis } from "ioredis";
import { chunks } from "../../../src/core/collections/chunks";
import { JOB_LIBRARIES } from "../../../src/core/frameworks/job-queues/libraries";
import { loadRecording, type RecordedKey, writeRecording } from "../../core/frameworks/job-queues/replay";
import { ownServer, writer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import { type BenchOptions, selectParts } from "../options";

/** Copies the queue that the real library has written, and returns the keys. The names keep their length, for Protobuf. */
async function copyQueue(client: Redis, library: string, copies: number): Promise<readonly string[]> {
  const recording = loadRecording(library, "waiting");
  const all = Array.from({ length: copies }, (_, n): readonly RecordedKey[] =>
    JSON.parse(JSON.stringify(recording.keys).replaceAll("invoices", `jobs${1_000 + n}`)),
  );
  await Promise.all(all.map((keys) => writeRecording(client, { ...recording, keys })));
  return all.flat().map(([name]) => name);
}

export async function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const [keys, queues] = smoke ? [100, 5] : [1_000_000, 500];
  const libraries = selectParts(
    options,
    JOB_LIBRARIES.map(({ name }) => name.toLowerCase()),
  );
  const server = await ownServer(["--save", "", "--enable-debug-command", "yes"], "bench-jobs");
  const client = writer(server);
  try {
    const program = await bundle("test/bench/jobs/refresh.ts", server.dir);
    await client.call("DEBUG", "POPULATE", keys, "shop:cache:product");
    const results: Record<string, unknown> = { keys, queues };
    for (const library of smoke && !options.parts ? libraries.slice(0, 1) : libraries) {
      const written = await copyQueue(client, library, queues);
      const args = [program, JSON.stringify({ port: server.port, queues, smoke })];
      results[library] = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
      for (const names of chunks(written, 1_000)) await client.del(...names);
    }
    return results;
  } finally {
    client.disconnect();
    await server.stop();
  }
}
