import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { orUnknown } from "../../../core/failure";
import { age, count, size, type Text, text, verbatim } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { type Api, type Fields, numberIn, pairsIn, textIn } from "../client/api";
import { needQueue, queueIn } from "../client/queues";
import { canMonitor, tagsIn } from "../client/tags";
import { NO_MESSAGES, NO_STREAM } from "../documents/document";
import { connectionLabel, figure as countOrUnknown, exchangeLabel } from "./nodes";
import type { RabbitTarget } from "./target";

/** The facts of tooltips. A figure that the server does not tell is left out, or unknown. */
export async function readFacts(api: Api, target: RabbitTarget, signal: AbortSignal): Promise<readonly Fact[]> {
  switch (target.is) {
    case "root":
      return serverFacts(api, signal);
    case "queue":
      return queueFacts(api, target.vhost, target.name, signal);
    case "exchange":
      return exchangeFacts(api, target.vhost, target.name, signal);
    case "connection":
      return connectionFacts(await api.object("GET /api/connections/{connection}", [target.name], signal));
    case "channel":
      return channelFacts(await api.object("GET /api/channels/{channel}", [`${target.name} (${target.part})`], signal));
    default:
      return vhostFacts(await api.list("GET /api/vhosts", [], signal), target.vhost);
  }
}

const figure = (label: Text, value: number | undefined, show: (value: number) => Text = count): readonly Fact[] =>
  value === undefined ? [] : [{ label, value: show(value) }];

const words = (label: Text, value: string | undefined): readonly Fact[] =>
  value ? [{ label, value: verbatim(shown(value)) }] : [];

const perSecond = (rate: number): Text => text("{0}/s", count(rate));

export async function serverFacts(api: Api, signal: AbortSignal): Promise<readonly Fact[]> {
  const fields = await api.object("GET /api/overview", [], signal);
  const version = textIn(fields, "rabbitmq_version");
  return [
    { label: text("Server"), isVersion: true, value: verbatim(`RabbitMQ ${shown(version || "?")}`) },
    ...words(text("Cluster"), textIn(fields, "cluster_name")),
    ...figure(text("Queues"), numberIn(fields, "object_totals.queues")),
    ...figure(text("Ready"), numberIn(fields, "queue_totals.messages_ready")),
    ...figure(text("Unacknowledged"), numberIn(fields, "queue_totals.messages_unacknowledged")),
    // Only a user who sees the connections of all users is told the listeners.
    ...figure(text("Connections"), numberIn(fields, "object_totals.connections"), (connections) =>
      "listeners" in fields || fields.disable_stats === true
        ? count(connections)
        : text("{0} of this user", count(connections)),
    ),
    ...(fields.disable_stats === true
      ? [
          {
            label: text("Statistics"),
            value: text("turned off on the server, so consumers and rates are unknown"),
            isMissing: true,
          },
        ]
      : []),
  ];
}

function vhostFacts(all: readonly Fields[], vhost: string): readonly Fact[] {
  const fields = all.find((one) => textIn(one, "name") === vhost) ?? {};
  return [
    ...words(text("Virtual host"), vhost),
    ...words(text("Description"), textIn(fields, "description")),
    ...figure(text("Ready"), numberIn(fields, "messages_ready")),
    ...figure(text("Unacknowledged"), numberIn(fields, "messages_unacknowledged")),
    ...figure(text("Written"), numberIn(fields, "message_stats.publish_details.rate"), perSecond),
  ];
}

/** The most bindings in a tooltip. */
const MAX_SHOWN_BINDINGS = 5;

