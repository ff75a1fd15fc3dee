import type { CollectionType } from "../../../core/contract/entries";
import { arrayIn, bytesIn, bytesListIn, numberIn } from "../client/replies";
import { encodeReply } from "../client/resp";
import { fromLatin1, toTextEntries } from "./entries";
import { shortestScore } from "./entry-target";
import { type FieldValue, readFields } from "./hash-fields";
import type { KeyReader } from "./key-reader";
import type { Page } from "./pages";

export const NO_BYTES: Buffer = Buffer.alloc(0);

/** An entry as the server returns it. */
export interface StoredEntry {
  /** the field, member, index or ID */
  readonly name: Buffer;
  /** the value of a field, the score of a member or an element; empty in sets and streams */
  readonly content: FieldValue;
  /** of a stream entry: names and values in turn */
  readonly fields?: readonly Buffer[];
  readonly position?: number;
  /** Of a list's element: see `surroundings.ts`. */
  readonly surroundings?: string;
}

/** The entries of a page, for a table. @param isDescending as in the request of the page */
export function listStored(page: Page, isDescending = false): readonly StoredEntry[] {
  const { type, index, longFields } = page;
  return toTextEntries(page).map(([first, ...rest], at): StoredEntry => {
    const [name, second] = [fromLatin1(first), rest[0] === undefined ? undefined : fromLatin1(rest[0])];
    if (type === "stream") return { name, content: NO_BYTES, fields: rest.map(fromLatin1) };
    if (index === undefined && type === "zset")
      return { name, content: Buffer.from(shortestScore(second ?? NO_BYTES)) };
    if (index === undefined) return { name, content: second ?? longFields?.get(first) ?? NO_BYTES };
    if (type === "zset") return { name, content: second ?? NO_BYTES, position: index + at };
    const position = isDescending ? index - at : index + at;
    return { name: Buffer.from(`${position}`), content: name, position };
  });
}

/** The fields of a stream's entry as one value. A stream that is created again may have other fields under the same ID. */
export const encodeFields = (fields: readonly Buffer[]): Buffer => encodeReply([...fields]);

/** The content of one entry, as in `StoredEntry` or for a stream from `encodeFields`; undefined if it does not exist. */
export async function readContent(
  reader: KeyReader,
  type: CollectionType,
  name: Buffer,
): Promise<FieldValue | undefined> {
  switch (type) {
    case "hash":
      return (await readFields(reader, [name]).next()).value?.[1];
    case "list": {
      if (!/^(0|[1-9]\d{0,14})$/.test(name.toString())) return undefined;
      const [element] = arrayIn(await reader.ask("LRANGE", name, name));
      return element === undefined ? undefined : bytesIn(element);
    }
    case "set":
      return numberIn(await reader.ask("SISMEMBER", name)) ? NO_BYTES : undefined;
    case "zset": {
      const score = await reader.ask("ZSCORE", name);
      return score === null ? undefined : bytesIn(score);
    }
    case "stream": {
      if (!/^\d{1,20}-\d{1,20}$/.test(name.toString())) return undefined;
      const [entry] = arrayIn(await reader.ask("XRANGE", name, name));
      return entry === undefined ? undefined : encodeFields(bytesListIn(arrayIn(entry)[1] ?? []));
    }
  }
}

/** Like `readContent`, but it also reads a field that is too long for a page. */
export async function readWholeContent(
  reader: KeyReader,
  type: CollectionType,
  name: Buffer,
): Promise<Buffer | undefined> {
  const content = await readContent(reader, type, name);
  if (typeof content !== "number") return content;
  const [whole = null] = arrayIn(await reader.ask("HMGET", name));
  return whole === null ? undefined : bytesIn(whole);
}
