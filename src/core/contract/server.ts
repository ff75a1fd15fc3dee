import type { Socket } from "node:net";
import type { AddressMapping, Text } from "../text";

/**
 * Opens a socket over the route of a connection, and completes the TLS handshake if there is one. The signal applies until
 * then; afterwards the caller destroys the socket. Problems with the route or the certificate files reject with a `Failure`,
 * those with the destination with Node's error codes (see `requestFailure`).
 */
export type Dial = (destination: Destination, signal: AbortSignal) => Promise<Socket>;

export interface Destination {
  /** resolved at the far end of the route */
  readonly host: string;
  readonly port: number;
  /** path of a Unix socket, in place of host and port */
  readonly socket?: string;
  /** absent: no TLS */
  readonly tls?: TlsSettings;
  /** the host before a host map replaced it, which the certificate must name unless `tls.serverName` is set */
  readonly originalHost?: string;
  /** true: the server speaks HTTP, so the editor's proxy applies if the connection has no route of its own */
  readonly isHttp?: boolean;
}

/** The TLS fields of a connection. Files are paths as written in the profile; their passwords are secrets. */
export interface TlsSettings {
  readonly serverName?: string;
  /** further names that the certificate may have instead; they are not sent as SNI */
  readonly otherNames?: readonly string[];
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly keyStore?: string;
  readonly trustStore?: string;
  /** false: the authority is checked, but not the name */
  readonly verifyHostname?: boolean;
  /**
   * Whom it trusts besides `ca` and `trustStore`. By default, `ca` adds to the public authorities.
   * - `nobody`: `ca` replaces the public authorities.
   * - `machine`: everything that is trusted without them.
   */
  readonly alsoTrusts?: "nobody" | "machine";
  /** what precedes the names of the fields `ca` and `trustStore` and of the password, such as `registry.` */
  readonly trustPrefix?: string;
  /** the same for `cert`, `key` and `keyStore` */
  readonly clientPrefix?: string;
}

/** One server of a connection, with everything that is needed to connect without the system's own client. */
export interface Server extends Destination {
  /** "Redis", "Kafka's broker 2", "The DataNode": what kind of server it is */
  readonly role: Text;
  /** as the server announced it, where the profile's map leads elsewhere */
  readonly announced?: string;
  /** the entries to offer for the map if the server cannot be reached, also for other nodes */
  readonly proposed?: AddressMapping["entries"];
  /** the fields of the connection that fix problems with this server */
  readonly fields: ServerFields;
}

interface ServerFields {
  /** the field with the host and the port; absent for a node that the cluster announced */
  readonly host?: string;
  /** the field that maps announced addresses to reachable ones */
  readonly map?: string;
  readonly ca?: string;
  readonly serverName?: string;
  /** a boolean field, or the URL whose scheme turns TLS on */
  readonly tls?: string;
}
