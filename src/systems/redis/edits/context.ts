import type { Address } from "../../../core/address";
import { chunks } from "../../../core/collections/chunks";
import { hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { EditKind } from "../../kit/edits";
import { gone, selectedKey } from "../../kit/keys/edited-key";
import { aboutKey, type Command } from "../allowed";
import type { Outcome } from "../client/client";
import { ifUnavailable, numberIn, textIn } from "../client/replies";
import { readKey } from "../documents/document";
import type { RedisEditContext } from "../keys/edit-context";
import { type KeyTarget, type NamedKey, parseTarget } from "../keys/target";
import { KeyReader } from "../values/key-reader";
import { MemberWriter } from "../values/member-writer";
import { isWritable, type WritableType } from "../values/types";

export type RedisEditKind = EditKind<RedisEditContext>;

export function keyAt(address: Address): KeyTarget | undefined {
  const found = parseTarget(address);
  return found?.kind === "key" ? found : undefined;
}

export const requireKey = (targets: readonly Address[]): KeyTarget => selectedKey(targets, keyAt);

export const createReader = ({ opened, signal }: RedisEditContext, { db, key }: NamedKey): KeyReader =>
  new KeyReader(opened.deployment, db, key, signal);

const MAX_BATCH_KEYS = 1_000;

/** Sends a command for each key, to the key's own database. The outcomes have the order of the keys. */
export async function askEach<Key extends NamedKey>(
  { opened: { deployment }, signal }: RedisEditContext,
  command: Command,
  keys: readonly Key[],
): Promise<readonly Outcome[]> {
  const outcomes = new Map<Key, Outcome | undefined>();
  for (const [db, own] of Map.groupBy(keys, (key) => key.db))
    for (const part of chunks(own, MAX_BATCH_KEYS)) {
      const commands = part.map(({ key }) => ({ key, command: aboutKey(key, command) }));
      const replies = await deployment.batch(db, commands, signal);
      for (const [at, key] of part.entries()) outcomes.set(key, replies[at]);
    }
  return keys.map((key) => outcomes.get(key) ?? null);
}

/** What PTTL returns for each key; undefined where the server refuses it. That does not count as a use of a key. */
export const readTtls = async (
  context: RedisEditContext,
  keys: readonly NamedKey[],
): Promise<readonly (number | undefined)[]> =>
  (await askEach(context, ["PTTL"], keys)).map((ttl) => (isFailure(ttl) ? ifUnavailable(ttl) : numberIn(ttl)));

/**
 * Largest value in bytes that can be edited, since it is read, compared and written as a whole.
 * @limit Edits | A Redis value saved from an editor | {size}
 */
const MAX_EDITABLE_BYTES = 4 * 1024 * 1024;

export interface WholeValue {
  readonly type: WritableType;
  /** as returned by `Session.read` */
  readonly bytes: Uint8Array;
}

/**
 * The value as a document; undefined if it is too large or of a type that cannot be edited. Rejects "changed" if the
 * key no longer exists.
 */
export async function readWhole(reader: KeyReader, namesOnly: boolean): Promise<WholeValue | undefined> {
  try {
    const type = textIn(await reader.ask("TYPE"));
    if (type === "none") throw gone(reader.key, FROM_THE_EDITOR);
    if (!isWritable(type)) return undefined;
    const documentPart = await readKey(
      reader,
      new MemberWriter(reader.key, reader.signal),
      undefined,
      { offset: 0, length: MAX_EDITABLE_BYTES },
      namesOnly,
    );
    return documentPart.writable ? { type, bytes: documentPart.bytes } : undefined;
  } catch (error) {
    throw hasCode(error, "notFound") ? gone(reader.key, FROM_THE_EDITOR) : error;
  }
}

const FROM_THE_EDITOR = text("Use “New Key…” to recreate it: its value can be taken from the active editor.");
