import { once } from "node:events";
import { getCACertificates } from "node:tls";
import { Worker } from "node:worker_threads";
import { type Clock, endable, systemClock } from "../../core/deadline";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { dropInvalid, IS_BORINGSSL } from "./boringssl";

const THREAD_SOURCE =
  'require("node:worker_threads").parentPort.postMessage(require("node:tls").getCACertificates("system"))';

/** The share of the timeout that a connection waits. It gives up first, so that the error does not blame the server. */
const SHARE_OF_TIMEOUT = 0.75;
const MIN_WAIT_MS = 2_000;

/** The authorities in the operating system's store, which is read once. */
export class SystemAuthorities {
  private reading?: Promise<readonly string[]>;

  constructor(
    private readonly read = readInThread,
    private readonly clock: Clock = systemClock,
  ) {}

  /** If a caller gives up, reading continues for the next one. */
  get(timeoutMs: number, signal: AbortSignal): Promise<readonly string[]> {
    this.reading ??= this.read().then((all) => (IS_BORINGSSL ? dropInvalid(all, Date.now()) : all));
    const { reading } = this;
    const waitMs = Math.max(timeoutMs * SHARE_OF_TIMEOUT, MIN_WAIT_MS);
    return endable(
      text("Certificate files"),
      signal,
      () => reading,
      (stop) => this.clock.after(waitMs, () => stop(stillReading())),
    );
  }
}

/** macOS evaluates the trust of each certificate, which can block a thread for most of a minute on a managed machine. */
async function readInThread(): Promise<readonly string[]> {
  try {
    const worker = new Worker(THREAD_SOURCE, { eval: true, execArgv: [] });
    const message = once(worker, "message");
    worker.unref();
    const [authorities] = await message;
    return authorities as string[];
  } catch {
    // Blocking is better than distrusting the company's authority.
    return getCACertificates("system");
  }
}

const stillReading = (): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The operating system's certificates are still being read."),
    fix: text("Try again in a minute, or set the server's authority in the field “ca”."),
  });
