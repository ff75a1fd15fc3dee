import type { EditInput, ValuePreview } from "../../core/contract/edit";
import { type Text, text } from "../../core/text";

export interface Pair {
  readonly name: string;
  readonly value: string;
}

/**
 * Reads pairs such as `name: value; other: value`, with `:` or `=` as the sign. Pairs may also be on separate lines;
 * `\;` is a semicolon and `\\` a backslash. A value may be empty and may contain the sign. Returns the reason if the
 * input is invalid.
 */
export function parsePairs(typed: string, sign: ":" | "="): readonly Pair[] | Text {
  const pairs: Pair[] = [];
  for (const piece of pieces(typed)) {
    const at = piece.indexOf(sign);
    if (at < 0) return text("“{0}” has no “{1}” between a name and a value", piece, sign);
    const name = piece.slice(0, at).trim();
    if (name === "") return text("“{0}” has no name before the “{1}”", piece, sign);
    // JSON, or name=value with a colon in the value, would be split in the wrong place.
    if (/^[{["']|=/.test(name)) return text("must look like {0}", `name${sign} value; other${sign} value`);
    pairs.push({ name, value: piece.slice(at + 1).trim() });
  }
  return pairs;
}

export const arePairs = (parsed: readonly Pair[] | Text): parsed is readonly Pair[] => Array.isArray(parsed);

function pieces(typed: string): readonly string[] {
  const found = [""];
  for (const [token] of typed.matchAll(/\\[\\;]|[;\r\n]|[^\\;\r\n]+|\\/g)) {
    if (token === ";" || token === "\n" || token === "\r") found.push("");
    else found.push(`${found.pop() ?? ""}${token === "\\;" || token === "\\\\" ? token.slice(1) : token}`);
  }
  return found.map((piece) => piece.trim()).filter((piece) => piece !== "");
}

/** Asks for the headers of a message. */
export const HEADERS: EditInput = {
  name: "headers",
  type: "text",
  label: text("Headers"),
  help: text("For example “{0}”; write a semicolon in a value as “{1}”.", "trace: 42; source: test", "\\;"),
  optional: true,
  check(answer) {
    const parsed = parsePairs(answer, ":");
    return arePairs(parsed) ? undefined : parsed;
  },
};

/** Previews each header on its own line, so that the confirmation shows how the input was split. */
export const headerPreviews = (
  headers: readonly { readonly name: string; readonly value: unknown }[],
): readonly ValuePreview[] =>
  headers.map(({ name, value }) => ({ label: text("Header {0}", name), text: JSON.stringify(value) }));
