import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { TabColumn, TabRow, TabTable } from "../../../core/contract/place-page";
import { orUnknown } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { countIn, type Fields, fieldsIn, textIn } from "../client/api";
import { connectionLabel } from "../tree/nodes";
import type { PageContext } from "./context";
import { countCell, NO_STATISTICS, nameCell } from "./figures";

const COLUMNS: readonly TabColumn[] = [
  { id: "connection", label: text("Connection"), content: "text", minWidth: 160 },
  {
    id: "prefetch",
    label: text("Prefetch"),
    help: text("How many unacknowledged messages the consumer may hold. Its channel may have a further limit."),
  },
  { id: "acknowledgement", label: text("Acknowledgement"), content: "text", minWidth: 165 },
  { id: "state", label: text("State"), content: "text" },
  { id: "user", label: text("User"), content: "text" },
  { id: "address", label: text("Address"), content: "text", minWidth: 140 },
  { id: "tag", label: text("Consumer Tag"), content: "text", minWidth: 240 },
];

/** The name that a program has given to its connection costs a request. Further connections show their address. */
const MAX_NAMED_CONNECTIONS = 10;

export async function readConsumers(
  { api, visibility }: PageContext,
  queue: Fields,
  address: Address,
  signal: AbortSignal,
): Promise<TabTable> {
  const consumers = Array.isArray(queue.consumer_details) ? queue.consumer_details.map(fieldsIn) : [];
  const channels = consumers.map((consumer) => fieldsIn(consumer.channel_details));
  // The server would log each refused request for the connection of another user.
  const visible = (await visibility.seesOtherUsers(signal)) ? channels : [];
  const connections = [...new Set(visible.map((channel) => textIn(channel, "connection_name")))].filter(Boolean);
  const readName = async (name: string) => {
    const fields = await api.object("GET /api/connections/{connection}", [name], signal).catch(orUnknown);
    return [name, fields && connectionLabel(fields)] as const;
  };
  const names = new Map(await Promise.all(connections.sort().slice(0, MAX_NAMED_CONNECTIONS).map(readName)));
  const rows = consumers.map((consumer, at): TabRow => {
    const channel = channels[at] ?? {};
    const [connection, tag] = [textIn(channel, "connection_name"), textIn(consumer, "consumer_tag")];
    const title = connection ? verbatim(names.get(connection) ?? shown(connection)) : text("unknown");
    // The prefetch does not apply to a consumer that sends no acknowledgements.
    const prefetch = consumer.ack_required === false ? 0 : countIn(consumer, "prefetch_count");
    return {
      id: `${textIn(channel, "name") || at} ${tag}`,
      title,
      address,
      cells: {
        connection: { text: title },
        prefetch: prefetch === 0 ? { text: text("unlimited"), value: "unlimited" } : countCell(prefetch),
        acknowledgement: { text: consumer.ack_required === false ? text("automatic") : text("manual") },
        state: nameCell(textIn(consumer, "activity_status")),
        user: nameCell(textIn(channel, "user")),
        address: nameCell([channel.peer_host, channel.peer_port].filter(Boolean).join(":")),
        tag: { ...nameCell(tag), isMuted: true },
      },
    };
  });
  const counted = countIn(queue, "consumers");
  const isComplete = counted !== undefined && rows.length >= counted;
  const unlisted = { what: text("The consumers"), why: text("RabbitMQ does not list all of them at the moment.") };
  return {
    columns: COLUMNS,
    rows,
    count: counted === undefined ? undefined : Math.max(counted, rows.length),
    empty: isComplete ? text("This queue has no consumers.") : undefined,
    missing: isComplete ? [] : [(await visibility.hasStatistics(signal)) ? unlisted : NO_STATISTICS],
  };
}
