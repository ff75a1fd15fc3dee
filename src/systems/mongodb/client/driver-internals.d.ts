/** The internals of mongodb 7.5.0 that this folder uses. The package is pinned to that version. */
declare module "mongodb/lib/cmap/connection" {
  import type { Socket } from "node:net";
  import type { Document, MongoCredentials } from "mongodb";

  /** OP_QUERY for the first request on a socket, then OP_MSG */
  export type Request = { readonly requestId: number } & (
    | { readonly query: Document }
    | { readonly command: Document; serializeBson(): Uint8Array }
  );

  export interface Response {
    readonly raw: Uint8Array;
    parse(): Uint8Array;
  }

  export interface RequestOptions {
    readonly signal?: AbortSignal;
  }

  export interface AuthProvider {
    prepare(handshake: Document): Promise<Document>;
    auth(context: { connection: Connection; credentials: MongoCredentials; response: Document }): Promise<void>;
  }

  export class Connection {
    constructor(socket: Socket, options: unknown);
    protected readonly socket: Socket;
    get hasSessionSupport(): boolean;
    command(namespace: { db: string }, command: Document): Promise<Document>;
    /** Every request passes through here, including handshakes and logins. */
    protected sendWire(request: Request, options: RequestOptions, responseType: unknown): AsyncGenerator<unknown>;
    protected readMany(options: RequestOptions): AsyncGenerator<Response>;
    /** Destroys the socket and rejects the pending request. */
    onError(error: unknown): void;
  }
}

declare module "mongodb/lib/cmap/connect" {
  import type { Socket } from "node:net";
  import type { MongoCredentials } from "mongodb";
  import type { Connection } from "mongodb/lib/cmap/connection";

  interface ConnectOptions {
    readonly connectionType: typeof Connection;
    readonly credentials?: MongoCredentials;
    /** used in place of a new socket */
    readonly existingSocket?: Socket;
  }

  export interface ConnectModule {
    makeSocket(options: ConnectOptions): Promise<Socket>;
    /** Opens a socket, sends the handshake and logs in. */
    connect(options: ConnectOptions): Promise<Connection>;
  }
}

declare module "mongodb/lib/cmap/auth/mongo_credentials" {
  export { MongoCredentials } from "mongodb";
}
