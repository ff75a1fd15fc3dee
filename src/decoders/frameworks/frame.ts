import type { ValueSource } from "../../core/contract/decoding";
import type { Decoded } from "../../core/values/decoded";
import type { Reader } from "../reader";

/** What a framework writes around the bytes of another serializer. */
export interface Frame {
  readonly format: string;
  /** the enclosed keys or values, each decoded separately */
  readonly parts: readonly (Uint8Array | null)[];
  /** "certain": no other bytes look like this; "likely": a guess; "weak": a guess, if all parts have a known format */
  readonly evidence: "certain" | "likely" | "weak";
  /** Combines the decoded parts with the frame's own fields. */
  assemble(parts: readonly Decoded[]): Decoded;
}

/** Returns undefined, or throws a `DecodeError`, if the bytes or their place do not fit. */
export type ReadFrame = (reader: Reader, source: ValueSource) => Frame | undefined;

/** A decoded record without its undefined fields. */
export const record = (fields: Readonly<Record<string, Decoded | undefined>>): Decoded =>
  new Map(Object.entries(fields).filter((field): field is [string, Decoded] => field[1] !== undefined));

/** Bytes behind a 32-bit length, which is -1 for null. */
export function sizedBytes(reader: Reader): Uint8Array | null {
  const length = reader.int32();
  return length === -1 ? null : reader.take(length);
}

/** Reads `count` items within the budget. */
export function repeat<T>(reader: Reader, count: number, read: (index: number) => T): T[] {
  reader.budget.spend(reader.size(count));
  const items: T[] = [];
  while (items.length < count) items.push(read(items.length));
  return items;
}
