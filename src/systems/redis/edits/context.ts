import { type Address, child } from "../../../core/address";
import { hasCode } from "../../../core/failure";
import { text } from "../../../core/text";
import { type EditKind, invalid } from "../../kit/edits";
import { gone, type KeyEditContext, selectedKey } from "../../kit/keys/edited-key";
import type { KnownNames } from "../../kit/names/name-tree";
import type { Opened } from "../client/connect";
import { textIn } from "../client/replies";
import { isWritable, readKey, type WritableType } from "../documents/document";
import { KeyReader } from "../documents/key-reader";
import { type KeyTarget, parseTarget } from "../tree/target";

export interface RedisEditContext extends KeyEditContext {
  readonly opened: Opened;
  /** see `RedisTree.mayTouch` */
  readonly mayTouch: boolean;
  /** the key names that the tree knows; without any, it scans for a moment */
  readNames(db: number): Promise<KnownNames>;
}

export type RedisEditKind = EditKind<RedisEditContext>;

export function keyAt(address: Address): KeyTarget | undefined {
  const found = parseTarget(address);
  return found?.kind === "key" ? found : undefined;
}

export const requireKey = (targets: readonly Address[]): KeyTarget => selectedKey(targets, keyAt);

/** The selected database or namespace; for a connection, the database of its URL. */
export function resolveSpace(targets: readonly Address[], { opened }: RedisEditContext) {
  const [target, other] = targets;
  const found = target && !other ? parseTarget({ ...target, part: undefined }) : undefined;
  if (!target || !found || found.kind === "key") throw invalid(text("Choose one database or one namespace."));
  if (found.kind === "root") return { db: opened.home, database: child(target, `${opened.home}`) };
  const { db, database } = found;
  return { db, database, prefix: found.kind === "namespace" ? found.prefix : undefined };
}

export const createReader = (
  { opened, signal }: RedisEditContext,
  { db, key }: Pick<KeyTarget, "db" | "key">,
): KeyReader => new KeyReader(opened.deployment, db, key, signal);

/** Largest value in bytes that can be edited, since it is read, compared and written as a whole. */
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
    const documentPart = await readKey(reader, undefined, { offset: 0, length: MAX_EDITABLE_BYTES }, namesOnly);
    return documentPart.writable ? { type, bytes: documentPart.bytes } : undefined;
  } catch (error) {
    throw hasCode(error, "notFound") ? gone(reader.key, FROM_THE_EDITOR) : error;
  }
}

const FROM_THE_EDITOR = text("Use “New Key…” to recreate it: its value can be taken from the active editor.");
