// A whole value, a header or a member of a collection may be a scalar in JSON or PHP. Conditions also test its content.
import type { Decoded } from "../../core/values/decoded";
import { unescaped } from "./words";

/** A string or a number from PHP's `serialize`: `s:4:"paid";`, `i:42;`. */
const PHP_SCALAR = /^(?:s:\d+:"(.*)"|[id]:(-?\d[\d.E+-]*));$/s;

export const isSerialized = (value: Decoded): value is string =>
  typeof value === "string" &&
  (value.startsWith('"') ? value.length >= 2 && value.endsWith('"') : value[1] === ":" && PHP_SCALAR.test(value));

export function readScalar(serialized: string): string {
  const [, string, number] = PHP_SCALAR.exec(serialized) ?? [];
  return string ?? number ?? unescaped(serialized.slice(1, -1));
}
