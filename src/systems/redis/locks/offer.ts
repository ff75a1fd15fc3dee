import { segmentBytes } from "../../../core/address";
import type { LockTarget } from "../../../core/contract/locks";
import type { FeatureRows, Field, Values } from "../../../core/contract/system";
import {
  LOCK_CONVENTIONS,
  LOCK_MASTERS,
  LOCK_PATTERNS,
  lockSettingsProblem,
  readLockSettings,
} from "../../../core/input/lock-settings";
import { text } from "../../../core/text";
import { type FieldProblem, formatHostPort } from "../../kit/fields";
import { completeUrl, isLocation, parseUrl } from "../client/servers";

/** The key or prefix at an address, with its database. */
export const lockRows: FeatureRows<LockTarget> = {
  row: "redis.key",
  menu: ["redis.database", "redis.namespace"],
  target({ path: [database, name, end] }) {
    if (database === undefined) return {};
    if (name === undefined || name === "") return { database };
    const bytes = segmentBytes(name);
    return end === "" ? { database, prefix: bytes } : { database, name: bytes };
  },
};

export const lockFields: readonly Field[] = [
  {
    name: LOCK_MASTERS,
    type: "list",
    label: text("Lock masters"),
    help: text(
      "The URLs of all independent masters that hold a Redlock; a quorum is more than half of them. They use this connection's user, password and certificates. Without them, locks are searched for on the connection's own server.",
    ),
    placeholder: "redis://redis-1:6379",
    complete: completeUrl,
    advanced: true,
  },
  {
    name: LOCK_PATTERNS,
    type: "list",
    label: text("Lock names"),
    help: text("Names of keys that are locks, or patterns with * and ?; a name without these is looked up directly."),
    placeholder: "locks:*",
    advanced: true,
  },
  {
    name: LOCK_CONVENTIONS,
    type: "map",
    label: text("Custom lock conventions"),
    help: text(
      "For each name pattern, the key type and the location of the holder and fencing token: “string {holder}:{fencing}”, “json holder:owner.id”, “hash holder:owner fencing:epoch”.",
    ),
    placeholder: "jobs:*",
    advanced: true,
  },
];

export function checkLocks(values: Values): FieldProblem {
  const problem = lockSettingsProblem(values);
  if (problem) return problem;
  const known = new Map<string, string>();
  for (const [index, url] of readLockSettings(values).masters.entries()) {
    const location = parseUrl(url);
    const field = `${LOCK_MASTERS}[${index}]`;
    if (!isLocation(location)) return { field, why: location };
    const hostPort = formatHostPort(location);
    const same = known.get(hostPort);
    // A server that is listed twice would count twice in the quorum.
    if (same !== undefined) return { field, why: text("is the same master as {0}", same) };
    known.set(hostPort, url);
  }
  return undefined;
}
