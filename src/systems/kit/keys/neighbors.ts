import { isFailure, orFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import type { KnownNames } from "../names/name-tree";
import { cursorAfterName } from "../names/tree-page";
import { MAX_NEIGHBORS, MIN_NEIGHBORS } from "../usual-format";
import type { KeyEditContext } from "./edited-key";

/** The key's namespace with its delimiter; empty if it has none. */
export function findPrefix(key: Buffer, delimiter: Uint8Array): Buffer {
  const at = delimiter.length ? key.lastIndexOf(delimiter) : -1;
  return key.subarray(0, at < 0 ? 0 : at + delimiter.length);
}

/**
 * The first keys directly below a prefix. Keys without a namespace have nothing in common, so they have no neighbors.
 * @param readNames returns the names that the tree knows, or those of one short scan step
 */
export async function listNeighbors(
  { delimiter, signal }: KeyEditContext,
  prefix: Buffer,
  readNames: () => Promise<KnownNames>,
): Promise<readonly Buffer[]> {
  if (prefix.length === 0) return [];
  const known = await readNames().catch(orFailure(signal));
  if (isFailure(known)) return [];
  // The cursor skips the namespaces, which come first.
  const request = { cursor: cursorAfterName(Buffer.alloc(0)), limit: MAX_NEIGHBORS };
  return (await known.view.page(prefix, delimiter, request, signal)).rows.filter((row) => Buffer.isBuffer(row));
}

/**
 * The warning for a new key or field without a time to live, if all its neighbors have one.
 * @param ttls of the neighbors; -1: never expires; -2: gone
 */
export function missingTtlEffects(ttls: readonly number[]): readonly Text[] {
  const existing = ttls.filter((ttl) => ttl !== -2);
  if (existing.length < MIN_NEIGHBORS || existing.includes(-1)) return [];
  return [text("It gets no time to live, but all {0} neighbors that were checked have one.", count(existing.length))];
}
