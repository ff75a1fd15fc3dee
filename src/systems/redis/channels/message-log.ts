import { count, plural, size, text } from "../../../core/text";
import { type LogKind, type Received, ReceivedLog } from "./received-log";

/** Its time is when it was received: Redis sends none. */
export interface Message extends Received {
  readonly channel: Uint8Array;
  readonly value: Uint8Array;
}

/** @limit Views | Redis channels: messages kept | the newest {count} */
export const MAX_MESSAGES = 10_000;
/** @limit Views | Redis channels: messages kept, together | {size} */
export const MAX_BYTES = 32 * 1024 * 1024;

const MESSAGES: LogKind<Message> = {
  maxEntries: MAX_MESSAGES,
  maxBytes: MAX_BYTES,
  weigh: ({ channel, value }) => channel.length + value.length,
  dropped: text(
    "They were dropped before this search read them: the limit is {0} messages or {1}.",
    count(MAX_MESSAGES),
    size(MAX_BYTES),
  ),
  describeMissed: (from, to) =>
    to
      ? text("Messages between {0} and {1} may be missing.", from, to)
      : text("Not subscribed since {0}: messages are being missed.", from),
  describeProgress: (received, since) =>
    plural(received, "Received 1 message since {1}", "Received {0} messages since {1}", since),
};

/** The newest messages of a subscription. */
export class MessageLog extends ReceivedLog<Message> {
  constructor() {
    super(MESSAGES);
  }

  add(channel: Uint8Array, value: Uint8Array, at: number): void {
    // Copied, because a slice would keep the whole chunk of the socket in memory.
    this.append({ number: this.end, time: at, channel: new Uint8Array(channel), value: new Uint8Array(value) });
  }
}
