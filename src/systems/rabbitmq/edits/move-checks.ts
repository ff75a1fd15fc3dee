import { shown } from "../../../core/bytes";
import type { Loss } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { Failure } from "../../../core/failure";
import { count, duration, joinSentences, type Text, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { MOVE_ID } from "../client/content-header";
import { listConverted } from "../client/protocols";
import type { Queue } from "../client/queues";
import { hasFeature } from "../client/version";
import type { RabbitEditContext } from "./context";
import {
  assertPolicyKnown,
  deadLetterQueues,
  expiryNotes,
  mayDrop,
  mayOvertake,
  type QueueLimits,
  readLimits,
  readSource,
  type SourceQueue,
} from "./limits";

const MAX_PRIORITY = 255;

export interface MoveOptions {
  readonly to: string;
  readonly useOriginalRoute: boolean;
  readonly renameUserId: boolean;
}

export interface Move extends MoveOptions {
  readonly source: SourceQueue;
  readonly target: QueueLimits;
  readonly destroys: Loss;
  readonly sideEffects: readonly Text[];
}

/** Reads both queues, and rejects a target that confirms messages without keeping them. */
export async function checkMove(context: RabbitEditContext, queue: Queue, options: MoveOptions): Promise<Move> {
  const source = await readSource(context, queue);
  await assertNoConversion(context, source);
  return checkTarget(context, source, options);
}

/** RabbitMQ tells neither a message's protocol nor a connection's queues, so any such client of the virtual host counts. */
export async function assertNoConversion(
  { api, signal }: RabbitEditContext,
  { serverVersion, vhost, shownName }: SourceQueue,
): Promise<void> {
  const protocols = await listConverted(api, serverVersion, vhost, signal);
  if (protocols.length === 0) return;
  throw new Failure({
    code: "unsupported",
    what: text("The messages in {0} could lose properties, so none was moved.", shownName),
    why: text(
      "Clients of its virtual host use {0}, and a move converts their messages to AMQP 0-9-1.",
      protocols.join(", "),
    ),
    fix: text("Move them with a client of their own protocol."),
  });
}

export async function checkTarget(
  context: RabbitEditContext,
  source: SourceQueue,
  options: MoveOptions,
): Promise<Move> {
  const { to, useOriginalRoute, renameUserId } = options;
  const target = await readLimits(context, { vhost: source.vhost, name: to });
  assertPolicyKnown(target);
  const { shownName } = target;
  const { queues, isExact } = await deadLetterQueues(context, target, useOriginalRoute ? undefined : to);
  // With its original key, a message has been through this dead-letter exchange before.
  const keepsDeadLetters = queues.length > 0 && (isExact || useOriginalRoute);
  const why = refusalReason(target, keepsDeadLetters);
  if (why) throw invalid(mayDrop(shownName), why);
  const sideEffects = [
    !useOriginalRoute && text("The routing key becomes {0}, and the exchange becomes the default exchange.", to),
    target.deadLetterRoute !== undefined &&
      !keepsDeadLetters &&
      text(
        "No binding of the dead-letter exchange of {0} is known to match: messages that are rejected there can be lost.",
        shownName,
      ),
    !useOriginalRoute &&
      keepsDeadLetters &&
      target.deadLetterRoute?.key === undefined &&
      queues.some((name) => name !== source.name) &&
      text(
        "With that key, messages that are rejected in {0} go to: {1}.",
        shownName,
        queues
          .toSorted()
          .map((name) => shown(name))
          .join(", "),
      ),
    target.deadLetterRoute !== undefined &&
      mayOvertake(source, MAX_PRIORITY) &&
      text("Messages that can overtake others by priority get the header {0}, so that none is sent twice.", MOVE_ID),
    text(
      "A CC header that could route copies is renamed to x-original-CC. Delivery counts restart, and so does a per-message TTL unless dead-lettering has removed it.",
    ),
    renameUserId && text("Another user's user_id becomes the header x-original-user-id."),
    target.type === "stream" && text("A stream may not preserve headers that are tables or arrays, such as x-death."),
    target.isTemporary &&
      text("{0} is temporary: the server deletes it with its messages when it is unused or on a restart.", shownName),
    target.overflow === "reject-publish-dlx" &&
      text("{0} has a limit: when it is full, it dead-letters a copy of each message that it refuses.", shownName),
  ].filter((effect) => effect !== false);
  return { ...options, source, target, destroys: possibleLoss(source, [target]), sideEffects };
}

function refusalReason(
  { hasRetention, overflow, maxBytes, ttlMs }: QueueLimits,
  keepsDeadLetters: boolean,
): Text | undefined {
  if (hasRetention) return text("It is a stream with a retention limit. Choose another target.");
  if (overflow === "drop-head" && maxBytes !== undefined)
    return text(
      "It drops its oldest messages at max-length-bytes, and RabbitMQ does not report its current size. Set overflow to reject-publish.",
    );
  if (ttlMs === 0) return text("Its message TTL is 0: messages expire unless a consumer takes them immediately.");
  if (ttlMs !== undefined && !keepsDeadLetters)
    return text("Its messages expire after {0}, and no dead-letter queue is known to receive them.", duration(ttlMs));
  return undefined;
}

export function possibleLoss(
  { deliveryLimit, shownName, serverVersion }: SourceQueue,
  targets: readonly QueueLimits[],
): Loss {
  const known = [
    deliveryLimit !== undefined &&
      text(
        "If the move is interrupted, {0} drops or dead-letters the one message in transit if it has reached the delivery limit of {1}.",
        shownName,
        count(deliveryLimit),
      ),
    // A converted message looks like any other, and its publisher may be gone, so this cannot be ruled out.
    hasFeature(serverVersion, "messageContainers") &&
      text(
        "Messages that were published with AMQP 1.0 or MQTT are converted to AMQP 0-9-1. They can lose properties, such as subject, and the types of others can change.",
      ),
  ].filter((risk) => risk !== false);
  const risks = targets
    .flatMap((target) => [
      target.overflow === "drop-head" &&
        text(
          "{0} gets no more than its limit allows, but drops its oldest messages if others publish meanwhile.",
          target.shownName,
        ),
      ...expiryNotes(target),
    ])
    .filter((risk) => risk !== false);
  if (!risks.length) return knownLoss(...known);
  return unknownLoss([...known, ...risks].reduce(joinSentences), text("It depends on other publishers and consumers."));
}
