import type { Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Change, Side } from "./change";
import type { PlaceMark } from "./marks/place-mark";

/** The decoded value of one side of a change. */
export interface ChangeValue {
  readonly value: Decoded;
  readonly record?: {
    readonly key: Decoded;
    readonly headers: readonly (readonly [Decoded, Decoded])[];
    /** The key, the value and the headers as one map. */
    readonly whole: Decoded;
  };
  /** Sentences about what the value leaves out, or what could not be decoded. */
  readonly notes: readonly Text[];
  /** Formats the value as an editor shows it. */
  format(localize: (message: Text) => string): { readonly content: string; readonly isJson: boolean };
}

/** Why a side has no value. */
export interface MissingValue {
  readonly why: Text;
}

/** The values before and after a change. A side is absent if the item did not exist then. */
export type ChangeValues = Partial<Record<Side, ChangeValue | MissingValue>>;

/** Decodes both sides of a change. A `Failure` becomes a `MissingValue`, unless the call is canceled. */
export type ReadValues = (change: Change, signal: AbortSignal) => Promise<ChangeValues>;

export const hasValue = (side: ChangeValue | MissingValue | undefined): side is ChangeValue =>
  side !== undefined && "value" in side;

/** What decoding needs of a mark. */
export type MarkedDocuments = Pick<PlaceMark, "readDocument">;
