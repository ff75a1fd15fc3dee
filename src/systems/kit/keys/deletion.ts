import type { Address } from "../../../core/address";
import { utf8 } from "../../../core/bytes";
import { chunks } from "../../../core/collections/chunks";
import type { EditOutcome, EditPlan, EditStep, Loss } from "../../../core/contract/edit";
import { knownLoss, obviousLoss } from "../../../core/edits/edit-plan";
import { Failure, isFailure, isOutcomeUnknown } from "../../../core/failure";
import { escapeGlob } from "../../../core/names/covering-glob";
import { count, plural, size, type Text, text, verbatim } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { type EditKind, endsAll, Meter, required, Tally, unsure } from "../edits";
import { compareBytes } from "../names/arena";
import {
  changedByMany,
  type EditedKey,
  gone,
  type KeyAt,
  type KeyEditContext,
  type KeysDraft,
  selectedKeys,
  shownKey,
  wholeKey,
} from "./edited-key";

/** The most keys in one batch. */
const MAX_BATCH_KEYS = 500;
const MAX_NAMED_KEYS = 5;

export interface KeyRemoval<Context extends KeyEditContext, Key extends EditedKey> {
  readonly keyAt: KeyAt<Key>;
  /** What each key holds now: "hash, 12 fields". Undefined for a key that does not exist. */
  contents(context: Context, keys: readonly Key[]): Promise<readonly (Text | undefined)[]>;
  /** Where keys are, if the server has several key spaces: "db3" */
  namePlace?(keys: readonly Key[]): string;
  /** The parts of the plan that depend on the system. Its `run` must leave a key alone that has changed. */
  draft(context: Context, keys: readonly Key[]): Promise<KeysDraft<Context>>;
}

async function draftRemoval<Context extends KeyEditContext, Key extends EditedKey>(
  removal: KeyRemoval<Context, Key>,
  context: Context,
  keys: readonly Key[],
  warnings: readonly Text[] = [],
): Promise<KeysDraft<Context> & Pick<EditPlan, "warnings">> {
  const draft = await removal.draft(context, keys);
  return { ...draft, warnings: draft.undo ? warnings : [...warnings, text("This cannot be undone.")] };
}

/** Deletes selected keys. */
export const keyDeletion = <Context extends KeyEditContext, Key extends EditedKey>(
  removal: KeyRemoval<Context, Key>,
): EditKind<Context> => ({
  async form() {
    return [];
  },

  async draft(context, targets) {
    const keys = selectedKeys(targets, removal.keyAt);
    const [one, other] = keys;
    const [contents, parts] = await Promise.all([
      removal.contents(context, keys),
      draftRemoval(removal, context, keys),
    ]);
    const existing = keys.flatMap(({ key }, index) => {
      const content = contents[index];
      return content ? [text("{0} ({1})", shownKey(key), content)] : [];
    });
    if (one && existing.length === 0) throw gone(one.key);
    const place = removal.namePlace?.(keys);
    const only = one && !other ? text("{0} ({1})", shownKey(one.key), contents[0] ?? "") : undefined;
    const isObvious = existing.length === keys.length;
    return {
      ...parts,
      question:
        place !== undefined
          ? text("Delete {0} from {1}?", only ?? quantity(keys.length, "keys"), place)
          : one && !other
            ? text("Delete {0}?", shownKey(one.key))
            : text("Delete {0} keys?", count(keys.length)),
      destroys:
        existing.length > MAX_NAMED_KEYS || (only && place !== undefined)
          ? keysLoss(existing.length, isObvious)
          : knownLoss(
              text(
                "Deletes {0}.",
                existing.reduce((all, next) => text("{0}, {1}", all, next)),
              ),
            ),
      sideEffects: [],
      writes: [],
      detail: [],
      button: text("Delete"),
      // The list adds nothing if the loss names every key.
      ...(keys.length > Math.min(existing.length, MAX_NAMED_KEYS)
        ? { review: buildReview(keys.map(({ key }) => key)) }
        : {}),
    };
  },
});

