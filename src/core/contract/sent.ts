import { withoutSecrets } from "../secrets/known-secrets";
import { clockFormat, type LocaleContext, render, size, type Text, text } from "../text";

/** How a call ended: with a successful response, with an error response, or without a response. */
type SentOutcome = "answered" | "refused" | "unanswered";

/**
 * One round trip to a server: the operation in the protocol's own words, and its figures. Never holds a name, a value
 * or a secret.
 */
export interface SentCall {
  /** The call's number in its connection, counted from 1 in the order in which calls end. */
  readonly number: number;
  /** When the call was sent, in milliseconds since 1970. */
  readonly at: number;
  /** The server's `host:port`. */
  readonly to: string;
  /** The operation, such as `LISTSTATUS`, `Fetch v16` or `TYPE ×100, PTTL ×100`. */
  readonly operation: string;
  /** The duration of the call in milliseconds. */
  readonly ms: number;
  /** The bytes that were `sent` and `received`. They are absent if they cannot be told from those of other calls. */
  readonly sent?: number;
  readonly received?: number;
  readonly outcome: SentOutcome;
  /** The code of the server's error, such as `NOPERM` or `404`. */
  readonly code?: string;
}

export type SentEnd = Pick<SentCall, "outcome" | "sent" | "received" | "code">;

/** Records how a call ended. */
export type EndOfCall = (end: SentEnd) => void;

/** The number of calls that are kept for each connection. */
const MAX_KEPT_CALLS = 2_000;

/** The log of one connection: its most recent finished calls, in the order in which they ended. */
export class SentLog {
  private readonly ring: SentCall[] = [];
  private ended = 0;

  constructor(private readonly capacity = MAX_KEPT_CALLS) {}

  /** The number of all calls that have ended, including those that are no longer kept. */
  get total(): number {
    return this.ended;
  }

  /** Records that a call is sent; the function that is returned records its end. */
  begin(to: string, operation: string): EndOfCall {
    const at = Date.now();
    const began = performance.now();
    return ({ outcome, sent, received, code }) => {
      const number = ++this.ended;
      const ms = performance.now() - began;
      const call = { number, at, to, operation, ms, sent, received, outcome };
      this.ring[(number - 1) % this.capacity] = { ...call, code: code && withoutSecrets(code) };
    };
  }

  /** The calls with a higher number that are still remembered, in order. */
  after(number: number): readonly SentCall[] {
    const calls: SentCall[] = [];
    for (let next = Math.max(number, this.ended - this.capacity); next < this.ended; next++) {
      const call = this.ring[next % this.capacity];
      if (call) calls.push(call);
    }
    return calls;
  }
}

/** Formats a call as a line of a log: `04:05:06.789  1.2 ms  ↑ 31 B  ↓ 1.5 KB  localhost:6379  TYPE ×30  answered`. */
export function sentLine(call: SentCall, reader: LocaleContext): string {
  const figures = [
    `${clockFormat(reader.timeZone).format(call.at)}${reader.namesZone ? ` ${reader.timeZone}` : ""}`,
    `${call.ms.toFixed(1)} ms`.padStart(11),
    `↑ ${bytes(call.sent, reader)}`.padEnd(11),
    `↓ ${bytes(call.received, reader)}`.padEnd(11),
  ];
  const code = call.code === undefined ? "" : ` ${call.code}`;
  return `${figures.join("  ")}  ${call.to}  ${call.operation}  ${render(outcomes[call.outcome], reader)}${code}`;
}

const bytes = (amount: number | undefined, reader: LocaleContext): string =>
  amount === undefined ? "–" : render(size(amount), reader);

const outcomes: Readonly<Record<SentOutcome, Text>> = {
  answered: text("answered"),
  refused: text("refused"),
  unanswered: text("no answer"),
};
