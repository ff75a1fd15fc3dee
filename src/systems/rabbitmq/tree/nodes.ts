import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Node, Tone } from "../../../core/contract/system";
import { count, plural, type Text, text, verbatim } from "../../../core/text";
import { type Fields, numberIn, pairsIn, textIn } from "../client/api";
import type { Queue } from "../client/queues";
import { isNamedDelay } from "../dead-letters/delays";
import type { ListName } from "./target";

/** The rows of the tree, made from what the server tells. A figure that it does not tell is left out, or unknown. */

const named = (name: string) => ({
  label: name === "" ? '""' : shown(name),
  ...(shown(name) === name ? {} : { name }),
});

export const figure = (value: number | undefined): Text => (value === undefined ? text("unknown") : count(value));

export function vhostNode(top: Address, fields: Fields): Node {
  const name = textIn(fields, "name");
  const [ready, unacknowledged] = [numberIn(fields, "messages_ready"), numberIn(fields, "messages_unacknowledged")];
  return {
    address: child(top, name),
    kind: "rabbitmq.vhost",
    ...named(name),
    detail: waiting(ready, unacknowledged),
    icon: "folder-library",
    expandable: true,
    readable: false,
    role: text("virtual host"),
  };
}

/** Uses the words of RabbitMQ's own management page. */
function waiting(ready: number | undefined, unacknowledged: number | undefined): readonly Text[] {
  if (ready === undefined) return [text("messages unknown")];
  if (!ready && !unacknowledged) return [text("empty")];
  return [
    ...(ready ? [text("{0} ready", count(ready))] : []),
    ...(unacknowledged ? [text("{0} unacked", count(unacknowledged))] : []),
  ];
}

const consumersText = (consumers: number): Text =>
  consumers ? plural(consumers, "1 consumer", "{0} consumers") : text("no consumers");

const LISTS = {
  queues: { label: "Queues", title: text("Queues"), icon: "inbox", role: text("list of queues"), opens: "queues" },
  exchanges: {
    label: "Exchanges",
    title: text("Exchanges"),
    icon: "type-hierarchy-sub",
    role: text("list of exchanges"),
  },
  connections: { label: "Connections", title: text("Connections"), icon: "plug", role: text("list of connections") },
} as const;

/** @param isOwn true: only the items of this user were counted */
export const listNode = (vhost: Address, list: ListName, length: number | undefined, isOwn = false): Node => ({
  address: child(vhost, list),
  kind: `rabbitmq.${list}`,
  ...LISTS[list],
  detail: [isOwn && length !== undefined ? text("{0} of this user", count(length)) : figure(length)],
  expandable: true,
  readable: false,
});

/** States in which a queue works. */
const WORKING = /^(running|idle|flow)?$/;

export function queueNode(list: Address, queue: Queue): Node {
  const { name, type, state, ready, unacknowledged, consumers } = queue;
  const tone = chooseTone(queue);
  const trouble = WORKING.test(state) ? [] : [verbatim(state)];
  const kept = type === "stream" && ready ? [text("{0} kept", count(ready))] : undefined;
  return {
    address: child(list, name),
    kind: "rabbitmq.queue",
    ...named(name),
    detail: [
      ...trouble,
      ...(kept ?? waiting(ready, unacknowledged)),
      ...(tone === "warning" ? [text("no consumers")] : []),
    ],
    moreDetail: [
      ...(consumers === undefined || tone === "warning" ? [] : [consumersText(consumers)]),
      ...(type === "classic" || !type ? [] : [verbatim(type)]),
    ],
    icon: type === "stream" ? "list-ordered" : "inbox",
    ...(tone ? { tone } : {}),
    expandable: false,
    readable: true,
    opens: "queues",
    role: text("queue"),
  };
}

/** A stream keeps its messages, whether or not somebody reads them, and a delay queue needs no consumer. */
export function chooseTone(queue: Queue): Tone | undefined {
  const { type, state, ready, unacknowledged, consumers } = queue;
  if (!WORKING.test(state)) return "error";
  if (ready && consumers === 0 && type !== "stream" && !isNamedDelay(queue)) return "warning";
  return ready === 0 && !unacknowledged ? "muted" : undefined;
}

