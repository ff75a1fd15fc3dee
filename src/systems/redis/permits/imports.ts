import { assertAllowed, type Command, type Permit } from "../allowed";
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

/** The commands that add the elements of a collection. */
export const ADDITIONS = { hash: "HSET", list: "RPUSH", set: "SADD", zset: "ZADD" } as const;

/**
 * Creates a collection in one step, unless its key exists. Its arguments are the TTL or an empty string, one of
 * `ADDITIONS`, and the elements.
 *
 * Redis does not take back the writes of a script that fails, so PEXPIRE is first tried on the missing key. Since Redis
 * checks `maxmemory` only until a script's first write command, a SET that writes nothing comes before that.
 */
export const CREATION_SCRIPT = `local key, ttl = KEYS[1], ARGV[1]
if redis.call('EXISTS', key) == 1 then return 0 end
if ttl ~= '' then
  redis.call('SET', key, '', 'XX')
  redis.call('PEXPIRE', key, ttl)
end
redis.call(ARGV[2], key, unpack(ARGV, 3))
if ttl ~= '' then redis.call('PEXPIRE', key, ttl) end
return 1`;

/** The SHA-1 of `CREATION_SCRIPT`. This file is loaded at the start, and so does without `node:crypto`. */
export const CREATION_SHA = "ef4ca58090d8bbca79f4ef94bfd94dded0da16c4";

const ADDITION_NAMES: readonly string[] = Object.values(ADDITIONS);

/** A command that has passed a redirection has its arguments as bytes. */
const isCreation = (command: Command): boolean =>
  command[0] === "EVALSHA"
    ? `${command[1]}` === CREATION_SHA && `${command[2]}` === "1" && ADDITION_NAMES.includes(`${command[5]}`)
    : command[0] === "SCRIPT" && command[1] === "LOAD" && command[2] === CREATION_SCRIPT;

export const findKeyArgument = <T>(command: readonly [name: string, ...args: T[]]): T | string | undefined =>
  command[command[0] === "EVALSHA" ? 3 : countNameWords(command[0])];

/** The permit for the connections of an import or a restore, which cannot change a part of an existing value. */
export const allowImports: Permit = (commands) => {
  for (const command of commands) {
    if (KEY_WRITES.has(command[0]) || isCreation(command)) continue;
    if (!TEMPORARY_WRITES.has(command[0]) || !findKeyArgument(command)?.includes(TEMPORARY_MARK))
      assertAllowed(command);
  }
};
