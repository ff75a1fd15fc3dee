// Saves and takes back changes of a list's elements. They have no names, and the list may shift at any time.

import { randomUUID } from "node:crypto";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { UndoNeed } from "../../../../core/contract/undo";
import { ONLY_ADDS, oldValueLoss } from "../../../../core/edits/edit-plan";
import { notUndone, noUndo } from "../../../../core/edits/undo";
import { listChanges } from "../../../../core/edits/value-changes";
import { asFailure, hasCode } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { EditDraft } from "../../../kit/edits";
import { keyChanged } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import { textIn } from "../../client/replies";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { inTransaction, MAX_ATTEMPTS, TooBusy } from "../../transactions/transaction";
import { formatTimeLeft } from "../../transfer/key-writer";
import { computeVersion } from "../../values/entry-target";
import type { KeyReader } from "../../values/key-reader";
import { NEIGHBORS } from "../../values/surroundings";
import { createReader } from "../context";
import {
  assertType,
  changeChecked,
  countEntriesOf,
  type EditedEntry,
  entryChanged,
  entryName,
  findUnchanged,
} from "../entry/edited-entry";
import { undoOfEntries } from "./entries";
import { withRoomForecast } from "./evictions";
import { describeChangedSince, explainBusy, LeftAlone } from "./left-alone";
import { ListWindow } from "./list-window";
import {
  correctNote,
  fromBase64,
  measureBase64,
  type NotedElement,
  type NoteOf,
  toBase64,
  toExpiry,
  VOID,
} from "./notes";
import { hasExpired } from "./put-back";
import { ReturnWarnings } from "./return-warnings";

type Draft = EditDraft<RedisEditContext>;

/** LINSERT walks from the head for each element. This many steps block the server for about a second. */
const MAX_INSERT_STEPS = 50_000_000;

interface DeletedElement {
  readonly index: number;
  readonly content: Buffer;
}

export const undoOfElements = (indexes: readonly number[], bytes: number): UndoNeed =>
  indexes.reduce((steps, index) => steps + index, 0) > MAX_INSERT_STEPS
    ? noUndo(text("Putting so many elements back into so long a list would block the server."))
    : undoOfEntries(bytes);

export interface DescribedElements {
  readonly note: NoteOf<"elements">;
  /** False if the list has no other element, or has shifted since these were found, so that the neighbors are wrong. */
  readonly hasNeighbors: boolean;
}

/** Reads the neighbors of elements that are about to be deleted. The note has the elements in the order of the list. */
export async function describeElements(
  context: RedisEditContext,
  target: KeyTarget,
  deleted: readonly DeletedElement[],
): Promise<DescribedElements> {
  const reader = createReader(context, target);
  const sorted = deleted.toSorted((one, other) => one.index - other.index);
  const indexes = new Set(sorted.map(({ index }) => index));
  const window = await ListWindow.read(reader, () => indexes);
  const neighborsOf = new Map<string, string[]>();
  /** Adjacent elements have the same remaining neighbors. */
  const listNeighbors = (index: number, position: number, step: 1 | -1): string[] =>
    getOrCreate(neighborsOf, `${position} ${step}`, () => {
      const neighbors: string[] = [];
      for (let at = index + step; neighbors.length < NEIGHBORS; at += step) {
        const version = window.versionAt(at);
        if (version === undefined) break;
        if (!indexes.has(at)) neighbors.push(version);
      }
      return neighbors;
    });
  const note: NoteOf<"elements"> = {
    kind: "elements",
    db: target.db,
    key: toBase64(target.key),
    expiresAt: toExpiry(await reader.length("PTTL")),
    length: window.length - sorted.length,
    elements: sorted.map(({ index, content }, earlier) => ({
      value: toBase64(content),
      position: index - earlier,
      previous: listNeighbors(index, index - earlier, -1),
      next: listNeighbors(index, index - earlier, 1),
      twins: window.find(computeVersion(content)).filter((at) => !indexes.has(at)).length,
    })),
  };
  const isInPlace = sorted.every(({ index, content }) => window.versionAt(index) === computeVersion(content));
  return { note, hasNeighbors: isInPlace && note.length > 0 };
}

interface Placement {
  /** The elements to insert before each index. */
  readonly places: ReadonlyMap<number, readonly NotedElement[]>;
  readonly window: ListWindow;
  readonly left: LeftAlone;
  /** True: the neighbors of some element are gone, so it goes to its earlier index. */
  readonly isApproximate: boolean;
}

async function placeElements(reader: KeyReader, note: NoteOf<"elements">): Promise<Placement> {
  const left = new LeftAlone();
  const type = textIn(await reader.ask("TYPE"));
  if (type === "none" ? hasExpired(note) : type !== "list") {
    left.add(type === "none" ? "expired" : "changed", reader.key);
    throw left.refuse();
  }
  // Pushes and pops at the head move all elements by the change of the length, and those at the tail move none.
  const window = await ListWindow.read(reader, (length) =>
    note.elements.flatMap(({ position }) => [position, position + length - note.length]),
  );
  const missing = note.elements.filter(({ value, twins }) => {
    const content = fromBase64(value);
    // The deletion may not have been made, or the program has added the element again. It must not run twice.
    const isThere = window.find(computeVersion(content)).length > twins;
    if (isThere) left.add("twin", content);
    return !isThere;
  });
  if (missing.length === 0) throw left.refuse();
  let isApproximate = false;
  const gaps = new Map<number, number>();
  const findGap = ({ position, previous, next }: NotedElement): number =>
    getOrCreate(gaps, position, () => {
      const found = window.findGap(previous, next, position);
      isApproximate ||= found === undefined && window.length > 0 && previous.length + next.length > 0;
      return found ?? Math.min(position, window.length);
    });
  return { places: Map.groupBy(missing, findGap), window, left, isApproximate };
}

