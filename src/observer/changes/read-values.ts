import { utf8 } from "../../core/bytes";
import type { ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { type Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedJson } from "../../core/values/decoded-json";
import { problemText } from "../../decoders/decoding-text";
import type { Change, Side } from "../../features/changes/change";
import type {
  ChangeValue,
  ChangeValues,
  MarkedDocuments,
  MissingValue,
  ReadValues,
} from "../../features/changes/change-values";
import type { Mask } from "../../features/masking/mask";
import { cacheDecoders, type Decoders } from "../decoding/cached-decoders";
import { decodeItem } from "../decoding/decode-item";
import { formatDecoded } from "../decoding/decoded-document";
import { maskAt } from "../masking/mask-at";
import type { Observer } from "../observer";

const NOT_KEPT = text("The value was not read, or was too large to keep.");

export function createChangeReader(observer: Observer, mark: MarkedDocuments, mask?: Mask): ReadValues {
  const decoders = cacheDecoders(observer);
  return (change, signal) => readValues(decoders, mark, change, signal, mask && maskAt(observer, mask, change.address));
}

async function readValues(
  decoders: Decoders,
  mark: MarkedDocuments,
  change: Change,
  signal: AbortSignal,
  mask?: Mask,
): Promise<ChangeValues> {
  const { address } = change;
  const read = async (side: Side): Promise<ChangeValue | MissingValue> => {
    const part = await mark.readDocument(change, side, signal);
    if (!part) return { why: NOT_KEPT };
    const decoder = (await decoders.decoder(address, signal)) ?? decoders.createDecoder(address.profile);
    return decodePart(part, decoder, signal, mask);
  };
  const values: ChangeValues = {};
  for (const side of ["before", "after"] as const) {
    if (!change[side]) continue;
    const result: ChangeValue | MissingValue | Failure = await read(side).catch(orFailure(signal));
    values[side] = isFailure(result) ? { why: formatReason(result) } : result;
  }
  return values;
}

export async function decodePart(
  part: DocumentPart,
  decoder: ValueDecoder,
  signal: AbortSignal,
  mask?: Mask,
): Promise<ChangeValue> {
  const { bytes, language, notice, omitted, source } = part;
  // The rule for a key describes its members, not the JSON that was generated from them.
  const own = language && source?.recordKey === undefined ? { ...part, source: undefined } : part;
  const { content: decoding, record } = await decodeItem(own, decoder, signal, { mask });
  const { value } = decoding;
  const problems = (decoding.problems ?? []).map(problemText);
  const notes = [notice, omitted, ...problems].filter((note) => note !== undefined);
  if (!record) {
    const format: ChangeValue["format"] = (localize) => {
      const written = language ? { bytes, language } : formatDecoded(bytes, decoding, localize);
      return { content: utf8(written.bytes) ?? "", isJson: written.language === "json" };
    };
    return { value, notes, format };
  }
  const key = record.key.value;
  const headers = record.headers.map(([name, header]) => [name, header.value] as const);
  const named = new Map(headers);
  const whole = new Map<Decoded, Decoded>().set("key", key).set("value", value);
  if (headers.length) whole.set("headers", named.size === headers.length ? named : headers);
  return {
    value,
    record: { key, headers, whole },
    notes,
    format: () => ({ content: `${decodedJson(whole)}\n`, isJson: true }),
  };
}
