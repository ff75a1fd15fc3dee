import { hash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import { chunks } from "../../../src/core/collections/chunks";
import type { Answers } from "../../../src/core/contract/edit";
import { TEMPORARY_MARK } from "../../../src/systems/redis/permits/imports";
import type { Random } from "../../support/random";
import { takeSnapshot } from "../../systems/redis/transfer/snapshot";
import type { ChosenEdit, Editable } from "../edits/editable";
import { ELEMENTS, getItem, type Item, LAST_DELETED, listElements, MORTAL, type State, THEIRS } from "../edits/state";
import { type Command, DAY_S, type StoredKey, sendAll, startRedisWorld, times, toKey } from "./redis";

type Choose = Editable["edits"][number];

const TYPES = ["string", "hash", "list", "set", "zset", "stream"] as const;
/** More keys or entries than one transaction of the product takes. */
const MANY = { keys: 270, entries: 130 };
const MORTAL_LIFE_MS = 1_000;
/** The text that the search looks for. */
const STALE = "stale";
/** The names of the parts for an entry, and for a field's time to live, begin with these. */
const [ENTRY, FIELD_TTL] = ["entry ", "ttl "];
const WRITE = /\r\n(EXEC|PEXPIRE|PERSIST|SET|MSETNX|RENAMENX|UNLINK|HDEL|SREM|ZREM|XDEL)\r\n/;

const toPath = (name: string) => ["0", toKey(name)];
const listEntries = (item: Item): string[] =>
  Object.keys(item).flatMap((part) => (part.startsWith(ENTRY) ? part.slice(ENTRY.length) : []));
const toParts = (names: readonly string[]) => names.flatMap((name) => [ENTRY + name, FIELD_TTL + name]);
/** Nearly each time to live is another, so that the data shows who has set it. */
const chooseDays = (random: Random): number => 2 + random.below(9_000);

/** The keys of these types, without the many small ones. */
const listKeys = (present: State, types: readonly string[] = TYPES): string[] =>
  [...present]
    .flatMap(([name, { type = "" }]) => (types.includes(type) && !name.startsWith("user:") ? name : []))
    .sort();

export async function startRedisEdits(program: string): Promise<Editable> {
  const world = await startRedisWorld(program);
  const { main } = world;
  return {
    world,
    hasTransactions: true,
    edits: [
      (random, present) => deleteKeys(random.sample(listKeys(present), 1 + random.below(6))),
      (random, present) => deleteWithMortal(main, random, present),
      (random, present) => deleteByPattern(main, random, present),
      deleteMatches,
      ...TYPES.slice(1).map((type) => withKey([type], deleteEntries)),
      withKey(["hash", "set", "zset"], changeCell),
      withKey(["list"], changeCell),
      withKey(["hash", "set", "zset"], save),
      withKey(["string", "list"], save),
      withKey(TYPES, replace),
      withKey(TYPES, renameOver),
      setTtl,
    ],
    isWrite: (request) => WRITE.test(request.toString("latin1")),
    async fill(random) {
      await main.flushall();
      await sendAll(main, listFirstWrites(random));
    },
    async read() {
      const keys = Object.entries(await takeSnapshot(main));
      // A failed write may leave a temporary key, which expires.
      const lasting = keys.filter(([name]) => !name.includes(TEMPORARY_MARK));
      return new Map(
        await Promise.all(
          lasting.map(async ([name, key]) => [name, await toItem(main, name, key as StoredKey)] as const),
        ),
      );
    },
    write: (random, name, present, parts) =>
      sendAll(main, listSecondWrites(random, toKey(name), getItem(present, name), parts)),
  };
}

async function toItem(client: Redis, name: string, { type, days, value }: StoredKey): Promise<Item> {
  const shorten = (content: unknown) => (`${content}`.length > 80 ? hash("sha1", `${content}`) : `${content}`);
  const item: Record<string, string> = { type, expiry: `${days}` };
  if (type === "string") return { ...item, value: shorten(value) };
  if (type === "list") return { ...item, [ELEMENTS]: (value as string[]).join(" ") };
  if (type === "set") return { ...item, ...Object.fromEntries((value as string[]).map((one) => [ENTRY + one, ""])) };
  const stream = value as Record<string, string> & { entries: [string, unknown][] };
  const entries = type === "stream" ? stream.entries : (value as [string, unknown][]);
  for (const [entry, content] of entries) item[ENTRY + entry] = shorten(content);
  if (type === "stream")
    return {
      ...item,
      groups: JSON.stringify(stream.groups),
      lastId: stream["last-generated-id"],
      [LAST_DELETED]: stream["max-deleted-entry-id"],
    };
  if (type !== "hash" || entries.length === 0) return item;
  const fields = entries.map(([field]) => field);
  const ttls = (await client.call("HTTL", toKey(name), "FIELDS", fields.length, ...fields)) as number[];
  for (const [at, ttl] of ttls.entries()) if (ttl >= 0) item[FIELD_TTL + fields[at]] = `${Math.round(ttl / DAY_S)}`;
  return item;
}

function listFirstWrites(random: Random): readonly Command[] {
  const makeBytes = () => random.pick([random.bytes(random.spread(60)), `${STALE} ${random.seed()}`, "北京"]);
  // No format begins with these two bytes. The bare pattern may read as CBOR that is too deep for a search to judge.
  const makeLarge = () => Buffer.alloc(300_000, random.bytes(7)).fill(0xff, 0, 2);
  const create = (type: (typeof TYPES)[number], key: Buffer, size: number): Command[] => {
    const names = times(size, (at) => `m${at + 100}`);
    if (type === "string") return [["SET", key, size > 100 && random.chance(0.3) ? makeLarge() : makeBytes()]];
    if (type === "list") return [["RPUSH", key, ...names.map((name) => (random.chance(0.3) ? "twin1" : name))]];
    if (type === "set") return [["SADD", key, ...names]];
    if (type === "zset") return [["ZADD", key, ...names.flatMap((name) => [random.below(99) / 7, name])]];
    if (type === "hash")
      return [
        ["HSET", key, ...names.flatMap((name) => [name, makeBytes()])],
        ...random
          .sample(names, 3)
          .map((name): Command => ["HEXPIRE", key, chooseDays(random) * DAY_S, "FIELDS", 1, name]),
      ];
    return [
      ...names.map((name, at): Command => ["XADD", key, `${at + 1}-0`, name, makeBytes()]),
      ["XGROUP", "CREATE", key, "mail", "0"],
      ["XREADGROUP", "GROUP", "mail", "worker", "COUNT", 2, "STREAMS", key, ">"],
    ];
  };
  const keys = TYPES.flatMap((type) =>
    [1, 4, 12, MANY.entries].flatMap((size): Command[] => {
      const key = toKey(`${random.pick(["shop", "cache"])}:${type}${size}${random.pick(["", "", "\xff\0"])}`);
      const expiry: Command[] = random.chance(0.5) ? [["EXPIRE", key, chooseDays(random) * DAY_S]] : [];
      return [...create(type, key, size), ...expiry];
    }),
  );
  const users = times(random.pick([12, 12, MANY.keys]), (at) => [`user:${at}`, makeBytes()]);
  return [...keys, ...chunks(users, 100).map((part): Command => ["MSET", ...part.flat()])];
}

function listSecondWrites(random: Random, key: Buffer, item: Item, parts: readonly string[] = []): readonly Command[] {
  const value = `${THEIRS}${random.seed()}`;
  const create: Command = [random.pick(["SET", "SADD", "RPUSH"]), key, value];
  const edited = parts.flatMap((part) => (part.startsWith(ENTRY) ? part.slice(ENTRY.length) : []));
  const entry = random.pick([...edited, ...edited, ...listEntries(item).slice(0, 1), value]);
  // A program may add a deleted job again.
  const job = item.type === "list" ? parts.find((part) => part !== "expiry" && !part.includes(" ")) : undefined;
  const writes: Readonly<Record<string, readonly Command[]>> = {
    string: [["SET", key, value, "KEEPTTL"]],
    hash: [
      ["HSET", key, entry, value],
      ["HSET", key, entry, value],
      ["HDEL", key, entry],
      ["HEXPIRE", key, chooseDays(random) * DAY_S, "FIELDS", 1, entry],
    ],
    list: [
      [random.pick(["LPUSH", "RPUSH"]), key, value],
      [random.pick(["LPOP", "RPOP"]), key],
      ["LSET", key, 0, value],
    ],
    set: [[random.pick(["SADD", "SREM"]), key, entry]],
    zset: [
      ["ZADD", key, random.seed(), entry],
      ["ZREM", key, entry],
    ],
    stream: [
      ["XADD", key, "*", "job", value],
      ["XGROUP", "CREATE", key, value, "0"],
    ],
  };
  const own = writes[item.type ?? ""];
  if (!own) return [create];
  if (job && random.chance(0.6)) return [[random.pick(["LPUSH", "RPUSH"]), key, job]];
  if (random.chance(parts.includes("expiry") ? 0.3 : 0.7)) {
    const write = random.pick(own);
    // WATCH misses a new group, as docs/reference/limits.md says. It sees two renames, which change nothing.
    return write[0] === "XGROUP" ? [write, ["RENAME", key, value], ["RENAME", value, key]] : [write];
  }
  return random.pick<readonly Command[]>([
    [["DEL", key]],
    [["DEL", key], create],
    [["EXPIRE", key, chooseDays(random) * DAY_S]],
  ]);
}

const withKey =
  (
    types: readonly string[],
    choose: (random: Random, name: string, item: Item, present: State) => ChosenEdit,
  ): Choose =>
  (random, present) => {
    const [name] = random.sample(listKeys(present, types), 1);
    return name === undefined ? undefined : choose(random, name, getItem(present, name), present);
  };

const editKeys = (id: string, names: readonly string[], answers?: Answers): ChosenEdit => ({
  title: `${id} ${JSON.stringify(names)}`,
  request: { kind: "edit", id, paths: names.map(toPath), answers },
  targets: names,
  unit: "items",
});

const deleteKeys = (names: readonly string[]) => (names.length ? editKeys("delete", names) : undefined);

/** On a slow machine, the key expires before it is saved. It must not come back either way. */
function deleteWithMortal(client: Redis, random: Random, present: State): ChosenEdit | undefined {
  const [mortal, others] = [MORTAL + random.seed(), random.sample(listKeys(present), 2)];
  if (others.length === 0) return undefined;
  return {
    ...editKeys("delete", [...others, mortal]),
    async prepare() {
      await client.set(mortal, "value", "PX", MORTAL_LIFE_MS);
      const life = sleep(MORTAL_LIFE_MS);
      return () => life;
    },
  };
}

function deleteByPattern(client: Redis, random: Random, present: State): ChosenEdit | undefined {
  const prefix = random.pick(["user:", "user:", "cache:s", "shop:h"]);
  const targets = [...present.keys()].filter((name) => name.startsWith(prefix)).sort();
  const request = { kind: "edit", id: "deletePattern", paths: [["0"]], answers: { pattern: `${prefix}*` } } as const;
  // The pattern would also match temporary keys, which `read` leaves out.
  const prepare = async () => {
    for (const key of await client.keysBuffer(`*${TEMPORARY_MARK}*`)) await client.del(key);
    return async () => {};
  };
  return targets.length ? { title: `delete ${prefix}*`, request, targets, unit: "items", prepare } : undefined;
}

/** Some of the rows no longer match. */
function deleteMatches(random: Random, present: State): ChosenEdit | undefined {
  const strings = [...present.keys()].filter((name) => getItem(present, name).type === "string").sort();
  const rows = random.sample(strings, 30);
  const targets = rows.filter((name) => getItem(present, name).value?.includes(STALE));
  const spared = rows.filter((name) => !targets.includes(name));
  const request = { kind: "matches", id: "delete", text: STALE, paths: rows.map(toPath) } as const;
  return targets.length
    ? { title: `delete the matches ${targets}`, request, targets, spared, unit: "items" }
    : undefined;
}

function editEntries(id: string, name: string, item: Item, names: readonly string[], answers?: Answers): ChosenEdit {
  const elements = listElements(item);
  return {
    title: `${id} ${names.slice(0, 9)} of ${JSON.stringify(name)}`,
    request: { kind: "entries", id, paths: [toPath(name)], names, answers },
    targets: [name],
    unit: "parts",
    parts: item.type === "list" ? names.map((index) => elements[Number(index)] ?? "") : toParts(names),
  };
}

const listRows = (item: Item): string[] =>
  item.type === "list" ? listElements(item).map((_, index) => `${index}`) : listEntries(item);

function deleteEntries(random: Random, name: string, item: Item): ChosenEdit {
  const rows = listRows(item);
  if (rows.length === 0) return editKeys("delete", [name]);
  return editEntries("deleteEntry", name, item, random.chance(0.25) ? rows : random.sample(rows, 1 + random.below(4)));
}

function changeCell(random: Random, name: string, item: Item): ChosenEdit {
  const value = `new${random.seed()}`;
  const answers = item.type === "zset" ? { score: `${random.seed()}.5` } : { value };
  const edit = editEntries("changeEntry", name, item, [random.pick(listRows(item))], answers);
  return { ...edit, parts: [...(edit.parts ?? []), value, ENTRY + value] };
}

/** A document of this type, which keeps some of the present entries. */
function makeDocument(random: Random, type: string | undefined, item: Item): string {
  const value = `new${random.seed()}`;
  const names = [...[...listEntries(item), ...listElements(item)].filter(() => random.chance(0.6)), value];
  if (type === "string") return value;
  if (type === "hash") return JSON.stringify(Object.fromEntries(names.map((name) => [name, value])));
  return JSON.stringify(type === "zset" ? names.map((member) => ({ member, score: random.seed() })) : names);
}

const save = (random: Random, name: string, item: Item): ChosenEdit => ({
  title: `save ${JSON.stringify(name)}`,
  request: { kind: "save", paths: [toPath(name)], content: makeDocument(random, item.type, item) },
  targets: [name],
  unit: item.type === "string" || item.type === "list" ? "items" : "parts",
});

function replace(random: Random, name: string): ChosenEdit {
  const type = random.pick(TYPES.slice(0, -1));
  return editKeys("replaceValue", [name], { type, value: Buffer.from(makeDocument(random, type, {})) });
}

function renameOver(random: Random, name: string, _: Item, present: State): ChosenEdit {
  // A new name is typed, so it is text.
  const [to] = random.sample(
    listKeys(present).filter((other) => other !== name && !other.includes("\0")),
    1,
  );
  if (to === undefined) return editKeys("delete", [name]);
  const edit = editKeys("rename", [name], { name: to });
  return { ...edit, title: `${edit.title} over ${to}`, targets: [name, to], unit: "pair" };
}

function setTtl(random: Random, present: State): ChosenEdit | undefined {
  const ttl = random.chance(0.3) ? "none" : `${chooseDays(random)}d`;
  const keys = listKeys(present).filter((name) => ttl !== "none" || getItem(present, name).expiry !== "null");
  const names = random.sample(keys, 1 + random.below(5));
  const edit = editKeys("setTtl", names, { ttl });
  return names.length ? { ...edit, title: `${edit.title} to ${ttl}`, unit: "parts", parts: ["expiry"] } : undefined;
}
