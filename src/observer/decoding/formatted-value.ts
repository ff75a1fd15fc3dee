// A stored value in the layout that the editor shows, and the way back. Formatting adds only white space, so both
// directions work on tokens: numbers, escapes and repeated names stay as they are written.
import { shown, utf8 } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/document";
import { Failure } from "../../core/failure";
import { isJsonText, isValidJson, layOutJson } from "../../core/json/json-layout";
import { isClosing, isOpening, type JsonToken, splitJson } from "../../core/json/json-tokens";
import { text } from "../../core/text";
import { isCompactJson } from "./json-value";

/** Marks a member of a collection that is stored as the text of JSON, as in a decoded document. */
const TAG = '"$json"';

/** Lays out compact JSON and the JSON members of a collection, and inserts decoded fields. Other text stays as it is. */
export function formatValue(part: DocumentPart): Uint8Array {
  if (!part.hasEntries) return isCompactJson(part) ? layOutJson(part.bytes) : part.bytes;
  const exact = utf8(part.bytes) ?? "";
  let [formatted, end] = ["", 0];
  for (const { token, json } of listJsonMembers(exact)) {
    const indent = /^ */.exec(exact.slice(exact.lastIndexOf("\n", token.at) + 1, token.at))?.[0];
    formatted += `${exact.slice(end, token.at)}{ ${TAG}: ${utf8(layOutJson(Buffer.from(json), indent))} }`;
    end = token.at + token.text.length;
  }
  if (!end) return part.bytes;
  const { decodedFields } = part;
  const whole = formatted + exact.slice(end);
  return Buffer.from(decodedFields ? replaceFields(whole, (name) => decodedFields.get(name)) : whole);
}

/**
 * Reverses `formatValue` for an edited text. What was not changed gets its stored bytes, and the rest their spacing.
 * Throws a `Failure` if formatted JSON is no longer JSON, since its layout cannot be told from its content, and if a
 * decoded field was changed.
 */
export function unformatValue(stored: DocumentPart, edited: Uint8Array): Uint8Array {
  if (!stored.hasEntries && !isCompactJson(stored)) return edited;
  const [exact, typed] = [utf8(stored.bytes) ?? "", utf8(edited) ?? ""];
  if (isValidJson(typed))
    return Buffer.from(
      stored.hasEntries ? restoreMembers(exact, restoreDecoded(stored, exact, typed)) : restoreSpacing(exact, typed),
    );
  // The plan of a collection reports the line of the error.
  if (stored.hasEntries) return edited;
  throw new Failure({
    code: "invalid",
    what: text("Nothing was saved: the text is not valid JSON."),
    fix: text("Correct it. To store other text, choose “Show Exact Text” above the value."),
  });
}

/** Whether decoding finds nothing in a value that its formatted text lacks. */
export function isFullyFormatted(part: DocumentPart, decoded: Uint8Array): boolean {
  const [own, other] = [formatValue(part), decoded].map((bytes) => utf8(bytes) ?? "");
  try {
    return JSON.stringify(JSON.parse(own ?? "")) === JSON.stringify(JSON.parse(other ?? ""));
  } catch {
    return false;
  }
}

/** Writes the tokens of `typed` with the white space of `stored`. */
function restoreSpacing(stored: string, typed: string): string {
  const [old, now] = [splitJson(stored), splitJson(typed)];
  const getSpaceAfter = (index: number): string => {
    const token = old[index];
    return token ? stored.slice(token.at + token.text.length, old[index + 1]?.at) : "";
  };
  // Changed names and values keep their place, and with it their white space.
  const isAlike = (one?: JsonToken, other?: JsonToken) =>
    one && other && (one.text === other.text || !(PUNCTUATION.test(one.text) || PUNCTUATION.test(other.text)));
  const common = Math.min(old.length, now.length);
  let [head, tail] = [0, 0];
  while (head < common && isAlike(old[head], now[head])) head++;
  while (head + tail < common && isAlike(old.at(-1 - tail), now.at(-1 - tail))) tail++;
  const findSpaceAfter = (mark: string) => {
    const index = old.findIndex((token) => token.text === mark);
    return index < 0 ? undefined : getSpaceAfter(index);
  };
  const [comma, colon] = [findSpaceAfter(","), findSpaceAfter(":")];
  // Between the first and the last change, a gap is recognized by what surrounds it.
  const oldGaps = nameGaps(old).map((name, index) => ({ name, index }));
  const unused = Map.groupBy(oldGaps.slice(Math.max(0, head - 1), old.length - tail).reverse(), ({ name }) => name);
  const gaps = nameGaps(now);
  const pieces = now.map((token, index) => {
    if (index === now.length - 1) return token.text + getSpaceAfter(old.length - 1);
    if (index < head - 1) return token.text + getSpaceAfter(index);
    if (index >= now.length - tail) return token.text + getSpaceAfter(index + old.length - now.length);
    const known = unused.get(gaps[index] ?? "")?.pop();
    if (known) return token.text + getSpaceAfter(known.index);
    if (token.text === ",") return `,${comma ?? colon ?? ""}`;
    return token.text === ":" ? `:${colon ?? comma ?? ""}` : token.text;
  });
  return stored.slice(0, old[0]?.at) + pieces.join("");
}

