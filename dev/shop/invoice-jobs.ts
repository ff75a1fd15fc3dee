import { Queue, Worker } from "bullmq";
import type { RedisServer } from "../servers/shared";

interface Invoice {
  readonly invoice: string;
  readonly cents: number;
}

const CENTS = [1_250, 4_800, 990, 129_900, 2_340, 1_575, 6_020];
const CARD_LIMIT_CENTS = 100_000;

function charge({ cents }: Invoice): string {
  if (cents > CARD_LIMIT_CENTS) throw new Error("card declined");
  return "paid";
}

/** Runs the BullMQ queue `invoices` until six jobs have finished and one has failed. */
export async function runInvoiceJobs({ port }: RedisServer, db = 1): Promise<void> {
  const connection = { host: "127.0.0.1", port, db };
  const queue = new Queue<Invoice>("invoices", { connection });
  // The check for stalled jobs would leave a key that soon expires.
  const worker = new Worker<Invoice>(queue.name, async ({ data }) => charge(data), {
    connection,
    skipStalledCheck: true,
  });
  try {
    await new Promise<void>((resolve, reject) => {
      let left = CENTS.length;
      const onEnded = () => --left === 0 && resolve();
      worker.on("completed", onEnded).on("failed", onEnded).on("error", reject);
      const jobs = CENTS.map((cents, at) => ({ name: "charge", data: { invoice: `I-${5_001 + at}`, cents } }));
      queue.on("error", reject).addBulk(jobs).catch(reject);
    });
  } finally {
    await Promise.all([worker.close(), queue.close()]);
  }
}
