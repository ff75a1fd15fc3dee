import { child } from "../../../core/address";
import { utf8 } from "../../../core/bytes";
import type { UndoCopy } from "../../../core/contract/undo";
import { NO_LOSS, obviousLoss } from "../../../core/edits/edit-plan";
import { withCaveat } from "../../../core/edits/undo";
import { Failure, hasCode } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid, required, unsure } from "../../kit/edits";
import { changedBy, changedMeanwhile, gone, keyChanged, shownKey } from "../../kit/keys/edited-key";
import { keyValue } from "../../kit/names/name-address";
import { computeSlot } from "../client/cluster";
import { ask } from "../client/deployment";
import { numberIn, textIn } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import type { NamedKey } from "../keys/target";
import { commit, sendStep } from "../transactions/transaction";
import { PlannedKeys } from "../transfer/planned-keys";
import { createReader, type RedisEditKind, requireKey } from "./context";
import { readStored, storedText } from "./stored";
import { toBase64, writeNote } from "./undo/notes";
import { findKeyCaveat } from "./undo/permissions";
import { measureKeys, SavedKeys } from "./undo/saved-keys";

/** Renames a key within its database. It replaces another key only if the plan has said so. */
export const renaming: RedisEditKind = {
  async form(_, targets) {
    const { key } = requireKey(targets);
    return [
      {
        name: "name",
        type: "text",
        label: text("New name"),
        help: text("The full key name, including its prefix."),
        ...(utf8(key) === undefined ? {} : { fallback: utf8(key) ?? "" }),
      },
    ];
  },

  async draft(context, targets, answers) {
    const source = requireKey(targets);
    const { db, database, key } = source;
    const to = Buffer.from(required(answers, "name"));
    const target = { db, key: to };
    const [was, will] = [shownKey(key), shownKey(to)];
    if (to.equals(key)) throw invalid(text("{0} already has this name.", was));
    if (context.opened.deployment.mode === "cluster" && computeSlot(key) !== computeSlot(to)) {
      throw new Failure({
        code: "unsupported",
        what: text("{0} and {1} belong to different slots of the cluster.", was, will),
        fix: text("In a cluster, a key can only be renamed within its slot: names with the same {…} are in one slot."),
      });
    }
    if (textIn(await createReader(context, source).ask("TYPE")) === "none") throw gone(key);
    const planned = await PlannedKeys.read(context, [target]);
    const replaced = await readStored(createReader(context, target));
    return {
      question: replaced
        ? text("Rename {0} to {1}, and replace the existing {1} ({2})?", was, will, storedText(replaced))
        : text("Rename {0} to {1}?", was, will),
      ...(replaced && {
        undo: withCaveat(
          await measureKeys(context, [source, target], "swapped"),
          await findKeyCaveat(context, [source], "added"),
        ),
      }),
      destroys: replaced ? obviousLoss(text("Deletes {0} ({1}).", will, storedText(replaced))) : NO_LOSS,
      sideEffects: [],
      writes: [],
      compared: [{ label: text("Name"), bytes: to, source: { ...keyValue(to), role: "header" }, replaces: key }],
      warnings: replaced ? [] : [text("Programs that use the old name will no longer find it.")],
      detail: replaced ? [] : [text("Its value and time to live are unchanged.")],
      button: replaced ? text("Replace") : text("Rename"),
      async run(context, _progress, copy) {
        await (replaced ? renameOver(context, source, target, planned, copy) : renameToFree(context, source, to));
        const done = replaced
          ? text("Renamed {0} to {1}, and replaced the earlier {1}.", was, will)
          : text("Renamed {0} to {1}.", was, will);
        const outcome = keyChanged(context, source, done);
        const reveal = child(database, to);
        const departures = [{ from: child(database, key), to: reveal }];
        return { ...outcome, changed: changedBy(context, database, [key, to]), departures, reveal };
      },
    };
  },
};

async function renameToFree({ opened: { deployment }, signal }: RedisEditContext, { db, key }: NamedKey, to: Buffer) {
  try {
    if (numberIn(await ask(deployment, db, key, ["RENAMENX", key, to], signal)) === 0) throw taken(shownKey(to));
  } catch (error) {
    if (hasCode(error, "unknown") && textIn(await ask(deployment, db, key, ["TYPE", key], signal)) === "none")
      throw gone(key);
    throw unsure(error, shownKey(key));
  }
}

async function renameOver(
  context: RedisEditContext,
  source: NamedKey,
  target: NamedKey,
  planned: PlannedKeys,
  copy: UndoCopy | undefined,
): Promise<void> {
  const { db, key } = source;
  const saved = copy && (await SavedKeys.saveAll(context, copy, [source, target]));
  await writeNote(copy, { kind: "renamed", db, key: toBase64(key) });
  await sendStep(context, db, key, ["WATCH", key, target.key]);
  await saved?.assertUnchanged([source, target]);
  if (textIn(await createReader(context, source).ask("TYPE")) === "none") throw gone(key);
  if ((await planned.compare(context, [target], { known: saved }))[0] !== "matches") throw changedMeanwhile(target.key);
  // Without DEL, RediSearch would keep the replaced value in its indexes.
  const commands = [["DEL", target.key] as const, ["RENAME", key, target.key] as const];
  if (!(await commit(context, db, key, commands))) throw changedMeanwhile(target.key);
}

const taken = (name: string): Failure =>
  new Failure({
    code: "changed",
    what: text("The key {0} already exists.", name),
    fix: text("Choose another name, or start again to replace that key."),
  });
