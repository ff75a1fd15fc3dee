import type { Text } from "../text";
import type { Decoded } from "../values/decoded";
import type { DeadLetters } from "./lag";
import type { PageFact, TabTable } from "./place-page";

/** What an address means, as far as that is known without a request. Both names are safe to show. */
export interface QueuePlace {
  readonly queue?: string;
  /** Absent for the default virtual host. */
  readonly vhost?: string;
}

export interface QueuePage {
  readonly facts: readonly PageFact[];
  /** What it is: "Quorum queue". */
  readonly kind: Text;
  readonly tabs: Readonly<Record<"consumers" | "bindings" | "configuration", TabTable>>;
  /** Why its messages cannot be peeked or moved, if that is so. */
  readonly unreadable?: Text;
  readonly deadLetters?: DeadLetters;
  readonly peek?: Peek;
}

/** The messages that were at the head of a queue when the user last peeked. */
export interface Peek {
  readonly takenAt: number;
  readonly messages: readonly PeekedMessage[];
  /** The number of ready messages at that time, including these. */
  readonly total: number;
}

export interface PeekedMessage {
  readonly payload: Decoded;
  readonly format: string;
  readonly exchange: string;
  readonly routingKey: string;
  /** Whether it had been delivered before this peek. */
  readonly isRedelivered: boolean;
  /** Includes the headers. */
  readonly properties: ReadonlyMap<Decoded, Decoded>;
  /** The latest time that it was dead-lettered. */
  readonly death?: Death;
  /** All of it, as it is exported. */
  readonly document: Decoded;
}

export interface Death {
  readonly queue: string;
  /** A word or two: "rejected". */
  readonly reason: Text;
  readonly explanation: Text;
  /** How often it has left that queue for this reason, and the first time in milliseconds since 1970. */
  readonly count?: number;
  readonly time?: number;
  /** The key with which it had reached that queue. */
  readonly routingKey?: string;
}
