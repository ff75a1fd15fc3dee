import type { Answers, EditInput } from "../../../core/contract/edit";
import type { PeekedMessage } from "../../../core/contract/queues";
import { NO_LOSS, unknownLoss } from "../../../core/edits/edit-plan";
import { Failure, hasCode } from "../../../core/failure";
import { count, duration, plural, text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { inSense } from "../../../core/wording/in-sense";
import { DocumentDecoder, formatText, UNDECODED } from "../../kit/decoded-value";
import { checked, invalid } from "../../kit/edits";
import { parseDeath } from "../dead-letters/reasons";
import {
  changeFailure,
  type QueueTarget,
  queueAt,
  type RabbitEditContext,
  type RabbitEditKind,
  settingsChanged,
} from "./context";
import type { MessageContent } from "./conventions";
import { mayDrop, readSource, type SourceQueue } from "./limits";

const MAX_MESSAGES = 1_000;

const COUNT: EditInput = {
  name: "count",
  type: "number",
  label: inSense("count", text("Messages")),
  help: text("The number of messages to get from the head of the queue. At most {0}.", count(MAX_MESSAGES)),
  fallback: "10",
  check: (answer) =>
    /^[1-9]\d{0,3}$/.test(answer) && Number(answer) <= MAX_MESSAGES
      ? undefined
      : text("is not a number from 1 to {0}", count(MAX_MESSAGES)),
};

/** Every quorum queue of RabbitMQ 4 has a delivery limit by default, so a refusal alone would make them unreadable. */
const AT_LIMIT: EditInput = {
  name: "atLimit",
  type: "choice",
  label: text("Delivery limit"),
  help: text("A peek counts against the delivery limit of this queue, so it can use up a message's last delivery."),
  fallback: "refuse",
  options: [
    { value: "refuse", label: text("Do Not Peek") },
    {
      value: "drop",
      label: text("Peek Anyway"),
      detail: text("Messages that have reached the limit are shown, and the server deletes or dead-letters them."),
    },
  ],
};

/** Shows messages by taking them and putting them back, which is the only way that there is. */
export const peeking: RabbitEditKind = {
  async form(context, addresses) {
    const source = await readSource(context, await queueAt(context, addresses), "nack");
    return source.deliveryLimit === undefined
      ? [COUNT]
      : [AT_LIMIT, { ...COUNT, onlyIf: ({ atLimit }) => atLimit === "drop" }];
  },

  async draft(context, addresses, answers) {
    const queue = await queueAt(context, addresses);
    const { deliveryLimit, retryDelayMs } = await checkSource(context, queue, answers);
    const { vhost, name, shownName, address } = queue;
    const wanted = Number(checked(answers, [COUNT], "count"));
    return {
      question: plural(wanted, "Peek at 1 message in {1}?", "Peek at up to {0} messages in {1}?", shownName),
      summary: text("A queue cannot be read without a change: its messages are taken out and put back."),
      destroys:
        deliveryLimit === undefined
          ? NO_LOSS
          : unknownLoss(
              text(
                "Peeking counts as a delivery. Messages that have reached the delivery limit of {0} are dropped unless a dead-letter queue receives them.",
                count(deliveryLimit),
              ),
              text("A message's delivery count is only visible after it is fetched."),
            ),
      sideEffects: [
        text("RabbitMQ marks them as redelivered, and consumers may receive them in a different order."),
        ...(retryDelayMs
          ? [
              text(
                "The queue delays retries, so it withholds them from consumers for at least {0}.",
                duration(retryDelayMs),
              ),
            ]
          : []),
      ],
      writes: [],
      detail: [],
      button: text("Peek"),
      async run(now) {
        const source = await checkSource(now, queue, answers);
        if (source.deliveryLimit !== deliveryLimit || source.retryDelayMs !== retryDelayMs) throw settingsChanged();
        const body = JSON.stringify({ count: wanted, ackmode: "ack_requeue_true", encoding: "auto" });
        const messages = await now.api
          .exact("POST /api/queues/{vhost}/{queue}/get", [vhost, name], now.signal, { body })
          .catch((error: unknown) => {
            throw hasCode(error, "tooLarge") ? tooLarge(deliveryLimit !== undefined) : changeFailure(error, shownName);
          });
        const list = Array.isArray(messages) ? messages : [];
        const ended = endedBy(deliveryLimit, list);
        const decoder = new DocumentDecoder(now.decoder ?? UNDECODED, now.signal);
        const shown = await Promise.all(list.map((message: Decoded) => decodeMessage(message, name, decoder)));
        // Each message has the number of those behind it.
        const total = list.length + Number(asMap(list.at(-1)).get("message_count") ?? 0);
        now.peeked.remember(vhost, name, list.map(parseContent), { takenAt: Date.now(), messages: shown, total });
        return {
          done: [plural(list.length, "Peeked at 1 message in {1}.", "Peeked at {0} messages in {1}.", shownName)],
          warnings: ended
            ? [
                plural(
                  ended,
                  "1 message was then dropped or dead-lettered.",
                  "{0} messages were then dropped or dead-lettered.",
                ),
                text("Save the document that has opened, which may be the only copy."),
              ]
            : [],
          failed: [],
          left: [],
          changed: [address],
          peeked: address,
          ...(ended > 0 && {
            lastCopy: `${decodedJson(
              shown.map(({ document }) => document),
              { maxLength: Number.POSITIVE_INFINITY },
            )}\n`,
          }),
        };
      },
    };
  },
};

/** Rejects if a peek can use up a message's last delivery, unless the user has chosen that. */
async function checkSource(context: RabbitEditContext, queue: QueueTarget, { atLimit }: Answers): Promise<SourceQueue> {
  const source = await readSource(context, queue, "nack");
  const { deliveryLimit, shownName } = source;
  if (deliveryLimit === undefined || atLimit === "drop") return source;
  throw invalid(
    mayDrop(shownName),
    text(
      "Peeking counts against its delivery limit of {0}, and can use up a message's last delivery. Remove the limit (delivery-limit -1 in RabbitMQ 4), or use RabbitMQ 4.3.",
      count(deliveryLimit),
    ),
  );
}

const tooLarge = (hasDeliveryLimit: boolean): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("The messages are too large to be shown together."),
    why: hasDeliveryLimit
      ? text("They were requeued, except any that had reached the delivery limit.")
      : text("They were requeued."),
    unconfirmed: hasDeliveryLimit,
    fix: text("Request fewer messages."),
  });

