import type { Address } from "../../../core/address";
import type { EditInput } from "../../../core/contract/edit";
import { asRoutine } from "../../../core/edits/routine";
import { Failure } from "../../../core/failure";
import { duration, plural, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { allDone, checked, type EditDraft, invalid, requiredContent } from "../../kit/edits";
import { headerPreviews, type Pair } from "../../kit/pairs";
import type { WrittenBytes } from "../../kit/read-back";
import { DEFAULT_EXCHANGE } from "../documents/document";
import { exchangeLabel } from "../tree/nodes";
import { nameIn, requireTarget } from "../tree/target";
import { changeFailure, type RabbitEditContext, type RabbitEditKind, settingsChanged } from "./context";
import { compareMessage, contentTypeNotes } from "./conventions";
import { delayNotes, dropsAtMaxLength, expiryNotes } from "./limits";
import { checkPublish, publishIfRoom } from "./publish-checks";
import {
  HEADERS_INPUT,
  lengthProblem,
  PROPERTIES,
  PROPERTIES_INPUT,
  parseProperties,
  parseValidPairs,
} from "./publish-inputs";

const CONTENT: EditInput = { name: "content", type: "content", label: text("Message") };

const KEY: EditInput = {
  name: "key",
  type: "text",
  label: text("Routing Key"),
  help: text("The key that the exchange matches against its bindings, for example “{0}”.", "order.created"),
  optional: true,
  check: (answer) => lengthProblem("routing_key", answer),
};

/** A queue gets a message through the default exchange, with its name as the routing key. */
export function resolveDestination(addresses: readonly Address[]) {
  const [address, other] = addresses;
  const target = address && !other ? requireTarget(address) : undefined;
  if (target?.is !== "queue" && target?.is !== "exchange") throw invalid(text("Choose one queue or one exchange."));
  return target;
}

/** Decode rules belong to queues, so the message must be readable in each receiving queue that has one. */
function listWrites(
  { decoder }: RabbitEditContext,
  bytes: Uint8Array,
  queues: readonly string[],
): readonly WrittenBytes[] {
  const withRule = queues.filter((name) => decoder?.hasRule({ name, role: "value" }));
  const names = withRule.length ? withRule : [queues[0] ?? ""];
  return names.map((name) => ({ label: text("Message"), bytes, source: { name, role: "value" } }));
}

/** Publishes one message, at most once. */
export const publishing: RabbitEditKind = {
  async form(_, addresses) {
    const isExchange = resolveDestination(addresses).is === "exchange";
    return [CONTENT, ...(isExchange ? [KEY] : []), PROPERTIES_INPUT, HEADERS_INPUT];
  },

  async draft(context, addresses, answers) {
    const inputs = [PROPERTIES_INPUT, HEADERS_INPUT, KEY];
    return planPublish(context, addresses, {
      content: requiredContent(answers, "content"),
      routingKey: checked(answers, inputs, "key"),
      properties: parseProperties(checked(answers, inputs, "properties")),
      headers: parseValidPairs(checked(answers, inputs, "headers")),
    });
  },
};

export interface NewMessage {
  readonly content: Uint8Array;
  /** It is ignored if the message is published to a queue. */
  readonly routingKey: string;
  readonly properties: readonly Pair[];
  readonly headers: readonly { readonly name: string; readonly value: string | number | boolean }[];
}

export async function planPublish(
  context: RabbitEditContext,
  addresses: readonly Address[],
  { content, routingKey, properties: pairs, headers }: NewMessage,
): Promise<EditDraft<RabbitEditContext>> {
  const { is, vhost, name } = resolveDestination(addresses);
  const properties = pairs.map((pair): [string, unknown] => [
    pair.name,
    PROPERTIES[pair.name] === "number" ? Number(pair.value) : pair.value,
  ]);
  const exchange = is === "queue" ? "" : name;
  const key = is === "queue" ? name : routingKey;
  const isKept = properties.some(([property, value]) => property === "delivery_mode" && value === 2);
  const shownName = is === "queue" ? nameIn(vhost, name) : exchangeLabel(name);
  const body = {
    routing_key: key,
    payload: Buffer.from(content).toString("base64"),
    payload_encoding: "base64",
    properties: {
      ...Object.fromEntries(properties),
      headers: Object.fromEntries(headers.map((h) => [h.name, h.value])),
    },
  };
  const route = { exchange, key };
  const { queues, destroys } = await checkPublish(context, vhost, route, content.length);
  const message = { payload: content, properties: pairs, headers: headers.map(({ name }) => name) };
  const sampled = queues.find((queue) => context.peeked.get(vhost, queue.name).length)?.name ?? "";
  const peeked = context.peeked.get(vhost, sampled);
  const neighbors = peeked.map(({ payload }) => payload);
  const expiration = properties.find(([property]) => property === "expiration")?.[1];
  return {
    question: text("Publish a message to {0}?", shownName),
    ...(!queues.length &&
      destroys.kind === "nothing" && {
        summary: text("No queue receives the routing key {0}, so the message will be dropped.", key || '""'),
      }),
    destroys,
    lacksConditionalWrite: queues.some(dropsAtMaxLength),
    sideEffects: [...compareMessage(message, peeked), ...queues.flatMap(expiryNotes)],
    compared: [{ label: text("Message"), bytes: content, source: { name: sampled, role: "value" }, neighbors }],
    writes: [
      ...listWrites(
        context,
        content,
        queues.map((queue) => queue.name),
      ),
      ...headerPreviews(headers),
    ],
    warnings: [
      ...(expiration === undefined
        ? delayNotes(queues)
        : [asRoutine(text("The message expires after {0}.", duration(Number(expiration))))]),
      ...(is === "queue" ? [] : [asRoutine(text("Routing key: {0}.", key || '""'))]),
      ...(is === "exchange" && queues.length && destroys.kind === "nothing"
        ? [asRoutine(text("It reaches {0}.", abbreviateNames(queues.map((queue) => queue.shownName))))]
        : []),
      ...(headers.length && headers.every(({ value }) => typeof value === "string")
        ? [asRoutine(plural(headers.length, "Sends 1 header as a string.", "Sends {0} headers as strings."))]
        : []),
      ...contentTypeNotes(message, peeked),
      ...(isKept ? [] : [asRoutine(text("It does not survive a server restart: its delivery_mode is not 2."))]),
    ],
    detail: [],
    button: text("Publish"),
    async run(now) {
      const { api, signal } = now;
      const current = await checkPublish(now, vhost, route, content.length);
      if (destroys.kind === "nothing" && current.destroys.kind !== "nothing") throw settingsChanged();
      const request = "POST /api/exchanges/{vhost}/{exchange}/publish";
      const options = { body: JSON.stringify(body) };
      const response = await publishIfRoom(now, current.queues, () =>
        api.object(request, [vhost, exchange || DEFAULT_EXCHANGE], signal, options).catch((error: unknown) => {
          const failure = changeFailure(error, shownName);
          const { code, what, why } = failure;
          if (code !== "tooLarge" || exchange === "") throw failure;
          // One full queue makes the server reject the publish, although the other queues keep their copies.
          const fix = text("Other queues may have received it. Check them before you publish it again.");
          throw new Failure({ code, what, why, fix, unconfirmed: true });
        }),
      );
      // The row is not read again: the server only counts every 5 s.
      if (response.routed === true) return allDone(text("The message was published to {0}.", shownName), []);
      const failure = new Failure({
        code: "notFound",
        what: text("The message was not routed to any queue, so it was dropped."),
        why:
          is === "queue"
            ? text("The queue {0} no longer exists.", shownName)
            : text("{0} has no binding for the routing key {1}.", shownName, key || '""'),
      });
      return { done: [], failed: [failure], left: [], changed: [] };
    },
  };
}
