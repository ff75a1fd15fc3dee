import { type ConnectionOptions, Queue, Worker } from "bullmq";
import { eventually } from "./eventually";

interface QueueContent {
  readonly db?: number;
  /** The data of jobs that `charge` fails on. */
  readonly failed?: readonly object[];
  readonly waiting?: number;
  charge?(data: object): unknown;
}

/** Fills the queue `invoices` with BullMQ itself, and leaves no worker. Resolves with the library's own counts. */
export async function fillBullQueue(port: number, { db, failed = [], waiting = 0, charge }: QueueContent) {
  const connection: ConnectionOptions = { host: "127.0.0.1", port, db };
  const queue = new Queue("invoices", { connection });
  try {
    await queue.addBulk(failed.map((data) => ({ name: "charge", data })));
    if (charge) {
      const worker = new Worker("invoices", async ({ data }) => charge(data), { connection });
      await eventually(
        "the failures",
        () => queue.getFailedCount(),
        (count) => count === failed.length,
      ).finally(() => worker.close());
      await eventually(
        "the worker's end",
        () => queue.getWorkersCount(),
        (count) => count === 0,
      );
    }
    for (let order = 0; order < waiting; order++) await queue.add("charge", { order });
    await queue.add("remind", {}, { delay: 3_600_000 });
    return await queue.getJobCounts();
  } finally {
    await queue.close();
  }
}
