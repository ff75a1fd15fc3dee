// Shows what a copy has, reads the same data as it is now, and imports the copy under another name.

import { type Address, root } from "../../../../core/address";
import { utf8 } from "../../../../core/bytes";
import { chunks } from "../../../../core/collections/chunks";
import type { ImportInput } from "../../../../core/contract/transfer";
import type { SavedDocument, SavedEdit, StateDocument } from "../../../../core/contract/undo";
import { gapText } from "../../../../core/coverage";
import { ONLY_ADDS } from "../../../../core/edits/edit-plan";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import { shownKey } from "../../../kit/keys/edited-key";
import { askToAddSuffix, askToBringBack, nameInUse, nothingSaved, suggestOtherName } from "../../../kit/undo";
import { textIn } from "../../client/replies";
import { readTtls } from "../../keys/ask-each";
import type { RedisEditContext } from "../../keys/edit-context";
import type { NamedKey } from "../../keys/target";
import { draftImport } from "../../transfer/import-keys";
import { KeyReads, toInput } from "../../transfer/key-reads";
import { formatBytes } from "../../values/byte-text";
import { fromLatin1 } from "../../values/entries";
import { readWholeContent } from "../../values/stored-entry";
import { createReader } from "../context";
import { type KeyDocument, readKeyDocument } from "./key-document";
import { fromBase64, type Note, type NoteOf, readNotes, toExpiry } from "./notes";
import { type EntryContent, listNotedEntries, openSavedLines, renameKeys, toEntryLines } from "./saved-lines";

const SUFFIX = ":restored";
const MAX_BATCH_ENTRIES = 100;

async function openSaved(saved: SavedEdit, signal: AbortSignal) {
  const notes = [...readNotes(saved).values()];
  const lines = openSavedLines(saved, notes);
  const document = lines && (await readKeyDocument(lines, signal));
  return { notes, values: lines && document?.keys.length ? { lines, document } : undefined };
}

/** The name of the only key, if a user can type it. A cut document may have more keys behind its end. */
function findOnlyName({ keys: [only, other], isCut }: KeyDocument): string | undefined {
  return only && !other && !isCut ? utf8(fromLatin1(only.key)) : undefined;
}

export async function showSavedEdit(saved: SavedEdit, signal: AbortSignal): Promise<SavedDocument | undefined> {
  const { notes, values } = await openSaved(saved, signal);
  const [note] = notes;
  if (!values)
    return note?.kind === "expiry" && note.keys.length
      ? { name: "ttl.json", text: formatExpiries(note.keys) }
      : undefined;
  const { document } = values;
  const [first, other] = document.keys;
  const name = first && !other ? shownKey(fromLatin1(first.key)) : "keys";
  return {
    name: document.isJson ? `${name}.json` : name,
    text: document.text,
    isCut: document.isCut,
    otherName: suggestOtherName(findOnlyName(document), SUFFIX),
  };
}

/** Times are shown to the second, since each read of a time to live gives another millisecond. */
function formatExpiries(keys: NoteOf<"expiry">["keys"]): string {
  const lines = keys.map(([db, key, expiresAt]) => {
    const time = expiresAt === null ? undefined : new Date(expiresAt).toJSON()?.replace(/\.\d+/, "");
    const name = formatBytes(fromBase64(key).toString("latin1"));
    return `  {"db":${db},"key":${name},"expiresAt":${JSON.stringify(time ?? expiresAt)}}`;
  });
  return `[\n${lines.join(",\n")}\n]\n`;
}

export async function readPresent(
  context: RedisEditContext,
  _at: Address,
  saved: SavedEdit,
): Promise<StateDocument | undefined> {
  const { notes, values } = await openSaved(saved, context.signal);
  const [note] = notes;
  if (!values) return note?.kind === "expiry" ? readExpiries(context, note) : undefined;
  const keys = values.document.keys.map(({ db = 0, key }) => ({ db, key: fromLatin1(key) }));
  const input = (await readNamedEntries(context, notes)) ?? readWholeKeys(context, keys);
  const present = await readKeyDocument(input, context.signal);
  return present.keys.length ? present : undefined;
}

async function readExpiries(context: RedisEditContext, { keys }: NoteOf<"expiry">): Promise<StateDocument | undefined> {
  const ttls = await readTtls(
    context,
    keys.map(([db, key]) => ({ db, key: fromBase64(key) })),
  );
  if (ttls.includes(undefined))
    throw new Failure({ code: "denied", what: text("Your user may not read the present time to live.") });
  const present = keys.flatMap(([db, key], at): typeof keys =>
    ttls[at] === -2 ? [] : [[db, key, toExpiry(ttls[at]) ?? null]],
  );
  return present.length ? { text: formatExpiries(present) } : undefined;
}

/** The noted entries as they are now. Undefined if the copy has no names of entries, or the key has another type. */
async function readNamedEntries(context: RedisEditContext, notes: readonly Note[]): Promise<ImportInput | undefined> {
  const [note] = notes;
  if (note?.kind !== "entries") return undefined;
  const reader = createReader(context, { db: note.db, key: fromBase64(note.key) });
  if (textIn(await reader.ask("TYPE")) !== note.type) return undefined;
  const names = listNotedEntries(notes).map(({ name }) => fromBase64(name));
  const entries: EntryContent[] = [];
  for (const batch of chunks(names, MAX_BATCH_ENTRIES)) {
    const contents = await Promise.all(batch.map((name) => readWholeContent(reader, note.type, name)));
    for (const [at, name] of batch.entries()) {
      const content = contents[at];
      if (content) entries.push({ name, content });
    }
  }
  return toEntryLines(note, note.type, entries);
}

/** A key that cannot be read must not look deleted. */
const readWholeKeys = (context: RedisEditContext, keys: readonly NamedKey[]): ImportInput =>
  toInput(async function* () {
    for await (const page of new KeyReads(context).readPages(keys)) {
      const [gap] = page.gaps ?? [];
      if (gap)
        throw new Failure({
          code: "unavailable",
          what: text("The present value could not be read."),
          why: gapText(gap),
        });
      yield page;
    }
  });

export async function draftUnderName(
  context: RedisEditContext,
  { profile, connection }: Address,
  saved: SavedEdit,
  name: string,
): Promise<EditDraft<RedisEditContext>> {
  const { values } = await openSaved(saved, context.signal);
  if (!values) throw nothingSaved();
  const only = findOnlyName(values.document);
  const typed = Buffer.from(name);
  const input = renameKeys(values.lines, (key) => (only === undefined ? key : "") + typed.toString("latin1"));
  const draft = await draftImport(context, root(profile, connection), input, {});
  if (only === undefined)
    return { ...draft, question: askToAddSuffix(text("the saved keys"), name), button: text("Bring Back") };
  if (draft.skipsExisting) throw nameInUse(shownKey(typed));
  const question = askToBringBack(shownKey(Buffer.from(only)), shownKey(typed));
  return { ...draft, question, destroys: ONLY_ADDS, detail: [], review: undefined, button: text("Bring Back") };
}
