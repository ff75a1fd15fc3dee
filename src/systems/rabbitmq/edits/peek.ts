import type { EditInput } from "../../../core/contract/edit";
import type { Decoded } from "../../../core/decoded";
import { decodedJson } from "../../../core/decoded-json";
import { Failure, hasCode } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { DocumentDecoder, UNDECODED } from "../../kit/decoded-value";
import { checked, unsure } from "../../kit/edits";
import { assertLends, queueAt, type RabbitEditKind, returning } from "./context";

const MOST = 1_000;

const COUNT: EditInput = {
  name: "count",
  type: "number",
  label: text("Messages"),
  help: text("How many messages, from the head of the queue. At most {0}.", count(MOST)),
  fallback: "10",
  check: (answer) =>
    /^[1-9]\d{0,3}$/.test(answer) && Number(answer) <= MOST
      ? undefined
      : text("is not a number from 1 to {0}", count(MOST)),
};

/** Shows messages by taking them and putting them back, which is the only way that there is. */
export const peeking: RabbitEditKind = {
  async form(context, addresses) {
    assertLends(await queueAt(context, addresses));
    return [COUNT];
  },

  async draft(context, addresses, answers) {
    const queue = await queueAt(context, addresses);
    assertLends(queue);
    const { vhost, name, shownName, address, deliveryLimit } = queue;
    const wanted = Number(checked(answers, [COUNT], "count"));
    return {
      question: text("Take messages from {0} and put them back?", shownName),
      detail: [
        text("Messages: {0}.", count(wanted)),
        text("RabbitMQ marks them as redelivered, and consumers may get them in another order."),
        ...returning(queue),
      ],
      button: text("Peek"),
      async run(now) {
        const body = JSON.stringify({ count: wanted, ackmode: "ack_requeue_true", encoding: "auto" });
        const messages = await now.api
          .exact("POST /api/queues/{vhost}/{queue}/get", [vhost, name], now.signal, { body })
          .catch((error: unknown) => {
            throw hasCode(error, "tooLarge") ? TOO_LARGE : unsure(error, shownName);
          });
        const list = Array.isArray(messages) ? messages : [];
        const ended = endedBy(deliveryLimit, list);
        const decoder = new DocumentDecoder(now.decoder ?? UNDECODED, now.signal);
        const shown = await Promise.all(list.map((message: Decoded) => messageOf(message, name, decoder)));
        return {
          done: [
            text("Messages of {0} that were put back: {1}.", shownName, count(list.length - ended)),
            ...(ended ? [text("Messages that it then dropped or dead-lettered: {0}.", count(ended))] : []),
          ],
          failed: [],
          left: [],
          changed: [address],
          ...(shown.length
            ? { result: { title: text("{0}: messages.json", shownName), text: `${decodedJson(shown)}\n` } }
            : {}),
        };
      },
    };
  },
};

const TOO_LARGE = new Failure({
  code: "tooLarge",
  what: text("The messages are too large to be shown together."),
  why: text("They were put back."),
  fix: text("Ask for fewer."),
});

/** Messages that came back once too often: they are no longer in the queue. */
function endedBy(limit: number | undefined, messages: readonly Decoded[]): number {
  if (limit === undefined) return 0;
  const countOf = (message: Decoded) =>
    ["properties", "headers", "x-delivery-count"].reduce<Decoded | undefined>(
      (value, name) => (value instanceof Map ? value.get(name) : undefined),
      message,
    );
  return messages.filter((message) => Number(countOf(message) ?? 0) >= limit).length;
}

/** The message with its payload decoded, and without what only counts for the API. */
async function messageOf(message: Decoded, queue: string, decoder: DocumentDecoder): Promise<Decoded> {
  if (!(message instanceof Map)) return message;
  const fields: ReadonlyMap<Decoded, Decoded> = message;
  const written = String(fields.get("payload") ?? "");
  const bytes = Buffer.from(written, fields.get("payload_encoding") === "base64" ? "base64" : "utf8");
  const { value, format } = await decoder.decode(bytes, { name: queue, role: "value" });
  const kept = ["exchange", "routing_key", "redelivered", "properties"].map((name): [Decoded, Decoded] => [
    name,
    fields.get(name) ?? null,
  ]);
  return new Map<Decoded, Decoded>([...kept, ["format", format.join(" > ")], ["payload", value]]);
}
