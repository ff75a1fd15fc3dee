import { utf8 } from "../../../../core/bytes";
import { isJsonText, isValidJson } from "../../../../core/json/json-layout";
import { isClosing, isOpening, type JsonToken, splitJson } from "../../../../core/json/json-tokens";
import { text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";

/**
 * Replaces one string, number, boolean or null of a JSON object by what the user has typed. Every other byte stays, and
 * so does the field's type, because the programs that read the value expect it. Null has no type, so it takes any JSON.
 */
export function replaceJsonField(stored: Uint8Array, path: readonly string[], typed: string): Buffer {
  const json = utf8(stored) ?? "";
  const [token, repeated] = isJsonText(json) ? findValues(json, path) : [];
  const name = path.join(".");
  if (!token || repeated || isOpening(token.text))
    throw invalid(text("{0} cannot be changed by itself. Edit the whole value instead.", name));
  return Buffer.from(
    json.slice(0, token.at) + writeLike(token.text, typed, name) + json.slice(token.at + token.text.length),
  );
}

/** The first token of each value at a path. JSON allows a name to occur twice. */
function findValues(json: string, path: readonly string[]): readonly JsonToken[] {
  const tokens = splitJson(json);
  /** For each open object, the name of its current member; undefined for an array. */
  const names: unknown[] = [];
  const found: JsonToken[] = [];
  for (const [at, token] of tokens.entries()) {
    if (tokens[at - 1]?.text === ":") {
      names[names.length - 1] = JSON.parse(tokens[at - 2]?.text ?? "");
      if (names.length === path.length && path.every((name, depth) => name === names[depth])) found.push(token);
    }
    if (isOpening(token.text)) names.push(undefined);
    else if (isClosing(token.text)) names.pop();
  }
  return found;
}

function writeLike(old: string, typed: string, name: string): string {
  if (old.startsWith('"')) return JSON.stringify(typed);
  const word = typed.trim();
  if (old === "null") {
    if (!isValidJson(word))
      throw invalid(text("{0} is null, so its type is unknown. Enter JSON: put a text in double quotes.", name));
  } else if (old === "true" || old === "false") {
    if (word !== "true" && word !== "false")
      throw invalid(text("{0} must be true or false. To change its type, edit the whole value.", name));
  } else if (!/^-?\d/.test(word) || !isValidJson(word))
    throw invalid(text("{0} must be a number. To change its type, edit the whole value.", name));
  // Python and others read 5 as an integer, and 5.0 as a float.
  return /^-?\d+[.eE]/.test(old) && /^-?\d+$/.test(word) ? `${word}.0` : word;
}
