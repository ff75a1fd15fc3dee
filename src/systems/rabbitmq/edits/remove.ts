import { toParentAddress } from "../../../core/address";
import type { Loss } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edit-plan";
import { count, type Text, text } from "../../../core/text";
import { invalid, reviewList, Tally } from "../../kit/edits";
import type { RabbitRequest } from "../allowed";
import { figure } from "../tree/nodes";
import { changeFailure, type QueueTarget, queuesAt, type RabbitEditKind, recounted } from "./context";
import { withLiveCounts } from "./live-counts";

interface Removal {
  readonly request: RabbitRequest;
  readonly button: Text;
  question(queue: string): Text;
  questionOfMany(queues: Text): Text;
  /** Throws for a queue that does not support the request. */
  check?(queue: QueueTarget): void;
  query?(queue: QueueTarget): Readonly<Record<string, string>> | undefined;
  deletedMessages(queue: QueueTarget): number | undefined;
  detail(queues: readonly QueueTarget[]): readonly Text[];
  done(queues: Text): Text;
  notBegun(queues: Text): Text;
  /** true: the rows are gone afterwards */
  readonly endsRows?: boolean;
}

/** The sum of a figure of all queues; unknown if it is so for one of them. */
function sum(queues: readonly QueueTarget[], getFigure: (queue: QueueTarget) => number | undefined): Text {
  const figures = queues.map(getFigure).filter((value) => value !== undefined);
  return figure(figures.length < queues.length ? undefined : figures.reduce((total, value) => total + value, 0));
}

function describeLoss(kind: Removal, queues: readonly QueueTarget[]): Loss {
  const what = text("Messages to delete, as last counted: {0}.", sum(queues, kind.deletedMessages));
  return queues.some((queue) => kind.deletedMessages(queue) === undefined)
    ? unknownLoss(what, text("RabbitMQ has no statistics for at least one queue."))
    : knownLoss(what, text("Messages that arrived after the count are deleted too."));
}

const allMessages = ({ ready, unacknowledged = 0 }: QueueTarget) =>
  ready === undefined ? undefined : ready + unacknowledged;

const removal = (kind: Removal): RabbitEditKind => ({
  form: async () => [],

  async draft(context, addresses) {
    const queues = await withLiveCounts(context, await queuesAt(context, addresses));
    for (const queue of queues) kind.check?.(queue);
    const [first] = queues;
    const lines = queues.map((queue) => `${queue.shownName}\t${kind.deletedMessages(queue) ?? "?"}`);
    const review = reviewList(text("Queues"), lines);
    return {
      question:
        first && queues.length === 1 ? kind.question(first.shownName) : kind.questionOfMany(count(queues.length)),
      destroys: describeLoss(kind, queues),
      sideEffects: [],
      writes: [],
      detail: kind.detail(queues),
      button: kind.button,
      ...(review ? { review } : {}),
      async run(context, progress) {
        const { api, signal } = context;
        const tally = new Tally();
        await tally.each(
          queues,
          signal,
          async (queue) => {
            const { vhost, name, address } = queue;
            await api.send(kind.request, [vhost, name], signal, { query: kind.query?.(queue) });
            tally.change(...(kind.endsRows ? [toParentAddress(address) ?? address] : [address]));
          },
          (error, { shownName }) => changeFailure(error, shownName),
          (left) => kind.notBegun(count(left.length)),
        );
        const counted = kind.endsRows ? undefined : queues.findLast(({ ready }) => ready);
        if (counted && tally.succeeded) await recounted(context, counted, 0, progress);
        return tally.outcome(tally.succeeded ? [kind.done(count(tally.succeeded))] : []);
      },
    };
  },
});

export const purging = removal({
  request: "DELETE /api/queues/{vhost}/{queue}/contents",
  button: text("Purge"),
  question: (queue) => text("Delete all messages in {0}?", queue),
  questionOfMany: (queues) => text("Delete all messages in {0} queues?", queues),
  check({ type, shownName }) {
    if (type === "stream") throw invalid(text("{0} is a stream.", shownName), text("Streams cannot be purged."));
  },
  deletedMessages: ({ ready }) => ready,
  detail: (queues) => [
    text(
      "Unacknowledged messages are kept: {0}.",
      sum(queues, ({ unacknowledged }) => unacknowledged),
    ),
  ],
  done: (queues) => text("Queues purged: {0}.", queues),
  notBegun: (queues) => text("Queues not purged: {0}.", queues),
});

export const deletion = removal({
  request: "DELETE /api/queues/{vhost}/{queue}",
  button: text("Delete"),
  question: (queue) => text("Delete the queue {0}?", queue),
  questionOfMany: (queues) => text("Delete {0} queues?", queues),
  // Only classic queues support the condition.
  query: (queue) => (queue.type === "classic" && allMessages(queue) === 0 ? { "if-empty": "true" } : undefined),
  deletedMessages: allMessages,
  detail: (queues) => [
    text(
      "Consumers to cancel: {0}.",
      sum(queues, ({ consumers }) => consumers),
    ),
    text("The bindings are also deleted, so exchanges no longer route messages there."),
  ],
  done: (queues) => text("Queues deleted: {0}.", queues),
  notBegun: (queues) => text("Queues not deleted: {0}.", queues),
  endsRows: true,
});
