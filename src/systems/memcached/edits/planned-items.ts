import { chunks } from "../../../core/collections/chunks";
import type { EditedKey } from "../../kit/keys/edited-key";
import type { MemcachedEditContext } from "./context";

const MAX_BATCH_KEYS = 500;
/** The server counts in whole seconds. */
const EXPIRY_TOLERANCE_MS = 2_500;

/** What tells one state of an item from the next. */
export interface ItemMark {
  /** It changes with every write but `touch`. It is 0 on a server that was started with `-C`. */
  readonly cas: bigint;
  readonly size: number;
  /** Infinite if the item never expires, or if the server does not tell. */
  readonly expiresAt: number;
}

/** Lacks the keys that do not exist. Before 1.6, only reading a value tells its CAS number. */
export async function readMarks(
  { items, signal }: MemcachedEditContext,
  keys: readonly EditedKey[],
): Promise<ReadonlyMap<EditedKey, ItemMark>> {
  const marks = new Map<EditedKey, ItemMark>();
  const askable = keys.filter(({ key }) => items.isAskable(key));
  for (const part of chunks(askable, MAX_BATCH_KEYS)) {
    const names = part.map(({ key }) => key);
    const found = await (items.keepsOrder ? items.lookAt(names, signal) : items.readAll(names, signal));
    for (const [at, item] of found.entries()) {
      if (!item || item === "gone") continue;
      const { cas = 0n, ttl = -1 } = item;
      const size = "total" in item ? item.total : (item.memory ?? 0);
      marks.set(part[at] as EditedKey, { cas, size, expiresAt: ttl < 0 ? Number.POSITIVE_INFINITY : Date.now() + ttl });
    }
  }
  return marks;
}

export const isSameItem = (planned: ItemMark | undefined, now: ItemMark): boolean =>
  planned?.cas === now.cas &&
  planned.size === now.size &&
  (planned.expiresAt === now.expiresAt || Math.abs(planned.expiresAt - now.expiresAt) <= EXPIRY_TOLERANCE_MS);
