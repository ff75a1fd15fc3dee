// Records the locks of the server at the URL in its first argument.
// It prints "ready", and its figures once its input ends.
import { once } from "node:events";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { inEnglish } from "../../../src/core/text";
import { LockReplay } from "../../../src/features/locks/recording/replay";
import { RedisLocks } from "../../../src/systems/redis/locks/source";
import { NEVER, sessionContext } from "../../support/session";
import { tenths, timed } from "../figures";

export interface Recorded {
  readonly holds: number;
  readonly findings: number;
  readonly gaps: number;
  /** why it has disconnected */
  readonly failure?: string;
  /** how long it still read after the traffic had ended */
  readonly catchUpMs: number;
  readonly percentOfCore: number;
  /** resident memory: the peak of the process, and how far that is above the start of the recording */
  readonly peakMB: number;
  readonly addedMB: number;
  /** what the recording keeps in the heap at its end, after a collection */
  readonly keptMB: number;
  readonly longestBlockMs: number;
}

function measureMemory(): NodeJS.MemoryUsage {
  globalThis.gc?.();
  return process.memoryUsage();
}

async function main(url: string): Promise<void> {
  const values = { url };
  const profile = { id: "bench", name: "bench", access: "observe" } as const;
  const source = new RedisLocks(
    { profile, name: "redis", system: "redis", values },
    sessionContext(values, { timeout: 60_000 }),
  );
  const before = measureMemory();
  const replay = new LockReplay(source, Date.now());
  const feed = await source.record(replay, NEVER);
  let peak = before.rss;
  // The kernel's own peak would include that of the parent process.
  setInterval(() => {
    peak = Math.max(peak, process.memoryUsage.rss());
  }, 50);
  // As often as the panel takes one.
  setInterval(() => replay.snapshot(), 1_000);
  const [cpu, begin, delay] = [process.cpuUsage(), performance.now(), monitorEventLoopDelay({ resolution: 2 })];
  delay.enable();
  console.log("ready");
  await once(process.stdin.resume(), "end");
  const { ms } = await timed(() => feed.finish(NEVER));
  const failure = await feed.ended;
  const { holds, findings, gaps } = replay.snapshot();
  // The collection that measures the heap is no part of a recording.
  delay.disable();
  const { user, system } = process.cpuUsage(cpu);
  const result: Recorded = {
    holds,
    findings: findings.length,
    gaps: gaps.length,
    failure: failure && inEnglish(failure.what),
    catchUpMs: tenths(ms),
    percentOfCore: tenths((user + system) / 10 / (performance.now() - begin)),
    peakMB: tenths(peak / 2 ** 20),
    addedMB: tenths((peak - before.rss) / 2 ** 20),
    keptMB: tenths((measureMemory().heapUsed - before.heapUsed) / 2 ** 20),
    longestBlockMs: tenths(delay.max / 1e6),
  };
  process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
}

void main(process.argv[2] ?? "");