/** Messages that came back once too often: they are no longer in the queue. */
function endedBy(limit: number | undefined, messages: readonly Decoded[]): number {
  if (limit === undefined) return 0;
  const readDeliveryCount = (message: Decoded) =>
    ["properties", "headers", "x-delivery-count"].reduce<Decoded | undefined>(
      (value, name) => (value instanceof Map ? value.get(name) : undefined),
      message,
    );
  return messages.filter((message) => Number(readDeliveryCount(message) ?? 0) >= limit).length;
}

const asMap = (value: Decoded | undefined): ReadonlyMap<Decoded, Decoded> => (value instanceof Map ? value : new Map());

function parseContent(message: Decoded): MessageContent {
  const fields = asMap(message);
  const properties = asMap(fields.get("properties"));
  const encoding = fields.get("payload_encoding") === "base64" ? "base64" : "utf8";
  return {
    payload: Buffer.from(String(fields.get("payload") ?? ""), encoding),
    properties: [...properties].flatMap(([name, value]) =>
      typeof value === "string" ? [{ name: String(name), value }] : [],
    ),
    headers: [...asMap(properties.get("headers")).keys()].map(String),
  };
}

/** The message with its payload decoded, and without what only counts for the API. */
async function decodeMessage(message: Decoded, queue: string, decoder: DocumentDecoder): Promise<PeekedMessage> {
  const fields = asMap(message);
  const decoding = await decoder.decode(parseContent(message).payload, { name: queue, role: "value" });
  const kept = ["exchange", "routing_key", "redelivered", "properties"].map((name): [Decoded, Decoded] => [
    name,
    fields.get(name) ?? null,
  ]);
  const [format, properties] = [formatText(decoding), asMap(fields.get("properties"))];
  return {
    payload: decoding.value,
    format,
    exchange: String(fields.get("exchange") ?? ""),
    routingKey: String(fields.get("routing_key") ?? ""),
    isRedelivered: fields.get("redelivered") === true,
    properties,
    death: parseDeath(asMap(properties.get("headers")).get("x-death")),
    document: new Map<Decoded, Decoded>([["payload", decoding.value], ["format", format], ...kept]),
  };
}
