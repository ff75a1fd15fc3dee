// Turns the stops and continuations of one debug session into pauses. Threads that are held one by one each get their own.
import type { Pause, Period, SourceLine } from "../../core/contract/programs";

/** A thread's ID. Undefined stands for all threads. */
type Thread = number | undefined;

/** A program that stands still again within this time is being stepped through. */
const MAX_STEP_MS = 1_000;
/** The pauses that are kept of one run. The oldest that has ended is dropped first. */
const MAX_PAUSES = 50;
const MAX_STEPS = 20;

export class SessionPauses {
  /** Oldest first. */
  private entries: { readonly thread: Thread; pause: Pause }[] = [];
  /** The entry of the latest stop, whose line the editor asks for. */
  private latest?: { pause: Pause };

  list(): readonly Pause[] {
    return this.entries.map(({ pause }) => pause);
  }

  stop(thread: Thread, stop: Required<Pick<Pause, "reason" | "holds">>, now: number): void {
    const last = this.entries.findLast((entry) => entry.thread === thread);
    if (last && isContinuation(last.pause, stop, now)) {
      const { to, steps = [], holds } = last.pause;
      const stepped = holds === "thread" && to !== undefined && { steps: addStep(steps, { from: to, to: now }) };
      last.pause = { ...last.pause, to: undefined, ...stepped };
      this.latest = last;
      return;
    }
    if (last) last.pause = { ...last.pause, to: last.pause.to ?? now };
    this.entries.push({ thread, pause: { from: now, ...stop } });
    this.latest = this.entries.at(-1);
    if (this.entries.length <= MAX_PAUSES) return;
    const oldest = this.entries.find(({ pause }) => pause.to !== undefined) ?? this.entries[0];
    this.entries = this.entries.filter((entry) => entry !== oldest);
  }

  /** Returns whether a pause has ended. A request names one thread even if the debugger holds and resumes all. */
  resume(thread: Thread, now: number): boolean {
    const open = this.entries.filter(({ pause }) => pause.to === undefined);
    const areAll = thread === undefined || open.some((entry) => entry.thread === undefined);
    const resumed = open.filter((entry) => areAll || entry.thread === thread);
    for (const entry of resumed) entry.pause = { ...entry.pause, to: now };
    return resumed.length > 0;
  }

  locate(line: SourceLine): void {
    if (this.latest) this.latest.pause = { ...this.latest.pause, line };
  }
}

/** An exception is a pause of its own, since it excuses nothing, while the breakpoint before it does. */
function isContinuation(last: Pause, { reason }: Pick<Pause, "reason">, now: number): boolean {
  if (now - (last.to ?? now) >= MAX_STEP_MS) return false;
  return last.reason === "exception" ? reason !== "breakpoint" : reason !== "exception";
}

/** The oldest steps are joined into one, in all of which the thread may have run. */
function addStep(steps: readonly Period[], step: Period): readonly Period[] {
  const [first, second, ...later] = steps;
  if (!first || !second || steps.length < MAX_STEPS) return [...steps, step];
  return [{ from: first.from, to: second.to }, ...later, step];
}
