import type { Decoding, ValueClass, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import { type Text, verbatim } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";

/** What the decoders have found out about a value. */
export interface ValueFormat {
  /**
   * The class of the value.
   * - "json" is an object or an array.
   * - "scalar" is a number, a Boolean, a quoted string, or a placeholder such as `PENDING`.
   * - "junk" is what a program prints for a missing value, such as `undefined`.
   * - "serialized" is the format of a serializer, which `id` names.
   * - "binary" stands for unknown bytes.
   */
  readonly kind: "json" | "scalar" | "junk" | "text" | "serialized" | "binary" | "malformed";
  /** An ID that values of the same format share, whatever their compression. */
  readonly id: string;
  /** The name of the format, or the reason why the value is malformed. */
  readonly title: Text;
  /** True for a "serialized" format whose intact values are all recognized, so that unknown bytes cannot be of it. */
  readonly isAlwaysRecognized?: boolean;
  /** True for a "binary" value that may be serialized, but whose schema is missing or which exceeds a limit. */
  readonly isUncertain?: boolean;
  /** True for a "binary" value that could not be decompressed or parsed completely, and may contain JSON. */
  readonly mayBeJson?: boolean;
}

export const JSON_FORMAT: ValueFormat = { kind: "json", id: "json", title: verbatim("JSON") };

/** What the checks need of `decoders/` beside a `ValueDecoder`. */
export interface ValueFormats {
  /** The number of older values that a new one is compared with, which is the same as for an edit. */
  readonly maxNeighbors: number;
  /** Tells plain text and JSON from the values that need a decoder. */
  classify(bytes: Uint8Array, source: ValueSource, decoder: ValueDecoder): ValueClass;
  /** Whether a value names a schema, so that decoding it may ask a registry. */
  namesSchema(bytes: Uint8Array, source: ValueSource): boolean;
  /** Parses JSON without rounding its integers. Throws if the text is not valid. */
  parseJson(content: string): Decoded;
  /** Recognizes a JSON object or array, or a number, which most values are. Returns undefined for all others. */
  recognizeQuickly(bytes: Uint8Array): ValueFormat | undefined;
  /** The format of a decoded value. It is undefined if the decoding says nothing about it, as when it exceeds a limit. */
  toValueFormat(bytes: Uint8Array, decoding: Decoding): ValueFormat | undefined;
}
