import { type Address, uriPath } from "../../core/address";
import type { Decoding, ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import type { Range } from "../../core/contract/system";
import { layOutJson } from "../../core/json/json-layout";
import { size, type Text, text } from "../../core/text";
import { decodeHead, detectFileCompression } from "../../decoders/file-kind";
import { openClusterFile } from "../../systems/kit/cluster-files";
import { isAsWritten } from "../../systems/kit/decoded-value";
import { partOfBytes } from "../../systems/kit/document-part";
import type { Sessions } from "../sessions";
import { type DecodedText, decodedText } from "./decoded-text";

/**
 * The largest value that is decoded as a whole, in bytes.
 * @limit Decoded values | A stored value that is decoded | {size}
 */
export const MAX_VALUE_BYTES = 16 * 1024 * 1024;

/** Stands for a hex dump in place of a format, for values that have no address of their own. */
export const AS_BYTES = "bytes";

/** The content of a decoded document. */
export interface DecodedDocument extends DocumentPart {
  /**
   * How the value was decoded. It is absent for a collection, whose members each have a format, and for a large
   * compressed text.
   */
  readonly decoding?: Decoding;
  /** True if the document of the address shows more than this value, as for a Kafka record. */
  readonly isInRecord?: boolean;
}

export interface ReadValue {
  readonly value: DocumentPart;
  readonly decoder?: ValueDecoder;
  readonly isInRecord?: boolean;
}

interface DocumentRequest {
  readonly address: Address;
  readonly range: Range;
  /** The requested format. Without it, the format is chosen automatically. */
  readonly as?: string;
  /** Renders the notes in the document. */
  localize(text: Text): string;
}

/** Turns a value into the document that an editor shows. Compressed text that is too large is streamed instead. */
export async function decodeValue(
  { value, decoder, isInRecord }: ReadValue,
  { address, range, as, localize }: DocumentRequest,
  sessions: Sessions,
  signal: AbortSignal,
): Promise<DecodedDocument> {
  const { bytes, total = bytes.length, source } = value;
  const isWhole = total <= bytes.length;
  const compression = !isWhole && !as && detectFileCompression(decodeHead(bytes), uriPath(address));
  if (compression) {
    const file = await openClusterFile({ ...address, part: undefined }, sessions, signal);
    const { readPackedText } = await import("./packed-text");
    const streamed = file !== "directory" && (await readPackedText(file, compression, address.part, range, signal));
    if (streamed) return streamed;
  }
  const decoding =
    decoder && source && isWhole && as !== AS_BYTES
      ? await (as ? decoder.decodeAs(bytes, as, source, signal) : decoder.decode(bytes, source, signal))
      : undecoded(bytes, as, isWhole);
  const { bytes: written, language } = formatDecoded(bytes, decoding, localize);
  const shown = language ? { bytes: written } : partOfBytes(written, address.part, range);
  return { ...shown, language, source, decoding, schemas: decoding.schema && [decoding.schema], isInRecord };
}

/**
 * Formats a decoded value. JSON is formatted from its bytes, so that numbers, escapes and repeated names stay as they
 * are stored.
 */
export function formatDecoded(bytes: Uint8Array, decoding: Decoding, localize: (text: Text) => string): DecodedText {
  const isJson = decoding.format.join() === "json" && isAsWritten(decoding) && !decoding.isExtended;
  return isJson ? { bytes: layOutJson(bytes), language: "json" } : decodedText(decoding, localize);
}

const TOO_LARGE = text("It is larger than the decoding limit of {0}.", size(MAX_VALUE_BYTES));

const undecoded = (value: Uint8Array, as: string | undefined, isWhole: boolean): Decoding => ({
  format: ["bytes"],
  chosen: as === undefined ? "content" : "asked",
  value,
  problems: as === undefined || isWhole ? [] : [{ format: as, why: TOO_LARGE }],
});
