import { once } from "node:events";
import type { ClientRequest, OutgoingHttpHeaders } from "node:http";
import * as http from "node:http";
import * as https from "node:https";
import { rootCertificates } from "node:tls";
import type { SentLog } from "../../../core/contract/sent";
import { size } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { logRequest } from "../../kit/http/sent-requests";
import type { Origin } from "../../kit/web-address";
import { allowLooking, type Permit } from "../allowed";
import { type Call, withinCall } from "./call";
import { connectionFailure, nameOf, type ServerName, tooLarge } from "./failures";

/** A request that the transport has checked against the list of allowed operations. */
export interface Request {
  readonly operation: string;
  readonly method: string;
  readonly origin: Origin;
  readonly role: ServerName["role"];
  /** path and query, percent-encoded, sent exactly as they are */
  readonly target: string;
  /** content of a PUT or POST */
  readonly body?: Body;
}

export type Message = http.IncomingMessage;

const KEEP = { keepAlive: true, maxSockets: 12, maxFreeSockets: 4 } as const;

/** Sends all requests to the cluster's servers. Sockets are reused until `close`. */
export class Transport {
  private readonly plain = new http.Agent(KEEP);
  private readonly secure: https.Agent;
  /** servers that have answered before */
  private readonly known = new Set<string>();
  private readonly trust: Pick<https.AgentOptions, "ca" | "rejectUnauthorized">;

  /** @param ca PEM of additional certificate authorities */
  constructor(
    ca: Buffer | undefined,
    private readonly log: (line: string) => void,
    private readonly sent?: SentLog,
    private readonly permit: Permit = allowLooking,
  ) {
    this.trust = {
      rejectUnauthorized: true,
      ...(ca === undefined ? {} : { ca: [...rootCertificates, ca.toString()] }),
    };
    this.secure = new https.Agent({ ...KEEP, ...this.trust });
  }

  /** Sends a request and passes the answer to `use`, which reads the body. Releases the socket in any case. */
  async send<T>(request: Request, call: Call, use: (message: Message) => Promise<T>): Promise<T> {
    this.permit(`${request.method} ${request.operation}`);
    this.permit(`${request.method} ${operationIn(request.target) ?? request.operation}`);
    const host = formatHostPort(request.origin);
    const server: ServerName = {
      host,
      role: request.role,
      writes: request.body !== undefined,
      known: this.known.has(host),
    };
    const begin = performance.now();
    let outcome = "failed";
    try {
      const result = await withinCall(nameOf(server), call, async (signal) => {
        const message = await this.head(request, signal, call);
        this.known.add(host);
        try {
          return await use(message);
        } finally {
          if (!message.readableEnded) message.destroy();
        }
      });
      outcome = "done";
      return result;
    } catch (error) {
      throw connectionFailure(error, server);
    } finally {
      this.log(`${request.operation} at ${server.host}: ${outcome}, ${Math.round(performance.now() - begin)} ms`);
    }
  }

  /** A reused socket may have been closed by the server meanwhile: then the request is sent once more on a new one. */
  private async head(request: Request, signal: AbortSignal, call: Call): Promise<Message> {
    // Changes are sent only once, on a new socket.
    if (request.method !== "GET") return await this.open(request, signal, false, call).message;
    const kept = this.open(request, signal, true);
    try {
      return await kept.message;
    } catch (error) {
      if (!kept.request.reusedSocket || signal.aborted || !isReset(error)) throw error;
      return await this.open(request, signal, false).message;
    }
  }

  private open({ origin, target, operation, method, body }: Request, signal: AbortSignal, keep: boolean, call?: Call) {
    const secure = origin.protocol === "https:";
    const request = (secure ? https : http).request({
      ...this.trust,
      agent: keep ? (secure ? this.secure : this.plain) : false,
      host: origin.host,
      port: origin.port,
      path: target,
      method,
      headers: { accept: "application/json, application/octet-stream, */*;q=0.5", ...body?.headers },
      signal,
    });
    if (this.sent) logRequest(request, this.sent, formatHostPort(origin), operation);
    const message = new Promise<Message>((resolve, reject) => {
      request.once("response", (response) => {
        // An error after the answer was read must not become an uncaught exception.
        response.on("error", () => {});
        resolve(response);
      });
      request.on("error", reject);
      request.once("close", () => reject(Object.assign(new Error("socket hang up"), { code: "ECONNRESET" })));
    });
    if (body) sendBody(request, body, (grace) => call?.motion?.moved(grace));
    else request.end();
    return { request, message };
  }

