import type { Server } from "../../../core/contract/server";
import type { Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { isWebAddress, type Origin } from "../../kit/web-address";
import type { Call } from "./call";
import type { Client } from "./client";
import { dataNodeDestination, nameNodeDestination } from "./destinations";
import { endpointsIn, mapOrigin } from "./endpoint";
import { object, parseJson, string } from "./path";

export const nameNodes = (values: Values): readonly Server[] =>
  endpointsIn(values).flatMap(({ field, endpoint }) => {
    if (!isWebAddress(endpoint)) return [];
    const fields = { host: field, ca: "ca", serverName: "serverName" };
    return [{ role: text("The NameNode"), ...nameNodeDestination(endpoint, values), fields }];
  });

/**
 * Number of DataNodes that are tested. A large cluster has thousands, and usually all of their names resolve, or none.
 */
const MAX_DATANODES = 20;

/** The DataNodes to which the NameNode may redirect; none if JMX is closed or a gateway is in between. */
export async function dataNodes(client: Client, values: Values, call: Call) {
  const live = object(parseJson((await client.nameNodeInfo("LiveNodes", call)) ?? "{}")) ?? {};
  const protocol = String(values.url).toLowerCase().startsWith("https:") ? "https:" : "http:";
  return Object.entries(live)
    .slice(0, MAX_DATANODES)
    .flatMap(([name, node]): Server[] => {
      const origin = webOrigin(name, node, protocol);
      if (!origin) return [];
      const announced = formatHostPort(origin);
      const destination = dataNodeDestination(mapOrigin(origin, client.hostMap), origin.host, values);
      const role = text("The DataNode {0}", announced);
      return [{ role, ...destination, announced, fields: { map: "hostMap", ca: "ca" } }];
    });
}

/**
 * The address that redirects contain: host name and web port. The web server may listen at `0.0.0.0:9864`, which
 * lacks the host.
 * @param name and `node`: an entry of `LiveNodes`
 */
export function webOrigin(name: string, node: unknown, protocol: Origin["protocol"]): Origin | undefined {
  const address = string(object(node)?.[protocol === "https:" ? "infoSecureAddr" : "infoAddr"]);
  const host = /^(.+?)(?::\d+)?$/.exec(name)?.[1];
  const port = Number(/:(\d+)$/.exec(address ?? "")?.[1] ?? Number.NaN);
  return host && Number.isInteger(port) ? { protocol, host, port } : undefined;
}
