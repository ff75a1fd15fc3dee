import { Failure, isFailure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { nameSources } from "../../../core/wording/dead-letter-text";
import type { Amqp } from "../client/amqp";
import type { Channel, ChannelEvent, Delivery } from "../client/channel";
import type { ContentHeader } from "../client/content-header";
import type { QueueLimits } from "./limits";
import type { Republisher, TargetRoute } from "./republisher";

const MAX_BATCH_MESSAGES = 100;
const MAX_BATCH_BYTES = 4 * 1024 * 1024;

/**
 * While 32 acks await a quorum queue, the server holds further ones back, and drops them if the channel closes
 * (rabbitmq-server#10327). Those messages would be in both queues. Each `basic.get` waits for the acks before it,
 * so at most two batches are pending.
 */
const MAX_QUORUM_BATCH_MESSAGES = 16;

/** Skipped messages stay unacknowledged until the move ends, which takes memory on the server. */
const MAX_SKIPPED = 1_000;

/** What a move needs of a channel. */
export interface MoveChannel extends Omit<Channel, "connection" | "readCounts"> {
  readonly connection: Pick<Amqp, "request" | "close">;
}

/** Decides where each message of a move goes. */
export interface Router {
  readonly targets: readonly QueueLimits[];
  readonly usesDefaultExchange: boolean;
  /** True: a message without a route stays in the source, and the move continues behind it. */
  readonly skips?: boolean;
  /** Gets the current length of each target that has a limit, before each batch. It throws to end the move. */
  checkRoom(target: QueueLimits, ready: number, incoming: number): void;
  /** The route of a message, or why it must stay. @param isAtRisk one more requeue would drop it */
  find(header: ContentHeader, isAtRisk: boolean): Promise<TargetRoute | Failure>;
}

export const queueFull = ({ shownName }: QueueLimits): Failure =>
  new Failure({ code: "unavailable", what: text("The queue {0} accepts no more messages.", shownName) });

const overtaken = (): Failure =>
  new Failure({
    code: "changed",
    what: text("Messages with a higher priority fail again, and get ahead of the others."),
    fix: text("Fix or stop the consumer, and try again."),
  });

export interface MoveResult {
  /** The moved messages by their target. */
  readonly arrived: ReadonlyMap<QueueLimits, number>;
  /** confirmed by the target and acknowledged in the source */
  readonly moved: number;
  /** messages that were there at the start and were not moved; absent if unknown */
  readonly left?: number;
  /** The ready messages that were beyond the limit at the start. */
  readonly surplus: number;
  readonly failed: readonly Failure[];
  readonly warnings: readonly Text[];
}

/** What the server has said so far about one batch of messages. */
class Batch {
  /** The published messages that await their confirm, by sequence number. */
  readonly pending = new Map<bigint, { readonly tag: Buffer; readonly target: QueueLimits }>();
  /** The target of each message that was acknowledged in the source. */
  readonly acked: QueueLimits[] = [];
  /** The number of responses to `basic.get`, with or without a message. */
  responses = 0;
  /** The number of positive confirms. */
  accepted = 0;
  /** The number of published messages that no queue has taken. */
  returned = 0;
  /** The size of the bodies. */
  bytes = 0;
  last: Delivery | undefined;
  /** Why the move ends. No further message is published once it is set. */
  refusal: Failure | undefined;
}

/** Runs one move. A message is acknowledged in the source only after the target has confirmed it. */
export class Mover {
  private moved = 0;
  private readonly arrived = new Map<QueueLimits, number>();
  /** The reason for each message that was skipped. */
  private readonly skipped: Failure[] = [];
  /** Messages that this move has sent, and then met in the source again. They are held like skipped ones. */
  private cameBack = 0;
  /** Fixed at the start, so that the move ends although new messages arrive. */
  private total: number | undefined;
  /** The ready messages when the first one was taken. */
  private waiting: number | undefined;
  /** published messages of the current batch */
  private inTransit = 0;
  /** true while a message may be checked out that the source would drop if it were requeued */
  private isAtRisk = false;
  private readonly failed: Failure[] = [];

  constructor(
    private readonly channel: MoveChannel,
    private readonly publisher: Republisher,
    private readonly routes: Router,
    private readonly limit = Number.POSITIVE_INFINITY,
  ) {}

  private get handled(): number {
    return this.moved + this.skipped.length;
  }

  /** An abort takes effect between two batches, so that the result is known. */
  async run(signal: AbortSignal, progress: (fraction: number) => void): Promise<MoveResult> {
    const { connection } = this.channel;
    const { source } = this.publisher;
    const hasDeliveryLimit = source.deliveryLimit !== undefined;
    // In a batch, each requeue would count as a delivery, and a later message could overtake a rejected one.
    const isSerial = hasDeliveryLimit || this.routes.targets.some(({ overflow }) => overflow?.startsWith("reject"));
    const maxSize = source.type === "quorum" ? MAX_QUORUM_BATCH_MESSAGES : MAX_BATCH_MESSAGES;
    try {
      if (hasDeliveryLimit && this.routes.usesDefaultExchange) await this.channel.assertMayPublish();
      let size = 1;
      while (this.handled < (this.total ?? Math.min(1, this.limit)) && !signal.aborted && !this.failed.length) {
        await this.checkRoom();
        const bytes = await connection.request(`basic.get ×${size}, basic.publish, basic.ack`, () =>
          this.moveBatch(size),
        );
        const total = this.total ?? 0;
        progress(this.handled / Math.max(1, total));
        const fitting = Math.floor((MAX_BATCH_BYTES * size) / Math.max(1, bytes));
        if (!isSerial) size = Math.max(1, Math.min(maxSize, fitting, total - this.handled));
      }
    } catch (error) {
      if (!isFailure(error)) throw error;
      this.failed.push(this.interrupted(error));
    } finally {
      await connection.close();
    }
    const { moved, arrived, total } = this;
    const failed = [...new Map([...this.failed, ...this.skipped].map((one) => [one.message, one])).values()];
    const isUnknown = total === undefined || failed.some(({ unconfirmed }) => unconfirmed);
    const warnings = this.cameBack
      ? [
          plural(
            this.cameBack,
            "At least 1 message has failed again, and is back in {1}.",
            "At least {0} messages have failed again, and are back in {1}.",
            source.shownName,
          ),
        ]
      : [];
    const surplus = Math.max(0, (this.waiting ?? 0) - this.limit);
    return { moved, arrived, failed, warnings, surplus, left: isUnknown ? undefined : total - moved };
  }

  private async checkRoom(): Promise<void> {
    for (const target of this.routes.targets) {
      if (target.maxLength === undefined) continue;
      this.total ??= Math.min(this.limit, await this.channel.countReady(this.publisher.source.name));
      this.routes.checkRoom(target, await this.channel.countReady(target.name), this.total - this.handled);
    }
  }

  /** Resolves to the size of the bodies in bytes. */
  private async moveBatch(size: number): Promise<number> {
    const { channel } = this;
    const { source } = this.publisher;
    const batch = new Batch();
    this.isAtRisk = source.deliveryLimit !== undefined;
    for (let index = 0; index < size; index++) channel.get(source.name);
    while (batch.responses < size || batch.pending.size) {
      const event = await channel.next();
      if (event.kind === "delivery") await this.takeDelivery(batch, event.delivery);
      else if (event.kind === "confirm") this.takeConfirm(batch, event);
      else if (event.kind === "returned") this.takeReturn(batch);
      else batch.responses++;
    }
    await this.finishBatch(batch);
    return batch.bytes;
  }

  /** Publishes a message to its target, or leaves it unacknowledged in the source. */
  private async takeDelivery(batch: Batch, delivery: Delivery): Promise<void> {
    const { routes, publisher } = this;
    const { deliveryLimit } = publisher.source;
    const { header, body, tag, remaining } = delivery;
    batch.responses++;
    batch.last = delivery;
    batch.bytes += header.bodyBytes;
    this.waiting ??= remaining + 1;
    this.total ??= Math.min(this.limit, this.waiting);
    this.isAtRisk = deliveryLimit !== undefined && header.deliveryCount >= deliveryLimit;
    const mayHold = !this.isAtRisk && this.skipped.length + this.cameBack < MAX_SKIPPED;
    if (publisher.hasPublished(header)) {
      this.cameBack++;
      if (!mayHold) batch.refusal ??= overtaken();
      return;
    }
    if (batch.refusal) return;
    const route = publisher.check(header) ?? (await routes.find(header, this.isAtRisk).catch(asRefusal));
    if (isFailure(route)) {
      if (routes.skips && mayHold) this.skipped.push(route);
      else batch.refusal = route;
      return;
    }
    this.inTransit++;
    const sequence = await this.channel.publish(route, publisher.encode(header, route), body);
    batch.pending.set(sequence, { tag, target: route.target });
  }

  /** Acknowledges in the source the messages that the target has accepted. */
  private takeConfirm(batch: Batch, confirm: Extract<ChannelEvent, { kind: "confirm" }>): void {
    for (const [sequence, { tag, target }] of batch.pending) {
      const isMeant = confirm.multiple ? sequence <= confirm.sequence : sequence === confirm.sequence;
      if (!isMeant) continue;
      batch.pending.delete(sequence);
      if (!confirm.accepted) {
        batch.refusal ??= queueFull(target);
        continue;
      }
      batch.accepted++;
      // A return does not say which message it is about, so none is acknowledged after it.
      if (batch.returned) continue;
      this.channel.ack(tag);
      batch.acked.push(target);
    }
  }

  /** Notes that no queue has taken a message. A positive confirm follows all the same. */
  private takeReturn(batch: Batch): void {
    batch.returned++;
    const names = nameSources([...new Set([...batch.pending.values()].map(({ target }) => target.shownName))]);
    batch.refusal ??= new Failure({ code: "notFound", what: text("The queue {0} no longer exists.", names) });
  }

  /** Reports a refusal, waits until the server has the acks, and counts the moved messages. */
  private async finishBatch({ acked, accepted, returned, last, refusal }: Batch): Promise<void> {
    if (refusal) {
      // Those beyond the returned ones have arrived, and are still in the source too.
      const doubtful = accepted - acked.length;
      this.failed.push(doubtful > returned ? this.interrupted(refusal, doubtful) : refusal);
      if (last && this.isAtRisk) await this.republishToSource(last);
    }
    this.isAtRisk = false;
    await this.channel.flush();
    this.inTransit = 0;
    this.moved += acked.length;
    for (const target of acked) this.arrived.set(target, (this.arrived.get(target) ?? 0) + 1);
    // Consumers have taken the others.
    if (!refusal && !last?.remaining) this.total = this.handled;
  }

  /** Saves a message that one more requeue would drop. */
  private async republishToSource({ header, body, tag }: Delivery): Promise<void> {
    const { name, shownName } = this.publisher.source;
    if (!(await this.channel.publishConfirmed({ exchange: "", key: name }, this.publisher.encode(header), body)))
      throw queueFull(this.publisher.source);
    this.channel.ack(tag);
    const what = text(
      "One message had reached the delivery limit. To keep it, it was moved to the end of {0}.",
      shownName,
    );
    this.failed.push(new Failure({ code: "changed", what }));
  }

  private interrupted(failure: Failure, inTransit = this.inTransit): Failure {
    const { code, what, why } = failure;
    // A permission error on the only message proves that it was not published.
    const isKnown = inTransit === 0 || (inTransit === 1 && code === "denied");
    if (isKnown && !this.isAtRisk) return failure;
    const fix = this.isAtRisk
      ? text(
          "One message may have reached the delivery limit of {0} and been dropped or dead-lettered. Check both queues.",
          this.publisher.source.shownName,
        )
      : plural(
          inTransit,
          "1 message is unconfirmed. It is in the source, the target or both.",
          "{0} messages are unconfirmed. Each is in the source, the target or both.",
        );
    return new Failure({ code, what, why, fix, unconfirmed: true, cause: failure });
  }
}

/** A failed management request leaves the channel usable, so the batch can still end in order. */
function asRefusal(error: unknown): Failure {
  if (isFailure(error)) return error;
  throw error;
}
