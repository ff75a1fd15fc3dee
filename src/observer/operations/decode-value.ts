import type { ApiDecoded, ApiGuess } from "../../api";
import type { ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { coverageOf, gap } from "../../core/coverage";
import { inEnglish, size, type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { plainValue } from "../../core/values/plain-value";
import { problemText } from "../../decoders/decoding-text";
import { type Mask, WITHHELD } from "../../features/masking/mask";
import { hasWithheldPart, PARTLY_WITHHELD } from "../../features/masking/mask-value";
import { type DecodedItem, decodeItem } from "../decoding/decode-item";
import type { ExportValue } from "./call";
import { apiDecodeCoverage, listOmissions } from "./completeness";

/** The decoded content of an address for programs. For a Kafka record, it includes key and headers. @param mask from `maskAt` */
export async function exportedValue(
  part: DocumentPart,
  as: string | undefined,
  decoder: ValueDecoder,
  signal: AbortSignal,
  mask?: Mask,
  toPlain: ExportValue = plainValue,
  render = inEnglish,
): Promise<ApiDecoded> {
  const item = await decodeItem(part, decoder, signal, { as, mask });
  const { content: own, record, hidden } = item;
  const value = exportItem(item, toPlain);
  if (hidden)
    return {
      format: [],
      chosen: "content",
      value,
      ...apiDecodeCoverage(hidden.why ? coverageOf(0, gap(hidden.why)) : coverageOf(1), render),
    };
  const { format, chosen, schema } = own;
  const reasons = (own.problems ?? []).map(problemText);
  reasons.push(...explainRest(part));
  reasons.push(...listOmissions(part));
  if (mask && own.value !== WITHHELD && hasWithheldPart(own.value)) reasons.push(PARTLY_WITHHELD);
  if (mask && record?.headers.some(([, header]) => hasWithheldPart(header.value))) reasons.push(PARTLY_WITHHELD);
  reasons.push(...(record?.key.problems ?? []).map(problemText));
  const guesses = listGuesses(item);
  return {
    format,
    chosen,
    ...(schema ? { schema } : {}),
    value,
    ...(guesses.length > 0 && { guesses }),
    ...apiDecodeCoverage(coverageOf(1, ...reasons.map((why) => gap(why))), render),
  };
}

function explainRest({ bytes, total = bytes.length, next, language, notice }: DocumentPart): readonly Text[] {
  if (next === undefined && total <= bytes.length) return [];
  const read = text("Only the first {0} were read.", size(bytes.length));
  // For a collection, the number of elements says more than the size of its JSON.
  return next !== undefined && language && notice ? [read, notice] : [read];
}

/** The gaps of a value that are about what the server has beyond it. */
export const listGapsBeyond = (part: DocumentPart): readonly Text[] => [
  ...explainRest(part),
  ...(part.omitted ? [part.omitted] : []),
];

function listGuesses({ content, record }: DecodedItem): readonly ApiGuess[] {
  if (!record) return [];
  const parts = [
    [{ part: "value" }, content],
    [{ part: "key" }, record.key],
    ...record.headers.map(([name, header]) => [{ part: "header", name }, header] as const),
  ] as const;
  return parts.flatMap(([part, { chosen, format }]) => (chosen === "guess" ? { ...part, format } : []));
}

export function exportItem({ content, record }: DecodedItem, toPlain: ExportValue): unknown {
  const value = toPlain(content.value);
  if (!record) return value;
  const headers = record.headers.map(([name, header]) => [name, header.value] as const);
  return { key: toPlain(record.key.value), value, headers: exportHeaders(headers, toPlain) };
}

/** An object by name, or a list of pairs if a name occurs twice or is not text. */
export function exportHeaders(
  headers: readonly (readonly [string | Uint8Array, Decoded])[],
  toPlain: ExportValue,
): unknown {
  if (headers.length === 0) return {};
  const named = new Map<Decoded, Decoded>(headers);
  return named.size === headers.length ? toPlain(named) : headers.map((pair) => pair.map((part) => toPlain(part)));
}
