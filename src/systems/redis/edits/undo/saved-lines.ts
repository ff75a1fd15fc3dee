// Gives what any copy still has as the lines of an export, so that an import can write it.
import type { CollectionType } from "../../../../core/contract/entries";
import type { ImportInput } from "../../../../core/contract/transfer";
import type { SavedEdit } from "../../../../core/contract/undo";
import { damagedCopy } from "../../../kit/undo";
import { formatElement, formatKeyLine, type KeyLine } from "../../transfer/key-line";
import { toInput } from "../../transfer/key-reads";
import { readKeyLines } from "../../transfer/read-key-lines";
import { formatStreamEntry } from "../../transfer/stream-line";
import { formatBytes } from "../../values/byte-text";
import { fromLatin1, listEntries } from "../../values/entries";
import { shortestScore } from "../../values/entry-target";
import { entryIdIn } from "../../values/stream-ids";
import { fromBase64, type Note, type NotedEntry, type NoteOf, toBase64 } from "./notes";

/** A field, a member, an element or a stream's entry. See `readContent` for its content. */
export interface EntryContent {
  readonly name: Buffer;
  readonly content: Buffer;
}

const NO_NAME = Buffer.alloc(0);

/** Undefined if the notes have no values. @param notes those that still hold, which are all of one kind */
export function openSavedLines({ items }: SavedEdit, notes: readonly Note[]): ImportInput | undefined {
  const [note] = notes;
  const select = (isKept: (line: KeyLine, index: number) => boolean) => {
    if (!items) throw damagedCopy();
    return mapKeys(items, (line, index) => (isKept(line, index) ? line.bytes : undefined));
  };
  const toElement = (value: string) => ({ name: NO_NAME, content: fromBase64(value) });
  switch (note?.kind) {
    case "deleted": {
      const except = new Set(note.except);
      return select((_, index) => !except.has(index));
    }
    case "replaced":
    case "renamed":
      return select(() => true);
    case "expiry": {
      const names = new Set(note.keys.map(([db, key]) => `${db} ${key}`));
      return items && select(({ db = 0, key }) => names.has(`${db} ${toBase64(fromLatin1(key))}`));
    }
    case "element":
      return toEntryLines(note, "list", [toElement(note.before)]);
    case "elements":
      return toEntryLines(
        note,
        "list",
        note.elements.map(({ value }) => toElement(value)),
      );
    case "entries": {
      const toContent = ({ name, before }: NotedEntry) =>
        before === undefined ? [] : { name: fromBase64(name), content: fromBase64(before) };
      return toEntryLines(note, note.type, listNotedEntries(notes).flatMap(toContent));
    }
    case "void":
    case undefined:
      return undefined;
  }
}

export const listNotedEntries = (notes: readonly Note[]): readonly NotedEntry[] =>
  notes.flatMap((note) => (note.kind === "entries" ? note.entries : []));

/** The line of a key that has only these entries, or no line without any. */
export function toEntryLines(
  { db, key }: Pick<NoteOf<"entries">, "db" | "key">,
  type: CollectionType,
  entries: readonly EntryContent[],
): ImportInput {
  const ordered =
    type === "stream" ? entries.toSorted((one, other) => Number(entryIdIn(one.name) - entryIdIn(other.name))) : entries;
  const head = { db, key: fromBase64(key).toString("latin1"), type, ttlMs: undefined };
  const line = formatKeyLine(head, `[${ordered.map((entry) => formatEntry(type, entry))}]`);
  return toInput(() => (entries.length ? [{ lines: [line] }] : []));
}

function formatEntry(type: CollectionType, { name, content }: EntryContent): string {
  switch (type) {
    case "hash":
      return formatElement(type, [name.toString("latin1"), content.toString("latin1")]);
    case "zset":
      return formatElement(type, [name.toString("latin1"), shortestScore(content)]);
    case "stream": {
      const fields = listEntries("list", content).map(([field]) => field);
      return formatStreamEntry({ id: entryIdIn(name), fields, pending: [] });
    }
    default:
      return formatBytes((type === "set" ? name : content).toString("latin1"));
  }
}

/** @param rename takes and returns one character for each byte */
export const renameKeys = (input: ImportInput, rename: (key: string) => string): ImportInput =>
  mapKeys(input, ({ key, db, bytes }) => {
    // In a string, the quotes would be escaped.
    const rest = bytes.subarray(bytes.indexOf(',"type":"'));
    return Buffer.concat([Buffer.from(`{"db":${db ?? 0},"key":${formatBytes(rename(key))}`), rest]);
  });

/** @param toBytes returns the new line, or undefined to leave it out. It gets the position of the line's key. */
const mapKeys = (input: ImportInput, toBytes: (line: KeyLine, index: number) => Buffer | undefined): ImportInput => ({
  name: input.name,
  async *readLines(signal) {
    let index = -1;
    for await (const lines of readKeyLines(input, signal))
      yield lines.flatMap((line) => {
        if (line.isFirst) index++;
        const bytes = toBytes(line, index);
        return bytes ? { number: line.number, bytes } : [];
      });
  },
  async *readChunks() {},
});
