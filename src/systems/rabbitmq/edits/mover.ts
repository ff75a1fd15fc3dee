import { Failure, isFailure } from "../../../core/failure";
import { plural, text } from "../../../core/text";
import type { Channel, Delivery } from "../client/channel";
import { assertRoom } from "./limits";
import type { Move } from "./move-checks";
import type { MoveRoutes } from "./move-routes";

const MAX_BATCH_MESSAGES = 100;
const MAX_BATCH_BYTES = 4 * 1024 * 1024;

export interface MoveResult {
  /** confirmed by the target and acknowledged in the source */
  readonly moved: number;
  /** messages that were there at the start and were not moved; absent if unknown */
  readonly left?: number;
  readonly failed: readonly Failure[];
}

/** Runs one move. A message is acknowledged in the source only after the target has confirmed it. */
export class Mover {
  private moved = 0;
  /** Fixed at the start, so that the move ends although new messages arrive. */
  private total: number | undefined;
  /** published messages of the current batch */
  private inTransit = 0;
  /** true while a message may be checked out that the source would drop if it were requeued */
  private isAtRisk = false;
  private readonly failed: Failure[] = [];

  constructor(
    private readonly channel: Channel,
    private readonly move: Move,
    private readonly routes: MoveRoutes,
  ) {}

  /** An abort takes effect between two batches, so that the result is known. */
  async run(signal: AbortSignal, progress: (fraction: number) => void): Promise<MoveResult> {
    const { connection } = this.channel;
    const { source, target } = this.move;
    const hasDeliveryLimit = source.deliveryLimit !== undefined;
    // In a batch, each requeue would count as a delivery, and a later message could overtake a rejected one.
    const isSerial = hasDeliveryLimit || target.overflow?.startsWith("reject");
    try {
      if (hasDeliveryLimit && !this.move.useOriginalRoute) await this.channel.assertMayPublish();
      let size = 1;
      while (this.moved < (this.total ?? 1) && !signal.aborted && !this.failed.length) {
        await this.checkRoom();
        const bytes = await connection.request(`basic.get ×${size}, basic.publish, basic.ack`, () =>
          this.moveBatch(size),
        );
        const total = this.total ?? 0;
        progress(this.moved / Math.max(1, total));
        const fitting = Math.floor((MAX_BATCH_BYTES * size) / Math.max(1, bytes));
        if (!isSerial) size = Math.max(1, Math.min(MAX_BATCH_MESSAGES, fitting, total - this.moved));
      }
    } catch (error) {
      if (!isFailure(error)) throw error;
      this.failed.push(this.interrupted(error));
    } finally {
      await connection.close();
    }
    const { moved, total, failed } = this;
    const isUnknown = total === undefined || failed.some(({ unconfirmed }) => unconfirmed);
    return { moved, failed, left: isUnknown ? undefined : total - moved };
  }

  private async checkRoom(): Promise<void> {
    const { source, target } = this.move;
    if (target.maxLength === undefined) return;
    this.total ??= await this.channel.countReady(source.name);
    const ready = await this.channel.countReady(target.name);
    assertRoom(target, this.total - this.moved, ready);
    if (ready >= target.maxLength) throw this.targetFull();
  }

  /** Resolves to the size of the bodies in bytes. */
  private async moveBatch(size: number): Promise<number> {
    const { channel, routes } = this;
    const { source, target } = this.move;
    /** delivery tags by publish sequence number */
    const pending = new Map<bigint, Buffer>();
    let [responses, acked, bytes, isReturned] = [0, 0, 0, false];
    let last: Delivery | undefined;
    let refusal: Failure | undefined;
    this.isAtRisk = source.deliveryLimit !== undefined;
    for (let index = 0; index < size; index++) channel.get(source.name);
    while (responses < size || pending.size) {
      const event = await channel.next();
      if (event.kind === "delivery") {
        responses++;
        last = event.delivery;
        const { header, body, tag, remaining } = last;
        this.total ??= remaining + 1;
        this.isAtRisk = source.deliveryLimit !== undefined && header.deliveryCount >= source.deliveryLimit;
        const route = refusal ?? (await routes.find(header).catch(asRefusal));
        if (isFailure(route)) refusal = route;
        else {
          this.inTransit++;
          bytes += header.bodyBytes;
          pending.set(await channel.publish(route, routes.encode(header), body), tag);
        }
      } else if (event.kind === "confirm") {
        if (!event.accepted) refusal ??= this.targetFull();
        for (const [sequence, tag] of pending) {
          if (event.multiple ? sequence > event.sequence : sequence !== event.sequence) continue;
          pending.delete(sequence);
          if (!event.accepted || isReturned) continue;
          channel.ack(tag);
          acked++;
        }
      } else if (event.kind === "returned") {
        // A positive confirm follows, although no queue has the message.
        isReturned = true;
        refusal ??= new Failure({ code: "notFound", what: text("The queue {0} no longer exists.", target.shownName) });
      } else responses++;
    }
    if (refusal) this.failed.push(refusal);
    if (refusal && last && this.isAtRisk) await this.republishToSource(last);
    this.isAtRisk = false;
    await channel.flush();
    this.inTransit = 0;
    this.moved += acked;
    // Consumers have taken the others.
    if (!refusal && !last?.remaining) this.total = this.moved;
    return bytes;
  }

  /** Saves a message that one more requeue would drop. */
  private async republishToSource({ header, body, tag }: Delivery): Promise<void> {
    const { name, shownName } = this.move.source;
    if (!(await this.channel.publishConfirmed({ exchange: "", key: name }, this.routes.encode(header), body)))
      throw new Failure({ code: "unavailable", what: text("The queue {0} accepts no more messages.", shownName) });
    this.channel.ack(tag);
    const what = text(
      "One message had reached the delivery limit. To keep it, it was moved to the end of {0}.",
      shownName,
    );
    this.failed.push(new Failure({ code: "changed", what }));
  }

  private targetFull(): Failure {
    return new Failure({
      code: "unavailable",
      what: text("The queue {0} accepts no more messages.", this.move.target.shownName),
    });
  }

  private interrupted(failure: Failure): Failure {
    const { code, what, why } = failure;
    // A permission error on the only message proves that it was not published.
    const isKnown = this.inTransit === 0 || (this.inTransit === 1 && code === "denied");
    if (isKnown && !this.isAtRisk) return failure;
    const fix = this.isAtRisk
      ? text(
          "One message may have reached the delivery limit of {0} and been dropped or dead-lettered. Check both queues.",
          this.move.source.shownName,
        )
      : plural(
          this.inTransit,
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
