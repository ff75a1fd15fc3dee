import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ownServer, writer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import { type BenchOptions, runParts } from "../options";
import { alternate, planRounds } from "../rounds";
import { WRITES } from "./restore";

/** Deleting 100,000 keys by a pattern, and a single key, with and without Undo. Each round is a new process. */
export async function run(options: BenchOptions): Promise<object> {
  const keys = options.smoke ? 1_000 : 100_000;
  const folder = await mkdtemp(join(tmpdir(), "bench-undo-"));
  const program = await bundle("test/bench/transfer/undo-process.ts", folder);
  const server = await ownServer(["--appendonly", "no", "--save", ""]);
  const client = writer(server);

  const compare = (write: string, pattern: string) => () => {
    const side = (copies: string) => async () => {
      await client.flushall();
      await client.eval(`for n = 0, ARGV[1] do ${write} end`, 0, (pattern ? keys : 100) - 1, 0, 0, "a");
      const { stdout } = await promisify(execFile)(process.execPath, [program, copies, server.url, pattern]);
      if (pattern) assert.equal(await client.dbsize(), copies ? keys : 0);
      return JSON.parse(stdout);
    };
    return alternate({ ours: side(join(folder, "undo")), withoutUndo: side("") }, planRounds(options.smoke, 5, 0));
  };

  try {
    const parts = {
      strings: compare(WRITES.strings, "order:*"),
      hashes: compare(WRITES.hashes, "order:*"),
      oneKey: compare(WRITES.hashes, ""),
    };
    return { keys, ...(await runParts(options, parts)) };
  } finally {
    client.disconnect();
    await server.stop();
    await rm(folder, { recursive: true, force: true });
  }
}
