import { chunks } from "../../../core/collections/chunks";
import type { Command } from "../allowed";
import { scoreText } from "../values/json-text";
import { listJsonChanges } from "./json-changes";
import type { Value } from "./value";

/** Maximum number of arguments of one command: the server blocks all other clients while it runs. */
const MAX_COMMAND_ARGUMENTS = 1_000;

type Arguments = readonly (string | Buffer)[];

export function creation(key: Buffer, value: Value): readonly Command[] {
  switch (value.type) {
    case "string":
      return [["SET", key, value.bytes]];
    case "list":
      return inParts("RPUSH", key, value.items);
    case "ReJSON-RL":
      return [["JSON.SET", key, "$", value.json]];
    default:
      return inParts(MEMBERS[value.type], key, [...indexMembers(value).values()]);
  }
}

/**
 * The commands that change a value into another one of the same type. Unchanged fields are not touched, so that they
 * keep their own time to live. The key keeps its time to live as well.
 * @param ttl remaining milliseconds of the key; undefined: it never expires
 */
export function changes(key: Buffer, before: Value, after: Value, ttl: number | undefined): readonly Command[] {
  const expiry: readonly Command[] = ttl === undefined ? [] : [["PEXPIRE", key, `${ttl}`]];
  if (before.type === "list" && after.type === "list") return listChanges(key, before.items, after.items, expiry);
  if (before.type === "string" && after.type === "string") {
    // SET removes the time to live, and KEEPTTL needs Redis 6.0.
    return before.bytes.equals(after.bytes) ? [] : [...creation(key, after), ...expiry];
  }
  if (before.type === "ReJSON-RL" && after.type === "ReJSON-RL") {
    const commands = listJsonChanges(before.json, after.json).paths.map(
      ([path, json]): Command => (json === undefined ? ["JSON.DEL", key, path] : ["JSON.SET", key, path, json]),
    );
    // For the root, the module of Redis changes the key in place, but that of Valkey creates it again.
    return commands[0]?.[2] === "$" ? [...commands, ...expiry] : commands;
  }
  if (before.type !== after.type || !hasMembers(before) || !hasMembers(after)) {
    return [["DEL", key], ...creation(key, after), ...expiry];
  }
  const [old, now] = [indexMembers(before), indexMembers(after)];
  const isOld = (name: string, args: Arguments) => old.get(name)?.every((arg, index) => isSame(arg, args[index]));
  const set = [...now].flatMap(([name, args]) => (isOld(name, args) ? [] : [args]));
  const gone = [...old.keys()].flatMap((name) => (now.has(name) ? [] : [[Buffer.from(name, "latin1")]]));
  // New members are added first, since a key without members would be deleted, with its time to live.
  return [...inParts(MEMBERS[after.type], key, set), ...inParts(REMOVALS[after.type], key, gone)];
}

/** The types with named members, and the commands that set them. */
const MEMBERS = { hash: "HSET", set: "SADD", zset: "ZADD" } as const;
/** The commands that remove entries by their names. */
export const REMOVALS = { hash: "HDEL", set: "SREM", zset: "ZREM", stream: "XDEL" } as const;
export type WithMembers = Extract<Value, { type: keyof typeof MEMBERS }>;

export const hasMembers = (value: Value): value is WithMembers => Object.hasOwn(MEMBERS, value.type);

function indexMembers(value: WithMembers): ReadonlyMap<string, Arguments> {
  switch (value.type) {
    case "hash":
      return new Map(value.fields.map((pair) => [latin1(pair[0]), pair]));
    case "zset":
      return new Map(value.members.map(([member, score]) => [latin1(member), [scoreText(score), member]]));
    default:
      return new Map(value.items.map((item) => [latin1(item), [item]]));
  }
}

/** A field or a member before and after an edit. A side is absent if it does not exist there. See `readContent`. */
export interface EntryChange {
  readonly name: Buffer;
  readonly before?: Buffer;
  readonly after?: Buffer;
}

/** The members that differ, and last the new ones: a key that loses all its members for a moment would be deleted. */
export function listEntryChanges(before: WithMembers, after: WithMembers): readonly EntryChange[] {
  const [old, now] = [indexMembers(before), indexMembers(after)];
  const toContent = (args: Arguments | undefined) =>
    args && Buffer.from({ hash: args[1], zset: args[0], set: "" }[before.type] ?? "");
  return [...new Set([...old.keys(), ...now.keys()])]
    .map((name) => ({
      name: Buffer.from(name, "latin1"),
      before: toContent(old.get(name)),
      after: toContent(now.get(name)),
    }))
    .filter(({ before, after }) => !(before && after?.equals(before)));
}

const isSame = (one: string | Buffer, other: string | Buffer | undefined): boolean =>
  Buffer.isBuffer(one) && Buffer.isBuffer(other) ? one.equals(other) : one === other;

function listChanges(
  key: Buffer,
  before: readonly Buffer[],
  after: readonly Buffer[],
  expiry: readonly Command[],
): readonly Command[] {
  const kept = before.slice(0, after.length);
  const other = kept.flatMap((item, index) => (after[index]?.equals(item) ? [] : [index]));
  // Only a list that becomes longer is changed in place; others are written again in the same transaction.
  if (after.length < before.length || other.length > MAX_COMMAND_ARGUMENTS) {
    return [["DEL", key], ...inParts("RPUSH", key, after), ...expiry];
  }
  return [
    ...other.map((index): Command => ["LSET", key, `${index}`, after[index] ?? Buffer.alloc(0)]),
    ...inParts("RPUSH", key, after.slice(before.length)),
  ];
}

const latin1 = (bytes: Buffer): string => bytes.toString("latin1");

/** @param items the arguments for each item, which stay in one command */
function inParts(name: string, key: Buffer, items: readonly (Buffer | Arguments)[]): readonly Command[] {
  return chunks(items, MAX_COMMAND_ARGUMENTS).map((part) => [name, key, ...part.flat()]);
}
