import type { Address } from "../../../core/address";
import { hasCode } from "../../../core/failure";
import { text } from "../../../core/text";
import type { EditKind } from "../../kit/edits";
import { gone, selectedKey } from "../../kit/keys/edited-key";
import { textIn } from "../client/replies";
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