const keysLoss = (keys: number, isObvious: boolean): Loss =>
  (isObvious ? obviousLoss : knownLoss)(
    keys === 1 ? text("Deletes 1 key and its value.") : text("Deletes {0} keys and their values.", count(keys)),
  );

function buildReview(keys: readonly Uint8Array[]) {
  const names = keys.map(wholeKey);
  return { title: text("Keys to delete"), text: names.join("\n"), names };
}

/**
 * Deletes exactly these keys, and reports each that was not deleted.
 * @param remove Deletes a batch of keys of one database. Returns for each key whether it existed, or why it was not deleted.
 */
export async function deleteAll<Key extends EditedKey>(
  context: KeyEditContext,
  targets: readonly Key[],
  remove: (keys: readonly Key[]) => Promise<readonly (boolean | Failure)[]>,
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const tally = new Tally();
  const meter = new Meter(progress, targets.length);
  const lost: { readonly failure: Failure; readonly key: Uint8Array }[] = [];
  let deleted = 0;
  let goneBefore = 0;
  const byDatabase = [...Map.groupBy(targets, ({ database }) => database.path[0]).values()];
  for (const part of byDatabase.flatMap((own) => chunks(own, MAX_BATCH_KEYS))) {
    if (context.signal.aborted) break;
    const outcomes = await remove(part);
    for (const [index, { key }] of part.entries()) {
      const outcome = outcomes[index];
      if (isFailure(outcome)) lost.push({ failure: outcome, key });
      else if (outcome) deleted++;
      else goneBefore++;
    }
    meter.add(part.length, () => plural(targets.length, "{1} of 1 key", "{1} of {0} keys", count(deleted)));
    // If a server is down, every further batch would wait for it again.
    if (outcomes.some((outcome) => isFailure(outcome) && endsAll(outcome))) break;
  }
  for (const [first, ...more] of Map.groupBy(lost, ({ failure }) => failure.message).values())
    if (first) tally.fail(describeFailedDeletion(first.failure, first.key, more.length));
  const unknown = lost.filter(({ failure }) => isOutcomeUnknown(failure)).length;
  const kept = targets.length - deleted - goneBefore - unknown;
  if (kept > 0 && targets.length > 1)
    tally.leave(
      plural(kept, "1 of {1} keys was not deleted.", "{0} of {1} keys were not deleted.", count(targets.length)),
    );
  tally.change(...changedByMany(context, targets));
  return tally.outcome(doneWords(deleted, goneBefore, targets));
}

/** @param more number of other keys that failed for the same reason */
function describeFailedDeletion(failure: Failure, key: Uint8Array, more: number): Failure {
  const names = more ? text("{0} and {1} more", shownKey(key), count(more)) : shownKey(key);
  if (isOutcomeUnknown(failure)) return unsure(failure, names);
  const { code, what, why, fix } = failure;
  return new Failure({ code, what: text("Not deleted: {0}. {1}", names, what), why, fix, cause: failure });
}

function doneWords(deleted: number, goneBefore: number, keys: readonly { readonly key: Uint8Array }[]): Text[] {
  const [first, other] = keys;
  if (first && !other)
    return deleted
      ? [text("{0} was deleted.", shownKey(first.key))]
      : goneBefore
        ? [text("{0} had already been deleted.", shownKey(first.key))]
        : [];
  return [
    ...(deleted
      ? [plural(deleted, "1 of {1} keys was deleted.", "{0} of {1} keys were deleted.", count(keys.length))]
      : []),
    ...(goneBefore ? [plural(goneBefore, "1 key was already gone.", "{0} keys were already gone.")] : []),
  ];
}

/** Largest number of keys in one deletion, since nobody reviews a longer list. */
const MAX_KEYS = 100_000;
/** Largest total size of the key names in one deletion, since editors cannot show much larger lists. */
const MAX_NAMES_BYTES = 12 * 1024 * 1024;

