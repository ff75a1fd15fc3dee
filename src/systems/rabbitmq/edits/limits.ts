import { setTimeout as sleep } from "node:timers/promises";
import { count, duration, plural, type Text, text } from "../../../core/text";
import { nameSources } from "../../../core/wording/dead-letter-text";
import { invalid } from "../../kit/edits";
import { countIn, type Fields, fieldsIn, isDots, numberIn, settingIn } from "../client/api";
import { needQueue, type Queue, queueIn } from "../client/queues";
import { type Destinations, findDestinations } from "../client/routing";
import { hasFeature, readVersion } from "../client/version";
import { nameIn } from "../tree/target";
import type { RabbitEditContext } from "./context";

/** A queue with the settings that make it drop messages, from its arguments, policy and operator policy. */
export interface QueueLimits extends Queue {
  readonly shownName: string;
  /** false: only the arguments are known */
  readonly isPolicyKnown: boolean;
  readonly maxLength?: number;
  readonly maxBytes?: number;
  readonly readyBytes?: number;
  /** what happens at the length limit; absent without one */
  readonly overflow?: "drop-head" | "reject-publish" | "reject-publish-dlx";
  /** how often a message may be requeued before it is dropped or dead-lettered */
  readonly deliveryLimit?: number;
  /** a stream that deletes old segments */
  readonly hasRetention: boolean;
  /** the server deletes the queue by itself */
  readonly isTemporary: boolean;
  /** The argument x-max-priority of a classic queue. */
  readonly maxPriority?: number;
  /** The least time for which a quorum queue withholds a message after `basic.nack`. */
  readonly retryDelayMs?: number;
}

/** A queue that messages are taken from. */
export interface SourceQueue extends QueueLimits {
  readonly serverVersion: string;
}

const POLL_MS = 250;
/** two of the server's default statistics intervals */
const MAX_POLICY_WAIT_MS = 10_000;

/**
 * RabbitMQ 4 reports the current policy if it is asked for no statistics. RabbitMQ 3.10 reports it only as part of the
 * statistics, which a new queue does not have yet.
 */
export async function readLimits(
  { api, signal }: RabbitEditContext,
  { vhost, name }: Pick<Queue, "vhost" | "name">,
  maxWaitMs = MAX_POLICY_WAIT_MS,
): Promise<QueueLimits> {
  const options = { query: { disable_stats: "true" } };
  for (let waited = 0; ; waited += POLL_MS) {
    const statistics = await needQueue(api, vhost, name, signal);
    const current = isDots(name)
      ? {}
      : await api.object("GET /api/queues/{vhost}/{queue}", [vhost, name], signal, options);
    const limits = parseLimits({ ...statistics, ...current, vhost, name });
    if (limits.isPolicyKnown || waited >= maxWaitMs) return limits;
    await sleep(POLL_MS);
  }
}

function parseLimits(fields: Fields): QueueLimits {
  const queue = queueIn(fields);
  const [args, policy] = [fieldsIn(fields.arguments), fieldsIn(fields.effective_policy_definition)];
  const setting = (name: string) => [args[`x-${name}`], policy[name]].find((value) => typeof value === "string");
  const [maxLength, maxBytes] = [settingIn(fields, "max-length"), settingIn(fields, "max-length-bytes")];
  const common = {
    ...queue,
    shownName: nameIn(queue.vhost, queue.name),
    isPolicyKnown: fields.effective_policy_definition !== undefined,
    isTemporary:
      fields.durable === false ||
      fields.auto_delete === true ||
      fields.exclusive === true ||
      settingIn(fields, "expires") !== undefined,
  };
  if (queue.type === "stream")
    return {
      ...common,
      ttlMs: undefined,
      deadLetterRoute: undefined,
      hasRetention: (maxBytes ?? setting("max-age")) !== undefined,
    };
  const isQuorum = queue.type === "quorum";
  // In a quorum queue the policy wins, and reject-publish-dlx falls back to drop-head (rabbit_quorum_queue.erl).
  const mode = (isQuorum ? policy.overflow : undefined) ?? setting("overflow");
  const overflow = mode === "reject-publish" || (mode === "reject-publish-dlx" && !isQuorum) ? mode : "drop-head";
  // A negative limit means none, but does not override another one.
  const deliveryLimits = [
    numberIn(fields, "delivery_limit"),
    numberIn(args, "x-delivery-limit"),
    numberIn(policy, "delivery-limit"),
  ].filter((limit): limit is number => limit !== undefined && limit >= 0);
  const retryType = isQuorum && (policy["delayed-retry-type"] ?? setting("delayed-retry-type"));
  return {
    ...common,
    maxPriority: numberIn(args, "x-max-priority"),
    retryDelayMs: retryType === "all" || retryType === "returned" ? settingIn(fields, "delayed-retry-min") : undefined,
    maxLength,
    maxBytes,
    readyBytes: countIn(fields, "message_bytes_ready"),
    overflow: (maxLength ?? maxBytes) === undefined ? undefined : overflow,
    deliveryLimit: isQuorum && deliveryLimits.length ? Math.min(...deliveryLimits) : undefined,
    hasRetention: false,
  };
}

