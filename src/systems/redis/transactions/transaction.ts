// One transaction on the node of a key: WATCH, the comparison, MULTI and EXEC.
import { shown } from "../../../core/bytes";
import { Failure, hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { unsure } from "../../kit/edits";
import { changedMeanwhile } from "../../kit/keys/edited-key";
import type { Command } from "../allowed";
import type { Outcome } from "../client/client";
import { ask } from "../client/deployment";
import { type Reply, redirection } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";

/** WATCH covers the whole key, so a write to any other entry aborts the transaction. */
export const MAX_ATTEMPTS = 20;

/**
 * Changes one key atomically. The key is watched before `prepare` reads it.
 * @param prepare returns the commands; rejects if the key is not as expected
 * @param attempts more than 1 if `prepare` checks only a part of the key, so that other writes do not matter
 * @returns false if there was nothing to do
 */
export async function inTransaction(
  context: RedisEditContext,
  db: number,
  key: Buffer,
  prepare: () => Promise<readonly Command[]>,
  attempts?: number,
): Promise<boolean> {
  await sendStep(context, db, key, ["WATCH", key]);
  const commands = await prepare();
  // Closing the connection after the edit also ends the WATCH.
  if (commands.length === 0) return false;
  if (await commit(context, db, key, commands)) return true;
  if (attempts === undefined) throw changedMeanwhile(key);
  if (attempts <= 1) throw new TooBusy(key);
  return inTransaction(context, db, key, prepare, attempts - 1);
}

/** Runs commands in a transaction on the node of `key`, after WATCH. Returns undefined if a watched key has changed. */
export async function commit(
  context: RedisEditContext,
  db: number,
  key: Buffer,
  commands: readonly Command[],
): Promise<readonly Reply[] | undefined> {
  // Sent alone: if MULTI was refused, the following commands would be executed without a transaction.
  await sendStep(context, db, key, ["MULTI"]);
  const results = await execute(context, db, key, commands);
  if (results === null) return undefined;
  if (Array.isArray(results) && results.length === commands.length) return results;
  const strange = text("The response for the key {0} is not valid.", shown(key));
  throw unsure(new Failure({ code: "protocol", what: strange }), shown(key));
}

/** Sends a command that changes nothing, so that any failure is harmless. */
export async function sendStep(
  { opened: { deployment }, signal }: RedisEditContext,
  db: number,
  key: Buffer,
  command: Command,
) {
  try {
    await ask(deployment, db, key, command, signal);
  } catch (error) {
    if (redirection(error) && deployment.mode === "cluster") throw slotIsMoving(key);
    // A new connection watches nothing, so it refuses to begin a transaction.
    throw command[0] === "MULTI" && hasCode(error, "forbidden") ? interrupted(key) : error;
  }
}

async function execute(
  { opened: { deployment }, signal }: RedisEditContext,
  db: number,
  key: Buffer,
  commands: readonly Command[],
): Promise<Reply | undefined> {
  const all: readonly Command[] = [...commands, ["EXEC"]];
  let outcomes: readonly Outcome[];
  try {
    outcomes = await deployment.batch(
      db,
      all.map((command) => ({ key, command })),
      signal,
    );
  } catch (error) {
    throw hasCode(error, "forbidden") ? interrupted(key) : unsure(error, shown(key));
  }
  // The first error explains more than that of EXEC, which only follows from it.
  for (const outcome of outcomes) {
    if (!isFailure(outcome)) continue;
    if (hasCode(outcome, "forbidden")) throw interrupted(key);
    throw redirection(outcome) && deployment.mode === "cluster" ? slotIsMoving(key) : unsure(outcome, shown(key));
  }
  const results = outcomes.at(-1);
  return isFailure(results) ? undefined : results;
}

const slotIsMoving = (key: Buffer): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The slot of {0} is moving to another node: nothing was changed.", shown(key)),
    fix: text("Try again later."),
  });

/** Every attempt at a transaction was aborted by another client's write. */
export class TooBusy extends Failure {
  constructor(key: Buffer) {
    super({
      code: "changed",
      what: text("Other clients write to {0} too often for a checked change: nothing was changed.", shown(key)),
      fix: text("Try again later."),
    });
  }
}

const interrupted = (key: Buffer): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The connection was lost before {0} was changed.", shown(key)),
    fix: text("Try again later."),
  });