export const exchangeLabel = (name: string): string => (name === "" ? "(AMQP default)" : shown(name));

/** The default exchange has a binding for each queue, with its name as the key. */
export function exchangeNode(list: Address, fields: Fields): Node {
  const name = textIn(fields, "name");
  const rate = numberIn(fields, "message_stats.publish_in_details.rate");
  return {
    address: child(list, name),
    kind: "rabbitmq.exchange",
    label: exchangeLabel(name),
    ...(exchangeLabel(name) === name ? {} : { name }),
    detail: [
      verbatim(shown(textIn(fields, "type"))),
      ...(fields.internal === true ? [text("internal")] : []),
      ...(rate ? [text("{0}/s", count(rate))] : []),
    ],
    icon: "type-hierarchy-sub",
    ...(/^amq\./.test(name) && !rate ? { tone: "muted" as const } : {}),
    expandable: name !== "",
    readable: true,
    role: text("exchange"),
  };
}

/** A queue may have several bindings, which differ in their keys or arguments. */
export const bindingId = (fields: Fields): string =>
  [textIn(fields, "destination"), textIn(fields, "destination_type"), textIn(fields, "properties_key")].join(" ");

export function bindingNode(exchange: Address, fields: Fields): Node {
  const destination = textIn(fields, "destination");
  const isQueue = textIn(fields, "destination_type") !== "exchange";
  const key = textIn(fields, "routing_key");
  const pairs = pairsIn(fields, "arguments");
  return {
    address: child(exchange, bindingId(fields)),
    kind: "rabbitmq.binding",
    label: shown(destination),
    name: destination,
    detail: [
      ...(key === "" && pairs ? [] : [verbatim(key === "" ? '""' : shown(key))]),
      ...(pairs ? [verbatim(pairs)] : []),
      ...(isQueue ? [] : [text("exchange")]),
    ],
    icon: isQueue ? "arrow-right" : "type-hierarchy-sub",
    expandable: false,
    readable: false,
    role: text("binding"),
  };
}

/** The name that the program has given to its connection, or its address. */
export function connectionLabel(fields: Fields): string {
  const { client_properties: properties } = fields;
  const given = typeof properties === "object" && properties && "connection_name" in properties;
  const name = textIn(fields, "user_provided_name") || (given ? String(properties.connection_name) : "");
  return shown(name || textIn(fields, "name"));
}

export function connectionNode(list: Address, fields: Fields): Node {
  const name = textIn(fields, "name");
  const label = connectionLabel(fields);
  const state = textIn(fields, "state");
  const trouble = state === "running" || !state ? [] : [verbatim(shown(state))];
  const channels = numberIn(fields, "channels");
  return {
    address: child(list, name),
    kind: "rabbitmq.connection",
    label,
    ...(label === name ? {} : { name }),
    detail: [
      ...trouble,
      ...(channels === undefined ? [] : [plural(channels, "1 channel", "{0} channels")]),
      verbatim(shown(textIn(fields, "user"))),
    ],
    moreDetail:
      label === name ? [] : [verbatim(`${shown(textIn(fields, "peer_host"))}:${numberIn(fields, "peer_port") ?? "?"}`)],
    icon: "plug",
    ...(/^block/.test(state) ? { tone: "warning" as const } : {}),
    expandable: true,
    readable: true,
    role: text("connection"),
  };
}

export function channelNode(connection: Address, fields: Fields): Node {
  const number = `${numberIn(fields, "number") ?? "?"}`;
  const prefetch = numberIn(fields, "prefetch_count");
  const [consumers, unacknowledged] = [numberIn(fields, "consumer_count"), numberIn(fields, "messages_unacknowledged")];
  return {
    address: child(connection, number),
    kind: "rabbitmq.channel",
    label: `Channel ${number}`,
    title: text("Channel {0}", number),
    name: textIn(fields, "name"),
    detail: [
      ...(unacknowledged ? waiting(0, unacknowledged) : []),
      consumers === undefined ? text("consumers: {0}", figure(consumers)) : consumersText(consumers),
    ],
    moreDetail: prefetch ? [text("prefetch {0}", count(prefetch))] : [],
    icon: "symbol-event",
    expandable: false,
    readable: true,
    role: text("channel"),
  };
}
