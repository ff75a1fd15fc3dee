// Gives a key another value, but only if it still has the expected one:
// 1. The value is written under a temporary name, as in an import.
// 2. The key is watched, read and compared.
// 3. A transaction renames the temporary key. The server refuses it if either key has changed since step 2.
import type { ImportInput } from "../../../../core/contract/transfer";
import { notUndone } from "../../../../core/edits/undo";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { shownKey } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import { textIn } from "../../client/replies";
import type { RedisEditContext } from "../../keys/edit-context";
import type { NamedKey } from "../../keys/target";
import { commit, sendStep } from "../../transactions/transaction";
import { KeyReads } from "../../transfer/key-reads";
import type { KeyState } from "../../transfer/key-states";
import { formatTimeLeft, TEMPORARY_TTL_MS } from "../../transfer/key-writer";
import { runWrites } from "../../transfer/run-writes";
import { createTemporaryNames } from "../../transfer/temporary-names";
import { type LinesToWrite, writeLines } from "../../transfer/write-lines";
import { fromLatin1 } from "../../values/entries";
import { createReader } from "../context";

export interface Swap {
  readonly target: NamedKey;
  /** The lines with the value, its position among their keys, and the moment from which their times to live count. */
  readonly input: ImportInput;
  readonly index: number;
  readonly ttlsFrom: number;
  /**
   * Returns when the key is to expire. Throws if it is not as expected.
   * @param expiresAt its present expiry
   */
  check(now: KeyState | undefined, expiresAt: number | undefined): number | undefined;
}

export async function readKeyNow(
  context: RedisEditContext,
  { target, ttlsFrom }: Swap,
): Promise<Parameters<Swap["check"]>> {
  const reads = new KeyReads(context, ttlsFrom);
  const now = await reads.readState(target);
  return [now, now?.ttlMs === undefined ? undefined : reads.startedAt + now.ttlMs];
}

export async function swapKey(context: RedisEditContext, swap: Swap): Promise<void> {
  const { db, key } = swap.target;
  const name = createTemporaryNames(context.opened.deployment.mode === "cluster")(key.toString("latin1"));
  const staged = fromLatin1(name);
  try {
    await stageValue(context, swap, name);
    await sendStep(context, db, key, ["WATCH", key, staged]);
    const expiresAt = swap.check(...(await readKeyNow(context, swap)));
    if (textIn(await createReader(context, { db, key: staged }).ask("TYPE")) === "none")
      throw notUndone(text("The earlier value has expired, or was evicted at once."));
    const expiry: Command = expiresAt === undefined ? ["PERSIST", key] : ["PEXPIRE", key, formatTimeLeft(expiresAt)];
    // Without DEL, RediSearch would keep the replaced value in its indexes.
    if (!(await commit(context, db, key, [["DEL", key], ["RENAME", staged, key], expiry]))) throw wroteMeanwhile(key);
  } catch (error) {
    // If this fails too, the temporary key expires.
    await createReader({ ...context, signal: new AbortController().signal }, { db, key: staged })
      .ask("DEL")
      .catch(() => {});
    throw error;
  }
}

async function stageValue(context: RedisEditContext, { target, input, index, ttlsFrom }: Swap, name: string) {
  const source: LinesToWrite = {
    input,
    findDatabase: () => target.db,
    actions: { at: (at) => (at === index ? "add" : undefined) },
    adapt: (write) => ({ ...write, key: name, expiresAt: Date.now() + Number(TEMPORARY_TTL_MS) }),
  };
  const { failed } = await runWrites(
    context,
    { total: 1, changed: [], feed: (writer, flush) => writeLines(context, source, writer, flush, ttlsFrom) },
    () => {},
  );
  const [failure] = failed;
  // Only the temporary key is in doubt.
  if (failure) throw new Failure({ ...failure, what: text("The change was not undone."), unconfirmed: false });
}

/** Its code lets the user try again. */
export const wroteMeanwhile = (key: Buffer, fix = text("Try again later.")): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The change was not undone."),
    why: text("Another client wrote to {0} at the same moment.", shownKey(key)),
    fix,
  });