  close(): void {
    this.plain.destroy();
    this.secure.destroy();
  }
}

/**
 * The operation of a request: its first `op` in upper case, as the server reads it. For other pages, the whole path.
 * Undefined if a gateway has encrypted the query.
 */
function operationIn(target: string): string | undefined {
  const [path = "", query] = target.split("?", 2);
  if (!/\/(webhdfs\/(data\/)?v1\/|jmx$)/.test(path)) return path;
  return new URLSearchParams(query).get("op")?.toUpperCase();
}

function isReset(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ECONNRESET" || error.code === "EPIPE");
}

/** Reads a whole body. Fails if it is longer than `most` bytes, without reading the rest. */
export async function readAll(message: Message, most: number, server: ServerName): Promise<Buffer> {
  const { bytes, cut } = await readUpTo(message, most);
  if (cut) throw tooLarge(server, size(most));
  return bytes;
}

/**
 * Reads the first `most` bytes of a body. At the time `late` (as `performance.now()`), it returns what has arrived
 * until then.
 */
export async function readUpTo(
  message: Message,
  most: number,
  until = Number.POSITIVE_INFINITY,
): Promise<{ bytes: Buffer; cut: boolean; late?: boolean }> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    const room = most - length;
    if (chunk.length > room) {
      chunks.push(chunk.subarray(0, room));
      return { bytes: Buffer.concat(chunks), cut: true };
    }
    chunks.push(chunk);
    length += chunk.length;
    if (performance.now() >= until) return { bytes: Buffer.concat(chunks), cut: false, late: length < most };
  }
  return { bytes: Buffer.concat(chunks), cut: false };
}

/** An upload of known length, sent while it is read. */
export interface Body {
  readonly chunks: () => AsyncIterable<Uint8Array>;
  readonly headers: OutgoingHttpHeaders;
  /** called with the number of bytes that the socket has accepted */
  readonly sent: (bytes: number) => void;
}

export const bodyOf = (length: number, chunks: Body["chunks"], sent: Body["sent"]): Body => ({
  chunks,
  sent,
  headers: { "content-type": "application/octet-stream", "content-length": length, expect: "100-continue" },
});

/** milliseconds to wait for the server to refuse before the content is sent */
const GRACE = 1_000;

/**
 * Sends the body as fast as the socket accepts it. Waits for "100 Continue" first, but not for long: a DataNode
 * refuses before it reads the content, and its reason would be lost if the connection broke. Errors destroy the
 * request.
 */
function sendBody(request: ClientRequest, body: Body, moved: (grace?: number) => void): void {
  let answered = false;
  request.once("response", () => {
    answered = true;
  });
  const over = () => answered || request.destroyed;
  const send = async () => {
    await welcome(request);
    moved();
    if (over()) return;
    let handed = 0;
    for await (const chunk of body.chunks()) {
      if (over()) return;
      if (!request.write(chunk)) await taken(request);
      if (over()) return;
      moved();
      handed += chunk.length;
      body.sent(chunk.length);
    }
    request.end();
    moved(tail(handed));
  };
  send().catch((error: unknown) => request.destroy(error instanceof Error ? error : new Error(String(error))));
}

/** Milliseconds that the last bytes may take from the system's buffer (about 4 MiB) over a slow line. */
const tail = (handed: number): number => Math.min(handed, 4 * 1024 * 1024) / 128;

function welcome(request: ClientRequest): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, GRACE);
    const done = () => {
      clearTimeout(timer);
      resolve();
    };
    for (const event of ["continue", "response", "close"]) request.once(event, done);
  });
}

/** Waits until the socket accepts more, or the request ends. */
async function taken(request: ClientRequest): Promise<void> {
  const over = new AbortController();
  const { signal } = over;
  const events = ["drain", "response", "close"].map((event) => once(request, event, { signal }));
  try {
    await Promise.race(events);
  } finally {
    over.abort();
    await Promise.allSettled(events);
  }
}
