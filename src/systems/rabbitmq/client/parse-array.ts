/** Characters that are parsed at once. */
const BATCH = 32_768;

/**
 * Parses a JSON array a few items at a time, because `JSON.parse` blocks for as long as the whole takes. Run it with
 * `inSlices`. Returns undefined if the text is not a JSON array.
 */
export function* parseArray<T>(
  json: string,
  convert: (item: unknown) => T,
  batch = BATCH,
): Generator<void, T[] | undefined> {
  const text = json.trim();
  if (!text.startsWith("[") || !text.endsWith("]")) return undefined;
  const items: T[] = [];
  const end = text.length - 1;
  for (let start = 1; start <= end; ) {
    const cut = commaAfter(text, start, start + batch) ?? end;
    const parsed = parseItems(text.slice(start, cut));
    // Only the whole array may be empty; an empty batch is a stray comma.
    if (!parsed || (!parsed.length && (start > 1 || cut < end))) return undefined;
    for (const item of parsed) items.push(convert(item));
    start = cut + 1;
    yield;
  }
  return items;
}

/** The first comma between two items at or after `min`. An item begins at `start`. */
function commaAfter(text: string, start: number, min: number): number | undefined {
  let [depth, isInString] = [0, false];
  for (let index = start; index < text.length; index++) {
    const character = text[index];
    if (character === '"') isInString = !isInString;
    else if (isInString) index += character === "\\" ? 1 : 0;
    else if (character === "{" || character === "[") depth++;
    else if (character === "}" || character === "]") depth--;
    else if (character === "," && depth === 0 && index >= min) return index;
  }
  return undefined;
}

function parseItems(items: string): readonly unknown[] | undefined {
  try {
    return JSON.parse(`[${items}]`);
  } catch {
    return undefined;
  }
}
