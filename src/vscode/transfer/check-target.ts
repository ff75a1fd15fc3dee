import type { Address } from "../../core/address";
import { type Text, text } from "../../core/text";

/**
 * Checks what a “Go to” parser has read. Its own hint is replaced, since it suggests single items, which are not targets.
 * @param depth the most segments that a target has; 0: any number
 */
export function checkTarget(parsed: Address | Text, depth: number, example: string): Address | Text {
  if (!depth || ("path" in parsed && parsed.path.length <= depth)) return parsed;
  return text("must look like {0}", example);
}
