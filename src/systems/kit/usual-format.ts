// Compares the format of a written value with that of the stored values, which is what the application reads.

import { withoutCutCharacter } from "../../core/binary/utf8-character";
import { isReadable } from "../../core/bytes";
import { getOrCreate, largestGroup } from "../../core/collections/group-by";
import type { Decoding, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import { TimeSlice } from "../../core/deadline";
import { isValidJson } from "../../core/json/json-layout";
import { plural, type Text, text, verbatim } from "../../core/text";
import { formatTitle } from "../../decoders/format-names";

/** Bytes that an edit will write, with the stored values whose format they should have. */
export interface ComparedBytes {
  /** names the bytes in the confirmation: "Value", "Key" */
  readonly label: Text;
  readonly bytes: Uint8Array;
  /** exactly what the system passes to the decoder when it reads these bytes, so that the same rule applies */
  readonly source: ValueSource;
  /** the value that is overwritten */
  readonly replaces?: Uint8Array;
  /** a sample of the values next to it; they count only if nothing is overwritten */
  readonly neighbors?: readonly Uint8Array[];
}

/** Larger values are only told apart as text or binary, so one byte more than this is enough to read. */
export const MAX_COMPARED_BYTES = 256 * 1024;
/** Number of neighbors that an edit reads. */
export const MAX_NEIGHBORS = 20;
/** Fewer neighbors can be alike by chance. */
export const MIN_NEIGHBORS = 3;
/** A record often has a few numeric fields and no others. */
const MIN_NUMBER_NEIGHBORS = 10;
const MAX_COMPARED_VALUES = 1_000;
const MAX_WARNINGS = 3;

export interface Format {
  /** "decimal": a number with a fraction; "encoded": a recognized serializer or compression; "large": too large to decode */
  readonly kind: "empty" | "integer" | "decimal" | "scalar" | "text" | "json" | "encoded" | "binary" | "large";
  readonly isText: boolean;
  /** of "encoded", the outermost first */
  readonly chain?: readonly string[];
  /** the beginning of a text that is not encoded */
  readonly head?: string;
}

/** The warnings for values that the readers of the stored values may fail on. */
export async function compareFormats(
  values: readonly ComparedBytes[],
  decoder: ValueDecoder,
  signal: AbortSignal,
): Promise<readonly Text[]> {
  const slice = new TimeSlice();
  const detect = async (bytes: Uint8Array, source: ValueSource): Promise<Format> => {
    if (slice.isOver) await slice.next(signal);
    return detectFormat(bytes, source, decoder, signal);
  };
  const detectUsual = async (neighbors: readonly Uint8Array[], source: ValueSource) => {
    const formats: Format[] = [];
    for (const bytes of neighbors.slice(0, MAX_NEIGHBORS)) formats.push(await detect(bytes, source));
    return findUsual(formats);
  };
  const known = new Map<readonly Uint8Array[], Promise<Format | undefined>>();
  const warnings: Text[] = [];
  const comparable = values.filter(({ replaces, neighbors }) => replaces ?? neighbors?.length);
  for (const { label, bytes, source, replaces, neighbors = [] } of comparable.slice(0, MAX_COMPARED_VALUES)) {
    const usual = await (replaces
      ? detect(replaces, source)
      : getOrCreate(known, neighbors, () => detectUsual(neighbors, source)));
    // The name of a field or a key is no counter and no JSON, even if it looks like one.
    if (!usual || (source.role === "header" && usual.isText && usual.kind !== "encoded")) continue;
    const written = await detect(bytes, source);
    if (!isCompatible(written, usual)) warnings.push(describeDifference(label, written, usual, replaces !== undefined));
    else if (lacksClass(bytes, written, usual))
      warnings.push(text("{0} has no “@class”, unlike the stored JSON. Java programs may fail to read it.", label));
  }
  const more = warnings.splice(MAX_WARNINGS).length;
  return more
    ? [...warnings, plural(more, "1 more value has another format.", "{0} more values have another format.")]
    : warnings;
}

async function detectFormat(
  bytes: Uint8Array,
  source: ValueSource,
  decoder: ValueDecoder,
  signal: AbortSignal,
): Promise<Format> {
  if (bytes.length === 0) return { kind: "empty", isText: true };
  if (bytes.length > MAX_COMPARED_BYTES) {
    const head = bytes.subarray(0, MAX_COMPARED_BYTES);
    return { kind: "large", isText: isReadable(head.subarray(0, withoutCutCharacter(head))) };
  }
  return classifyValue(bytes, await decoder.decode(bytes, source, signal));
}

export function classifyValue(bytes: Uint8Array, { format, chosen }: Decoding): Format {
  const isText = isReadable(bytes);
  const isEncoded = chosen !== "guess" && !["text", "json", "bytes"].includes(format.join());
  if (isEncoded) return { kind: "encoded", isText, chain: format };
  if (!isText) return { kind: "binary", isText };
  const content = Buffer.from(bytes).toString();
  return { kind: classifyText(content), isText, head: content.slice(0, 32) };
}

function classifyText(content: string): Format["kind"] {
  // What Redis's INCR accepts.
  if (/^(0|-?[1-9]\d{0,18})$/.test(content) && BigInt.asIntN(64, BigInt(content)) === BigInt(content)) return "integer";
  if (/^-?(0|[1-9]\d*)\.\d+$/.test(content)) return "decimal";
  if (!isValidJson(content)) return "text";
  // JSON serializers write a string with its quotes.
  return /^\s*["[{]/.test(content) ? "json" : "scalar";
}

const isJson = ({ kind }: Format): boolean => ["json", "integer", "decimal", "scalar"].includes(kind);
const isNumber = ({ kind }: Format): boolean => kind === "integer" || kind === "decimal";

/** The format that neighbors share. One serialized value proves a serializer; other formats need more evidence. */
function findUsual(formats: readonly Format[]): Format | undefined {
  const group = largestGroup(formats, ({ kind, chain }) => chain?.join() ?? kind);
  const [usual] = group;
  const isMajority = group.length * 2 > formats.length;
  if (usual?.kind === "encoded" && isMajority) return usual;
  if (formats.length < MIN_NEIGHBORS) return undefined;
  if (formats.filter(({ isText }) => !isText).length * 2 > formats.length) return { kind: "binary", isText: false };
  // Only a serializer quotes a string, and it writes numbers and booleans without quotes.
  const quoted = formats.find(({ head }) => head?.startsWith('"'));
  if (quoted && formats.every(isJson)) return quoted;
  if (formats.every(isNumber)) return formats.length < MIN_NUMBER_NEIGHBORS ? undefined : usual;
  return group.length < formats.length ? undefined : usual;
}

function isCompatible(written: Format, usual: Format): boolean {
  if (usual.kind === "empty") return true;
  // A stored 10 is as likely a price as a counter, and nobody types a fraction by accident.
  if (usual.kind === "integer") return isNumber(written);
  // 1.2 may be a version, followed by 1.2.1 or 1.3-beta.
  if (usual.kind === "decimal") return /^-?\d+(\.\d.*|e[+-]?\d+)?$/i.test(written.head ?? "");
  if (usual.kind === "large" || usual.kind === "binary" || written.kind === "large")
    return written.isText === usual.isText;
  if (usual.kind === "encoded") return isSameChain(written.chain ?? [], usual.chain ?? []);
  if (usual.kind === "json") return isJson(written);
  return written.isText && written.kind !== "encoded";
}

/** Whether an object lacks the property by which Jackson chooses its class, as in Spring Data Redis and Redisson. */
const lacksClass = (bytes: Uint8Array, written: Format, usual: Format): boolean =>
  /^\s*\{\s*"@class"/.test(usual.head ?? "") &&
  /^\s*\{/.test(written.head ?? "") &&
  !Buffer.from(bytes).includes('"@class"');

/** Unknown bytes or text inside a compression may be anything. */
function isSameChain(written: readonly string[], usual: readonly string[]): boolean {
  const certain = ["bytes", "text"].includes(usual.at(-1) ?? "") ? usual.slice(0, -1) : usual;
  return certain.every((name, index) => written[index] === name);
}

function describeDifference(label: Text, written: Format, usual: Format, isReplaced: boolean): Text {
  if (usual.kind === "integer" && isReplaced)
    return text(
      "{0} is not a 64-bit integer, unlike the current one. Programs that increment or parse it may fail.",
      label,
    );
  // It begins like a serialized value or a session, so the user has edited one.
  if (usual.chain?.join() === "php" && /^(\w+\|)?[aOCs]:\d+:/.test(written.head ?? ""))
    return text(
      "{0} is not valid for PHP's unserialize. Check the lengths: each string has its bytes counted, as in {1}.",
      label,
      's:5:"hello"',
    );
  const formats = [nameFormat(written), nameFormat(usual)];
  return isReplaced
    ? text(
        "{0} has another format than the current one: {1} instead of {2}. Programs may fail to read it.",
        label,
        ...formats,
      )
    : text(
        "{0} has another format than its neighbors: {1} instead of {2}. Programs may fail to read it.",
        label,
        ...formats,
      );
}

export function nameFormat({ kind, isText, chain = [] }: Format): Text {
  const [outer, inner] = chain;
  if (outer) return inner ? verbatim(chain.join(" > ")) : formatTitle(outer);
  if (kind === "json") return verbatim("JSON");
  if (kind === "integer") return text("an integer");
  if (kind === "decimal") return text("a decimal number");
  if (kind === "empty") return text("empty");
  return isText ? text("plain text") : text("binary data");
}

/** The names that every neighbor has and `own` lacks: fields, headers or properties. */
export function findMissingNames(
  own: readonly string[],
  neighbors: readonly (readonly string[])[],
  minNeighbors = MIN_NEIGHBORS,
): readonly string[] {
  if (neighbors.length < minNeighbors) return [];
  const [present, ...others] = [own, ...neighbors].map((names) => new Set(names));
  return [...new Set(neighbors[0])].filter((name) => !present?.has(name) && others.every((names) => names.has(name)));
}
