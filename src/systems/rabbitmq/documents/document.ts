import { encodeUtf8 } from "../../../core/bytes";
import type { DocumentPart } from "../../../core/contract/document";
import type { Range } from "../../../core/contract/system";
import { Failure, orUnknown } from "../../../core/failure";
import { advise, text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { partOfBytes } from "../../kit/document-part";
import { type Api, countIn } from "../client/api";
import { findQueue } from "../client/queues";
import type { RabbitTarget } from "../tree/target";

type Json = ReadonlyMap<Decoded, Decoded>;

/** What a reader looks for first. */
const FIRST = ["name", "vhost", "type", "state", "messages", "messages_ready", "messages_unacknowledged", "consumers"];

/** Figures of the Erlang process behind a thing, which say nothing about the thing. */
const NOISE = /^(backing_queue_status|garbage_collection|reductions.*|.*_ctag)$/;

/** Why a queue shows no messages, wherever somebody may look for them. */
export const NO_MESSAGES = advise(
  text(
    "Messages are not shown: RabbitMQ can only deliver and requeue them, which marks them as redelivered. Use “Peek Messages…” in a profile that allows editing.",
  ),
  { outside: "Messages are not shown: RabbitMQ can only deliver and requeue them, which marks them as redelivered." },
);

/** The same for a stream, whose messages stay where they are. */
export const NO_STREAM = text(
  "Stream messages are not shown: they require the stream protocol and cannot be read through the management API.",
);

/** A queue with its bindings, an exchange with both sides, a connection with its channels, or a channel, as JSON. */
export async function readDocument(
  api: Api,
  target: RabbitTarget,
  part: string | undefined,
  range: Range,
  signal: AbortSignal,
): Promise<DocumentPart> {
  const value = inOrder(await readContent(api, target, signal));
  const documentPart = partOfBytes(encodeUtf8(`${decodedJson(value)}\n`), part, range);
  const notice = target.is === "queue" ? (value.get("type") === "stream" ? NO_STREAM : NO_MESSAGES) : undefined;
  return { ...documentPart, language: "json", ...(notice && !documentPart.notice ? { notice } : {}) };
}

async function readContent(api: Api, target: RabbitTarget, signal: AbortSignal): Promise<Json> {
  switch (target.is) {
    case "queue": {
      const { vhost, name } = target;
      const [queue, bindings] = await Promise.all([
        api.exact("GET /api/queues/{vhost}/{queue}", [vhost, name], signal),
        api.exact("GET /api/queues/{vhost}/{queue}/bindings", [vhost, name], signal),
      ]);
      const totals = asMap(queue).has("messages_ready") ? [] : await readTotals(api, vhost, name, signal);
      return new Map([...asMap(queue), ...totals, ["bindings", without(bindings, "destination", "destination_type")]]);
    }
    case "exchange": {
      const names = [target.vhost, target.name || DEFAULT_EXCHANGE];
      const exchange = asMap(await api.exact("GET /api/exchanges/{vhost}/{exchange}", names, signal));
      if (target.name === "") return exchange;
      const bindings = await api.exact("GET /api/exchanges/{vhost}/{exchange}/bindings/source", names, signal);
      return new Map([...exchange, ["bindings", without(bindings, "source")]]);
    }
    case "connection": {
      const [connection, channels] = await Promise.all([
        api.exact("GET /api/connections/{connection}", [target.name], signal),
        api.exact("GET /api/connections/{connection}/channels", [target.name], signal),
      ]);
      // Without statistics, a connection has only its name, and its list of channels may be empty although it has some.
      if (!asMap(connection).has("channels") && Array.isArray(channels) && !channels.length) return asMap(connection);
      return new Map([...asMap(connection), ["channel_details", without(channels, "connection_details")]]);
    }
    case "channel":
      return asMap(await api.exact("GET /api/channels/{channel}", [`${target.name} (${target.part})`], signal));
    default:
      throw new Failure({
        code: "invalid",
        what: text("Only queues, exchanges, connections and channels can be opened."),
      });
  }
}

/** The counts that a server without statistics reports only on request, in a response that lacks other fields. */
async function readTotals(api: Api, vhost: string, name: string, signal: AbortSignal): Promise<Json> {
  const fields = (await findQueue(api, vhost, name, signal).catch(orUnknown)) ?? {};
  return new Map(
    ["messages_ready", "messages_unacknowledged"].flatMap((total) => {
      const value = countIn(fields, total);
      return value === undefined ? [] : [[total, value] as const];
    }),
  );
}

/** The name of the default exchange in the management API. */
export const DEFAULT_EXCHANGE = "amq.default";

const asMap = (value: Decoded): Json => (value instanceof Map ? value : new Map<Decoded, Decoded>([["answer", value]]));

function inOrder(value: Json): Json {
  const first = FIRST.flatMap((name): [Decoded, Decoded][] => {
    const found = value.get(name);
    return found === undefined ? [] : [[name, found]];
  });
  const others = [...value].filter(([name]) => !FIRST.includes(String(name)) && !NOISE.test(String(name)));
  return new Map([...first, ...others]);
}

/** The items of a list without fields that are the same in all of them, or only of use to the server. */
function without(list: Decoded, ...names: readonly string[]): Decoded {
  if (!Array.isArray(list)) return list;
  const left = new Set(["vhost", "properties_key", ...names]);
  return list.map((item: Decoded) =>
    item instanceof Map
      ? new Map([...item].filter(([name]) => !left.has(String(name)) && !NOISE.test(String(name))))
      : item,
  );
}
