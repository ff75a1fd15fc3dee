import { extname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { inSlices } from "../../../core/deadline";
import { noteUnexpected } from "../../../core/unexpected-errors";
import { perform, type Sorted, type SortTask } from "./sort-tasks";

/** A task with at most this many names runs on the calling thread, because starting a worker would take longer. */
const MAX_NAMES_WITHOUT_WORKER = 20_000;
/** milliseconds without a task after which the worker ends */
const IDLE = 10_000;
const FILE = join(__dirname, `sort-worker${extname(__filename)}`);

/** Runs large sort tasks in a worker thread, so that they do not block other extensions. */
class SortThread {
  private worker: Worker | undefined;
  /** the callbacks of pending tasks, in order; each gets undefined if the worker exits first */
  private readonly waiting: ((sorted: Sorted | undefined) => void)[] = [];
  private end: NodeJS.Timeout | undefined;

  async run(task: SortTask): Promise<Sorted> {
    const names = task.do === "sort" ? task.starts.length : task.left.length + task.right.length;
    const sorted = names > MAX_NAMES_WITHOUT_WORKER ? await this.ask(task) : undefined;
    return sorted ?? inSlices(perform(task), new AbortController().signal);
  }

  /** Runs a task in the worker. Returns undefined if the worker cannot start or exits first. */
  private async ask(task: SortTask): Promise<Sorted | undefined> {
    clearTimeout(this.end);
    try {
      this.worker ??= this.start();
      this.worker.postMessage(task);
    } catch {
      return undefined;
    }
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  private start(): Worker {
    const worker = new Worker(FILE);
    worker.on("message", (sorted: Sorted) => {
      this.waiting.shift()?.(sorted);
      if (!this.waiting.length) this.end = setTimeout(() => void worker.terminate(), IDLE).unref();
    });
    // After an error the worker exits, and its pending tasks run on the calling thread.
    worker.on("error", noteUnexpected);
    worker.on("exit", () => {
      if (this.worker === worker) this.worker = undefined;
      for (const tell of this.waiting.splice(0)) tell(undefined);
    });
    // The worker must not keep the process alive. This comes last, because adding a message listener would undo it.
    worker.unref();
    return worker;
  }
}

const thread = new SortThread();

export const sort = (task: SortTask): Promise<Sorted> => thread.run(task);
