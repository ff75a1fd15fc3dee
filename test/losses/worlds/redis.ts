import * as fc from "fast-check";
import { Redis } from "ioredis";
import { CutProxy } from "../../support/cut-proxy";
import type { Random } from "../../support/random";
import { ownServer } from "../../systems/redis/own-server";
import { writeSeededKeys } from "../../systems/redis/transfer/seeded-keys";
import { takeSnapshot } from "../../systems/redis/transfer/snapshot";
import { BUSY, type Elements, EXPIRY, QUIET, type Snapshot } from "../snapshot";
import { type Activity, type Area, LEADERBOARD, LIVE, type World } from "../world";

export type Command = readonly [name: string, ...args: (string | number | Buffer)[]];

const DATABASES: Readonly<Record<Area, number>> = { main: 0, copy: 1, proof: 2 };
export const DAY_S = 86_400;
/** The untouched members of each live collection. They take several pages. */
const MEMBERS = 6_000;
const BUSY_MEMBERS = 100;
const DENIABLE = [
  ["rename", "renamenx"],
  ["rename"],
  ["del", "unlink"],
  ["rpush", "zadd"],
  ["set", "mset", "msetnx"],
  ["pexpire", "pexpireat", "persist"],
  ["xadd", "xclaim"],
  ["hscan", "hgetall"],
  ["lrange", "getrange"],
  ["multi"],
];

export const toKey = (name: string): Buffer => Buffer.from(name, "latin1");
export const times = <T>(length: number, make: (index: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));

/** @param program another server than the machine's own */
export async function startRedisWorld(program?: string): Promise<World & { readonly main: Redis }> {
  // The product is the default user, so a denied command does not affect the test's own clients.
  const server = await ownServer(["--user", "judge", "on", ">losses-judge", "~*", "&*", "+@all"], "redis", program);
  const proxy = await new CutProxy(server.port).start();
  const connect = (area: Area) =>
    new Redis(server.port, "127.0.0.1", { db: DATABASES[area], username: "judge", password: "losses-judge" });
  const clients = { main: connect("main"), copy: connect("copy"), proof: connect("proof") };
  const { main } = clients;

  async function limitMemory(policy: string, freeBytes: number) {
    const used = Number(/used_memory:(\d+)/.exec(await main.info("memory"))?.[1]);
    await main.call("CONFIG", "SET", "maxmemory-policy", policy);
    await main.call("CONFIG", "SET", "maxmemory", used + freeBytes);
    return () => main.call("CONFIG", "SET", "maxmemory", 0);
  }

  return {
    system: "redis",
    kind: "items",
    connection: { url: `redis://127.0.0.1:${proxy.port}` },
    proxy,
    main,
    faults: {
      async denied(random) {
        await main.call("ACL", "SETUSER", "default", ...random.pick(DENIABLE).map((command) => `-${command}`));
        return () => main.call("ACL", "SETUSER", "default", "+@all");
      },
      full: (random) => limitMemory("noeviction", random.below(1_500_000) - 500_000),
      evicting: (random) => limitMemory("allkeys-lru", 500_000 + random.below(500_000)),
    },
    locate: (area) => [`${DATABASES[area]}`],
    locateGroup: (name) => [`${DATABASES.main}`, `${name}:`, ""],
    async fill(random) {
      await main.flushall();
      const settings = fc.readConfigureGlobal();
      fc.configureGlobal({ ...settings, seed: random.seed() });
      await writeSeededKeys(main).finally(() => fc.configureGlobal(settings));
      await sendAll(main, listFirstWrites(random));
    },
    change: (random, present) => sendAll(main, listChanges(random, present)),
    writeBusy: (random, activity) => sendAll(main, listBusyWrites(random, activity), /^OOM/),
    async read(area) {
      const keys = Object.entries(await takeSnapshot(clients[area]));
      return new Map(keys.map(([name, key]) => [name, toElements(name, key as StoredKey)]));
    },
    async remove(area, names) {
      await (names ? clients[area].del(names.map(toKey)) : clients[area].flushdb());
    },
    async stop() {
      for (const client of Object.values(clients)) client.disconnect();
      await proxy.stop();
      await server.stop();
    },
  };
}

/** @param tolerated matches the errors that a fault causes */
export async function sendAll(client: Redis, commands: readonly Command[], tolerated?: RegExp): Promise<void> {
  const pipeline = client.pipeline();
  for (const [name, ...args] of commands) pipeline.call(name, args);
  for (const [error] of (await pipeline.exec()) ?? []) if (error && !tolerated?.test(error.message)) throw error;
}

export interface StoredKey {
  readonly type: string;
  readonly days: number | null;
  readonly value: unknown;
}

/** The first element is the type. A live key has only members, since the second client may create it or add entries. */
function toElements(name: string, { type, days, value }: StoredKey): Elements {
  const { entries, ...facts } = type === "stream" ? (value as { entries: unknown }) : { entries: value };
  const members = (Array.isArray(entries) ? entries : [entries]).map((one) => JSON.stringify(one));
  if (name.startsWith(LIVE)) return members;
  return [type, `${EXPIRY} ${days}`, ...Object.entries(facts).map((fact) => JSON.stringify(fact)), ...members];
}

