import { toParentAddress } from "../../../core/address";
import type { EditInput, Loss } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { asFailure, Failure } from "../../../core/failure";
import { count, plural, type Text, text } from "../../../core/text";
import { invalid, reviewList, Tally } from "../../kit/edits";
import type { RabbitRequest } from "../allowed";
import {
  changeFailure,
  type QueueTarget,
  queueAt,
  queuesAt,
  type RabbitEditContext,
  type RabbitEditKind,
  recounted,
} from "./context";
import { useLiveCounts, withLiveCounts } from "./live-counts";

interface Removal {
  readonly request: RabbitRequest;
  readonly button: Text;
  question(queue: string): Text;
  questionOfMany(queues: Text): Text;
  /** Throws for a queue that does not support the request. */
  check?(queue: QueueTarget): void;
  query?(queue: QueueTarget): Readonly<Record<string, string>> | undefined;
  deletedMessages(queue: QueueTarget): number | undefined;
  listWarnings(queues: readonly QueueTarget[]): readonly Text[];
  done(queues: number): Text;
  notBegun(queues: number): Text;
  /** true: the rows are gone afterwards */
  readonly endsRows?: boolean;
}

/** A queue that is in use changes before any confirmation, so it could never be purged without this choice. */
const IF_CHANGED: EditInput = {
  name: "ifChanged",
  type: "choice",
  label: text("If Messages Arrive or Leave Meanwhile"),
  optional: true,
  isAdvanced: true,
  options: [
    { value: "keep", label: text("Leave the Queue Alone") },
    { value: "delete", label: text("Delete New Messages Too") },
  ],
};

/** The sum of a figure of all queues; undefined if it is unknown for one of them. */
function sum(
  queues: readonly QueueTarget[],
  getFigure: (queue: QueueTarget) => number | undefined,
): number | undefined {
  const figures = queues.map(getFigure).filter((value) => value !== undefined);
  return figures.length < queues.length ? undefined : figures.reduce((total, value) => total + value, 0);
}

function describeLoss(kind: Removal, queues: readonly QueueTarget[], deletesNew: boolean): Loss {
  const messages = sum(queues, kind.deletedMessages);
  return messages === undefined
    ? unknownLoss(text("Deletes the messages."), text("RabbitMQ has no statistics for at least one queue."))
    : knownLoss(
        plural(messages, "Deletes 1 message, as last counted.", "Deletes {0} messages, as last counted."),
        ...(deletesNew ? [text("Messages that arrived after the count are deleted too.")] : []),
      );
}

/**
 * Sends a request unless the queue differs from the plan. Messages cannot be compared without delivering them, so only
 * the counts are. An equal length hides new messages if as many were consumed, which the statistics show.
 */
async function sendIfUnchanged(
  context: RabbitEditContext,
  kind: Removal,
  planned: QueueTarget,
  send: () => Promise<unknown>,
): Promise<void> {
  await useLiveCounts(context, [await queueAt(context, [planned.address])], async ([now = planned]) => {
    const hasSameMessages =
      now.ready === 0 || (now.ready === planned.ready && (now.consumed ?? 0) === (planned.consumed ?? 0));
    const hasNewConsumers = kind.endsRows && (now.consumers ?? 0) > (planned.consumers ?? Number.POSITIVE_INFINITY);
    if ((hasSameMessages || planned.ready === undefined) && !hasNewConsumers) return send();
    throw new Failure({
      code: "changed",
      what: text("{0} has changed since it was counted, so it was left alone.", planned.shownName),
      fix: text("Run the command again. If the queue is in use, choose “Delete New Messages Too” under “Options…”."),
    });
  });
}

const allMessages = ({ ready, unacknowledged = 0 }: QueueTarget) =>
  ready === undefined ? undefined : ready + unacknowledged;

const removal = (kind: Removal): RabbitEditKind => ({
  form: async () => [IF_CHANGED],

  async draft(context, addresses, answers) {
    const deletesNew = answers.ifChanged === "delete";
    const queues = await withLiveCounts(context, await queuesAt(context, addresses));
    for (const queue of queues) kind.check?.(queue);
    const [first] = queues;
    const lines = queues.map((queue) => `${queue.shownName}\t${kind.deletedMessages(queue) ?? "?"}`);
    const review = reviewList(text("Queues"), lines);
    return {
      question:
        first && queues.length === 1 ? kind.question(first.shownName) : kind.questionOfMany(count(queues.length)),
      destroys: describeLoss(kind, queues, deletesNew),
      lacksConditionalWrite: !deletesNew,
      sideEffects: [],
      writes: [],
      warnings: kind.listWarnings(queues),
      detail: [],
      button: kind.button,
      ...(review ? { review: { ...review, names: queues.map(({ shownName }) => shownName) } } : {}),
      async run(context, progress) {
        const { api, signal } = context;
        const tally = new Tally();
        await tally.each(
          queues,
          signal,
          async (queue) => {
            const { vhost, name, address } = queue;
            const send = () =>
              api
                .send(kind.request, [vhost, name], signal, { query: deletesNew ? undefined : kind.query?.(queue) })
                .catch((error: unknown) => {
                  throw changeFailure(error, queue.shownName);
                });
            await (deletesNew ? send() : sendIfUnchanged(context, kind, queue, send));
            context.peeked.forgetPeek(vhost, name);
            tally.change(...(kind.endsRows ? [toParentAddress(address) ?? address] : [address]));
          },
          asFailure,
          (left) => kind.notBegun(left.length),
        );
        const counted = kind.endsRows ? undefined : queues.findLast(({ ready }) => ready);
        if (counted && tally.succeeded) await recounted(context, counted, 0, progress);
        return tally.outcome(tally.succeeded ? [kind.done(tally.succeeded)] : []);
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
  listWarnings(queues) {
    const kept = sum(queues, ({ unacknowledged }) => unacknowledged);
    if (kept === 0) return [];
    return [
      kept === undefined
        ? text("Keeps any unacknowledged messages.")
        : plural(kept, "Keeps 1 unacknowledged message.", "Keeps {0} unacknowledged messages."),
    ];
  },
  done: (queues) => plural(queues, "1 queue was purged.", "{0} queues were purged."),
  notBegun: (queues) => plural(queues, "1 queue was not purged.", "{0} queues were not purged."),
});

export const deletion = removal({
  request: "DELETE /api/queues/{vhost}/{queue}",
  button: text("Delete"),
  question: (queue) => text("Delete the queue {0}?", queue),
  questionOfMany: (queues) => text("Delete {0} queues?", queues),
  // Only classic queues support the condition.
  query: (queue) => (queue.type === "classic" && allMessages(queue) === 0 ? { "if-empty": "true" } : undefined),
  deletedMessages: allMessages,
  listWarnings(queues) {
    const canceled = sum(queues, ({ consumers }) => consumers);
    const bindings = text("The bindings are also deleted, so exchanges no longer route messages there.");
    if (canceled === 0) return [bindings];
    return [
      canceled === undefined
        ? text("Cancels any consumers.")
        : plural(canceled, "Cancels 1 consumer.", "Cancels {0} consumers."),
      bindings,
    ];
  },
  done: (queues) => plural(queues, "1 queue was deleted.", "{0} queues were deleted."),
  notBegun: (queues) => plural(queues, "1 queue was not deleted.", "{0} queues were not deleted."),
  endsRows: true,
});
