import { type Failure, hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type KeyRemoval, keyDeletion, patternDeletion } from "../../kit/keys/deletion";
import type { Outcome } from "../client/client";
import { ifUnavailable, numberIn } from "../client/replies";
import { type RedisEditContext, resolveSpace } from "../keys/edit-context";
import { KEYS_MOVED, KeyWalk, planWalk } from "../keys/key-walk";
import { type KeyTarget, listDatabaseNames } from "../keys/target";
import { askEach, createReader, keyAt, readTtls } from "./context";
import { deleteChecked } from "./delete-checked";
import { readStored, storedText } from "./stored";
import { measureKeys } from "./undo/saved-keys";

/** The confirmation only counts a longer list of keys, so their sizes are not read. */
const MAX_MEASURED_KEYS = 20;

const removal: KeyRemoval<RedisEditContext, KeyTarget> = {
  keyAt,
  contents: async (context, keys) =>
    keys.length > MAX_MEASURED_KEYS
      ? (await readTtls(context, keys)).map((ttl) => (ttl === -2 ? undefined : text("size unknown")))
      : Promise.all(
          keys.map((key) =>
            readStored(createReader(context, key)).then(
              (stored) => stored && storedText(stored),
              (error: unknown) => ifUnavailable(error) ?? text("size unknown"),
            ),
          ),
        ),
  remove: unlinkAll,
  namePlace: (keys) => listDatabaseNames(keys).join(", "),
  undo: {
    measure: measureKeys,
    remove: (context, keys, progress, copy) => deleteChecked(context, keys, progress, { copy }),
  },
};

/** Deletes selected keys. */
export const deletion = keyDeletion(removal);

/** Deletes the keys that match when the edit is planned. They are listed first, and no other key is deleted. */
export const deletionByPattern = patternDeletion({
  ...removal,
  resolveSpace,
  keyIn: ({ db, database }, key) => ({ kind: "key", db, database, key }) as const,
  /** Scans every master to its end. A key that moves between them meanwhile may be missing; it is then not deleted. */
  async scan({ opened: { deployment }, signal }, { db }, pattern, found) {
    const walk = new KeyWalk(deployment, await planWalk(deployment, [db], signal), {
      pattern: Buffer.from(pattern),
      // No node may be left out, so each gets the whole timeout.
      send: ({ node }, command, inner) => node.scan(1, db, command, inner),
    });
    while (!walk.isDone) {
      const { items, tooLong } = await walk.scan(signal);
      // The list would be incomplete.
      if (tooLong) throw tooLong;
      found(items.toArray());
      if (walk.isPartListed) walk.nextPart();
    }
    return (await walk.hasMoved(signal)) ? KEYS_MOVED : undefined;
  },
});

/**
 * Deletes keys together. UNLINK frees the memory later, so that large keys do not block the server; DEL is used if the
 * server or the user does not have UNLINK. Returns for each whether the key existed.
 */
async function unlinkAll(
  context: RedisEditContext,
  part: readonly KeyTarget[],
): Promise<readonly (boolean | Failure)[]> {
  const attempt = (name: "UNLINK" | "DEL", keys: readonly KeyTarget[]): Promise<readonly Outcome[]> =>
    askEach(context, [name], keys).catch((error: unknown) => {
      if (isFailure(error)) return keys.map(() => error);
      throw error;
    });
  const outcomes = [...(await attempt("UNLINK", part))];
  const isLacking = (outcome: unknown) => hasCode(outcome, "unsupported") || hasCode(outcome, "denied");
  const again = part.flatMap((key, index) => (isLacking(outcomes[index]) ? [{ key, index }] : []));
  const second = await attempt(
    "DEL",
    again.map(({ key }) => key),
  );
  for (const [at, { index }] of again.entries()) outcomes[index] = second[at] ?? null;
  return outcomes.map((outcome) => (isFailure(outcome) ? outcome : numberIn(outcome) === 1));
}
