// Slips in the line of a baseline that looks correct. The parser finds them too, but cannot say what to change.
import { findInvisible } from "../../../core/input/invisible";
import { halfWidth } from "../../../core/input/punctuation";
import { type Text, text } from "../../../core/text";

/** The flag `m` would also begin a line after U+2028, which a name can have. */
const CONFLICT_MARKER = /(?<![^\n])(?:<{7}|={7}|>{7}|\|{7})(?![^ \r\n])/;
/** The colon that ends a name. A pattern has colons too, but none that a space follows. */
const END_OF_NAME = /:(?:[ \t]|$)/;
/** A line that needs no name: it is blank, an item of a list, a marker, or part of a list in brackets. */
const UNNAMED = /^\s*(?:$|[-?%] ?|\.\.\.)|[[\]{},]\s*$/;

/** The offset of the first marker that a merge has left; -1 if there is none. */
export const findConflict = (content: string): number => content.search(CONFLICT_MARKER);

export const CONFLICT = text("The file has an unresolved merge conflict. Keep one side, and remove the markers.");

/** Call it only for a line at or beside a problem, since a valid name can have any character. */
export function findSlip(whole: string): Text | undefined {
  const line = whole.replace(/(?:^|[ \t])#.*|\r$/s, "");
  if (line.startsWith("```")) return text("This is a code fence of Markdown. Remove the line.");
  const invisible = findInvisible(line);
  if (invisible)
    return text("Column {0} has {1}. Remove it, or type a plain space.", `${invisible.column}`, invisible.name);
  const afterName = line.search(END_OF_NAME);
  const wide = [...line.slice(Math.max(0, afterName))].find((character) => halfWidth(character) !== character);
  if (wide) return text("“{0}” is a full-width character. Type “{1}” instead.", wide, halfWidth(wide));
  if (afterName >= 0 || UNNAMED.test(line)) return undefined;
  const [, name, value] = /^\s*([^:/]{1,100}):(.{1,100})$/.exec(line) ?? [];
  return name
    ? text("A space must follow the colon: “{0}”.", `${name}: ${value?.trim()}`)
    : text("A colon must follow the name, as in “{0}”.", line.includes("/") ? "redis/2/cart:*:" : "written: 2");
}
