// The calls of gRPC over one socket of the dialer.

import { type ClientHttp2Session, connect } from "node:http2";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { type DescMethodStreaming, fromBinary, toBinary } from "@bufbuild/protobuf";
import { EmptySchema } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import { createGrpcTransport } from "@connectrpc/connect-node";
import { noteActivity } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import { allowSpark, type SparkMethod } from "../allowed";

/** The most bytes of all responses to one call. Spark's own limit for one message is the same. */
export const MAX_RESPONSE_BYTES = 128 * 1024 * 1024;
/** How much the server may send ahead. With HTTP/2's default of 64 KB, each 64 KB would take a round trip. */
const WINDOW_BYTES = 4 * 1024 * 1024;

/** We have no generated types, so each message travels as the unknown fields of an empty one. */
const describeMethod = (name: SparkMethod) =>
  ({
    name,
    parent: { typeName: "spark.connect.SparkConnectService" },
    methodKind: "server_streaming",
    input: EmptySchema,
    output: EmptySchema,
  }) as unknown as DescMethodStreaming<typeof EmptySchema, typeof EmptySchema>;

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

  /** Sends one message, and passes on each response. Rejects with a `ConnectError`. */
  async call(
    method: SparkMethod,
    request: Uint8Array,
    take: (response: Uint8Array) => void,
    signal: AbortSignal,
  ): Promise<void> {
    allowSpark(method);
    const { origin, host } = new URL(this.origin);
    const transport = createGrpcTransport({
      baseUrl: origin,
      acceptCompression: [],
      readMaxBytes: MAX_RESPONSE_BYTES,
      sessionManager: {
        authority: origin,
        request: async (verb, path, headers) => this.http.request({ ...headers, ":method": verb, ":path": path }),
        notifyResponseByteRead: () => noteActivity(signal),
      },
    });
    const input = Readable.from([fromBinary(EmptySchema, request)]);
    const end = this.sent?.begin(host, method);
    const bytes = { sent: request.length, received: 0 };
    try {
      const { message } = await transport.stream(describeMethod(method), signal, undefined, this.headers, input);
      for await (const fields of message) {
        const response = toBinary(EmptySchema, fields);
        bytes.received += response.length;
        if (bytes.received > MAX_RESPONSE_BYTES) throw new ConnectError("", Code.ResourceExhausted);
        take(response);
      }
      end?.({ outcome: "answered", ...bytes });
    } catch (error) {
      const isRefused = error instanceof ConnectError && error.isWireError;
      end?.({ outcome: isRefused ? "refused" : "unanswered", ...bytes, ...(isRefused && { code: `${error.code}` }) });
      throw error;
    }
  }

  close(): void {
    this.http.destroy();
  }
}
