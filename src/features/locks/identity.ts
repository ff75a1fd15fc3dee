import { segment } from "../../core/address";
import type { LockName } from "../../core/contract/locks";

/**
 * Joins a database and a name in binary text to a key that is unique in the connection. The separator cannot occur in
 * binary text.
 */
export const trackedKey = (name: string, database?: string): string =>
  database === undefined ? name : `${database}›${name}`;

/** The ID of a lock's row. It is unique, since a segment has no slash. */
export const formatLockId = ({ name, database }: LockName): string =>
  database === undefined ? segment(name) : `${database}/${segment(name)}`;
