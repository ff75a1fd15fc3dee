// The calls of gRPC over the sockets of the dialer.

import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from "node:http2";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { type DescMethodStreaming, fromBinary, toBinary } from "@bufbuild/protobuf";
import { EmptySchema } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import { createGrpcTransport } from "@connectrpc/connect-node";
import { noteActivity } from "../../../core/activity";
import type { SentLog } from "../../../core/contract/sent";
import { SharedTask } from "../../kit/recent-cache";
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

/** A connection that has got a GOAWAY finishes the calls that it has accepted, and takes no new ones. */
interface Link {
  readonly http: ClientHttp2Session;
  readonly socket: Socket;
  isRetired: boolean;
}

export class Channel {
  private link: Link;
  private readonly links = new Set<Link>();
  private readonly dials = new SharedTask<void>();
  private isClosed = false;

  /**
   * @param origin Such as `https://spark.example.com:443`. Each socket has its TLS already.
   * @param reconnect Asks the session for a further socket, after a gateway has retired the last one.
   */
  constructor(
    socket: Socket,
    private readonly reconnect: (signal: AbortSignal) => Promise<Socket>,
    private readonly origin: string,
    private readonly headers: Readonly<Record<string, string>>,
    private readonly sent: SentLog | undefined,
  ) {
    this.link = this.attach(socket);
  }

  /** Sends one message, and passes on each response. Rejects with a `ConnectError`. */
  async call(
    method: SparkMethod,
    request: Uint8Array,
    take: (response: Uint8Array) => void,
    signal: AbortSignal,
    isRepeat = false,
  ): Promise<void> {
    allowSpark(method);
    if (this.link.isRetired) await this.dials.run(signal, () => this.redial(signal));
    const { link } = this;
    let stream: ClientHttp2Stream | undefined;
    const { origin, host } = new URL(this.origin);
    const transport = createGrpcTransport({
      baseUrl: origin,
      acceptCompression: [],
      readMaxBytes: MAX_RESPONSE_BYTES,
      sessionManager: {
        authority: origin,
        request: async (verb, path, headers) => {
          stream = link.http.request({ ...headers, ":method": verb, ":path": path });
          return stream;
        },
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
      // A call that has crossed a GOAWAY has not been processed.
      const hasCrossed = link.isRetired && (!stream || stream.rstCode === constants.NGHTTP2_REFUSED_STREAM);
      if (!hasCrossed || isRepeat) throw error;
      await this.call(method, request, take, signal, true);
    }
  }

  close(): void {
    this.isClosed = true;
    for (const { http, socket } of this.links) {
      http.destroy();
      // After a GOAWAY, Node 22 waits for the server to close it.
      socket.destroy();
    }
  }

  private async redial(signal: AbortSignal): Promise<void> {
    this.link = this.attach(await this.reconnect(signal));
    if (this.isClosed) this.close();
  }

  private attach(socket: Socket): Link {
    const settings = { initialWindowSize: WINDOW_BYTES };
    const http = connect(this.origin, { createConnection: () => socket, settings }, () => {
      if (!http.destroyed) http.setLocalWindowSize(WINDOW_BYTES);
    });
    const link: Link = { http, socket, isRetired: false };
    this.links.add(link);
    // Each call gets the error too.
    http.on("error", () => {}).once("close", () => this.links.delete(link));
    http.once("goaway", (code) => {
      link.isRetired = code === constants.NGHTTP2_NO_ERROR;
    });
    return link;
  }
}
