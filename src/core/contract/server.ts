import type { Socket } from "node:net";
import type { AddressMapping, Text } from "../text";

/**
 * Opens a socket over the route of a connection, and completes the TLS handshake if there is one. The signal applies
 * until then; afterwards the caller destroys the socket. Problems with the route or the certificate files reject with a
 * `Failure`, those with the destination with Node's error codes (see `requestFailure`).
 */
export type Dial = (destination: Destination, signal: AbortSignal) => Promise<Socket>;

export interface Destination {
  /** The host's name or IP address. A name is resolved at the far end of the route. */
  readonly host: string;
  readonly port: number;
  /** The path of a Unix socket, which takes the place of the host and the port. */
  readonly socket?: string;
  /** The TLS settings. Without them, the socket does not use TLS. */
  readonly tls?: TlsSettings;
  /** The host before a host map replaced it. The certificate must name it, unless `tls.serverName` is set. */
  readonly originalHost?: string;
  /** True if the server speaks HTTP, so the editor's proxy applies unless the connection has a route of its own. */
  readonly isHttp?: boolean;
}

/** The TLS fields of a connection. Files are paths as written in the profile; their passwords are secrets. */
export interface TlsSettings {
  readonly serverName?: string;
  /** Further names that the certificate may have instead. They are not sent as SNI. */
  readonly otherNames?: readonly string[];
  /** The protocol that is offered in the handshake, such as `h2`. */
  readonly protocol?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly keyStore?: string;
  readonly trustStore?: string;
  /** False to check the certificate's authority, but not its name. */
  readonly verifyHostname?: boolean;
  /**
   * Which authorities are trusted besides `ca` and `trustStore`. By default, `ca` adds to the public ones.
   * - "nobody": `ca` replaces the public authorities.
   * - "machine": Every authority that would be trusted without these fields stays trusted.
   */
  readonly alsoTrusts?: "nobody" | "machine";
  /** The prefix of the fields `ca` and `trustStore` and of their password in the profile, such as `registry.`. */
  readonly trustPrefix?: string;
  /** The prefix of the fields `cert`, `key` and `keyStore` in the profile. */
  readonly clientPrefix?: string;
}

/** One server of a connection, with everything that is needed to connect without the system's own client. */
export interface Server extends Destination {
  /** What messages call the server, such as "Redis", "Kafka's broker 2" or "The DataNode". */
  readonly role: Text;
  /** The address that the cluster announced, if the profile's map replaces it with another. */
  readonly announced?: string;
  /** The map entries to propose if the server cannot be reached. They may also cover other nodes. */
  readonly proposed?: AddressMapping["entries"];
  /** The fields of the connection that can fix problems with this server. */
  readonly fields: ServerFields;
}

interface ServerFields {
  /** The field that has the host and the port. It is absent for a node that the cluster announced. */
  readonly host?: string;
  /** The field that maps announced addresses to reachable ones. */
  readonly map?: string;
  readonly ca?: string;
  readonly serverName?: string;
  /** The field that turns TLS on, which is a boolean or a URL with a scheme. */
  readonly tls?: string;
}
