import { hash } from "node:crypto";
import { type Address, child, segmentBytes } from "../../../core/address";
import type { CollectionType } from "../../../core/contract/entries";
import { type KeyTarget, parseTarget } from "../keys/target";
import { type FieldValue, MAX_FIELD_BYTES } from "./hash-fields";

/** One entry of a collection: `0/<key>/<field, member, index or ID>`. */
export interface EntryTarget extends KeyTarget {
  readonly name: Buffer;
}

export function parseEntry(address: Address): EntryTarget | undefined {
  const [db, key, name, ...more] = address.path;
  if (!db || !key || !name || more.length) return undefined;
  const target = parseTarget({ ...address, path: [db, key] });
  return target?.kind === "key" ? { ...target, name: Buffer.from(segmentBytes(name)) } : undefined;
}

export const entryAddress = ({ database, key }: KeyTarget, name: Buffer): Address => child(database, key, name);

export const digest = (content: Uint8Array | string): string => hash("sha256", content, "base64url");

/** Identifies the content of an entry. A value that is too long to be read with others is compared by its length. */
export function computeVersion(value: FieldValue, type?: CollectionType): string {
  if (typeof value === "number") return `${value}`;
  if (type === "zset") return shortestScore(value);
  return value.length > MAX_FIELD_BYTES ? `${value.length}` : digest(value);
}

/** Commands write the same double differently: ZSCAN has 1.10000000000000009 where ZSCORE has 1.1. */
export function shortestScore(written: Buffer | string): string {
  const score = Number(written.toString());
  return Number.isFinite(score) ? `${score}` : written.toString().replace("+inf", "inf");
}
