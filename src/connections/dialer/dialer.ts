import type { Socket } from "node:net";
import type { Destination, Dial } from "../../core/contract/server";
import type { SessionContext, Values } from "../../core/contract/system";
import { TlsClient } from "../tls/tls-client";
import type { Route } from "./route";
import { openSocket } from "./socket";

/** Opens all sockets of one connection. */
export class Dialer {
  readonly tls: TlsClient;

  constructor(
    readonly values: Values,
    secret: SessionContext["secret"],
  ) {
    this.tls = new TlsClient(secret);
  }

  readonly dial: Dial = (destination, signal) => {
    const open = () => this.open(destination, signal);
    return destination.tls ? this.tls.connect(destination, open, signal) : open();
  };

  /** Undefined for a direct connection. */
  async routeTo(_destination: Destination): Promise<Route | undefined> {
    return undefined;
  }

  /** Opens a socket over the route, without TLS. */
  async open(destination: Destination, signal: AbortSignal): Promise<Socket> {
    return (await openSocket(destination, signal)).setNoDelay(true);
  }
}