/** Redis inserts only beside a value, which may occur several times. So a marker stands in for the neighbor meanwhile. */
function buildInsertions(key: Buffer, { places, window }: Placement): readonly Command[] {
  const marker = randomUUID();
  // From the tail, so that the other indexes stay valid.
  return [...places]
    .sort(([one], [other]) => other - one)
    .flatMap(([index, elements]): Command[] => {
      const values = elements.map(({ value }) => fromBase64(value));
      const neighbor = window.contentAt(index);
      if (!neighbor) return values.map((value) => ["RPUSH", key, value]);
      return [
        ["LSET", key, `${index}`, marker],
        ...values.map((value): Command => ["LINSERT", key, "BEFORE", marker, value]),
        ["LSET", key, `${index + values.length}`, neighbor],
      ];
    });
}

export async function draftDeletedElements(
  context: RedisEditContext,
  target: KeyTarget,
  note: NoteOf<"elements">,
): Promise<Draft> {
  const { db, key } = target;
  const planned = await placeElements(createReader(context, target), note);
  const list = ({ places }: Placement) => [...places.values()].flat();
  const name = (amount: number) => countEntriesOf("list", amount, key);
  const warnings = new ReturnWarnings();
  for (const { value } of list(planned))
    warnings.add(key.toString("latin1"), "list", fromBase64(value).toString("latin1"));
  const bytes = list(planned).reduce((sum, { value }) => sum + measureBase64(value), 0);
  return {
    question: text("Bring back {0}?", name(list(planned).length)),
    destroys: ONLY_ADDS,
    sideEffects: [],
    writes: [],
    ...(await withRoomForecast(context, { keys: 1, bytes }, [
      ...warnings.describe(),
      ...(planned.isApproximate ? [text("The former neighbors are gone, so the order may differ from before.")] : []),
      ...planned.left.describe(),
    ])),
    detail: [],
    button: text("Undo"),
    async run(applying, _progress, copy) {
      let placed = planned;
      const prepare = async (): Promise<readonly Command[]> => {
        placed = await placeElements(createReader(applying, target), note);
        const expiresAt = placed.window.length === 0 ? note.expiresAt : undefined;
        const expiry: readonly Command[] = expiresAt === undefined ? [] : [["PEXPIRE", key, formatTimeLeft(expiresAt)]];
        return [...buildInsertions(key, placed), ...expiry];
      };
      await inTransaction(applying, db, key, prepare, MAX_ATTEMPTS).catch(explainBusy);
      const inserted = new Set(list(placed));
      const elements = note.elements.filter((element) => !inserted.has(element));
      await correctNote(copy, elements.length ? { ...note, elements } : VOID);
      const outcome = keyChanged(applying, target, text("Brought back {0}.", name(inserted.size)));
      return { ...outcome, warnings: placed.left.describe() };
    },
  };
}

/** @param written the element after the edit */
export const describeChangedElement = (written: EditedEntry, before: Buffer, after: Buffer): NoteOf<"element"> => ({
  kind: "element",
  db: written.db,
  key: toBase64(written.key),
  index: Number(`${written.name}`),
  version: written.version,
  before: toBase64(before),
  after: toBase64(after),
});

/** The way back is the same checked write, with the old bytes. */
export async function draftChangedElement(
  context: RedisEditContext,
  target: KeyTarget,
  note: NoteOf<"element">,
): Promise<Draft> {
  const [old, now] = [fromBase64(note.before), fromBase64(note.after)];
  const seen = { ...target, type: "list", name: Buffer.from(`${note.index}`), version: note.version } as const;
  // The version of a long element is only its length.
  const assertOurs = (entry: EditedEntry) => {
    if (typeof entry.content !== "number" && entry.content.equals(now)) return entry;
    throw notUndone(describeChangedSince(entryName(entry)));
  };
  const reader = createReader(context, target);
  const found = assertOurs(
    await assertType(reader, "list")
      .then(() => findUnchanged(reader, seen))
      .catch(explainRefusal),
  );
  return {
    question: text("Undo the change to {0}?", entryName(found)),
    destroys: oldValueLoss(text("Overwrites the current value.")),
    sideEffects: [],
    writes: [{ label: text("Value"), text: "", changes: listChanges(now, old) }],
    ...(await withRoomForecast(context, { keys: 1, bytes: old.length })),
    detail: [],
    button: text("Undo"),
    async run(applying, _progress, copy) {
      const latest = await changeChecked(applying, found, async (entry) => [
        ["LSET", target.key, assertOurs(entry).name, old],
      ]).catch(explainRefusal);
      await correctNote(copy, VOID);
      return entryChanged(applying, latest, latest.name, text("Undid the change to {0}.", entryName(latest)));
    },
  };
}

/** The usual advice, to refresh and try again, does not help an undo. */
function explainRefusal(error: unknown): never {
  if (error instanceof TooBusy || !hasCode(error, "changed")) return explainBusy(error);
  const { what, why } = asFailure(error);
  throw notUndone(why ?? what);
}
