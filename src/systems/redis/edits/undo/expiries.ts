// Saves and takes back a change of times to live. A shorter one is a delayed deletion, so its keys are saved whole.
import { chunks } from "../../../../core/collections/chunks";
import type { EditStep } from "../../../../core/contract/edit";
import type { ImportInput } from "../../../../core/contract/transfer";
import type { UndoCopy, UndoNeed } from "../../../../core/contract/undo";
import { joinOutcomes, NO_OUTCOME, ONLY_ADDS, oldValueLoss } from "../../../../core/edits/edit-plan";
import { CopyFailure, UNDO_FROM_STATE } from "../../../../core/edits/undo";
import { plural, text } from "../../../../core/text";
import { portion } from "../../../../core/wording/quantity";
import { type EditDraft, reviewNames } from "../../../kit/edits";
import { shownKey, wholeKey } from "../../../kit/keys/edited-key";
import { readTtls } from "../../keys/ask-each";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import type { KeyResult } from "../../transactions/checked-writer";
import { TTL_TOLERANCE_MS } from "../../transfer/key-states";
import { formatTimeLeft } from "../../transfer/key-writer";
import { type KeyChange, runKeyChange } from "../matches/key-change";
import { describeChangedSince, LeftAlone } from "./left-alone";
import { correctNote, fromBase64, type NoteOf, toBase64, toExpiry, writeNote } from "./notes";
import { foreseeReturn, hasExpired, type ListedKey, listSavedKeys, putBack } from "./put-back";
import { measureKeys, SavedKeys } from "./saved-keys";
import type { KeysUndo } from "./whole-keys";

type Note = NoteOf<"expiry">;
type Ttl = number | "none";

/** How long an edit that was cut off is taken to have gone on, in milliseconds. */
const ASSUMED_RUN_MS = 60_000;

/**
 * Whether the undo needs the value of a key. A shorter life may end before the undo. And without an expiry, only the
 * value tells our key from a new one, which must not get the old expiry.
 */
const needsValue = (now: number | undefined, ttl: Ttl): boolean =>
  now !== -2 && (ttl === "none" ? now !== -1 : now === undefined || now === -1 || now > ttl);

export const ttlUndo = {
  /** @param now the present times to live */
  async measure(
    context: RedisEditContext,
    keys: readonly KeyTarget[],
    now: readonly (number | undefined)[],
    ttl: Ttl,
  ): Promise<UndoNeed> {
    const saved = keys.filter((_, at) => needsValue(now[at], ttl));
    return saved.length ? measureKeys(context, saved, ttl === "none" ? "compared" : "revived") : UNDO_FROM_STATE;
  },

  /** Saves the keys before their change. The caller passes to the result which of them may have been changed. */
  async save(
    context: RedisEditContext,
    keys: readonly KeyTarget[],
    ttl: Ttl,
    progress: (step: EditStep) => void,
    copy: UndoCopy,
  ): Promise<(isChanged: (key: KeyTarget) => boolean) => Promise<void>> {
    const sentAt = Date.now();
    const now = await readTtls(context, keys);
    if (now.includes(undefined))
      throw new CopyFailure({ code: "denied", what: text("Your user may not read the present time to live.") });
    const wanted = keys.filter((_, at) => needsValue(now[at], ttl));
    if (wanted.length) {
      const gap = (await SavedKeys.save(context, copy, wanted, progress)).describeGap();
      if (gap) throw new CopyFailure(gap);
    }
    const startedAt = Date.now();
    const describe = (isChanged: (key: KeyTarget) => boolean, endedAt: number): Note => ({
      kind: "expiry",
      ends: ttl === "none" ? undefined : [startedAt + ttl, endedAt + ttl],
      keys: keys.flatMap((key, at): Note["keys"] =>
        now[at] !== -2 && isChanged(key) ? [[key.db, toBase64(key.key), toExpiry(now[at], sentAt) ?? null]] : [],
      ),
    });
    await writeNote(
      copy,
      describe(() => true, startedAt + ASSUMED_RUN_MS),
    );
    return (isChanged) => correctNote(copy, describe(isChanged, Date.now()));
  },
};

interface NotedKey extends KeyTarget {
  readonly noted: Note["keys"][number];
  /** The expiry before the edit. */
  readonly expiresAt: number | null;
}

