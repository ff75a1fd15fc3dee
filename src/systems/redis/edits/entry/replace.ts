// Writes a new value, score or member, and plans the way back, which is the same checked write with the old bytes.
import { oldValueLoss } from "../../../../core/edits/edit-plan";
import { listChanges } from "../../../../core/edits/value-changes";
import { asFailure, Failure, hasCode } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { CheckedDraft, DraftOutcome } from "../../../kit/edits";
import type { Command } from "../../allowed";
import type { RedisEditContext } from "../../keys/edit-context";
import { computeVersion, shortestScore } from "../../values/entry-target";
import { type FieldValue, MAX_FIELD_BYTES } from "../../values/hash-fields";
import type { KeyReader } from "../../values/key-reader";
import { readSurrounded } from "../../values/surroundings";
import { MAX_ATTEMPTS } from "../commands";
import { readFieldTtls, restoreFieldTtls } from "../field-ttls";
import { assertAbsent, changeChecked, type EditedEntry, entryChanged, entryName } from "./edited-entry";

/** A longer value is compared only by its length, which is not enough for Undo. */
export const fitsUndo = (value: FieldValue): value is Buffer =>
  typeof value !== "number" && value.length <= MAX_FIELD_BYTES;

/** @param build makes the new value from the one that is stored at the write */
export async function replaceEntry(
  context: RedisEditContext,
  entry: EditedEntry,
  build: (old: FieldValue) => Buffer,
  onWritten?: (written: EditedEntry) => void,
): Promise<DraftOutcome<RedisEditContext>> {
  let written = entry;
  const replaced = await changeChecked(context, entry, async (latest, reader) => {
    const value = build(getValue(latest));
    written = await withValue(reader, latest, value);
    return prepareWrite(reader, latest, value);
  });
  onWritten?.(written);
  const [old, now] = [getValue(replaced), getValue(written)];
  const outcome = entryChanged(context, entry, replaced.name, text("Changed {0}.", entryName(replaced)));
  return fitsUndo(old) && fitsUndo(now) ? { ...outcome, undo: draftUndo(written, now, Buffer.from(old)) } : outcome;
}

const getValue = ({ type, name, content }: EditedEntry): FieldValue => (type === "set" ? name : content);

/** The entry as it will be after the write. */
async function withValue(reader: KeyReader, entry: EditedEntry, value: Buffer): Promise<EditedEntry> {
  const { type, name } = entry;
  if (type === "set") return { ...entry, name: value };
  const own = computeVersion(value, type);
  const element = type === "list" && (await readSurrounded(reader, Number(`${name}`), value));
  return { ...entry, content: value, version: element ? `${own}@${element.surroundings}` : own };
}

async function prepareWrite(reader: KeyReader, entry: EditedEntry, value: Buffer): Promise<readonly Command[]> {
  const { type, key, name } = entry;
  if (type === "list") return [["LSET", key, name, value]];
  if (type === "zset") return [["ZADD", key, value, name]];
  if (type === "hash")
    return [["HSET", key, name, value], ...restoreFieldTtls(key, await readFieldTtls(reader, [name]))];
  await assertAbsent(reader, { ...entry, name: value });
  // In this order, since a set without members is deleted with its time to live.
  return [
    ["SADD", key, value],
    ["SREM", key, name],
  ];
}

function draftUndo(written: EditedEntry, now: Buffer, old: Buffer): CheckedDraft<RedisEditContext> {
  return {
    question: text("Undo the change to {0}?", entryName(written)),
    destroys: oldValueLoss(text("Overwrites the current value.")),
    sideEffects: [],
    writes: [
      written.type === "zset"
        ? { label: text("Score"), text: "", changes: [{ before: shortestScore(now), after: shortestScore(old) }] }
        : { label: text("Value"), text: "", changes: listChanges(now, old) },
    ],
    detail: [],
    button: text("Undo"),
    async run(context) {
      let passedChecks = 0;
      const found = await changeChecked(context, written, async (latest, reader) => {
        const commands = await prepareWrite(reader, latest, old);
        passedChecks++;
        return commands;
      }).catch((error: unknown) => explainRefusal(error, passedChecks === MAX_ATTEMPTS));
      return entryChanged(context, found, found.name, text("Undid the change to {0}.", entryName(found)));
    },
  };
}

/** The usual advice, to refresh and try again, does not help an undo. Only a busy key is worth another attempt. */
function explainRefusal(error: unknown, isOnlyBusy: boolean): never {
  if (!hasCode(error, "changed")) throw error;
  const { what: why, fix } = asFailure(error);
  const what = text("The change was not undone.");
  throw new Failure(isOnlyBusy ? { code: "unavailable", what, why, fix } : { code: "changed", what, why });
}
