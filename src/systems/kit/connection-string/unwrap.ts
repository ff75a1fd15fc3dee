import { splitWords } from "../../../core/input/shell-words";

/** Matches an assignment that begins like `export X=`, `$env:X = `, `const x = `, `x.y: ` or `"x": `. */
const ASSIGNMENT = /^(?:(?:export|set|env|const|let|var)\s+|\$env:)?["']?([a-z_][\w.-]*)(?:["']\s*:|\s*=|:\s)(.+)$/is;

/** Removes what was copied along with a value: a prompt, quotes, a comment, or the brackets of a list. */
export function unquote(input: string): string {
  const value = input.trim().replace(/^[$>%] +/, "");
  if (/^\[\s*["'].*\][,;]?$/s.test(value)) return splitWords(value.slice(1, value.lastIndexOf("]")))?.join("") ?? value;
  const quoted = /^(?:"(.*)"|'(.*)'|`(.*)`|“(.*)”)[,;]?(?:\s+#.*)?$/s.exec(value);
  return quoted?.slice(1).join("").trim() ?? /^(\S+)\s+# [^=@]*$/.exec(value)?.[1] ?? value;
}

/** Splits a line of a script or a configuration file into the name, if there is one, and the value. */
export function unwrap(input: string): { readonly name: string; readonly value: string } {
  const item = input.trim().replace(/^(?:-|[$>%]) +/, "");
  // The quotes of `"x": "value"` do not enclose the line, unlike those of `"X=value"`.
  const line = /^["'][\w.-]+["']/.test(item) ? item : unquote(item);
  const [, name = "", value = line] = ASSIGNMENT.exec(line) ?? [];
  return { name, value: unquote(value) };
}
