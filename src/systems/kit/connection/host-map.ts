import type { Destination, Server } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { checkHostMap, type FieldProblem, mapHostPort, toHostMap } from "../fields";

export const HOST_MAP_FIELD: Field = {
  name: "hostMap",
  type: "map",
  label: text("Address mapping"),
  help: text("Maps server addresses that are unreachable from here to other addresses: host:port to host:port."),
  advanced: true,
};

/** Applies the connection's `hostMap` to a server. The server's certificate must still have the original name. */
export function mapDestination<T extends Destination>(server: T, values: Values): T {
  const { host, port } = mapHostPort(server, toHostMap(values.hostMap));
  return host === server.host && port === server.port ? server : { ...server, host, port, originalHost: server.host };
}

/** Like `mapDestination`. Errors about a mapped address name `hostMap` as the field to correct. */
export function mapServer(server: Server, values: Values): Server {
  const mapped = mapDestination(server, values);
  if (mapped === server) return server;
  const { host = "url", tls = host } = server.fields;
  return { ...mapped, fields: { ...server.fields, tls, host: HOST_MAP_FIELD.name } };
}

/** Checks `hostMap`. An entry without a port applies to all ports of its host, so any default port will do here. */
export const checkHostMapField = (values: Values): FieldProblem => checkHostMap(values, HOST_MAP_FIELD.name, 1);
