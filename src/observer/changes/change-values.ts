import type { Address } from "../../core/address";
import { utf8 } from "../../core/bytes";
import type { ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { type Failure, formatReason, isFailure, orFailure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedJson } from "../../core/values/decoded-json";
import { problemText } from "../../decoders/decoding-text";
import type { Change, Side } from "../../features/changes/change";
import type { Mask } from "../../features/masking/mask";
import { decodeItem } from "../decoding/decode-item";
import { formatDecoded } from "../decoding/decoded-document";
import type { Observer } from "../observer";
import type { PlaceMark } from "./place-mark";

/** The decoded value of one side of a change. */
export interface ChangeValue {
  readonly value: Decoded;
  readonly record?: {
    readonly key: Decoded;
    readonly headers: readonly (readonly [Decoded, Decoded])[];
    /** key, value and headers together */
    readonly whole: Decoded;
  };
  /** what it leaves out, or what could not be decoded */
  readonly notes: readonly Text[];
  /** as an editor shows it */
  format(localize: (message: Text) => string): { readonly content: string; readonly isJson: boolean };
}

/** Why a side has no value. */
export interface MissingValue {
  readonly why: Text;
}

/** A side is absent if the item did not exist then. */
export type ChangeValues = Partial<Record<Side, ChangeValue | MissingValue>>;

export type ReadValues = (change: Change, signal: AbortSignal) => Promise<ChangeValues>;

export const hasValue = (side: ChangeValue | MissingValue | undefined): side is ChangeValue =>
  side !== undefined && "value" in side;

const NOT_KEPT = text("The value was not read, or was too large to keep.");

/** What decoding needs of a mark. */
export type MarkedDocuments = Pick<PlaceMark, "readDocument">;

export type Decoders = Pick<Observer, "decoder" | "createDecoder">;

/** For the changes of one call. Asking the session for its decoder costs more than decoding a value. */
export function cacheDecoders(observer: Decoders): Decoders {
  let last: { readonly address: Address; readonly decoder: Promise<ValueDecoder> } | undefined;
  const createDecoder: Decoders["createDecoder"] = (...request) => observer.createDecoder(...request);
  return {
    createDecoder,
    decoder(address, signal) {
      const { profile, connection } = address;
      if (last?.address.profile !== profile || last.address.connection !== connection)
        last = { address, decoder: observer.decoder(address, signal).then((own) => own ?? createDecoder(profile)) };
      return last.decoder;
    },
  };
}

/** Decodes both sides of a change. Rejects only if it is canceled. @param mask from `maskAt` */
export async function readValues(
  observer: Decoders,
  mark: MarkedDocuments,
  change: Change,
  signal: AbortSignal,
  mask?: Mask,
): Promise<ChangeValues> {
  const { address } = change;
  const read = async (side: Side): Promise<ChangeValue | MissingValue> => {
    const part = await mark.readDocument(change, side, signal);
    if (!part) return { why: NOT_KEPT };
    const decoder = (await observer.decoder(address, signal)) ?? observer.createDecoder(address.profile);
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

async function decodePart(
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
