/** The longest time for which the event loop stood still during some work, and what the work took in all. */
export interface StallFigures {
  /** CPU time of the thread, which other programs on the machine do not lengthen */
  readonly stallCpuMs: number;
  readonly stallMs: number;
  readonly cpuMs: number;
}

/** Before Node 22.19, only the time of the whole process is known. */
function readThreadMs(): number {
  const { user, system } = (process.threadCpuUsage ?? process.cpuUsage)();
  return (user + system) / 1_000;
}

/** Runs work beside a timer that is due in every turn of the event loop, and measures the time between its calls. */
export async function measureStalls(work: () => Promise<unknown>): Promise<StallFigures> {
  const begin = { cpuMs: readThreadMs(), ms: performance.now() };
  let last = begin;
  let [stallCpuMs, stallMs] = [0, 0];
  const tick = () => {
    const now = { cpuMs: readThreadMs(), ms: performance.now() };
    stallCpuMs = Math.max(stallCpuMs, now.cpuMs - last.cpuMs);
    stallMs = Math.max(stallMs, now.ms - last.ms);
    last = now;
  };
  const timer = setInterval(tick, 1);
  await work().finally(() => clearInterval(timer));
  tick();
  return {
    stallCpuMs: Math.round(stallCpuMs),
    stallMs: Math.round(stallMs),
    cpuMs: Math.round(last.cpuMs - begin.cpuMs),
  };
}
