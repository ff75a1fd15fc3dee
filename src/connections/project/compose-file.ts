import type { Connection, System } from "../../core/contract/system";
import type { StoredProject } from "../stored";

/** The path in a source such as `/shop/docker-compose.yml#redis`, for servers that were stored without `composeFile`. */
const COMPOSE_SOURCE = /^.*compose[^/\\]*\.ya?ml(?=#)/i;

/** Finds the Compose file from which the user has accepted a connection's server. */
export function findComposeFile(
  { accepted }: StoredProject,
  { values }: Connection,
  system: System,
): string | undefined {
  const server = accepted.find((one) => one.system === system.id && one.endpoint === system.endpoint(values));
  return server?.composeFile ?? server?.sources.flatMap((source) => COMPOSE_SOURCE.exec(source) ?? [])[0];
}
