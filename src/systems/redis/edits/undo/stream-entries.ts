// Takes back the deletion of a stream's entries. Redis accepts only IDs above the last one, so the undo writes the whole
// stream again, as it is now and with these entries.

import type { ExportPage } from "../../../../core/contract/transfer";
import type { UndoNeed } from "../../../../core/contract/undo";
import { ONLY_ADDS } from "../../../../core/edits/edit-plan";
import { notUndone, noUndo } from "../../../../core/edits/undo";
import { size, text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import { keyChanged } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { formatKeyLine } from "../../transfer/key-line";
import { KeyReads, toInput } from "../../transfer/key-reads";
import { visitKeyStates } from "../../transfer/key-states";
import { readKeyLines } from "../../transfer/read-key-lines";
import { formatStreamEntry, formatStreamState, type StreamEntry, type StreamState } from "../../transfer/stream-line";
import { listEntries } from "../../values/entries";
import { entryIdIn } from "../../values/stream-ids";
import { createReader } from "../context";
import { countEntriesOf } from "../entry/edited-entry";
import { undoOfEntries } from "./entries";
import { withRoomForecast } from "./evictions";
import { LeftAlone } from "./left-alone";
import { correctNote, fromBase64, type NotedEntry, type NoteOf } from "./notes";
import { swapKey, wroteMeanwhile } from "./swap-key";

/** The undo has the whole stream in memory. */
const MAX_STREAM_BYTES = 16 * 1024 * 1024;

const TOO_LARGE = text(
  "Redis cannot insert into a stream, and one above {0} is not written again.",
  size(MAX_STREAM_BYTES),
);

/** @param room how many times the limit the stream may have */
const isTooLarge = async (context: RedisEditContext, target: KeyTarget, room = 1): Promise<boolean> =>
  ((await createReader(context, target).memory()) ?? 0) > room * MAX_STREAM_BYTES;

export const undoOfStreamEntries = async (
  context: RedisEditContext,
  target: KeyTarget,
  bytes: number,
): Promise<UndoNeed> => ((await isTooLarge(context, target)) ? noUndo(TOO_LARGE) : undoOfEntries(bytes));

/** The stream as it is now, with the entries that can be put back. */
async function mergeStream(context: RedisEditContext, target: KeyTarget, noted: readonly NotedEntry[]) {
  // The stream may have grown since the plan promised an undo.
  if (await isTooLarge(context, target, 2)) throw notUndone(TOO_LARGE);
  const reads = new KeyReads(context);
  const pages: ExportPage[] = [];
  for await (const page of reads.readPages([target])) pages.push(page);
  const input = toInput(() => pages);
  const entries = new Map<bigint, StreamEntry>();
  let state: StreamState | undefined;
  for await (const lines of readKeyLines(input, context.signal))
    for (const line of lines) {
      state ??= line.stream;
      for (const entry of line.entries) entries.set(entry.id, entry);
    }
  let digest: number | undefined;
  await visitKeyStates(input, context.signal, (found) => {
    ({ digest } = found);
  });
  const left = new LeftAlone();
  if (!state || digest === undefined) {
    left.add(pages.some(({ lines, gaps }) => lines.length || gaps?.length) ? "changed" : "gone", target.key);
    throw left.refuse();
  }
  const { lastId } = state;
  const added = noted.filter((entry) => {
    const name = fromBase64(entry.name);
    const id = entryIdIn(name);
    const fields = listEntries("list", fromBase64(entry.before ?? "")).map(([field]) => field);
    const now = entries.get(id);
    // An ID above the last one belongs to an earlier stream of this name.
    if (id > lastId || (now?.fields && `${now.fields}` !== `${fields}`)) left.add("changed", name);
    else if (!now?.fields) return entries.set(id, { id, fields, pending: now?.pending ?? [] });
    return false;
  });
  if (added.length === 0) throw left.refuse();
  const sorted = [...entries.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
  const head = { db: target.db, key: target.key.toString("latin1"), type: "stream", ttlMs: undefined } as const;
  const line = formatKeyLine(head, `[${sorted.map(formatStreamEntry)}]${formatStreamState(state)}`);
  return { line, digest, added, left, hasGroups: state.groups.length > 0 };
}

/** @param notes of one stream, by their IDs */
export async function draftStreamEntries(
  context: RedisEditContext,
  target: KeyTarget,
  notes: ReadonlyMap<number, NoteOf<"entries">>,
): Promise<EditDraft<RedisEditContext>> {
  const noted = [...notes.values()].flatMap(({ entries }) => entries);
  const planned = await mergeStream(context, target, noted);
  const name = (amount: number) => countEntriesOf("stream", amount, target.key);
  return {
    question: text("Bring back {0}?", name(planned.added.length)),
    destroys: ONLY_ADDS,
    sideEffects: planned.hasGroups
      ? [
          text(
            "The stream is written again with its groups, so stop its consumers first. A group gets these entries only if it has not passed them.",
          ),
        ]
      : [],
    writes: [],
    ...(await withRoomForecast(context, { keys: 1, bytes: planned.line.length }, planned.left.describe())),
    detail: [],
    button: text("Undo"),
    async run(applying, _progress, copy) {
      const { line, digest, added, left } = await mergeStream(applying, target, noted);
      await swapKey(applying, {
        target,
        input: toInput(() => [{ lines: [line] }]),
        index: 0,
        ttlsFrom: Date.now(),
        check(now, expiresAt) {
          if (now?.digest === digest) return expiresAt;
          throw wroteMeanwhile(target.key, text("Stop its producers and consumers, and try again."));
        },
      });
      const undone = new Set(added);
      for (const [id, note] of notes)
        await correctNote(copy, { ...note, entries: note.entries.filter((entry) => !undone.has(entry)) }, id);
      const outcome = keyChanged(applying, target, text("Brought back {0}.", name(added.length)));
      return { ...outcome, warnings: left.describe() };
    },
  };
}
