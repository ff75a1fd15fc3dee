import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { MongoClient } from "mongodb";
import { mongodb } from "../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { ownServer, writer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import { insertDocuments } from "../matrix/mongodb/cells";
import { type BenchOptions, runParts } from "../options";

const AT_ONCE = 10_000;

/** Lua for the item `n`, whose value depends on `ARGV[4]`. */
export const WRITES = {
  strings: "redis.call('SET', 'order:' .. n, string.rep(ARGV[4], 90) .. n)",
  hashes:
    "redis.call('HSET', 'order:' .. n, 'id', n, 'city', 'Lyon', 'total', n % 997, 'note', string.rep(ARGV[4], 50))",
};

/** The peak memory and CPU time of saving 1,000,000 items, and of restoring them after a tenth or all have changed. */
export async function run(options: BenchOptions): Promise<object> {
  const items = options.smoke ? 1_000 : 1_000_000;
  const folder = await mkdtemp(join(tmpdir(), "bench-restore-"));
  const program = await bundle("test/bench/transfer/restore-process.ts", folder);

  /** @param change changes each item whose number is a multiple of `step` */
  async function measure(place: readonly string[], change: (step: number) => Promise<unknown>): Promise<object> {
    const store = join(folder, "checkpoints");
    const start = async (step: string): Promise<unknown> =>
      JSON.parse((await promisify(execFile)(process.execPath, [program, step, store, ...place])).stdout);
    const restore = (step: number) => change(step).then(() => start("restore"));
    const figures = { save: await start("save"), restoreTenth: await restore(10), restoreAll: await restore(1) };
    await rm(store, { recursive: true });
    return figures;
  }

  async function measureKeys(write: string): Promise<object> {
    const server = await ownServer(["--appendonly", "no", "--save", ""]);
    const client = writer(server);
    const fill = async (step: number, letter: string) => {
      const script = `for n = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3]) do ${write} end`;
      for (let first = 0; first < items; first += AT_ONCE)
        await client.eval(script, 0, first, Math.min(items, first + AT_ONCE) - 1, step, letter);
    };
    try {
      await fill(1, "a");
      return await measure(["redis", server.url, "0"], (step) => fill(step, "b"));
    } finally {
      client.disconnect();
      await server.stop();
    }
  }

  async function measureDocuments(): Promise<object> {
    const server = await startOwn(mongodb);
    const url = `mongodb://127.0.0.1:${server.port}`;
    const client = new MongoClient(url);
    const orders = client.db("shop").collection("orders");
    try {
      await insertDocuments(orders, items);
      const change = (step: number) => orders.updateMany({ $sampleRate: 1 / step }, { $set: { isPaid: true } });
      return await measure(["mongodb", url, "shop"], change);
    } finally {
      await client.close();
      await server.stop();
    }
  }

  return runParts(options, {
    strings: () => measureKeys(WRITES.strings),
    hashes: () => measureKeys(WRITES.hashes),
    // A smoke run cannot count on MongoDB.
    ...(!options.smoke && { documents: measureDocuments }),
  }).finally(() => rm(folder, { recursive: true, force: true }));
}
