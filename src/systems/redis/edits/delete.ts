import { type Failure, hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type KeyRemoval, keyDeletion, patternDeletion } from "../../kit/keys/deletion";
import type { Outcome } from "../client/client";
import { ifUnavailable, numberIn } from "../client/replies";
import { Scan } from "../tree/scanner";
import type { KeyTarget } from "../tree/target";
import { createReader, keyAt, type RedisEditContext, resolveSpace } from "./context";
import { readStored, storedText } from "./stored";

type RedisKey = Pick<KeyTarget, "db" | "database" | "key">;

const removal: KeyRemoval<RedisEditContext, RedisKey> = {
  keyAt,
  contents: (context, keys) =>
    Promise.all(
      keys.map((key) =>
        readStored(createReader(context, key)).then(
          (stored) => stored && storedText(stored),
          (error: unknown) => ifUnavailable(error) ?? text("size unknown"),
        ),
      ),
    ),
  remove: unlinkAll,
};

/** Deletes selected keys. */
export const deletion = keyDeletion(removal);

/** Deletes the keys that match when the edit is planned. They are listed first, and no other key is deleted. */
export const deletionByPattern = patternDeletion({
  ...removal,
  resolveSpace(targets, context: RedisEditContext) {
    const space = resolveSpace(targets, context);
    return { ...space, about: text("Database {0}.", `${space.db}`) };
  },
  keyIn: ({ db, database }, key) => ({ db, database, key }),
  /** Scans every master to its end. A key that moves between them meanwhile may be missing; it is then not deleted. */
  async scan({ opened, signal }, { db }, pattern, found) {
    for (const node of await opened.deployment.nodes(signal)) {
      const scan = new Scan((command, inner) => node.scan(1, db, command, inner), Buffer.from(pattern));
      let cursor = "0";
      do {
        const page = await scan.scan(cursor, signal);
        // The list would be incomplete.
        if (page.tooLong) throw page.tooLong;
        cursor = page.cursor;
        found(page.items);
      } while (cursor !== "0");
    }
  },
});

/**
 * Deletes keys together. UNLINK frees the memory later, so that large keys do not block the server; DEL is used if the
 * server or the user does not have UNLINK. Returns for each whether the key existed.
 */
async function unlinkAll(
  { opened: { deployment }, signal }: RedisEditContext,
  part: readonly RedisKey[],
): Promise<readonly (boolean | Failure)[]> {
  const attempt = async (name: "UNLINK" | "DEL", keys: readonly Buffer[]): Promise<readonly Outcome[]> => {
    const commands = keys.map((key) => ({ key, command: [name, key] as const }));
    try {
      return await deployment.batch(part[0]?.db ?? 0, commands, signal);
    } catch (error) {
      if (isFailure(error)) return keys.map(() => error);
      throw error;
    }
  };
  const outcomes = [
    ...(await attempt(
      "UNLINK",
      part.map(({ key }) => key),
    )),
  ];
  const isLacking = (outcome: unknown) => hasCode(outcome, "unsupported") || hasCode(outcome, "denied");
  const again = part.flatMap(({ key }, index) => (isLacking(outcomes[index]) ? [{ key, index }] : []));
  const second = await attempt(
    "DEL",
    again.map(({ key }) => key),
  );
  for (const [at, { index }] of again.entries()) outcomes[index] = second[at] ?? null;
  return outcomes.map((outcome) => (isFailure(outcome) ? outcome : numberIn(outcome) === 1));
}
