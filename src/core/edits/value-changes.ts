import { shown, utf8 } from "../bytes";
import type { ValueChange } from "../contract/edit";
import { isJsonText } from "../json/json-layout";
import { isClosing, isOpening, splitJson } from "../json/json-tokens";

/** Larger JSON is compared as text, since listing its fields would block the extension host. */
const MAX_JSON_BYTES = 1024 * 1024;
/** JSON with a longer path is compared as text, since deep nesting makes the paths grow quadratically. */
const MAX_PATH_LENGTH = 500;
/** Bytes that are shown of a text, and how many of them precede its first difference. */
const [MAX_EXCERPT_BYTES, CONTEXT_BYTES] = [2_048, 30];

/** What differs between two versions of a value: each changed field of JSON, or else the text from where it differs. */
export function listChanges(before: Uint8Array, after: Uint8Array): readonly ValueChange[] {
  const [old, now] = [before, after].map(listFields);
  const paths = old && now ? [...new Set([...old.keys(), ...now.keys()])] : [];
  const changes = paths.flatMap((path) => {
    const [was, is] = [old?.get(path), now?.get(path)];
    return was === is ? [] : { path: shown(path), ...compareTexts(toBytes(was), toBytes(is)) };
  });
  return changes.length ? changes : [compareTexts(before, after)];
}

const toBytes = (token: string | undefined): Buffer | undefined =>
  token === undefined ? undefined : Buffer.from(token);

/** Leaves out a long common beginning, so that a truncated line still shows the difference. */
export function compareTexts(before: Uint8Array | undefined, after: Uint8Array | undefined): ValueChange {
  let same = 0;
  while (before && after && same < before.length && before[same] === after[same]) same++;
  let start = same > 2 * CONTEXT_BYTES ? same - CONTEXT_BYTES : 0;
  while (start > 0 && ((before?.[start] ?? 0) & 0xc0) === 0x80) start--;
  const excerpt = (bytes: Uint8Array) => {
    const end = start + MAX_EXCERPT_BYTES;
    return `${start ? "…" : ""}${shown(bytes.subarray(start, end))}${end < bytes.length ? "…" : ""}` || '""';
  };
  return { before: before && excerpt(before), after: after && excerpt(after) };
}

/** The plain values and empty collections of JSON by their paths. Undefined for other text, and if a name is repeated. */
function listFields(bytes: Uint8Array): ReadonlyMap<string, string> | undefined {
  const json = bytes.length <= MAX_JSON_BYTES ? (utf8(bytes) ?? "") : "";
  if (!isJsonText(json)) return undefined;
  const tokens = splitJson(json).map(({ text }) => text);
  const fields = new Map<string, string>();
  /** The open collections. Only a list has an index. */
  const above: { readonly path: string; index?: number }[] = [];
  let name = "";
  for (const [at, token] of tokens.entries()) {
    const [parent, next = ""] = [above.at(-1), tokens[at + 1]];
    if (isClosing(token)) above.pop();
    else if (next === ":") name = /^"[\p{L}\p{N}_$-]+"$/u.test(token) ? token.slice(1, -1) : token;
    else if (token !== ":" && token !== ",") {
      const step = parent?.index === undefined ? `${parent?.path ? "." : ""}${name}` : `[${parent.index++}]`;
      const path = parent ? parent.path + step : "";
      if (fields.has(path) || path.length > MAX_PATH_LENGTH) return undefined;
      if (isOpening(token)) above.push({ path, index: token === "[" ? 0 : undefined });
      if (!isOpening(token)) fields.set(path, token);
      else if (isClosing(next)) fields.set(path, token + next);
    }
  }
  return fields;
}
