import { setTimeout as sleep } from "node:timers/promises";
import type { EditStep } from "../../core/contract/edit";
import type { LongTask } from "../../observer/edits/plan-edit";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { withProgress } from "../notifications";

/** milliseconds after which progress is shown, with a way to cancel */
const PROGRESS_DELAY = 700;

/** Shows the steps of a task in a notification that can cancel it. */
export async function withSteps<T>(title: string, task: LongTask<T>): Promise<T> {
  return withProgress(title, (signal, progress) => {
    let done = 0;
    return task(({ text, fraction }) => {
      const increment = fraction === undefined ? undefined : Math.max(0, fraction * 100 - done);
      done += increment ?? 0;
      progress.report({ message: escapeMarkup(localize(text)), increment });
    }, signal);
  });
}

/** Like `withSteps`, but a quick task shows nothing. */
export async function withStepsIfSlow<T>(title: string, task: LongTask<T>): Promise<T> {
  const stop = new AbortController();
  let missed: EditStep | undefined;
  let show = (step: EditStep) => {
    missed = step;
  };
  const running = task((step) => show(step), stop.signal);
  const waiting = sleep(PROGRESS_DELAY, "long" as const, { ref: false });
  if ((await Promise.race([running.then(() => "quick" as const), waiting])) === "quick") return running;
  return withSteps(title, (progress, signal) => {
    signal.addEventListener("abort", () => stop.abort());
    show = progress;
    if (missed) show(missed);
    return running;
  });
}
