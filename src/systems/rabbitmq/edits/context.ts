import type { Address } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditStep } from "../../../core/contract/edit";
import { pause } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type EditKind, invalid, unsure } from "../../kit/edits";
import type { Amqp } from "../client/amqp";
import type { Api } from "../client/api";
import { findQueue, needQueue, type Queue, queueIn } from "../client/queues";
import { nameIn, requireTarget } from "../tree/target";
import type { PeekedMessages } from "./conventions";

export interface RabbitEditContext {
  /** may send changes only while an edit is applied */
  readonly api: Api;
  readonly signal: AbortSignal;
  readonly top: Address;
  readonly decoder?: ValueDecoder;
  readonly peeked: PeekedMessages;
  /** Connects to the AMQP port. The caller closes it. */
  openAmqp(vhost: string): Promise<Amqp>;
}

export type RabbitEditKind = EditKind<RabbitEditContext>;

export interface QueueTarget extends Queue {
  readonly address: Address;
  /** for sentences, with its virtual host if that is not the usual one */
  readonly shownName: string;
}

/** The selected queues as they are now. Rejects if one of them is gone. */
export const queuesAt = ({ api, signal }: RabbitEditContext, addresses: readonly Address[]) =>
  Promise.all(
    addresses.map(async (address): Promise<QueueTarget> => {
      const target = requireTarget(address);
      if (target.is !== "queue") throw invalid(text("Choose queues only."));
      const { vhost, name } = target;
      const fields = await needQueue(api, vhost, name, signal);
      return { ...queueIn(fields), vhost, name, address, shownName: nameIn(vhost, name) };
    }),
  );

export async function queueAt(context: RabbitEditContext, addresses: readonly Address[]): Promise<QueueTarget> {
  const [queue, other] = await queuesAt(context, addresses);
  if (queue && !other) return queue;
  throw invalid(text("Choose one queue."));
}

export const settingsChanged = (): Failure =>
  new Failure({
    code: "changed",
    what: text("The queue settings changed after the confirmation was shown."),
    fix: text("Run the command again to see the new plan."),
  });

/** Like `unsure`, but also for HTTP 5xx: the server or a gateway can send it after the change was made. */
export function changeFailure(error: unknown, name: string): Failure {
  const failure = unsure(error, name);
  const { code, what, why } = failure;
  if (code !== "unavailable") return failure;
  const fix = text("It is not known whether {0} was changed: check it before you try again.", name);
  return new Failure({ code, what, why, fix, unconfirmed: true, cause: error });
}

const POLL_MS = 250;
/** One round of the default statistics. A count can take two, but a busy queue would delay every result that long. */
const MAX_RECOUNT_WAIT_MS = 6_000;

/**
 * Waits until the server has counted the messages again. Before that, the row would look as if nothing had been done.
 * @param left messages that should be in the queue now
 */
export async function recounted(
  { api, signal }: RabbitEditContext,
  { vhost, name }: Queue,
  left: number,
  progress: (step: EditStep) => void,
): Promise<void> {
  progress({ text: text("Waiting for updated queue statistics") });
  try {
    for (let waited = 0; waited < MAX_RECOUNT_WAIT_MS; waited += POLL_MS) {
      await pause(POLL_MS, signal);
      const { ready = 0, unacknowledged, consumers } = queueIn((await findQueue(api, vhost, name, signal)) ?? {});
      // Only statistics have the number of consumers. Without them, there is nothing to wait for.
      if (consumers === undefined) return;
      // A count from the middle of a move is too high, or still has the messages that the move was holding.
      if (ready <= left && (consumers > 0 || !unacknowledged)) return;
    }
  } catch {
    // It was stopped, or the server is gone: what was done is done.
  }
}
