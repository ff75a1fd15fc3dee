// What consumers expect of a message. Reading a queue leaves a trace, so only messages that the user has peeked count.

import { isReadable, utf8 } from "../../../core/bytes";
import { BoundedMap } from "../../../core/collections/bounded-map";
import type { Peek } from "../../../core/contract/queues";
import { asRoutine } from "../../../core/edits/routine";
import { isValidJson } from "../../../core/json/json-layout";
import { type Text, text } from "../../../core/text";
import type { Pair } from "../../kit/pairs";
import { RecentCache } from "../../kit/recent-cache";
import { findMissingNames, MAX_COMPARED_BYTES, MAX_NEIGHBORS } from "../../kit/usual-format";

export interface MessageContent {
  readonly payload: Uint8Array;
  readonly properties: readonly Pair[];
  readonly headers: readonly string[];
}

const MAX_QUEUES = 10;
/** A whole peek may have many megabytes. */
const MAX_PEEKS = 5;
const PEEK_TTL_MS = 3_600_000;

/** The latest peek of each queue for its page, and its first messages for comparisons. */
export class PeekedMessages {
  private readonly queues = new RecentCache<readonly MessageContent[]>(PEEK_TTL_MS, MAX_QUEUES);
  private readonly peeks = new BoundedMap<string, Peek>(MAX_PEEKS);

  getPeek(vhost: string, queue: string): Peek | undefined {
    return this.peeks.get(JSON.stringify([vhost, queue]));
  }

  /** Called when an edit has removed messages, so that the page no longer shows them. */
  forgetPeek(vhost: string, queue: string): void {
    this.peeks.delete(JSON.stringify([vhost, queue]));
  }

  remember(vhost: string, queue: string, messages: readonly MessageContent[], peek: Peek): void {
    this.peeks.set(JSON.stringify([vhost, queue]), peek);
    const kept = messages
      .slice(0, MAX_NEIGHBORS)
      .map((message) => ({ ...message, payload: Buffer.from(message.payload.subarray(0, MAX_COMPARED_BYTES + 1)) }));
    if (kept.length) this.queues.set(JSON.stringify([vhost, queue]), kept);
  }

  get(vhost: string, queue: string): readonly MessageContent[] {
    return this.queues.get(JSON.stringify([vhost, queue])) ?? [];
  }
}

/** The properties by which consumers choose a decoder or a handler, and those that they need to reply. */
const DECISIVE_PROPERTIES: readonly string[] = [
  "content_type",
  "content_encoding",
  "type",
  "reply_to",
  "correlation_id",
];
/** Headers that the broker or a tracing library adds. Consumers work without them. */
const INCIDENTAL_HEADER = /^(x-|trace(parent|state)$|b3$|baggage$|sentry-trace$|uber-trace-id$|spring_)/i;

const findProperty = ({ properties }: MessageContent, wanted: string): string | undefined =>
  properties.find(({ name }) => name === wanted)?.value;

/** How a message differs from the peeked ones, or contradicts its own properties. */
export function compareMessage(message: MessageContent, peeked: readonly MessageContent[]): readonly Text[] {
  const listNames = ({ properties, headers }: MessageContent) => [
    ...properties.map(({ name }) => name).filter((name) => DECISIVE_PROPERTIES.includes(name)),
    ...headers.filter((name) => !INCIDENTAL_HEADER.test(name)),
  ];
  const lacking = findMissingNames(listNames(message), peeked.map(listNames), 1);
  const type = findProperty(message, "content_type");
  const [usualType, ...otherTypes] = new Set(peeked.map((other) => findProperty(other, "content_type")));
  return [
    ...(lacking.length
      ? [text("It lacks properties or headers that all peeked messages have: {0}", lacking.join(", "))]
      : []),
    ...(type && usualType && !otherTypes.length && parseMediaType(type) !== parseMediaType(usualType)
      ? [text("Its content_type is {0}, but that of all peeked messages is {1}.", type, usualType)]
      : []),
    ...listContradictions(message),
  ];
}

const parseMediaType = (type: string): string => type.replace(/;.*/s, "").trim().toLowerCase();

function listContradictions(message: MessageContent): readonly Text[] {
  const { payload, headers } = message;
  const [type = "", encoding = ""] = ["content_type", "content_encoding"].map((name) => findProperty(message, name));
  if (/^(gzip|deflate|zip|zstd|br)\b/i.test(encoding))
    return isReadable(payload)
      ? [text("Its content_encoding is {0}, but the message is not compressed.", encoding)]
      : [];
  // Celery names a compression in a header.
  const isCheckable =
    payload.length <= MAX_COMPARED_BYTES && /^(utf-?8)?$/i.test(encoding) && !headers.includes("compression");
  if (isCheckable && /[/+]json$/.test(parseMediaType(type)) && !isValidJson(utf8(payload)?.trim() ?? ""))
    return [text("Its content_type is {0}, but the message is not valid JSON.", type)];
  return [];
}

/** Without peeked messages, the queue's convention is unknown. */
export function contentTypeNotes(message: MessageContent, peeked: readonly MessageContent[]): readonly Text[] {
  if (peeked.length || findProperty(message, "content_type") !== undefined) return [];
  return [asRoutine(text("It has no content_type, by which some consumers choose their decoder."))];
}
