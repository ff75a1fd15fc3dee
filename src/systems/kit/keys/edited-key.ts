import { type Address, child, formatAddress } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { EditOutcome } from "../../../core/contract/edit";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { allDone, type EditDraft } from "../edits";
import { rowsAbove } from "../names/name-address";

/** What the edits of keys need in every system. */
export interface KeyEditContext {
  readonly delimiter: Uint8Array;
  readonly signal: AbortSignal;
}

export interface EditedKey {
  /** the row above all keys: a database, or the connection if the server has only one key space */
  readonly database: Address;
  readonly key: Buffer;
}

/** The parts of a plan for many keys that depend on the system. */
export type KeysDraft<Context> = Pick<EditDraft<Context>, "undo" | "lacksConditionalWrite" | "run">;

/** The key at an address; undefined for anything else. */
export type KeyAt<Key extends EditedKey> = (address: Address) => Key | undefined;

/** The selected keys, without duplicates. */
export function selectedKeys<Key extends EditedKey>(targets: readonly Address[], keyAt: KeyAt<Key>): readonly Key[] {
  const keys = new Map<string, Key>();
  for (const target of targets) {
    const address = { ...target, part: undefined };
    const found = keyAt(address);
    if (!found) throw new Failure({ code: "invalid", what: text("Choose keys only.") });
    keys.set(formatAddress(address), found);
  }
  if (!keys.size) throw new Failure({ code: "invalid", what: text("Choose keys only.") });
  return [...keys.values()];
}

/** The addresses to refresh after a change of these keys: their parent rows and their documents. */
export function changedBy(
  { delimiter }: KeyEditContext,
  database: Address,
  keys: readonly Uint8Array[],
): readonly Address[] {
  const changed = keys.flatMap((key) => [...rowsAbove(database, key, delimiter), child(database, key)]);
  return [...new Map(changed.map((address) => [formatAddress(address), address])).values()];
}

/** Max keys of a database whose open documents are refreshed. Refreshing its row refreshes all rows below it. */
const MAX_REFRESHED_KEYS = 1_000;

/** Like `changedBy`, for any number of keys in any databases. */
export const changedByMany = (context: KeyEditContext, keys: readonly EditedKey[]): readonly Address[] =>
  [...Map.groupBy(keys, ({ database }) => database.path[0]).values()].flatMap((own) => {
    const names = own.slice(0, MAX_REFRESHED_KEYS).map(({ key }) => key);
    return own[0] ? changedBy(context, own[0].database, names) : [];
  });

export const keyChanged = (context: KeyEditContext, { database, key }: EditedKey, done: Text): EditOutcome =>
  allDone(done, changedBy(context, database, [key]));

/** max characters of a key name in a sentence */
const MAX_NAME_LENGTH = 300;

/** The name of a key for a sentence, truncated if it is long. */
export const shownKey = (key: Uint8Array): string => clip(wholeKey(key), MAX_NAME_LENGTH);

/** The whole name of a key, for a list. */
export const wholeKey = (key: Uint8Array): string => (key.length === 0 ? '""' : shown(key));

export const gone = (key: Uint8Array, fix?: Text): Failure =>
  new Failure({ code: "changed", what: text("The key {0} no longer exists.", shown(key)), fix });

export const changedMeanwhile = (key: Uint8Array): Failure =>
  new Failure({
    code: "changed",
    what: text("The key {0} has changed in the meantime.", shown(key)),
    fix: text("Refresh, review the change, and try again."),
  });

export function selectedKey<Key extends EditedKey>(targets: readonly Address[], keyAt: KeyAt<Key>): Key {
  const [key, other] = selectedKeys(targets, keyAt);
  if (key && !other) return key;
  throw new Failure({ code: "invalid", what: text("Choose one key.") });
}
