import { CLOSE_ARRAY, COMMA, JsonSplitter, OPEN_ARRAY } from "../../../core/json/json-splitter";

/** Bytes that are parsed at once. */
const BATCH = 32_768;

/**
 * Parses a JSON array a few items at a time, because `JSON.parse` blocks for as long as the whole takes. Run it with
 * `inSlices`. Returns undefined if the bytes are not a JSON array.
 */
export function* parseArray<T>(
  json: Buffer,
  convert: (item: unknown) => T,
  batch = BATCH,
): Generator<void, T[] | undefined> {
  const [begin, end] = [json.indexOf(OPEN_ARRAY), json.lastIndexOf(CLOSE_ARRAY)];
  if (begin < 0 || end < begin) return undefined;
  if (json.toString("utf8", 0, begin).trim() || json.toString("utf8", end + 1).trim()) return undefined;
  const items: T[] = [];
  for (let start = begin + 1; start <= end;) {
    const cut = commaAfter(json, start, start + batch) ?? end;
    const parsed = parseItems(json.toString("utf8", start, cut));
    // Only the whole array may be empty; an empty batch is a stray comma.
    if (!parsed || (!parsed.length && (start > begin + 1 || cut < end))) return undefined;
    for (const item of parsed) items.push(convert(item));
    start = cut + 1;
    yield;
  }
  return items;
}

/** The first comma between two items at or after `min`. An item begins at `start`. */
function commaAfter(json: Buffer, start: number, min: number): number | undefined {
  const splitter = new JsonSplitter();
  for (let end = splitter.findEnd(json, start); end >= 0; end = splitter.findEnd(json, end + 1))
    if (end >= min && json[end] === COMMA) return end;
  return undefined;
}

function parseItems(items: string): readonly unknown[] | undefined {
  try {
    return JSON.parse(`[${items}]`);
  } catch {
    return undefined;
  }
}