function listFirstWrites(random: Random): readonly Command[] {
  const members = times(MEMBERS, (at) => `member-${at}`.padEnd(60, "."));
  const busy = times(BUSY_MEMBERS, (at) => `${BUSY}-${at}`);
  return [
    ["ZADD", LEADERBOARD, ...[...members, ...busy].flatMap((member, at) => [(at % MEMBERS) + at / 1e6, member])],
    ["HSET", `${LIVE}hash`, ...[...members, ...busy].flatMap((field, at) => [field, at])],
    ["SADD", `${LIVE}set`, ...members],
    ["RPUSH", `${LIVE}queue`, ...members],
    ...members.slice(0, 1_500).map((member, at): Command => ["XADD", `${LIVE}stream`, `${at + 1}-0`, "job", member]),
    ...times(1_200, (at): Command => ["SET", `user:${at}`, random.bytes(random.spread(300))]),
    ...times(40, (at): Command => ["SET", `page:${at}`, `${at}`.padEnd(random.spread(100_000), "é"), "EX", DAY_S]),
    ["MSET", `${QUIET}:changed`, 0, `${QUIET}:other`, 0],
  ];
}

function listBusyWrites(random: Random, activity: Activity): readonly Command[] {
  const name = () => `${BUSY}-${random.below(BUSY_MEMBERS)}`;
  const beside: Command[] = [
    ["INCR", `${BUSY}:counter`],
    ["SET", `${BUSY}:${random.below(20)}`, random.seed(), "EX", DAY_S],
    ["DEL", `${BUSY}:${random.below(20)}`],
  ];
  if (activity === "beside") return beside;
  const inside: Command[] = [
    ...times(3, (): Command => ["ZADD", LEADERBOARD, 10 + random.below(MEMBERS - 20), name()]),
    ["HINCRBY", `${LIVE}hash`, name(), 1],
  ];
  if (activity === "inside") return [...beside, ...inside];
  return [
    ...beside,
    ...inside,
    [random.pick(["SADD", "SREM"]), `${LIVE}set`, name()],
    [random.pick(["LPUSH", "RPUSH"]), `${LIVE}queue`, `${BUSY}-${random.below(3)}`],
    ["LREM", `${LIVE}queue`, random.pick([1, -1]), `${BUSY}-${random.below(3)}`],
    ["XADD", `${LIVE}stream`, "*", "job", BUSY],
  ];
}

function listChanges(random: Random, present: Snapshot): readonly Command[] {
  const names = [...present.keys()].filter((name) => !name.startsWith(LIVE) && !name.includes(BUSY)).sort();
  const chosen = new Set([
    ...random.sample(names, 1 + random.spread(300)),
    ...random.sample(
      names.filter((name) => present.get(name)?.[0] !== "string"),
      8,
    ),
    ...random.sample(
      names.filter((name) => name.startsWith("large:")),
      2,
    ),
  ]);
  const added = `added-${random.seed()}`;
  const live: Command[] = [
    ["ZADD", LEADERBOARD, random.below(MEMBERS), added],
    ["HSET", `${LIVE}hash`, added, 1],
    ["SADD", `${LIVE}set`, added],
    ["RPUSH", `${LIVE}queue`, added],
  ];
  return [
    ...[...chosen].flatMap((name) => changeKey(random, toKey(name), present.get(name)?.[0] ?? "")),
    ...times(1 + random.spread(200), (at): Command => ["SET", `${added}:${at}`, random.bytes(random.spread(2_000))]),
    ["RPUSH", Buffer.concat([toKey(added), random.bytes(4)]), "a", "a", ""],
    ...random.sample(live, random.below(3)),
    ["MSET", `${QUIET}:changed`, added, `${QUIET}:${added}`, 1],
  ];
}

function changeKey(random: Random, key: Buffer, type: string): readonly Command[] {
  const value = random.bytes(1 + random.below(8));
  const edits: Readonly<Record<string, readonly Command[]>> = {
    string: [["APPEND", key, value]],
    hash: [["HSET", key, value, value]],
    list: [
      ["LSET", key, -1, value],
      ["RPOPLPUSH", key, key],
    ],
    set: [["SADD", key, value]],
    zset: [["ZADD", key, random.below(9) / 7, value]],
    stream: [
      ["XTRIM", key, "MAXLEN", random.below(3)],
      ["XGROUP", "CREATE", key, `group-${random.seed()}`, "0"],
    ],
  };
  const edit = random.pick(edits[type] ?? []);
  return random.pick<readonly Command[]>([
    [edit],
    [edit],
    [["DEL", key]],
    [["EXPIRE", key, (3 + random.below(9)) * DAY_S]],
    [["PERSIST", key]],
    [
      ["DEL", key],
      [random.pick(["SET", "SADD", "RPUSH"]), key, value],
    ],
  ]);
}