/** Describes the gap after each token by its depth, the latest name of a field, and the tokens on both sides. */
function nameGaps(tokens: readonly JsonToken[]): readonly string[] {
  let [depth, name] = [0, ""];
  return tokens.map(({ text: token }, index) => {
    const next = tokens[index + 1]?.text;
    depth += isOpening(token) ? 1 : isClosing(token) ? -1 : 0;
    if (next === ":") name = token;
    return `${depth} ${name} ${token} ${next}`;
  });
}

const PUNCTUATION = /^[{}[\]:,]$/;

/** A member of a collection whose text is a JSON object or array. */
interface JsonMember {
  /** Its string in the exact document. */
  readonly token: JsonToken;
  readonly json: string;
  /** The member's identity, from `identify`. */
  readonly id: string;
}

/** A field of a hash is known by its name, and any other member by its content without white space. */
function identify(tokens: readonly JsonToken[], index: number, json: string): string {
  const name = tokens[0]?.text === "{" && tokens[index - 1]?.text === ":" ? tokens[index - 2] : undefined;
  return name ? JSON.stringify(JSON.parse(name.text)) : toCompact(json);
}

const toCompact = (json: string): string => splitJson(json).reduce((all, token) => all + token.text, "");

/**
 * Lists the JSON members of a collection. It leaves out one that differs from an earlier one only in white space:
 * formatted, they would look the same.
 */
function listJsonMembers(exact: string): readonly JsonMember[] {
  const tokens = splitJson(exact);
  const first = new Map<string, string>();
  return tokens.flatMap((token, index) => {
    if (!/^"[{[]/.test(token.text) || tokens[index + 1]?.text === ":") return [];
    const json: string = JSON.parse(token.text);
    if (!isJsonText(json)) return [];
    const id = identify(tokens, index, json);
    if (!first.has(id)) first.set(id, json);
    return first.get(id) === json ? { token, json, id } : [];
  });
}

/** Turns each `{ "$json": … }` into the string that the exact document has in its place. */
function restoreMembers(exact: string, typed: string): string {
  const members = listJsonMembers(exact);
  const byId = new Map(members.map(({ id, json }) => [id, json]));
  const byContent = new Map(members.map(({ json }) => [toCompact(json), json]));
  const tokens = splitJson(typed);
  let [restored, end, position] = ["", 0, 0];
  // The first token opens the collection itself, which may have a field with the name of the tag.
  for (let index = 1; index < tokens.length; index++) {
    const [open, tag] = [tokens[index], tokens[index + 1]];
    if (open?.text !== "{" || tag?.text !== TAG) continue;
    const after = findValueEnd(tokens, index + 3);
    const close = tokens[after];
    if (close?.text !== "}") continue;
    const json = typed.slice(tokens[index + 3]?.at, close.at);
    const nearest = members[Math.min(position++, members.length - 1)]?.json;
    const stored = byId.get(identify(tokens, index, json)) ?? byContent.get(toCompact(json)) ?? nearest ?? "";
    restored += typed.slice(end, open.at) + JSON.stringify(restoreSpacing(stored, json));
    [end, index] = [close.at + 1, after];
  }
  return restored + typed.slice(end);
}

/** Gives each decoded field its stored bytes back. */
function restoreDecoded({ decodedFields }: DocumentPart, exact: string, typed: string): string {
  if (!decodedFields) return typed;
  const stored = new Map(listFields(exact).map(({ name, json }) => [name, json]));
  return replaceFields(typed, (name, json) => {
    const compact = toCompact(json);
    if (compact === toCompact(decodedFields.get(name) ?? "")) return stored.get(name);
    if (!compact.startsWith('{"$') || compact.startsWith(`{${TAG}:`)) return undefined;
    throw new Failure({
      code: "invalid",
      what: text(
        "Nothing was saved: the field {0} is decoded, and cannot be written back in its stored format.",
        shown(name),
      ),
      fix: text("Undo the change of this field. To replace its bytes, choose “Show Exact Text” above the value."),
    });
  });
}

/** The fields of a JSON object, each with the text and the offset of its value. */
function listFields(object: string): readonly { name: string; json: string; at: number }[] {
  const tokens = splitJson(object);
  const fields = [];
  for (let index = 1; tokens[0]?.text === "{" && tokens[index + 1]?.text === ":";) {
    const after = findValueEnd(tokens, index + 2);
    const at = tokens[index + 2]?.at ?? 0;
    const name: string = JSON.parse(tokens[index]?.text ?? "");
    fields.push({ name, json: object.slice(at, tokens[after]?.at).trimEnd(), at });
    index = after + 1;
  }
  return fields;
}

/**
 * Replaces the values of an object's fields.
 * @param replace Returns the new JSON of a field, or undefined to keep it.
 */
function replaceFields(object: string, replace: (name: string, json: string) => string | undefined): string {
  let [replaced, end] = ["", 0];
  for (const { name, json, at } of listFields(object)) {
    replaced += object.slice(end, at) + (replace(name, json) ?? json);
    end = at + json.length;
  }
  return replaced + object.slice(end);
}

/** The index of the token after the value that begins at `index`. */
function findValueEnd(tokens: readonly JsonToken[], index: number): number {
  let [at, depth] = [index, 0];
  do {
    const token = tokens[at++]?.text ?? "";
    depth += isOpening(token) ? 1 : isClosing(token) ? -1 : 0;
  } while (depth > 0);
  return at;
}
