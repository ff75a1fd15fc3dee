import type { Socket } from "node:net";
import { BSON, MongoNetworkError } from "mongodb";
import { Connection, type Request, type RequestOptions } from "mongodb/lib/cmap/connection";
import type { ByteCounts } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import { formatHostPort } from "../../kit/fields";
import type { Permit } from "../allowed";
import { encodeDocument } from "../bson/write";
import { codeName, dialledServer, type Target, toFailure, unprovenServer, wrongProtocol } from "./failures";
import { ResponseCheck } from "./response-check";

/**
 * MongoDB's maxMessageSizeBytes
 * @limit Servers | A response of MongoDB | {count} bytes
 */
const MAX_RESPONSE_BYTES = 48_000_000;
/** Lower, because the driver turns these responses into objects. */
const MAX_HANDSHAKE_BYTES = 1_000_000;
/** Key derivation cannot be cancelled, and the driver has no upper limit. */
const MAX_SCRAM_ITERATIONS = 1_000_000;
const OK = encodeDocument({ ok: 1 });

/** One of our commands. It stays in BSON, because JavaScript objects lose field order, repeated names and invalid UTF-8. */
export interface RawCall {
  readonly command: Buffer;
  response?: Buffer;
  /** Absent until the driver has chosen a socket. */
  getTraffic?: () => ByteCounts;
}

export interface Guard {
  readonly server: Target;
  readonly permit: Permit;
  readonly log?: SentLog;
  /** Keyed by signal, which `Db.command` passes on to the connection unchanged. */
  readonly calls: WeakMap<AbortSignal, RawCall>;
  /** Closes all sockets. `MongoClient.close` misses those that are still in their handshake. */
  readonly closed: AbortSignal;
  /** Gets the first response on each socket, before the login. It throws to close the socket. */
  readonly onHello: (response: Buffer) => void;
}

/** The class for the driver's connections. It applies the allow-list, the sent log and the response limits to each socket. */
export function guardedConnection({ server, permit, log, calls, closed, onHello }: Guard): typeof Connection {
  const dialled = dialledServer(server);
  return class extends Connection {
    private pending: { readonly check: ResponseCheck; readonly call?: RawCall; response?: Buffer } | undefined;

    private isGreeted = false;

    constructor(socket: Socket, options: unknown) {
      super(socket, options);
      socket.prependListener("data", (chunk: Buffer) => {
        const failure = this.pending ? this.pending.check.add(chunk) : wrongProtocol(dialled, chunk);
        if (failure) this.onError(failure);
      });
      const close = () => this.onError(closed.reason);
      closed.addEventListener("abort", close);
      socket.once("close", () => closed.removeEventListener("abort", close));
      if (closed.aborted) close();
    }

    /** The server would write each session to `config.system.sessions`. */
    override get hasSessionSupport(): boolean {
      return false;
    }

    protected override async *sendWire(request: Request, options: RequestOptions, responseType: unknown) {
      const isFirst = "query" in request;
      const call = options.signal && calls.get(options.signal);
      const command = call?.command ?? Buffer.from(BSON.serialize(isFirst ? request.query : request.command));
      const name = permit(command);
      if (!isFirst) request.serializeBson = () => command;
      const check = new ResponseCheck(dialled, request.requestId, call ? MAX_RESPONSE_BYTES : MAX_HANDSHAKE_BYTES);
      this.pending = { check, call };
      const { bytesWritten } = this.socket;
      if (call) call.getTraffic = () => ({ bytesRead: check.received, bytesWritten: command.length });
      const logEnd = log?.begin(formatHostPort(server), name);
      try {
        yield* super.sendWire(request, options, responseType);
      } catch (error) {
        this.onError(error);
        throw error instanceof MongoNetworkError ? check.closed(isFirst) : error;
      } finally {
        const { response } = this.pending;
        this.pending = undefined;
        const code = response && codeName(response);
        const outcome = code ? "refused" : response ? "answered" : "unanswered";
        logEnd?.({ outcome, code, sent: this.socket.bytesWritten - bytesWritten, received: check.received });
      }
    }

    protected override async *readMany(options: RequestOptions) {
      const { pending } = this;
      if (!pending) return;
      for await (const { raw } of super.readMany(options)) {
        const response = pending.check.document(raw);
        pending.response = response;
        if (pending.call) pending.call.response = response;
        else checkHandshake(response);
        if (!this.isGreeted) onHello(response);
        this.isGreeted = true;
        // The driver sees a bare success, so it decodes no documents and never repeats a command.
        yield { raw, parse: () => (pending.call ? OK : response) };
      }
    }
  };
}

function checkHandshake(response: Buffer): void {
  if (codeName(response)) throw toFailure(response, true);
  const { payload, speculativeAuthenticate } = BSON.deserialize(response);
  for (const [, iterations] of `,${payload},${speculativeAuthenticate?.payload}`.matchAll(/,i=([^,]*)/g))
    if (!(Number(iterations) <= MAX_SCRAM_ITERATIONS)) throw unprovenServer();
}
