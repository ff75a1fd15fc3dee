// The rules for the messages that a run leaves in a queue of RabbitMQ.
import { generalizePart } from "../../../../core/names/name-patterns";
import { count, plural, type Text, text } from "../../../../core/text";
import { quantity } from "../../../../core/wording/quantity";
import type { Consumption } from "../../consumption";
import type { Finding, RuleId } from "../../finding";
import { isTypo } from "../typo";
import { countDeliveries, countMessages, type HostRun, type QueueRun } from "./host-run";
import { MIN_LOOP_DELIVERIES } from "./limits";

/** Among more queues, names are similar by chance. */
const MAX_COMPARED_QUEUES = 200;

/** @param isExact false: the counters of the mark may lack messages from just before it */
export function describeQueueRun(run: QueueRun, isExact: boolean): Consumption | undefined {
  const { queue, consumed, rejected, taken } = run;
  const available = consumed + rejected + countMessages(queue);
  if (!available || (!consumed && !run.delivered) || (isExact && !run.isBalanced)) return undefined;
  const [done, all] = [count(consumed), quantity(available, "messages")];
  const sentence = taken
    ? text("Consumers took {0} of {1} of {2}", done, all, queue.name)
    : text("Consumers acknowledged {0} of {1} of {2}", done, all, queue.name);
  return {
    address: queue.address,
    source: queue.name,
    consumed: BigInt(consumed),
    available: BigInt(available),
    isExact,
    text: isExact ? sentence : text("{0} (may include messages from just before the run)", sentence),
  };
}

export function judgeQueueRun(run: QueueRun, host: HostRun): Finding | undefined {
  const { queue, marked, published, delivered, redelivered, consumed, rejected, returned, isCelery } = run;
  const { name, ready } = queue;
  const left = countMessages(queue);
  if (!left) return undefined;
  const report = (rule: RuleId, sentence: Text): Finding => ({
    rule,
    subject: generalizePart(name),
    name,
    text: sentence,
    items: [{ address: queue.address }],
    searchText: name,
    symptom: { queue: name },
  });
  // Messages that succeeded at a retry explain some of the redeliveries.
  if (redelivered >= MIN_LOOP_DELIVERIES * left + consumed + rejected)
    return report(
      "unacknowledged",
      plural(
        left,
        "Messages of {1} were delivered again {2} times without being acknowledged; 1 is left.",
        "Messages of {1} were delivered again {2} times without being acknowledged; {0} are left.",
        name,
        count(redelivered),
      ),
    );
  if (queue.consumers !== 0 || queue.unacknowledged) return undefined;
  // A program that takes as many messages as it writes leaves the backlog of earlier runs as it was.
  if (published && consumed >= published) return undefined;
  // A retry comes back from its delay queue without being published, possibly after the consumer's end.
  const hasSeenAll = consumed > 0 && delivered >= countMessages(marked) + published;
  if (hasSeenAll && host.hasDelayQueue && (queue.hasDeadLetterExchange || !returned)) return undefined;
  // A worker of Celery holds the tasks that are scheduled for later, and returns them when it stops.
  const holdsScheduled = isCelery || host.hasCeleryWorker;
  if (returned && !holdsScheduled)
    return report(
      "unacknowledged",
      plural(
        ready,
        "Messages of {1} went back into the queue without an acknowledgement ({2} of {3} deliveries); 1 is left.",
        "Messages of {1} went back into the queue without an acknowledgement ({2} of {3} deliveries); {0} are left.",
        name,
        count(returned),
        count(delivered + (marked?.unacknowledged ?? 0)),
      ),
    );
  if (ready <= returned || (holdsScheduled && !run.isBalanced)) return undefined;
  if (countDeliveries(run) || (marked?.consumers && published))
    return report(
      "unconsumed",
      plural(
        ready,
        "The consumers of {1} stopped before it was empty; 1 message is left.",
        "The consumers of {1} stopped before it was empty; {0} messages are left.",
        name,
      ),
    );
  if (!published || ready < published) return undefined;
  if (isCelery && host.hasCeleryWorker)
    return report(
      "unconsumed",
      plural(
        ready,
        "A Celery worker ran, but none took the tasks that were sent to {1}; 1 message is left.",
        "A Celery worker ran, but none took the tasks that were sent to {1}; {0} messages are left.",
        name,
      ),
    );
  const twin = findIdleTwin(run, host);
  return (
    twin &&
    report(
      "unconsumed",
      text(
        "Nobody took the messages that were sent to {0} ({1}), while the similar queue {2} got none.",
        name,
        count(published),
        twin.queue.name,
      ),
    )
  );
}

/** The queue that a consumer has declared under a slightly different name. If just one is new, `similar-name` tells. */
function findIdleTwin({ queue, marked }: QueueRun, { queues }: HostRun): QueueRun | undefined {
  if (marked || queues.length > MAX_COMPARED_QUEUES) return undefined;
  const evidence = { hasSameStructure: true, isCrowded: false };
  const name = generalizePart(queue.name);
  return queues.find((other) => {
    if (other.marked || other.published || countDeliveries(other) || countMessages(other.queue)) return false;
    const twin = generalizePart(other.queue.name);
    return twin !== name && (isTypo(name, twin, evidence) || isTypo(twin, name, evidence));
  });
}

/** Whether the messages of an earlier finding still wait. A queue delivers the oldest first. */
export function isQueueStillBehind(run: QueueRun): boolean | undefined {
  const finished = run.consumed + run.rejected;
  if (!countMessages(run.queue) || !countMessages(run.marked)) return false;
  if (finished < countMessages(run.marked)) return true;
  return run.returned || run.queue.unacknowledged ? undefined : false;
}
