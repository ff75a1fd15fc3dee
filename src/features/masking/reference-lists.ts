// flatted and devalue write a value as one list, in which a field has only the index of its value: `[{"card":"1"},"4111"]`.
import type { Decoded } from "../../core/values/decoded";
import type { Mask } from "./mask";
import { listMatches } from "./spans";
import { findBracketEnd } from "./value-end";

const isContainer = (value: Decoded | undefined): boolean => value instanceof Map || Array.isArray(value);

/** flatted writes an index as a string. devalue writes a number, but unlike ordinary rows, its list has scalars. */
const isIndex = (value: Decoded, length: number, hasScalars: boolean): boolean =>
  (typeof value === "string" || (typeof value === "number" && hasScalars)) &&
  /^[1-9]\d*$/.test(`${value}`) &&
  Number(value) < length;

/** Whether a masked field refers to another item of the list. */
export function hasMaskedReference(list: readonly Decoded[], mask: Mask): boolean {
  if (!isContainer(list[0])) return false;
  const hasScalars = !list.every(isContainer);
  let isFound = false;
  for (const item of list)
    for (const [name, value] of item instanceof Map ? item : []) {
      if (isContainer(value) || (typeof value === "string" && !/^\d+$/.test(value))) return false;
      isFound ||= isIndex(value, list.length, hasScalars) && mask.withoutPaths().hides(String(name));
    }
  return isFound;
}

const REFERENCE = /"([^"]{1,100})": ?("?)(\d{1,7})\2(?=\s*[,}])/g;
const SCALAR_ITEM = /[}\]],\s*(?:[\d-]|"[^"]*(?:"(?!:)|$))/;

/** The same for such a list in a text, also escaped or cut. */
export function quotesMaskedReference(text: string, mask: Mask): boolean {
  // The first reference is always 1.
  const starts = /\[\s{0,9}[{[](?:[^{}[\]]{0,2000}?[:,])?[\s\\"]{0,20}1[\s\\"]{0,20}[,}\]]/g;
  for (let found = starts.exec(text); found; found = starts.exec(text)) {
    starts.lastIndex = findBracketEnd(text, found.index);
    const list = text.slice(found.index, starts.lastIndex).replaceAll("\\", "");
    const [maxLength, hasScalars] = [list.split(",").length, SCALAR_ITEM.test(list)];
    for (const [, name = "", quote, index = ""] of listMatches(list, REFERENCE))
      if (isIndex(quote ? index : Number(index), maxLength, hasScalars) && mask.hides(name)) return true;
  }
  return false;
}
