import type { Decoding, ValueClass, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import { type Text, verbatim } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";

/** What the decoders have found out about a value. */
export interface ValueFormat {
  /**
   * - "json": an object or an array; "scalar": a number, a boolean, a quoted string, or a placeholder such as `PENDING`.
   * - "junk": what a program prints for a missing value, such as `undefined`.
   * - "serialized": the format of a serializer, which `id` names; "binary": unknown bytes.
   */
  readonly kind: "json" | "scalar" | "junk" | "text" | "serialized" | "binary" | "malformed";
  /** equal for the same format, whatever its compression */
  readonly id: string;
  /** the name of the format, or why the value is malformed */
  readonly title: Text;
  /** of "serialized": every intact value of this format is recognized, so unknown bytes are not of it */
  readonly isAlwaysRecognized?: boolean;
  /** of "binary": it may be serialized, but its schema is missing or it exceeds a limit */
  readonly isUncertain?: boolean;
  /** of "binary": it is compressed, and its content is unknown */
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
