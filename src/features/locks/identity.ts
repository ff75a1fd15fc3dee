import { segment } from "../../core/address";
import type { LockName } from "../../core/contract/locks";

/** Identifies a name in binary text within its connection. The separator is no character of binary text. */
export const trackedKey = (name: string, database?: string): string =>
  database === undefined ? name : `${database}›${name}`;

/** The id of a lock's row. It is unique, since a segment has no slash. */
export const formatLockId = ({ name, database }: LockName): string =>
  database === undefined ? segment(name) : `${database}/${segment(name)}`;
