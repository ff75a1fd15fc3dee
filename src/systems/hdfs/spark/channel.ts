// The calls of gRPC over one socket of the dialer. docs/contributing/dependencies.md says why no library makes them.

import { type ClientHttp2Session, type ClientHttp2Stream, connect, type IncomingHttpHeaders } from "node:http2";
import type { Socket } from "node:net";
import { noteActivity } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { allowSpark, type SparkMethod } from "../allowed";

/** A message begins with a byte that says whether it is compressed, and its length in four. */
const HEADER_BYTES = 5;
/** The most bytes of all responses to one call. Spark's own limit for one message is the same. */
export const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;
/** How much the server may send ahead. With HTTP/2's default of 64 KB, each 64 KB would take a round trip. */
const WINDOW_BYTES = 4 * 1024 * 1024;

/** A call that did not succeed, although the server responded. */
export class CallError extends Error {
  /**
   * @param status The status of gRPC, or what was wrong with the response.
   * @param details The encoded `google.rpc.Status`, if the server has sent one.
   */
  constructor(
    readonly status: number | "tooLarge" | "notGrpc",
    message = "",
    readonly details?: Uint8Array,
  ) {
    super(message);
  }
}

/** The statuses of gRPC that those of HTTP stand for, when a gateway responds by itself. */
const HTTP_STATUSES: Readonly<Record<number, number>> = { 401: 16, 403: 7, 429: 14, 502: 14, 503: 14, 504: 14 };

export class Channel {
  private readonly http: ClientHttp2Session;

  /** @param origin Such as `https://spark.example.com:443`. The socket has its TLS already. */
  constructor(
    socket: Socket,
    private readonly origin: string,
    private readonly headers: Readonly<Record<string, string>>,
    private readonly sent: SentLog | undefined,
  ) {
    const settings = { initialWindowSize: WINDOW_BYTES };
    this.http = connect(origin, { createConnection: () => socket, settings }, (http) => {
      if (!http.destroyed) http.setLocalWindowSize(WINDOW_BYTES);
    });
    // Each call gets the error too.
    this.http.on("error", () => {});
  }

  /** Sends one message, and passes on each response. Rejects with a `CallError`, or with an error of the socket. */
  async call(
    method: SparkMethod,
    request: Uint8Array,
    take: (response: Uint8Array) => void,
    signal: AbortSignal,
  ): Promise<void> {
    allowSpark(method);
    const path = `/spark.connect.SparkConnectService/${method}`;
    const stream = this.http.request(
      { ...this.headers, ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" },
      { signal },
    );
    const status: IncomingHttpHeaders = {};
    for (const event of ["response", "trailers"]) stream.on(event, (headers) => Object.assign(status, headers));
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32BE(request.length, 1);
    stream.end(Buffer.concat([header, request]));
    const end = this.sent?.begin(new URL(this.origin).host, method);
    const bytes = { sent: request.length, received: 0 };
    try {
      for await (const response of readMessages(stream, status, signal)) {
        bytes.received += response.length;
        take(response);
      }
      checkStatus(status);
      end?.({ outcome: "answered", ...bytes });
    } catch (error) {
      const isRefused = error instanceof CallError;
      end?.({ outcome: isRefused ? "refused" : "unanswered", ...bytes, ...(isRefused && { code: `${error.status}` }) });
      throw error;
    }
  }

  close(): void {
    this.http.destroy();
  }
}

async function* readMessages(
  stream: ClientHttp2Stream,
  status: IncomingHttpHeaders,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let chunks: Buffer[] = [];
  let buffered = 0;
  let needed = HEADER_BYTES;
  let total = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    if (!status["content-type"]?.startsWith("application/grpc")) return;
    noteActivity(signal);
    chunks.push(chunk);
    buffered += chunk.length;
    total += chunk.length;
    if (total > MAX_RESPONSE_BYTES) throw new CallError("tooLarge");
    if (buffered < needed) continue;
    let rest = Buffer.concat(chunks);
    for (needed = measureMessage(rest); rest.length >= needed; needed = measureMessage(rest)) {
      yield rest.subarray(HEADER_BYTES, needed);
      rest = rest.subarray(needed);
    }
    chunks = [rest];
    buffered = rest.length;
  }
  if (buffered > 0 && status["grpc-status"] === "0") throw new CallError("notGrpc");
}

/** The bytes of the first message with its header, or those of a header if that is incomplete. */
function measureMessage(bytes: Buffer): number {
  if (bytes.length < HEADER_BYTES) return HEADER_BYTES;
  // We offer no compression.
  if (bytes[0] !== 0) throw new CallError("notGrpc");
  return HEADER_BYTES + bytes.readUInt32BE(1);
}

function checkStatus(headers: IncomingHttpHeaders): void {
  const { ":status": http, "grpc-status": status, "grpc-message": reason = "" } = headers;
  if (status === "0") return;
  const details = Buffer.from(`${headers["grpc-status-details-bin"] ?? ""}`, "base64");
  if (status !== undefined) throw new CallError(Number(status), percentDecoded(`${reason}`), details);
  if (http !== undefined && !headers["content-type"]?.startsWith("application/grpc"))
    throw new CallError(HTTP_STATUSES[Number(http)] ?? "notGrpc", `HTTP ${http}`);
  // Without a status, the responses so far may be only a part.
  throw Object.assign(new Error("The connection ended before the call did."), { code: "ECONNRESET" });
}