async function queueFacts(api: Api, vhost: string, name: string, signal: AbortSignal): Promise<readonly Fact[]> {
  const fields = await needQueue(api, vhost, name, signal);
  const { type, state, ready, unacknowledged, consumers, in: written, out, oldestAt } = queueIn(fields);
  const bindings = await api.list("GET /api/queues/{vhost}/{queue}/bindings", [vhost, name], signal).catch(orUnknown);
  const sources = (bindings ?? []).filter((binding) => textIn(binding, "source") !== "").map(formatSource);
  const more = sources.length > MAX_SHOWN_BINDINGS ? [`… (${sources.length})`] : [];
  return [
    { label: text("Ready"), value: countOrUnknown(ready) },
    { label: text("Unacknowledged"), value: countOrUnknown(unacknowledged) },
    { label: text("Consumers"), value: countOrUnknown(consumers) },
    ...figure(text("Written"), written, perSecond),
    ...figure(text("Read"), out, perSecond),
    ...figure(text("Oldest message"), oldestAt, age),
    ...words(text("Bound to"), [...sources.slice(0, MAX_SHOWN_BINDINGS), ...more].join(", ")),
    ...(bindings
      ? []
      : [{ label: text("Missing details"), value: text("the bindings could not be read"), isMissing: true }]),
    ...words(text("Type"), type),
    ...words(text("State"), state),
    ...policyFacts(fields),
    ...words(text("Arguments"), pairsIn(fields, "arguments")),
    ...figure(text("Size"), numberIn(fields, "message_bytes"), size),
    ...words(text("Queue"), name),
    { label: text("Messages"), value: type === "stream" ? NO_STREAM : NO_MESSAGES },
  ];
}

function formatSource(binding: Fields): string {
  const key = textIn(binding, "routing_key") || pairsIn(binding, "arguments") || "";
  return `${textIn(binding, "source")}${key && ` (${key})`}`;
}

const policyFacts = (fields: Fields): readonly Fact[] => [
  ...words(text("Policy"), textIn(fields, "policy")),
  ...words(text("Operator policy"), textIn(fields, "operator_policy")),
  ...words(text("Set by policies"), pairsIn(fields, "effective_policy_definition")),
];

async function exchangeFacts(api: Api, vhost: string, name: string, signal: AbortSignal): Promise<readonly Fact[]> {
  const fields = await api.object("GET /api/exchanges/{vhost}/{exchange}", [vhost, name || "amq.default"], signal);
  return [
    ...words(text("Type"), textIn(fields, "type")),
    ...figure(text("Written"), numberIn(fields, "message_stats.publish_in_details.rate"), perSecond),
    ...figure(text("Routed"), numberIn(fields, "message_stats.publish_out_details.rate"), perSecond),
    ...policyFacts(fields),
    ...words(text("Arguments"), pairsIn(fields, "arguments")),
    ...(name === "" ? [{ label: text("Bindings"), value: text("every queue, by its own name") }] : []),
    ...words(text("Exchange"), exchangeLabel(name)),
  ];
}

const connectionFacts = (fields: Fields): readonly Fact[] => [
  ...words(text("Connection"), connectionLabel(fields)),
  ...words(text("User"), textIn(fields, "user")),
  ...words(text("State"), textIn(fields, "state")),
  ...figure(text("Connected"), numberIn(fields, "connected_at"), age),
  ...words(text("Protocol"), textIn(fields, "protocol")),
  { label: text("TLS"), value: fields.ssl === undefined ? text("unknown") : fields.ssl ? text("yes") : text("no") },
  ...words(text("Address"), textIn(fields, "name")),
  ...words(text("Client"), pairsIn(fields, "client_properties")),
];

const channelFacts = (fields: Fields): readonly Fact[] => [
  ...figure(text("Consumers"), numberIn(fields, "consumer_count")),
  ...figure(text("Unacknowledged"), numberIn(fields, "messages_unacknowledged")),
  ...figure(text("Unconfirmed"), numberIn(fields, "messages_unconfirmed")),
  ...figure(text("Prefetch"), numberIn(fields, "prefetch_count")),
  ...words(text("State"), textIn(fields, "state")),
  ...words(inSense("amqp", text("Channel")), textIn(fields, "name")),
];

/** What the user may do, as far as the server tells. */
export async function readRights(api: Api, signal: AbortSignal): Promise<readonly Fact[]> {
  const fields = await api.object("GET /api/whoami", [], signal);
  const known = tagsIn(fields);
  const sees = canMonitor(known);
  return [
    ...words(text("User"), textIn(fields, "name")),
    ...words(text("Tags"), known.join(", ")),
    {
      label: text("Connections"),
      value: sees ? text("of all users") : text("only your own: the tag “monitoring” shows those of all users"),
    },
  ];
}
