import { type Api, type Fields, textIn } from "./api";

/** The releases from which the server behaves differently, as major and minor version. */
const SINCE = {
  /** MQTT no longer passes through a channel of AMQP 0-9-1, which is where messages are counted. */
  nativeMqtt: [3, 12],
  /** A message is stored in its publisher's protocol, and converted for a consumer of another one. */
  messageContainers: [3, 13],
  /** AMQP 1.0 is built in, and does not pass through such a channel either. */
  nativeAmqp10: [4, 0],
  /** Every quorum queue prefers messages with a priority above 4. */
  quorumPriorities: [4, 0],
  /** Quorum queues tell all priorities apart. A message without one has 4. */
  strictPriorities: [4, 3],
  /** `basic.nack` does not count against the delivery limit. Closing the channel still does. */
  uncountedNack: [4, 3],
} as const;

export function hasFeature(version: string, feature: keyof typeof SINCE): boolean {
  const [major = 0, minor = 0] = version.split(".").map((part) => Number.parseInt(part, 10));
  const [firstMajor, firstMinor] = SINCE[feature];
  return major > firstMajor || (major === firstMajor && minor >= firstMinor);
}

export const versionIn = (overview: Fields): string => textIn(overview, "rabbitmq_version");

/** The version of the node that serves the management API. */
export const readVersion = async (api: Api, signal: AbortSignal): Promise<string> =>
  versionIn(await api.object("GET /api/overview", [], signal, { query: { columns: "rabbitmq_version" } }));
