import type { Socket } from "node:net";
import { MongoCredentials } from "mongodb/lib/cmap/auth/mongo_credentials";
import type { ConnectModule } from "mongodb/lib/cmap/connect";
import type { Connection } from "mongodb/lib/cmap/connection";

interface SocketSource {
  open(): Promise<Socket>;
  /** the password for the login on one socket; undefined if it needs none */
  password(): Promise<string> | undefined;
}

const sources = new WeakMap<typeof Connection, SocketSource>();

/** Supplies the sockets and passwords of the client that has this `connectionType`. */
export function supplySockets(connectionType: typeof Connection, source: SocketSource): void {
  sources.set(connectionType, source);
}

// The driver has no option for a socket factory or a changing password, so the two functions with which it connects are
// wrapped: `makeSocket` for monitors and `connect` for the pool. An import would be a read-only view of them.
const library: ConnectModule = require("mongodb/lib/cmap/connect");
const { connect, makeSocket } = library;

library.makeSocket = async (options) =>
  makeSocket({ ...options, existingSocket: await sources.get(options.connectionType)?.open() });

library.connect = async (options) => {
  const source = sources.get(options.connectionType);
  const credentials =
    options.credentials && MongoCredentials.merge(options.credentials, { password: await source?.password() });
  return connect({ ...options, credentials, existingSocket: await source?.open() });
};
