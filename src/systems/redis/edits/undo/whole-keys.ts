// Takes back the deletion, replacement or renaming of whole keys.

import { isDeepStrictEqual } from "node:util";
import { child } from "../../../../core/address";
import type { ImportInput } from "../../../../core/contract/transfer";
import type { UndoCopy } from "../../../../core/contract/undo";
import { ONLY_ADDS, obviousLoss, oldValueLoss } from "../../../../core/edits/edit-plan";
import { asFailure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { portion } from "../../../../core/wording/quantity";
import { type EditDraft, reviewNames } from "../../../kit/edits";
import { changedByMany, keyChanged, shownKey, wholeKey } from "../../../kit/keys/edited-key";
import { damagedCopy } from "../../../kit/undo";
import type { RedisEditContext } from "../../keys/edit-context";
import { type KeyTarget, listDatabaseNames, type NamedKey } from "../../keys/target";
import { formatElement, formatKeyLine, toLineType } from "../../transfer/key-line";
import { toInput } from "../../transfer/key-reads";
import { isSameTime, type KeyState, visitKeyStates } from "../../transfer/key-states";
import { formatBytes } from "../../values/byte-text";
import { shortestScore } from "../../values/entry-target";
import { scoreText } from "../../values/json-text";
import type { FieldTtls } from "../field-ttls";
import type { Value } from "../value";
import { LeftAlone } from "./left-alone";
import { correctNote, fromBase64, type NoteOf, VOID, writeNote } from "./notes";
import { foreseeReturn, hasExpired, type ListedKey, listSavedKeys, putBack, selectFree } from "./put-back";
import { hasSavedValue, SavedKeys } from "./saved-keys";
import { readKeyNow, type Swap, swapKey } from "./swap-key";

type Draft = EditDraft<RedisEditContext>;

/** What the undo of whole keys works with. */
export interface KeysUndo {
  readonly context: RedisEditContext;
  readonly items: ImportInput;
  readonly toTarget: (db: number, key: Buffer) => KeyTarget;
}

export async function draftDeletedKeys(
  { context, items, toTarget }: KeysUndo,
  note: NoteOf<"deleted">,
): Promise<Draft> {
  const except = new Set(note.except);
  const deleted = (await listSavedKeys(context, items, toTarget)).filter(({ index }) => !except.has(index));
  const left = new LeftAlone();
  const keys = await selectFree(context, deleted, left);
  const [first] = keys;
  if (!first) throw left.refuse();
  const name = (amount: number) =>
    deleted.length === 1 ? shownKey(first.key) : portion(amount, deleted.length, "keys");
  const databases = listDatabaseNames(keys).join(", ");
  return {
    question: text("Bring back {0} in {1}?", name(keys.length), databases),
    destroys: ONLY_ADDS,
    sideEffects: [],
    writes: [],
    ...(await foreseeReturn(context, keys, left.describe())),
    detail: [],
    button: text("Undo"),
    review: reviewNames(
      text("Keys"),
      keys.map(({ key }) => wholeKey(key)),
    ),
    async run(applying, progress, copy) {
      const { written, warnings = [], ...outcome } = await putBack(applying, items, keys, progress);
      if (written.length)
        await correctNote(copy, { ...note, except: [...except, ...written.map(({ index }) => index)] });
      const done = written.length ? [text("Brought back {0}.", name(written.length))] : [];
      return { ...outcome, done, warnings: [...left.describe(), ...warnings] };
    },
  };
}

/**
 * Saves a key whose whole value is about to be replaced.
 * @param lives Its new time to live in milliseconds, without which it keeps its own, and those that its fields keep.
 */
export async function saveReplaced(
  context: RedisEditContext,
  copy: UndoCopy,
  target: NamedKey,
  value: Value,
  { ttl, fieldTtls }: { readonly ttl?: number | "none"; readonly fieldTtls?: FieldTtls } = {},
): Promise<SavedKeys> {
  const saved = await SavedKeys.saveAll(context, copy, [target]);
  const old = saved.find(target);
  const expiresAt = ttl === "none" ? undefined : ttl === undefined ? old && saved.findExpiry(old) : Date.now() + ttl;
  const head = { db: undefined, key: "", type: toLineType(value.type), ttlMs: undefined };
  await writeNote(copy, { kind: "replaced", line: formatKeyLine(head, formatValue(value, fieldTtls)), expiresAt });
  return saved;
}

function formatValue(value: Value, fieldTtls: FieldTtls = []): string {
  const latin1 = (bytes: Buffer) => bytes.toString("latin1");
  const ttls = new Map(fieldTtls.map(([name, ms]) => [latin1(name), Math.max(1, ms)]));
  switch (value.type) {
    case "string":
      return formatBytes(latin1(value.bytes));
    case "ReJSON-RL":
      return formatBytes(latin1(Buffer.from(value.json)));
    case "hash":
      return `[${value.fields.map(([name, content]) => formatElement("hash", [latin1(name), latin1(content)], ttls.get(latin1(name))))}]`;
    case "zset":
      return `[${value.members.map(([name, score]) => formatElement("zset", [latin1(name), shortestScore(scoreText(score))]))}]`;
    default:
      return `[${value.items.map((item) => formatBytes(latin1(item)))}]`;
  }
}

export async function draftReplacedKey(undo: KeysUndo, note: NoteOf<"replaced">): Promise<Draft> {
  const { context, items, toTarget } = undo;
  const [old] = await listSavedKeys(context, items, toTarget);
  let written: KeyState | undefined;
  const input = toInput(() => [{ lines: [note.line] }]);
  await visitKeyStates(input, context.signal, (state) => {
    written = state;
  });
  if (!old || !written) throw damagedCopy();
  const expected = written;
  const swap = await planSwap(undo, old, (now) => hasWrittenValue(expected, now), note.expiresAt);
  const name = shownKey(old.key);
  return {
    question: text("Undo the change to {0}?", name),
    destroys: oldValueLoss(text("Overwrites the current value.")),
    sideEffects: [],
    writes: [],
    ...(await foreseeReturn(context, [old])),
    detail: [],
    button: text("Undo"),
    async run(applying, _progress, copy) {
      await swapKey(applying, swap);
      await correctNote(copy, VOID);
      return keyChanged(applying, old, text("Undid the change to {0}.", name));
    },
  };
}

/** The renamed key comes back first, since the other name then loses the only copy of its value. */
export async function draftRenamedKey(undo: KeysUndo, note: NoteOf<"renamed">): Promise<Draft> {
  const { context, items, toTarget } = undo;
  const keys = await listSavedKeys(context, items, toTarget);
  const source = keys.find(({ key }) => key.equals(fromBase64(note.key)));
  const replaced = keys.find((key) => key !== source);
  if (!source || !replaced) throw damagedCopy();
  const left = new LeftAlone();
  const saved = await SavedKeys.open(context, items);
  // An undo that was cut off may have put the key back without noting that.
  const isBack = note.isBack || (await saved.compare([source]))[0];
  const free = isBack ? [] : await selectFree(context, [source], left);
  if (!isBack && free.length === 0) throw left.refuse();
  const moved = saved.find(source);
  const swap = await planSwap(
    undo,
    replaced,
    (now) => moved !== undefined && hasSavedValue(moved, now),
    source.expiresAt,
  );
  const names = [shownKey(source.key), shownKey(replaced.key)];
  return {
    question: text("Rename {1} back to {0}, and bring back the earlier {1}?", ...names),
    destroys: isBack ? obviousLoss(text("Overwrites the current value.")) : ONLY_ADDS,
    sideEffects: [],
    writes: [],
    ...(await foreseeReturn(context, [...free, replaced])),
    detail: [],
    button: text("Undo"),
    async run(applying, progress, copy) {
      const { written, ...outcome } = await putBack(applying, items, free, progress);
      if (written.length < free.length) return { ...outcome, done: [] };
      await correctNote(copy, { ...note, isBack: true });
      const changed = changedByMany(applying, keys);
      const broughtBack: Text[] = written.map(({ key }) => text("Brought back {0}.", shownKey(key)));
      try {
        await swapKey(applying, swap);
      } catch (error) {
        if (written.length === 0) throw error;
        return { done: broughtBack, failed: [asFailure(error)], left: [], changed };
      }
      await correctNote(copy, VOID);
      const departures = [{ from: child(replaced.database, replaced.key), to: child(source.database, source.key) }];
      return { done: [text("Brought back {0}.", names.join(", "))], failed: [], left: [], changed, departures };
    },
  };
}

/**
 * Plans to give a key its saved value. Rejects unless it is still as the edit left it.
 * @param editedExpiry the expiry after the edit. A program that has renewed the key since keeps its own.
 */
async function planSwap(
  { context, items }: KeysUndo,
  old: ListedKey,
  isAsEdited: (now: KeyState) => boolean,
  editedExpiry: number | undefined,
): Promise<Swap> {
  const check: Swap["check"] = (now, presentExpiry) => {
    const expiresAt = isSameTime(presentExpiry, editedExpiry) ? old.expiresAt : presentExpiry;
    const reason = !now ? "gone" : !isAsEdited(now) ? "changed" : hasExpired({ expiresAt }) ? "expired" : undefined;
    if (!reason) return expiresAt;
    const left = new LeftAlone();
    left.add(reason, old.key);
    throw left.refuse();
  };
  const swap = { target: old, input: items, index: old.index, ttlsFrom: items.summary?.exportedAt ?? 0, check };
  check(...(await readKeyNow(context, swap)));
  return swap;
}

/** RedisJSON keeps neither the spaces of a document nor the way its numbers were written. */
function hasWrittenValue(written: KeyState, now: KeyState): boolean {
  if (written.line.type !== "json" || now.line.type !== "json") return written.digest === now.digest;
  return isDeepStrictEqual(parseExactly(written), parseExactly(now));
}

/** Integers that a double would round become text. */
const parseExactly = ({ line }: KeyState): unknown =>
  JSON.parse(
    Buffer.from(line.items[0] ?? "", "latin1")
      .toString()
      .replace(/"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])(-?\d{16,})(?![\d.eE])/gs, (all, digits) =>
        digits ? `"${digits}"` : all,
      ),
  );
