import type { Connection } from "../core/contract/system";
import { isTunneled } from "../systems/kit/connection/route-fields";
import { type CredentialSources, Credentials } from "./credentials/credentials";
import { ContainerRoute } from "./dialer/containers/container-route";
import type { ContainerRouteHost } from "./dialer/containers/locators";
import { Dialer } from "./dialer/dialer";
import type { RouteHost } from "./dialer/route";

/** The sockets and credentials of one connection, shared by its session and its connection test. */
export interface ConnectionAccess {
  readonly dialer: Dialer;
  readonly credentials: Credentials;
}

/** Creates the route into containers, which a connection through SSH or a proxy does not have. */
export const createContainerRoute = (connection: Connection, host?: ContainerRouteHost): ContainerRoute | undefined =>
  host && !isTunneled(connection.values) ? new ContainerRoute(connection, host) : undefined;

/**
 * This module is loaded with the first connection.
 * @param closed releases everything
 */
export function createAccess(
  connection: Pick<Connection, "values" | "foreign">,
  sources: CredentialSources & RouteHost,
  closed: AbortSignal,
  containers?: ContainerRoute,
): ConnectionAccess {
  const credentials = new Credentials(connection, sources, closed);
  return { credentials, dialer: new Dialer(connection.values, credentials.secret, sources, closed, containers) };
}