/** The keys that a pattern is matched against. */
export interface KeySpace {
  readonly database: Address;
  /** the prefix that the form suggests as the pattern; absent: no suggestion */
  readonly prefix?: Buffer;
}

export interface PatternRemoval<Context extends KeyEditContext, Key extends EditedKey, Space extends KeySpace>
  extends KeyRemoval<Context, Key> {
  resolveSpace(targets: readonly Address[], context: Context): Space;
  keyIn(space: Space, key: Buffer): Key;
  /**
   * Passes every matching key to `found`, possibly twice. `found` throws once there are too many keys. Returns what the
   * scan can have missed.
   */
  scan(
    context: Context,
    space: Space,
    pattern: string,
    found: (keys: readonly Buffer[]) => void,
  ): Promise<Text | undefined>;
}

/** Deletes the keys that match when the edit is planned. They are listed first, and no other key is deleted. */
export const patternDeletion = <Context extends KeyEditContext, Key extends EditedKey, Space extends KeySpace>(
  removal: PatternRemoval<Context, Key, Space>,
): EditKind<Context> => ({
  async form(context, targets) {
    const { prefix: bytes } = removal.resolveSpace(targets, context);
    const prefix = bytes && utf8(bytes);
    return [
      {
        name: "pattern",
        type: "text",
        label: text("Pattern"),
        help: text("* matches any characters, ? one character, [ab] one of these; \\ escapes a special character."),
        ...(prefix === undefined ? {} : { fallback: `${escapeGlob(prefix)}*` }),
        check: (typed) => (typed === "" ? text("is empty") : undefined),
      },
    ];
  },

  async draft(context, targets, answers) {
    const space = removal.resolveSpace(targets, context);
    const pattern = required(answers, "pattern");
    const { keys, caveat } = await matching(removal, context, space, pattern);
    if (keys.length === 0)
      throw new Failure({ code: "notFound", what: text("No key matches {0}.", pattern), why: caveat });
    const targeted = keys.map((key) => removal.keyIn(space, key));
    const place = removal.namePlace?.(targeted.slice(0, 1));
    const warnings = [
      ...(caveat ? [caveat] : []),
      ...(/^\*+$/.test(pattern) ? [text("This pattern matches every key.")] : []),
    ];
    const subject = plural(
      keys.length,
      "the one key that matches {1}",
      "the {0} keys that match {1}",
      verbatim(pattern),
    );
    return {
      ...(await draftRemoval(removal, context, targeted, warnings)),
      question: place === undefined ? text("Delete {0}?", subject) : text("Delete {0} from {1}?", subject, place),
      destroys: keysLoss(keys.length, true),
      sideEffects: [],
      writes: [],
      detail: [text("Keys that are created later are not deleted.")],
      button: text("Delete"),
      review: buildReview(keys),
    };
  },
});

/** The keys that match now, in order. */
async function matching<Context extends KeyEditContext, Key extends EditedKey, Space extends KeySpace>(
  removal: PatternRemoval<Context, Key, Space>,
  context: Context,
  space: Space,
  pattern: string,
): Promise<{ readonly keys: readonly Buffer[]; readonly caveat?: Text }> {
  const found = new Map<string, Buffer>();
  let bytes = 0;
  const caveat = await removal.scan(context, space, pattern, (keys) => {
    for (const key of keys) {
      found.set(key.toString("latin1"), key);
      bytes += key.length;
    }
    if (found.size > MAX_KEYS) throw tooMany(text("More than {0} keys match {1}.", count(MAX_KEYS), pattern));
    if (bytes > MAX_NAMES_BYTES)
      throw tooMany(text("The names of the keys that match {0} exceed {1} in total.", pattern, size(MAX_NAMES_BYTES)));
  });
  return { keys: [...found.values()].sort(compareBytes), caveat };
}

const tooMany = (what: Text): Failure =>
  new Failure({
    code: "tooLarge",
    what,
    fix: text("Use a narrower pattern to delete them in batches."),
  });
