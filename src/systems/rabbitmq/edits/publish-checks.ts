import type { Loss } from "../../../core/contract/edit";
import { ONLY_ADDS, unknownLoss } from "../../../core/edits/edit-plan";
import { size, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { findDestinations, type Route } from "../client/routing";
import type { RabbitEditContext } from "./context";
import { assertRoom, dropsAtMaxLength, mayDrop, type QueueLimits, readLimits } from "./limits";
import { useLiveCounts } from "./live-counts";

/** Each takes two requests, and a fanout exchange can have thousands. */
const MAX_CHECKED_QUEUES = 50;

interface PublishCheck {
  readonly queues: readonly QueueLimits[];
  readonly destroys: Loss;
}

/** Reads the queues that a message would reach. Rejects if one of them would drop it, or drop another one for it. */
export async function checkPublish(
  context: RabbitEditContext,
  vhost: string,
  route: Route,
  bytes: number,
): Promise<PublishCheck> {
  const found = await findDestinations(context.api, vhost, route, context.signal);
  const queues = await Promise.all(
    found.queues.slice(0, MAX_CHECKED_QUEUES).map((name) => readLimits(context, { vhost, name }, 0)),
  );
  for (const queue of queues) assertKeeps(queue, bytes);
  const limited = queues.filter(({ overflow, hasRetention }) => overflow === "drop-head" || hasRetention);
  if (!found.isExact || queues.length < found.queues.length || queues.some(({ isPolicyKnown }) => !isPolicyKnown))
    return {
      queues,
      destroys: unknownLoss(
        text("A full queue may drop its oldest messages."),
        text("Not all receiving queues could be checked."),
      ),
    };
  if (!limited.length) return { queues, destroys: ONLY_ADDS };
  const names = limited.map(({ shownName }) => shownName).join(", ");
  return {
    queues,
    destroys: unknownLoss(
      text("Queues that drop their oldest messages at a limit: {0}.", names),
      text("It depends on other publishers and consumers."),
    ),
  };
}

function assertKeeps(queue: QueueLimits, bytes: number): void {
  const { shownName, overflow, maxBytes, readyBytes = 0, ttlMs, consumers, deadLetterRoute } = queue;
  assertRoom(queue, 1);
  if (overflow === "drop-head" && maxBytes !== undefined && readyBytes + bytes > maxBytes)
    throw invalid(
      mayDrop(shownName),
      text(
        "It holds {0}, and this message would exceed its max-length-bytes of {1}.",
        size(readyBytes),
        size(maxBytes),
      ),
    );
  if (ttlMs === 0 && !consumers && !deadLetterRoute)
    throw invalid(
      mayDrop(shownName),
      text("Its message TTL is 0: messages expire unless a consumer takes them immediately."),
    );
}

/** Repeats the length check with current counts. Publish must work without AMQP too: the plan has stated the risk. */
export const publishIfRoom = <T>(
  context: RabbitEditContext,
  queues: readonly QueueLimits[],
  publish: () => Promise<T>,
): Promise<T> =>
  useLiveCounts(context, queues.filter(dropsAtMaxLength), (counted) => {
    for (const queue of counted) assertRoom(queue, 1);
    return publish();
  });