export function assertPolicyKnown({ isPolicyKnown, shownName }: QueueLimits): void {
  if (isPolicyKnown) return;
  throw invalid(
    mayDrop(shownName),
    text("RabbitMQ does not report its policy. Check that the queue is running and that statistics are enabled."),
  );
}

export const mayDrop = (queue: string): Text => text("{0} could drop messages.", queue);

/** Whether a message can push another one out. No publish depends on the length, so only a count before it can tell. */
export const dropsAtMaxLength = ({ overflow, maxLength }: QueueLimits): boolean =>
  overflow === "drop-head" && maxLength !== undefined;

/** Throws if that many more messages would push others out of the queue. */
export function assertRoom(queue: QueueLimits, incoming: number, ready = queue.ready ?? 0): void {
  const { overflow, maxLength, shownName } = queue;
  if (overflow !== "drop-head" || maxLength === undefined || ready + incoming <= maxLength) return;
  throw invalid(
    mayDrop(shownName),
    plural(
      maxLength,
      "It holds {1} of at most 1 message, and would drop the oldest to take {2} more. Raise max-length, or set overflow to reject-publish.",
      "It holds {1} of at most {0} messages, and would drop the oldest to take {2} more. Raise max-length, or set overflow to reject-publish.",
      count(ready),
      count(incoming),
    ),
  );
}

/**
 * Reads a queue that messages will be taken from. Rejects if they cannot be taken, or not be requeued.
 * @param requeue how messages are put back; the result has a delivery limit only if that counts against it
 */
export async function readSource(
  context: RabbitEditContext,
  queue: Queue,
  requeue: "close" | "nack" = "close",
): Promise<SourceQueue> {
  const isQuorum = queue.type === "quorum";
  const [limits, serverVersion] = await Promise.all([
    readLimits(context, queue, isQuorum ? MAX_POLICY_WAIT_MS : 0),
    readVersion(context.api, context.signal),
  ]);
  const isUncounted = requeue === "nack" && hasFeature(serverVersion, "uncountedNack");
  const source = { ...limits, serverVersion, deliveryLimit: isUncounted ? undefined : limits.deliveryLimit };
  if (source.type === "stream")
    throw invalid(
      text("{0} is a stream.", source.shownName),
      text("Its messages require the stream protocol, which is not supported."),
    );
  if (source.deliveryLimit === 0)
    throw invalid(
      text("Messages in {0} cannot be fetched and requeued.", source.shownName),
      text("Its delivery limit is 0, so it drops or dead-letters every requeued message."),
    );
  if (isQuorum) assertPolicyKnown(source);
  return source;
}

/**
 * The other queues that would get a dead letter of this one.
 * @param key the message's routing key, if it is known
 */
export async function deadLetterQueues(
  { api, signal }: RabbitEditContext,
  queue: QueueLimits,
  key?: string,
): Promise<Destinations> {
  const { vhost, deadLetterRoute: route } = queue;
  if (!route) return { queues: [], isExact: true };
  const { queues, isExact } = await findDestinations(api, vhost, { ...route, key: route.key ?? key }, signal);
  return { queues: queues.filter((name) => name !== queue.name), isExact };
}

/** Whether a new message with this priority can be delivered before others that already wait. */
export function mayOvertake({ type, maxPriority, serverVersion }: SourceQueue, priority: number | undefined): boolean {
  if (type !== "quorum") return Boolean(maxPriority && priority);
  if (hasFeature(serverVersion, "strictPriorities")) return priority !== 0;
  return hasFeature(serverVersion, "quorumPriorities") && (priority ?? 0) > 4;
}

/** Warns of what a message without a TTL does to a delay queue: only the message at the head can expire. */
export function delayNotes(queues: readonly QueueLimits[]): readonly Text[] {
  const idle = queues.filter(
    ({ consumers, deadLetterRoute, ttlMs }) => !consumers && deadLetterRoute && ttlMs === undefined,
  );
  if (!idle.length) return [];
  const names = nameSources(idle.map(({ shownName }) => shownName));
  return [text("If {0} is a delay queue, a message without a TTL stops it: those behind it cannot expire.", names)];
}

export const expiryNotes = ({ shownName, ttlMs }: QueueLimits): readonly Text[] =>
  ttlMs === undefined ? [] : [text("{0} drops or dead-letters messages after {1}.", shownName, duration(ttlMs))];
