import { assertAllowed, type Permit } from "../allowed";
import { countNameWords } from "../commands/table";

/** Part of each name under which an import builds a value. */
export const TEMPORARY_MARK = ":cluster-observer-import:";

/** Commands that an import or a restore may send for the keys of its plan. Each is atomic. */
export const KEY_WRITES: ReadonlySet<string> = new Set([
  "DEL",
  "EXEC",
  "MULTI",
  "PERSIST",
  "PEXPIRE",
  "SET",
  "UNLINK",
  "WATCH",
]);

/** The commands of a file that are sent as they are, but for a temporary key. */
export const FILE_WRITES: readonly string[] = Object.values({
  strings: ["APPEND", "DECR", "DECRBY", "INCR", "INCRBY", "INCRBYFLOAT", "PFADD", "SET", "SETBIT", "SETRANGE"],
  hashes: ["HEXPIRE", "HINCRBY", "HINCRBYFLOAT", "HMSET", "HPEXPIRE", "HSET", "HSETNX"],
  lists: ["LPUSH", "LPUSHX", "LTRIM", "RPUSH", "RPUSHX"],
  others: ["GEOADD", "JSON.SET", "SADD", "XADD", "XGROUP", "ZADD", "ZINCRBY"],
}).flat();

/** Commands that are allowed only for a temporary name. */
export const TEMPORARY_WRITES: ReadonlySet<string> = new Set([
  ...["APPEND", "HPEXPIRE", "HSET", "JSON.SET", "RESTORE", "RPUSH", "SADD", "ZADD"],
  ...["XADD", "XCLAIM", "XDEL", "XGROUP", "XNACK", "XSETID", "XTRIM"],
  ...["RENAME", "RENAMENX"],
  ...FILE_WRITES,
]);

export const findKeyArgument = <T>(command: readonly [name: string, ...args: T[]]): T | string | undefined =>
  command[countNameWords(command[0])];

/** The permit for the connections of an import or a restore, which cannot change a part of an existing value. */
export const allowImports: Permit = (commands) => {
  for (const command of commands) {
    if (KEY_WRITES.has(command[0])) continue;
    if (!TEMPORARY_WRITES.has(command[0]) || !findKeyArgument(command)?.includes(TEMPORARY_MARK))
      assertAllowed(command);
  }
};