export async function draftExpiries(
  { context, toTarget, items }: Omit<KeysUndo, "items"> & { readonly items?: ImportInput },
  note: Note,
): Promise<EditDraft<RedisEditContext>> {
  const keys = note.keys.map((noted) => ({ ...toTarget(noted[0], fromBase64(noted[1])), noted, expiresAt: noted[2] }));
  const saved = items && (await SavedKeys.open(context, items));
  const verdicts = await judgeKeys(context, note, keys, saved);
  const listed = new Map((items ? await listSavedKeys(context, items, toTarget) : []).map((key) => [key.index, key]));
  // Before our time to live has ended, only another client can have removed a key.
  const findRevivable = (key: NotedKey): ListedKey | undefined =>
    note.ends && note.ends[0] <= Date.now() + TTL_TOLERANCE_MS ? listed.get(saved?.find(key)?.index ?? -1) : undefined;
  const left = new LeftAlone();
  const alive: NotedKey[] = [];
  const ended = new Map<ListedKey, NotedKey>();
  for (const [at, key] of keys.entries()) {
    const verdict = verdicts[at];
    const old = findRevivable(key);
    if (verdict === "asBefore") continue;
    if (verdict === "changed") left.add("changed", key.key);
    else if (hasExpired(key)) left.add("expired", key.key);
    else if (verdict === "asEdited") alive.push(key);
    else if (old) ended.set(old, key);
    else left.add("gone", key.key);
  }
  const undone = [...alive, ...ended.values()];
  const [first] = undone;
  if (!first) throw left.refuse();
  const name = (amount: number) => (keys.length === 1 ? shownKey(first.key) : portion(amount, keys.length, "keys"));
  const revival = plural(
    ended.size,
    "1 key has expired because of the edit, and comes back with the value that it had then.",
    "{0} keys have expired because of the edit, and come back with the values that they had then.",
  );
  return {
    question: text("Give {0} the earlier time to live?", name(undone.length)),
    destroys: alive.length ? oldValueLoss(text("Overwrites the present time to live.")) : ONLY_ADDS,
    sideEffects: [],
    writes: [],
    ...(await foreseeReturn(context, [...ended.keys()], [...(ended.size ? [revival] : []), ...left.describe()])),
    detail: [],
    button: text("Undo"),
    review: reviewNames(
      text("Keys"),
      undone.map(({ key }) => wholeKey(key)),
    ),
    async run(applying, progress, copy) {
      const rewound = await rewind(applying, note, alive, items, progress);
      // The plan has not warned that these keys would return, so that takes another one.
      for (const key of rewound.gone)
        left.add(hasExpired(key) ? "expired" : findRevivable(key) ? "revivable" : "gone", key.key);
      const isStopped = applying.signal.aborted || rewound.outcome.failed.length > 0;
      const back =
        items && ended.size && !isStopped ? await putBack(applying, items, [...ended.keys()], progress) : undefined;
      const done = new Set(
        [...rewound.keys, ...(back?.written ?? []).map((key) => ended.get(key))].map((key) => key?.noted),
      );
      await correctNote(copy, { ...note, keys: note.keys.filter((noted) => !done.has(noted)) });
      const outcome = joinOutcomes([rewound.outcome, back ? { ...back, done: [] } : NO_OUTCOME]);
      return {
        ...outcome,
        done: done.size ? [text("Gave {0} the earlier time to live.", name(done.size))] : [],
        warnings: [...left.describe(), ...(outcome.warnings ?? [])],
        left: [...outcome.left, ...(ended.size && !back ? [text("Not brought back: {0}.", name(ended.size))] : [])],
      };
    },
  };
}

type Verdict = "asEdited" | "asBefore" | "changed" | "gone";

async function judgeKeys(
  context: RedisEditContext,
  { ends }: Note,
  keys: readonly NotedKey[],
  saved: SavedKeys | undefined,
): Promise<readonly Verdict[]> {
  const sentAt = Date.now();
  const ttls = await readTtls(context, keys);
  // A key's expiry is known only as exactly as the moment at which the server has answered.
  const slack = Date.now() - sentAt + TTL_TOLERANCE_MS;
  const isWithin = (expiry: number | undefined, from: number, until = from) =>
    expiry !== undefined && expiry >= from - slack && expiry <= until + slack;
  const verdicts = keys.map(({ expiresAt }, at): Verdict => {
    const expiry = toExpiry(ttls[at], sentAt);
    if (ttls[at] === -2) return "gone";
    if (expiresAt === null ? ttls[at] === -1 : isWithin(expiry, expiresAt)) return "asBefore";
    return (ends ? isWithin(expiry, ...ends) : ttls[at] === -1) ? "asEdited" : "changed";
  });
  if (ends || !saved) return verdicts;
  for (const part of chunks(
    [...keys.keys()].filter((at) => verdicts[at] === "asEdited"),
    MAX_BATCH_KEYS,
  )) {
    const own = part.map((at) => keys[at] as NotedKey);
    const states = await saved.reads.readStates(own);
    for (const [at, key] of own.entries())
      if (states[at]?.digest !== saved.find(key)?.digest) verdicts[part[at] as number] = "changed";
  }
  return verdicts;
}

const MAX_BATCH_KEYS = 256;

/** Sets the earlier expiries of the keys that are still as the edit left them. */
async function rewind(
  context: RedisEditContext,
  note: Note,
  keys: readonly NotedKey[],
  items: ImportInput | undefined,
  progress: (step: EditStep) => void,
) {
  if (keys.length === 0) return { keys, gone: [], outcome: NO_OUTCOME };
  const saved = items && !note.ends ? await SavedKeys.open(context, items) : undefined;
  const change: KeyChange<NotedKey> = {
    commands: [
      ({ key, expiresAt }) => [expiresAt === null ? ["PERSIST", key] : ["PEXPIRE", key, formatTimeLeft(expiresAt)]],
    ],
    batchSize: MAX_BATCH_KEYS,
    passesByName: () => false,
    test: async (batch) =>
      (await judgeKeys(context, note, batch, saved)).map((verdict, at) =>
        verdict === "gone" ? verdict : verdict === "asEdited" && !hasExpired(batch[at] ?? {}) ? "matches" : "differs",
      ),
    describeDiffering: (_amount, names) => describeChangedSince(names),
  };
  const { outcome, results } = await runKeyChange(context, keys, change, progress);
  const list = (result: KeyResult) => keys.filter((key) => results.get(key) === result);
  return { keys: list("changed"), gone: [...list("gone"), ...list("unaffected")], outcome };
}
