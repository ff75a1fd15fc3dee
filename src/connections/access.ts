import type { Connection } from "../core/contract/system";
import { type CredentialSources, Credentials } from "./credentials/credentials";
import { Dialer } from "./dialer/dialer";
import type { RouteHost } from "./dialer/route";

/** The sockets and credentials of one connection, shared by its session and its connection test. */
export interface ConnectionAccess {
  readonly dialer: Dialer;
  readonly credentials: Credentials;
}

/**
 * This module is loaded with the first connection.
 * @param closed releases everything
 */
export function createAccess(
  connection: Pick<Connection, "values" | "foreign">,
  sources: CredentialSources & RouteHost,
  closed: AbortSignal,
): ConnectionAccess {
  const credentials = new Credentials(connection, sources, closed);
  return { credentials, dialer: new Dialer(connection.values, credentials.secret, sources, closed) };
}
