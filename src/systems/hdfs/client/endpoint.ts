import type { Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { withoutLogin } from "../../../core/secrets/known-secrets";
import { type Text, text } from "../../../core/text";
import { fieldList, formatHostPort, type HostMap, mapHostPort } from "../../kit/fields";
import { isWebAddress, type Origin, parseWebAddress, type WebAddress } from "../../kit/web-address";

/** The address of WebHDFS. `prefix` is the path before `/webhdfs/v1`, which only gateways have. */
export interface Endpoint extends WebAddress {
  /** true: an https:// address may redirect to DataNodes at http:// */
  readonly allowHttpDataNodes?: boolean;
}

/** Reads the url of a NameNode or a gateway, or says what is wrong with it. */
export function parseEndpoint(url: string): Endpoint | Text {
  const suggestion = httpUrlFor(url);
  if (suggestion) return text("must be the HTTP address of the NameNode, such as {0}", suggestion);
  const address = parseWebAddress(url, "http://localhost:9870");
  if (!isWebAddress(address)) return address;
  return { ...address, prefix: address.prefix.replace(OWN_PATH, "") };
}

/** The API or a page of the NameNode, as opposed to the path of a gateway. */
const OWN_PATH = /\/(webhdfs(\/v1(\/.*)?)?|(dfshealth|explorer|index)\.(html|jsp))$/;

/** The likely HTTP address for a URL of Hadoop's own clients. The port of hdfs:// is that of RPC. */
function httpUrlFor(url: string): string | undefined {
  const match = /^\s*(s?web)?hdfs:(?:\/\/(?:[^/?#]*@)?(\[[^\]/]*\]|[^:/?#]*)(?::(\d{1,5})\b)?)?/i.exec(url);
  if (!match) return undefined;
  const [, web, host, port] = match;
  const [scheme, defaultPort] = web?.toLowerCase() === "sweb" ? ["https", 9871] : ["http", 9870];
  return `${scheme}://${host || "localhost"}:${(web && port) || defaultPort}`;
}

/** The URLs of the NameNodes, or of the gateway, with the names of their fields: `url`, `standby[1]`. */
export function endpointsIn(values: Values) {
  const read = (field: string, entry: string, url: string) => ({ field, entry, url, endpoint: parseEndpoint(url) });
  const standby = fieldList(values.standby).map((url, index) => read("standby", `standby[${index}]`, url));
  return [read("url", "url", String(values.url ?? "")), ...standby] as const;
}

/** The endpoints of a connection. Throws a failure "invalid" if one of the URLs is wrong. */
export function requireEndpoints(values: Values): readonly [Endpoint, ...Endpoint[]] {
  const usable = ({ url, endpoint }: ReturnType<typeof endpointsIn>[0]): Endpoint => {
    if (isWebAddress(endpoint)) return { ...endpoint, allowHttpDataNodes: values.allowHttpDataNodes === true };
    const what = text("The HDFS URL “{0}” is invalid.", withoutLogin(url));
    throw new Failure({ code: "invalid", what, why: endpoint });
  };
  const [first, ...standby] = endpointsIn(values);
  return [usable(first), ...standby.map(usable)];
}

/** The address at which a DataNode can be reached from here. */
export const mapOrigin = (origin: Origin, map: HostMap): Origin => ({ ...origin, ...mapHostPort(origin, map) });

/** Only an entry with a port applies: one for the host alone is meant for a DataNode on the same machine. */
export const mapNameNode = (origin: Origin, map: HostMap): Origin =>
  map.has(formatHostPort(origin)) ? mapOrigin(origin, map) : origin;

export const isSameOrigin = (a: Origin, b: Origin): boolean =>
  a.protocol === b.protocol && a.host === b.host && a.port === b.port;
