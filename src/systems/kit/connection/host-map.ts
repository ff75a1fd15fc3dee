import type { Destination } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { hostMapOf, mapHostPort } from "../fields";

export const HOST_MAP_FIELD: Field = {
  name: "hostMap",
  type: "map",
  label: text("Address mapping"),
  help: text("Maps server addresses that are unreachable from here to other addresses: host:port to host:port."),
  advanced: true,
};

/** Where to dial a server, after the connection's `hostMap`. Its certificate must still have the original name. */
export function mapDestination<T extends Destination>(server: T, values: Values): T {
  const { host, port } = mapHostPort(server, hostMapOf(values.hostMap));
  return host === server.host && port === server.port ? server : { ...server, host, port, originalHost: server.host };
}
