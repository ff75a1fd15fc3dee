// Opens Consumer Lag once, as a view does, and prints what it cost until the past was judged.
import { monitorEventLoopDelay } from "node:perf_hooks";
import { LagMonitor } from "../../../../src/features/lag/monitor";
import type { LagSnapshot } from "../../../../src/features/lag/snapshot";
import { opened } from "../../../systems/kafka/opened";

async function main(brokers: string): Promise<void> {
  const session = await opened({ brokers: brokers.split(",") }, { timeout: 10_000 });
  const { lag } = session;
  if (!lag) throw new Error("The session has no lag.");
  const monitor = new LagMonitor({ run: (signal, call) => call(lag, signal) });
  const delay = monitorEventLoopDelay({ resolution: 1 });
  const [memory, cpu, begin] = [process.memoryUsage.rss(), process.cpuUsage(), performance.now()];
  let peak = memory;
  let currentMs: number | undefined;
  setInterval(() => {
    peak = Math.max(peak, process.memoryUsage.rss());
  }, 10);
  delay.enable();
  const { groups, takenAt } = await new Promise<LagSnapshot>((resolve, reject) => {
    monitor.subscribe({
      intervalMs: 5_000,
      listener: ({ snapshot, failure }) => {
        if (failure) reject(failure);
        if (snapshot) currentMs ??= performance.now() - begin;
        if (snapshot?.past?.state === "settled") resolve(snapshot);
      },
    });
  });
  const [ms, { user, system }] = [performance.now() - begin, process.cpuUsage(cpu)];
  const curves = groups.map((group) => group.story?.(0).points.filter((point) => point.lag !== null) ?? []);
  const figures = {
    ms,
    cpuMs: (user + system) / 1_000,
    currentMs,
    addedMb: (peak - memory) / 1e6,
    longestBlockMs: delay.max / 1e6,
    shortestMinutes: Math.min(...curves.map(([first]) => (takenAt - (first?.at ?? takenAt)) / 60_000)),
    points: Math.max(...curves.map(({ length }) => length)),
    stalled: groups.filter(({ verdict }) => verdict.state === "STALLED").length,
    ok: groups.filter(({ verdict }) => verdict.state === "OK").length,
  };
  process.stdout.write(JSON.stringify(figures), () => process.exit());
}

main(process.argv[2] ?? "").catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
