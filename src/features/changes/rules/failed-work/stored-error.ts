// Finds the error in the headers or in the envelope of a failed message.
import type { RecordContent } from "../../../../core/contract/log-changes";
import { isAttemptCounter, ORIGIN_HEADERS } from "../../../../core/frameworks/dead-letters";
import { SPRING_ATTEMPT_HEADER } from "../../../../core/frameworks/spring-kafka";
import { findRootCause } from "../../../../core/frameworks/stack-traces";
import { type Decoded, Tagged } from "../../../../core/values/decoded";

export interface StoredError {
  /** One line with the root cause. */
  readonly error?: string;
  /** true: the field is called a reason, which business events have too. */
  readonly isReason?: boolean;
  /** true: it has a field for the original message, or for where that was. */
  readonly hasOrigin?: boolean;
  /** true: it has an origin, a payload or a count of attempts. */
  readonly isEnvelope?: boolean;
  /** true: its headers have an error and another topic as its origin, and no further attempt is known to follow. */
  readonly isDiverted?: boolean;
}

/** How the names of fields with an error end, without separators. The most telling ones come first. */
const ERROR_FIELDS = [
  /(?:stack(?:trace)?|traceback)$/,
  /(?:err|errors?|exc|exception)(?:message|msg|text|details?|description)$/,
  /(?:^err|^exc|errors?|exception)$/,
  /(?:errors?|exception)(?:type|class(?:name)?|name|fqcn|reason)$/,
  /(?:reason|cause|failure(?:message)?)$/,
];
const ORIGIN_FIELD =
  /^x?(?:(?:orig|original|source|raw)(?:topic|queue|stream|id|offset|message|value|payload|event|record)|original|raw|offset)$/;
/** A counter, or an absent error that was stored as text. */
const NO_ERROR = /^(?:\d+|null|none|undefined|false)$/i;
const MAX_FIELDS = 200;
const MAX_NAME_LENGTH = 100;

const normalize = (name: string): string =>
  name
    .slice(-MAX_NAME_LENGTH)
    .toLowerCase()
    .replace(/[^a-z]/g, "");

/** Searches the outer fields first. A field counts with its parent's name, so `error.message` is `errormessage`. */
export function findStoredError(value: Decoded): StoredError {
  const fields: (readonly [name: string, value: Decoded, parent: string])[] = [["", value, ""]];
  let best: { readonly rank: number; readonly error: string } | undefined;
  let [hasOrigin, isEnvelope] = [false, false];
  for (const [name, field, parent] of fields) {
    hasOrigin ||= ORIGIN_FIELD.test(name);
    isEnvelope ||= hasOrigin || name === "payload" || name === "job" || isAttemptCounter(name);
    if (typeof field === "string") {
      const rank = ERROR_FIELDS.findIndex((ending) => ending.test(name) || ending.test(parent + name));
      const error = rank >= 0 && rank < (best?.rank ?? ERROR_FIELDS.length) && findRootCause(field);
      // The stack of Go or .NET has only frames.
      if (error && !NO_ERROR.test(error) && (rank > 0 || !/^(?:at|goroutine|File) /.test(error)))
        best = { rank, error };
    }
    for (const [key, inner] of listFields(field)) {
      if (fields.length === MAX_FIELDS) break;
      // A key such as `$json` only names the format of a member.
      fields.push(typeof key === "string" && key[0] !== "$" ? [normalize(key), inner, name] : [name, inner, parent]);
    }
  }
  return { error: best?.error, isReason: best?.rank === ERROR_FIELDS.length - 1, hasOrigin, isEnvelope };
}

function listFields(value: Decoded): Iterable<readonly [Decoded, Decoded]> {
  if (value instanceof Tagged) return [[null, value.value]];
  if (Array.isArray(value)) return value.slice(0, 1).entries();
  return value instanceof Map ? value : [];
}

export function findHeaderError(topic: string, headers: RecordContent["headers"]): StoredError {
  const toText = (bytes: Uint8Array | null) => (bytes ? Buffer.from(bytes).toString() : "");
  // Of repeated headers, the last one is that of the last attempt.
  const named = new Map(headers.slice(-MAX_FIELDS).map(({ key, value }) => [toText(key), toText(value)]));
  const stored = findStoredError(named);
  const origin = ORIGIN_HEADERS.map((name) => named.get(name)).find(Boolean);
  // A dead letter that is sent back keeps its headers.
  if (origin === topic) return {};
  if (origin === undefined) return stored;
  return {
    ...stored,
    hasOrigin: true,
    isEnvelope: true,
    isDiverted: stored.error !== undefined && !named.has(SPRING_ATTEMPT_HEADER),
  };
}
