import { parentPort } from "node:worker_threads";
import { perform, type SortTask } from "./sort-tasks";

/** The thread that `sort-thread.ts` starts: it posts the result of each task, in order. */
parentPort?.on("message", (task: SortTask) => {
  const work = perform(task);
  let step = work.next();
  while (!step.done) step = work.next();
  parentPort?.postMessage(step.value);
});
