// What acquires, renews and releases a hash with a count for each holder: Redisson's locks, and those modeled on them.

import type { Words } from "../../../../core/contract/lock-feed";
import { parseChannel, parseThread } from "../../conventions/redisson";
import { DELETES } from "../shadow/operations";
import { computeDigest, type Token, toToken } from "../shadow/token";
import { findCommand, findTtl, type ScriptRun, type Step } from "./step";

/** The field in which a read-write lock says whether readers or a writer have it. */
const MODE = "mode";

function toHolderToken(field: string): Token {
  const thread = parseThread(field);
  if (thread === undefined) return toToken(field);
  return { ...toToken(field), thread: { digest: computeDigest(thread), number: Number(thread.split(":")[1]) } };
}

/** Only the script of a release is given the waiters' channel, or the latch that makes its retry safe. */
const isReleaseKey = (key: string): boolean => key.startsWith("redisson_unlock_latch") || parseChannel(key).length > 0;

/** Recognizes `isHeldByCurrentThread()`. */
export const interpretHashCommand = ([name, , field = ""]: Words): Step | undefined =>
  name === "HEXISTS" && parseThread(field) !== undefined ? { kind: "ask", token: toHolderToken(field) } : undefined;

/** Undefined if the script did not treat the key as such a lock. */
export function interpretHashScript({ operations, keys, args, commands, isNamed }: ScriptRun): Step | undefined {
  const isHolder = (field: string) => parseThread(field) !== undefined || (isNamed && args.includes(field));
  const own = commands.filter(([name = "", , field = ""]) => name.startsWith("H") && isHolder(field));
  const onMode = commands.filter(([name = "", , field]) => name.startsWith("H") && field === MODE);
  const isRelease = keys.some(isReleaseKey);
  if (!own.length && !onMode.length && !isRelease) return undefined;
  const write = findCommand(own, ["HINCRBY", "HSET", "HDEL"]);
  const isAttempt = !isRelease && findCommand(commands, ["PTTL", "EXISTS"]) !== undefined;
  // A reader that fails has asked for the writer's field of its thread.
  const field = write?.[2] ?? (onMode.length ? undefined : own[0]?.[2]) ?? args.find(parseThread);
  const deletes = findCommand(commands, [...DELETES, "HDEL"]) !== undefined;
  if (field === undefined) return deletes ? { kind: "delete", scope: "single" } : undefined;
  const token = toHolderToken(field);
  const ttl = findTtl(operations);
  const guarded = { kind: "guarded", tokens: [token] } as const;
  if (deletes) return { ...guarded, intent: "release", succeeded: true };
  if (write?.[3] === "1") {
    const isShared = onMode.length > 0 && !findCommand(onMode, ["HSET"]);
    return { kind: "acquire", token, ttl: ttl ?? Infinity, succeeded: true, isShared };
  }
  // The end of a nested hold keeps the lock.
  if (write) return write[3] === "-1" ? { ...guarded, intent: "renewal", succeeded: true } : undefined;
  if (ttl !== undefined)
    return own.length === 1 ? { ...guarded, intent: "renewal", succeeded: true } : { kind: "expire", ttl };
  if (isAttempt) return { kind: "acquire", token, ttl: Infinity, succeeded: false };
  return { ...guarded, intent: isRelease || !token.thread ? "release" : "renewal", succeeded: false };
}
