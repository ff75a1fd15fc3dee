import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { startMemcached, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type Place, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { bundle } from "../bundle";
import { run as runMatrix } from "../matrix/matrix";
import { type BenchOptions, runParts } from "../options";

/** The matrix's text search in Redis strings, and the sorted list of Memcached's keys in turn with a bare socket. */
export function run(options: BenchOptions): Promise<object> {
  const { smoke } = options;
  const rounds = smoke ? 1 : 7;
  return runParts(options, {
    redisSearch: () => runMatrix({ smoke, parts: ["redis.string.small.text"] }),
    memcachedListing: () => memcachedListing(smoke ? 2_000 : 1_000_000, rounds),
  });
}

async function memcachedListing(keys: number, rounds: number): Promise<object> {
  // The maintainer would start crawls of its own, for which both clients have to wait.
  const args = ["-m", "256", "-o", "no_lru_maintainer"];
  const server = await startOwn({ id: "memcached", start: (place) => startMemcached(place, args) });
  try {
    // Not in their order, which would make sorting easy.
    await tellMemcached(
      server.port,
      Array.from({ length: keys }, (_, at) => `set key-${(at * 7_919) % keys} 0 0 1 noreply\r\nx`),
    );
    return { keys, ...(await compare(server, rounds)) };
  } finally {
    await server.stop();
  }
}

async function compare({ dir, port }: Pick<Place, "dir" | "port">, rounds: number): Promise<object> {
  const program = await bundle("test/bench/keys/pairs.ts", dir);
  const { stdout } = await promisify(execFile)(process.execPath, [program, `${port}`, `${rounds}`]);
  return JSON.parse(stdout) as object;
}
