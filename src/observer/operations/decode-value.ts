import type { ApiDecoded, ApiGuess } from "../../api";
import { utf8 } from "../../core/bytes";
import type { Decoding, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { coverageOf, gap } from "../../core/coverage";
import type { Decoded } from "../../core/decoded";
import { plainValue } from "../../core/plain-value";
import { size, text } from "../../core/text";
import { problemText } from "../../decoders/decoding-text";
import { MASKED, type Mask, WITHHELD } from "../../features/masking/mask";
import {
  hasWithheldPart,
  IN_PARTS,
  maskDecoding,
  maskValue,
  PARTLY_WITHHELD,
  readName,
} from "../../features/masking/mask-value";
import type { ExportValue } from "./call";
import { apiDecodeCoverage, listOmissions } from "./completeness";

/** Number of headers that are decoded. A crafted record may have half a million; the others are returned as bytes. */
const MAX_HEADERS = 1_000;

const UNNAMED: ValueSource = { name: "", role: "value" };

/** The decoded content of an address for programs. For a Kafka record, it includes key and headers. @param mask from `maskAt` */
export async function exportedValue(
  part: DocumentPart,
  as: string | undefined,
  decoder: ValueDecoder,
  signal: AbortSignal,
  mask?: Mask,
  toPlain: ExportValue = plainValue,
): Promise<ApiDecoded> {
  const { bytes, total = bytes.length, next, isNull, source = UNNAMED } = part;
  if (mask?.hidesAll) return { format: [], chosen: "content", value: MASKED, ...apiDecodeCoverage(coverageOf(1)) };
  const decode = async (part: Uint8Array | null, of: ValueSource, inner: Mask | undefined) => {
    const decoding = part ? await decoder.decode(part, of, signal) : NOTHING;
    return inner ? maskDecoding(decoding, inner) : decoding;
  };
  // A later part may begin inside a masked value, and generated JSON that is cut has members that cannot be examined.
  if (mask && (part.begin || (part.language && total > bytes.length)))
    return { format: [], chosen: "content", value: WITHHELD, ...apiDecodeCoverage(coverageOf(0, gap(IN_PARTS))) };
  const asked = as !== undefined && !isNull && !mask;
  const own = await (asked ? decoder.decodeAs(bytes, as, source, signal) : decode(isNull ? null : bytes, source, mask));
  const { format, chosen, schema } = own;
  const reasons = (own.problems ?? []).map(problemText);
  if (next !== undefined || total > bytes.length)
    reasons.push(text("Only the first {0} were read.", size(bytes.length)));
  // For a collection, the number of elements says more than the size of its JSON.
  if (next !== undefined && part.language && part.notice) reasons.push(part.notice);
  reasons.push(...listOmissions(part));
  if (mask && own.value !== WITHHELD && hasWithheldPart(own.value)) reasons.push(PARTLY_WITHHELD);
  let value = toPlain(own.value);
  const guesses: ApiGuess[] = chosen === "guess" ? [{ part: "value", format }] : [];
  if (source.recordKey !== undefined) {
    const key = await decode(source.recordKey, { ...source, role: "key" }, mask?.enter("key"));
    if (key.chosen === "guess") guesses.push({ part: "key", format: key.format });
    const headers: [string | Uint8Array, Decoded][] = [];
    for (const [index, header] of (source.headers ?? []).entries()) {
      const isOne = index < MAX_HEADERS && header.value;
      const name = utf8(header.key);
      const inner = mask?.enter("headers").enter(readName(header.key));
      const decoded = isOne && (await decode(header.value, { name: source.name, role: "header", header: name }, inner));
      if (decoded && decoded.chosen === "guess")
        guesses.push({ part: "header", name: name ?? header.key, format: decoded.format });
      headers.push([
        name ?? header.key,
        decoded ? decoded.value : inner ? await maskValue(header.value, inner) : header.value,
      ]);
    }
    if (mask && hasWithheldPart(headers)) reasons.push(PARTLY_WITHHELD);
    reasons.push(...(key.problems ?? []).map(problemText));
    value = { key: toPlain(key.value), value, headers: exportHeaders(headers, toPlain) };
  }
  return {
    format,
    chosen,
    ...(schema ? { schema } : {}),
    value,
    ...(guesses.length > 0 && source.recordKey !== undefined && { guesses }),
    ...apiDecodeCoverage(coverageOf(1, ...reasons.map((why) => gap(why)))),
  };
}

const NOTHING: Decoding = { format: [], chosen: "content", value: null };

/** An object by name, or a list of pairs if a name occurs twice or is not text. */
export function exportHeaders(
  headers: readonly (readonly [string | Uint8Array, Decoded])[],
  toPlain: ExportValue,
): unknown {
  const named = new Map<Decoded, Decoded>(headers);
  return named.size === headers.length ? toPlain(named) : headers.map((pair) => pair.map((part) => toPlain(part)));
}
