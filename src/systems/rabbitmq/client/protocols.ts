// Only channels of AMQP 0-9-1 feed `message_stats`, so counters and rates lack other protocols (rabbitmq-server#16528).
import type { Missing } from "../../../core/contract/lag";
import { text } from "../../../core/text";
import { type Api, textIn } from "./api";
import { hasFeature } from "./version";

const STREAMS = "RabbitMQ Streams";

/** The name of a connection's protocol, if it bypasses those channels. STOMP and the older plugins use one. */
export function nameIfUncounted(protocol: string, version: string): string | undefined {
  if (/AMQP 1\b/.test(protocol) && hasFeature(version, "nativeAmqp10")) return "AMQP 1.0";
  if (protocol.includes("MQTT") && hasFeature(version, "nativeMqtt")) return "MQTT";
  return protocol === "stream" ? STREAMS : undefined;
}

/**
 * The protocols of `nameIfUncounted` that clients use, by the open connections that the user may see.
 * @param vhost absent: of all virtual hosts
 */
async function listProtocols(
  api: Api,
  version: string,
  vhost: string | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = await api.longList("GET /api/connections", signal, { query: { columns: "vhost,protocol" } }, (row) =>
    vhost === undefined || row.vhost === vhost ? nameIfUncounted(textIn(row, "protocol"), version) : undefined,
  );
  return [...new Set(names)].filter((name) => name !== undefined).sort();
}

/** The traffic that is not counted. */
export const listUncounted = async (...args: Parameters<typeof listProtocols>): Promise<readonly Missing[]> =>
  (await listProtocols(...args)).map((name) => ({
    what: text("Messages over {0}", name),
    why: text("A client uses this protocol, and RabbitMQ does not count what it publishes or consumes."),
  }));

/** The protocols in use whose messages a queue converts for a consumer of AMQP 0-9-1. */
export async function listConverted(
  api: Api,
  version: string,
  vhost: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (!hasFeature(version, "messageContainers")) return [];
  return (await listProtocols(api, version, vhost, signal)).filter((name) => name !== STREAMS);
}

/** The virtual hosts with a client that may consume from a queue without being counted. The stream protocol reads none. */
export async function listUncountedHosts(
  api: Api,
  version: string,
  signal: AbortSignal,
): Promise<ReadonlySet<unknown>> {
  if (!hasFeature(version, "nativeMqtt")) return new Set();
  const hosts = await api.longList("GET /api/connections", signal, { query: { columns: "vhost,protocol" } }, (row) =>
    (nameIfUncounted(textIn(row, "protocol"), version) ?? STREAMS) === STREAMS ? undefined : row.vhost,
  );
  return new Set(hosts);
}
