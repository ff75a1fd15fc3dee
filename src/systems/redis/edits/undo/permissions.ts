// Finds out in the plan of an edit whether its user may also undo it. ACL DRYRUN is for administrators, but Redis checks
// the permissions for a command as it queues it. So the undo's commands are queued in a transaction that is discarded.
import type { CollectionType } from "../../../../core/contract/entries";
import { isFailure, orUnknown } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { shownKey } from "../../../kit/keys/edited-key";
import { aboutKey, type Command } from "../../allowed";
import type { Outcome } from "../../client/client";
import type { Opened } from "../../client/connect";
import { isCommandRefused, isKeyDenied, refusalText } from "../../client/refusals";
import { textIn } from "../../client/replies";
import { askEach } from "../../keys/ask-each";
import type { RedisEditContext } from "../../keys/edit-context";
import type { NamedKey } from "../../keys/target";
import { TEMPORARY_MARK } from "../../permits/imports";
import { PIECE_BYTES } from "../../transfer/export-pieces";
import { type LineType, toLineType } from "../../transfer/key-line";

/**
 * How an undo uses saved keys.
 * - "added": They return to their free names.
 * - "swapped": They replace the values that the edit has written.
 * - "revived": They are added only if they have expired by then.
 * - "compared": They are never written.
 */
export type KeyReturn = "added" | "swapped" | "revived" | "compared";

/** Each denial is an entry in the server's ACL LOG, so one key stands for all of its type and first prefix. */
const MAX_REHEARSED_KEYS = 20;

/** The commands that build a value of each type, without their key. Only the number of arguments matters. */
const BUILDING: Readonly<Record<LineType, readonly Command[]>> = {
  string: [["SET", ""]],
  hash: [["HSET", "", ""]],
  list: [["RPUSH", ""]],
  set: [["SADD", ""]],
  zset: [["ZADD", "0", ""]],
  stream: [
    ["XADD", "*", "", ""],
    ["XSETID", "0"],
  ],
  json: [["JSON.SET", "$", "0"]],
  dump: [["RESTORE", "0", ""]],
};

const INSERTING: readonly Command[] = [
  ["LSET", "0", ""],
  ["LINSERT", "BEFORE", "", ""],
];

interface Rehearsal {
  readonly key: Buffer;
  readonly commands: readonly Command[];
  /** The command that gives the value its name, if the undo builds it under a temporary one. */
  readonly rename?: "RENAME" | "RENAMENX";
}

/** Implements `RedisEditContext.rehearse`, on a connection of its own. */
export async function queueOnly(
  { node, home }: Opened,
  commands: readonly Command[],
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  // It is sent alone, and rejects if it is refused: the commands would then run.
  await node.call(home, ["MULTI"], signal);
  return node.batch(home, [...commands, ["DISCARD"]], signal);
}

/**
 * Says which whole keys this user could not bring back, if that is known.
 * @param sizes the memory of the keys that were measured
 */
export async function findKeyCaveat(
  context: RedisEditContext,
  keys: readonly NamedKey[],
  how: KeyReturn,
  sizes?: ReadonlyMap<NamedKey, number>,
): Promise<Text | undefined> {
  if (!context.rehearse || how === "compared") return undefined;
  const types = await askEach(context, ["TYPE"], keys);
  const rename = how === "swapped" ? "RENAME" : "RENAMENX";
  const kinds = new Map<string, Rehearsal>();
  for (const [at, named] of keys.entries()) {
    const [{ key }, found] = [named, types[at]];
    if (isFailure(found) || textIn(found) === "none") continue;
    const type = toLineType(textIn(found));
    const isInPieces = type === "string" && (sizes?.get(named) ?? 0) > PIECE_BYTES;
    const isOneCommand = type === "string" && !isInPieces && how !== "swapped";
    const prefix = key.toString("latin1", 0, Math.max(0, key.indexOf(context.delimiter)));
    const kind = `${type} ${isInPieces} ${prefix}`;
    const commands: readonly Command[] = isInPieces ? [...BUILDING.string, ["APPEND", ""]] : BUILDING[type];
    if (!kinds.has(kind)) kinds.set(kind, { key, commands, rename: isOneCommand ? undefined : rename });
  }
  // Each type comes first, so that many prefixes do not crowd out a rare one.
  const byType = [...Map.groupBy(kinds.values(), ({ commands }) => commands.at(-1)?.[0]).values()];
  const chosen = [...byType.flatMap((own) => own.slice(0, 1)), ...byType.flatMap((own) => own.slice(1))];
  const denial = await findDenial(context, chosen.slice(0, MAX_REHEARSED_KEYS));
  if (!denial) return undefined;
  if (how === "revived")
    return text(
      "Once keys such as {0} have expired, only another user can undo this, because {1}.",
      denial.names,
      denial.why,
    );
  return keys.length === 1 ? cannotUndo(denial.why) : cannotUndoAll(denial.names, denial.why);
}

/** Says that this user could not bring back deleted entries, if that is known. A stream is written again as a whole. */
export async function findEntryCaveat(
  context: RedisEditContext,
  { key, type }: { readonly key: Buffer; readonly type: CollectionType },
): Promise<Text | undefined> {
  const commands = type === "list" ? [...BUILDING.list, ...INSERTING] : BUILDING[type];
  const denial = await findDenial(context, [{ key, commands, rename: type === "stream" ? "RENAME" : undefined }]);
  return denial && cannotUndo(denial.why);
}

const cannotUndo = (why: Text): Text => text("Only another user can undo this, because {0}.", why);

const cannotUndoAll = (names: string, why: Text): Text =>
  text("Only another user can undo this for keys such as {0}, because {1}.", names, why);

/** The first reason why a rehearsal is denied, and the keys with that reason. Undefined if the server does not say. */
async function findDenial(
  { rehearse }: RedisEditContext,
  rehearsals: readonly Rehearsal[],
): Promise<{ readonly names: string; readonly why: Text } | undefined> {
  const steps = rehearsals.flatMap((rehearsal) => listCommands(rehearsal).map((command) => ({ rehearsal, command })));
  if (steps.length === 0) return undefined;
  const outcomes = await rehearse?.(steps.map(({ command }) => command)).catch(orUnknown);
  const denials = steps.flatMap(({ rehearsal: { key, rename }, command: [name] }, at) => {
    const outcome = outcomes?.[at];
    if (rename && isKeyDenied(outcome)) return { key, cause: "key", why: NO_TEMPORARY_NAMES };
    if (!isFailure(outcome) || !isCommandRefused(outcome)) return [];
    return { key, cause: name, why: refusalText(name, outcome) };
  });
  const [first] = denials;
  const names = denials.filter(({ cause }) => cause === first?.cause).map(({ key }) => shownKey(key));
  return first && { names: abbreviateNames([...new Set(names)]), why: first.why };
}

const NO_TEMPORARY_NAMES = text("your user may not write temporary keys that match {0}", `*${TEMPORARY_MARK}*`);

function listCommands({ key, commands, rename }: Rehearsal): readonly Command[] {
  const name = Buffer.concat([key, Buffer.from(`${TEMPORARY_MARK}plan`)]);
  const finishing: readonly Command[] = rename ? [["PEXPIRE", "1"], ["PERSIST"], [rename, name]] : [];
  return [...commands, ...finishing].map((command) => aboutKey(name, command));
}
