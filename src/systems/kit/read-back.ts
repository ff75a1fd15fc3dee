import { shown, utf8 } from "../../core/bytes";
import type { Decoding, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import type { ValuePreview } from "../../core/contract/edit";
import { listChanges } from "../../core/edits/value-changes";
import { Failure } from "../../core/failure";
import { size, type Text, text } from "../../core/text";
import { decodedLine } from "../../core/values/decoded-json";
import { problemText } from "../../decoders/decoding-text";
import { formatText, isAsWritten, mayBeEncoded } from "./decoded-value";
import type { ComparedBytes } from "./usual-format";

/** Bytes that an edit will write. */
export interface WrittenBytes extends ComparedBytes {
  /** true: the edit has encoded the bytes or knows that they have a schema, so they must decode even without a rule */
  readonly isEncoded?: boolean;
  /** the stored value, which the plan shows; if a rule cannot read that either, the rule is too broad and does not block the edit */
  readonly replaces?: Uint8Array;
}

/** Max length of a preview. It is more than a confirmation shows, even with four bytes per character. */
const MAX_PREVIEW_BYTES = 2_048;
/** A confirmation shows a text of this length in full, so its size would add nothing. */
const MAX_UNSIZED_BYTES = 300;

/**
 * Decodes bytes as the views will after the write. Rejects with an "invalid" failure if their rule or schema cannot
 * read them.
 */
export async function readBack(value: WrittenBytes, decoder: ValueDecoder, signal: AbortSignal): Promise<ValuePreview> {
  const { label, bytes, source, isEncoded, replaces } = value;
  const compare = async (after: Uint8Array): Promise<Pick<ValuePreview, "changes">> =>
    replaces && Buffer.compare(replaces, bytes) !== 0
      ? { changes: listChanges(await toReadable(replaces, source, decoder, signal), after) }
      : {};
  if (isEncoded || mayBeEncoded(bytes, source, decoder)) {
    const decoding = await decoder.decode(bytes, source, signal);
    const why = isEncoded || decoder.hasRule(source) ? mismatch(value, decoding) : undefined;
    if (why && !(replaces && (await decoder.decode(replaces, source, signal)).problems))
      throw new Failure({
        code: "invalid",
        what: text("{0} does not match the format of {1}, so nothing was written.", label, source.name),
        why,
        fix: text("Correct it, or choose a file with the encoded bytes. If a “decode” rule is wrong, change the rule."),
      });
    if (!isAsWritten(decoding))
      return {
        label: text("{0} ({1}, {2})", label, size(bytes.length), formatText(decoding)),
        text: decodedLine(decoding.value, MAX_PREVIEW_BYTES),
        ...(replaces && (await compare(Buffer.from(decodedLine(decoding.value))))),
      };
  }
  return {
    label: isBrokenJson(bytes)
      ? text("{0} ({1}, NOT VALID JSON)", label, size(bytes.length))
      : bytes.length > MAX_UNSIZED_BYTES
        ? text("{0} ({1})", label, size(bytes.length))
        : label,
    text: shown(bytes.subarray(0, MAX_PREVIEW_BYTES)) || '""',
    ...(await compare(bytes)),
  };
}

/** A stored value as the views show it. */
async function toReadable(
  bytes: Uint8Array,
  source: ValueSource,
  decoder: ValueDecoder,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const decoding = mayBeEncoded(bytes, source, decoder) && (await decoder.decode(bytes, source, signal));
  return decoding && !isAsWritten(decoding) ? Buffer.from(decodedLine(decoding.value)) : bytes;
}

/**
 * Max size of a value whose JSON syntax is checked. Larger values come from files, and parsing them would block the
 * extension host.
 */
const MAX_JSON_CHECK_BYTES = 1024 * 1024;

/**
 * Whether text starts like JSON but is invalid. Without a rule or schema any text may be written, but such text is
 * probably meant to be JSON.
 */
function isBrokenJson(bytes: Uint8Array): boolean {
  const content = bytes.length <= MAX_JSON_CHECK_BYTES ? (utf8(bytes) ?? "") : "";
  if (!/^\s*(\{|\[\s*[{"])/.test(content)) return false;
  try {
    JSON.parse(content.trim());
    return false;
  } catch {
    return true;
  }
}

function mismatch(
  { bytes, isEncoded }: WrittenBytes,
  { problems = [], value, format, chosen, schema }: Decoding,
): Text | undefined {
  const problem = problems.find(({ isPartial }) => !isPartial);
  if (problem) return problemText(problem);
  // Eight bytes that their schema cannot read fall back to a Long, without a problem.
  if (isEncoded && chosen === "guess" && !schema)
    return text("It would be read as {0}, not with its schema.", format.join(" > "));
  if (isEncoded || (typeof value !== "number" && typeof value !== "bigint")) return undefined;
  // Digits can be valid in a binary format, as another number: "7" is 55 in MessagePack.
  const digits = utf8(bytes) ?? "";
  return /^-?\d+(\.\d+)?$/.test(digits) && Number(digits) !== Number(value)
    ? text("As {0}, these digits are read as a different number.", format.join(" > "))
    : undefined;
}
