import { assertAllowed, type Permit } from "../allowed";
import { FILE_WRITES } from "../command-files/names";

/** Part of each name under which an import builds a value. */
export const TEMPORARY_MARK = ":cluster-observer-import:";

/** Commands that an import or a restore may send for the keys of its plan. Each is atomic. */
export const KEY_WRITES: ReadonlySet<string> = new Set(["DEL", "SET", "UNLINK"]);

/** Commands that are allowed only for a temporary name. */
export const TEMPORARY_WRITES: ReadonlySet<string> = new Set([
  ...["APPEND", "HPEXPIRE", "HSET", "JSON.SET", "RESTORE", "RPUSH", "SADD", "ZADD"],
  ...["XADD", "XCLAIM", "XDEL", "XGROUP", "XNACK", "XSETID", "XTRIM"],
  ...["PERSIST", "PEXPIRE", "RENAME", "RENAMENX"],
  ...FILE_WRITES,
]);

export const findKeyArgument = <T>(command: readonly T[]): T | undefined => command[command[0] === "XGROUP" ? 2 : 1];

/** The permit for the connections of an import or a restore, which cannot change a part of an existing value. */
export const allowImports: Permit = (commands) => {
  for (const command of commands) {
    if (KEY_WRITES.has(command[0])) continue;
    if (!TEMPORARY_WRITES.has(command[0]) || !findKeyArgument(command)?.includes(TEMPORARY_MARK))
      assertAllowed(command);
  }
};
