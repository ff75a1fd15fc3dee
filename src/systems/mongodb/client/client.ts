import { throwIfAborted, withDeadline } from "../../../core/deadline";
import { type Failure, hasCode, isFailure, orFailure } from "../../../core/failure";
import { verbatim } from "../../../core/text";
import { joined } from "../../kit/recent-cache";
import { isTrue, valueAt } from "../bson/elements";
import type { Fields } from "../bson/write";
import { buildCredentials } from "./driver-options";
import { toFailure } from "./failures";
import { type SelectedServer, type SelectionOptions, selectServer } from "./select-server";

const IDLE_TIMEOUT_MS = 30_000;
/** The driver does not pipeline, so each of these takes a socket. */
const MAX_PARALLEL_COMMANDS = 8;
/** Share of the timeout for optional commands, which must leave time to show the rest. */
const OPTIONAL_SHARE = 0.5;
const SERVER_GONE = ["closed", "refused", "unreachable", "unresolvable", "unavailable"] as const;

export type ClientOptions = SelectionOptions;

/** A server that is selected or being selected, shared by concurrent calls. */
interface Lease {
  readonly server: Promise<SelectedServer>;
  readonly selection: AbortController;
  calls: number;
  hasResponded?: boolean;
  idleTimer?: NodeJS.Timeout;
}

/** Sends all commands to one server, until that fails or is left idle. Nothing runs in the background. */
export class Client {
  private current: Lease | undefined;
  private isClosed = false;

  constructor(private readonly options: ClientOptions) {}

  /** Runs one command and returns its answer. Rejects with a failure if the server refuses it. */
  async ask(db: Uint8Array, fields: Fields, signal: AbortSignal): Promise<Buffer> {
    const result = await this.run(db, fields, signal);
    if (isFailure(result)) throw result;
    return result;
  }

  /** Runs optional commands in parallel. Returns the answer of each, or why there is none: a refusal, a hang-up, a timeout. */
  async askAll(
    db: Uint8Array,
    commands: readonly Fields[],
    signal: AbortSignal,
  ): Promise<readonly (Buffer | Failure)[]> {
    const results: (Buffer | Failure)[] = [];
    const queue = commands.entries();
    const ended = new AbortController();
    const until = AbortSignal.any([signal, ended.signal]);
    const work = async (inner: AbortSignal) => {
      for (const [index, fields] of queue) results[index] = await this.run(db, fields, inner);
    };
    const outcome = await withDeadline(verbatim("MongoDB"), this.options.timeout() * OPTIONAL_SHARE, until, (inner) =>
      Promise.all(Array.from({ length: MAX_PARALLEL_COMMANDS }, () => work(AbortSignal.any([inner, until])))),
    )
      .catch(orFailure(signal))
      .finally(() => ended.abort());
    // The next command would try the wrong password again.
    if (hasCode(outcome, "authentication")) throw outcome;
    return isFailure(outcome) ? commands.map((_, index) => results[index] ?? outcome) : results;
  }

  close(): void {
    this.isClosed = true;
    if (this.current) this.retire(this.current);
  }

  private async run(db: Uint8Array, fields: Fields, signal: AbortSignal, isRetry = false): Promise<Buffer | Failure> {
    throwIfAborted(signal);
    const { location, login, writes } = this.options;
    const lease = this.acquire();
    const mayRetry = lease.hasResponded && !writes && !isRetry;
    try {
      if (!lease.hasResponded) await joined(lease.server, signal);
      const { driver, preference } = await lease.server;
      const response = await driver.send(db, { ...fields, $readPreference: preference }, signal);
      lease.hasResponded = true;
      if (isTrue(valueAt(response, "ok"))) return response;
      const failure = toFailure(response, buildCredentials(location, login) !== undefined);
      if (failure.code === "unavailable") this.retire(lease);
      return failure;
    } catch (error) {
      if (!hasCode(error, "cancelled")) this.retire(lease);
      // The server may have gone since the last call. An edit is never sent twice.
      if (!mayRetry || !SERVER_GONE.some((code) => hasCode(error, code))) throw error;
    } finally {
      this.release(lease);
    }
    return this.run(db, fields, signal, true);
  }

  private acquire(): Lease {
    if (!this.current) {
      const selection = new AbortController();
      this.current = { server: selectServer(this.options, selection.signal), selection, calls: 0 };
    }
    clearTimeout(this.current.idleTimer);
    this.current.calls++;
    return this.current;
  }

  private release(lease: Lease): void {
    if (--lease.calls > 0) return;
    if (this.isClosed || lease !== this.current || !lease.hasResponded) this.retire(lease);
    else lease.idleTimer = setTimeout(() => this.retire(lease), IDLE_TIMEOUT_MS).unref();
  }

  /** The next call selects a server again. The sockets close once the calls in progress have ended. */
  private retire(lease: Lease): void {
    if (this.current === lease) this.current = undefined;
    if (lease.calls > 0) return;
    clearTimeout(lease.idleTimer);
    lease.selection.abort();
    lease.server.then(({ driver }) => driver.close()).catch(() => {});
  }
}
