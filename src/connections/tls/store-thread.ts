import { once } from "node:events";
import { extname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { errorMessage } from "../../core/failure";
import { noteUnexpected } from "../../core/unexpected-errors";
import type { ParseRequest, ParseResult } from "./file-contents";

const FILE = join(__dirname, `store-worker${extname(__filename)}`);
/** A file chooses its own number of key derivation rounds and entries, so both time and memory are limited. */
const TIMEOUT_MS = 60_000;
const MAX_HEAP_MB = 256;

/** Parses a JKS or PKCS12 file in a thread of its own. */
export async function parseStoreInThread(request: ParseRequest): Promise<ParseResult> {
  const worker = new Worker(FILE, { workerData: request, resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB } });
  // An error after the timeout must not be uncaught.
  worker.on("error", noteUnexpected);
  try {
    const [result] = await once(worker, "message", { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return result as ParseResult;
  } catch (error) {
    return { problem: "unreadable", detail: errorMessage(error) };
  } finally {
    void worker.terminate();
  }
}
