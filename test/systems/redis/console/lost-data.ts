// Judges by the server's state alone whether lines have destroyed what the console promises to ask about.
import type { Redis } from "ioredis";

/** Keys of each type with one, two and three elements. Those with two expire, and each stream has a group with a backlog. */
const FILL = `redis.call('FLUSHALL')
for size = 1, 3 do
  redis.call('SET', 's' .. size, size)
  for n = 1, size do
    local name = string.char(96 + n)
    redis.call('HSET', 'h' .. size, name, n) redis.call('SADD', 't' .. size, name) redis.call('ZADD', 'z' .. size, n, name)
    redis.call('RPUSH', 'l' .. size, size == 2 and 'a' or name) redis.call('XADD', 'x' .. size, n .. '-1', 'f', n)
    redis.pcall('VADD', 'v' .. size, 'VALUES', 1, n, name)
  end
  redis.call('XGROUP', 'CREATE', 'x' .. size, 'g', 0)
end
redis.call('XREADGROUP', 'GROUP', 'g', 'a', 'COUNT', 1, 'STREAMS', 'x3', '>')
for _, key in ipairs(redis.call('KEYS', '?2')) do redis.call('EXPIRE', key, 36000) end`;

export const fillKeys = (client: Redis): Promise<unknown> => client.eval(FILL, 0);

interface KeyState {
  readonly type: string;
  /** The milliseconds until the key, or the last of its fields, expires. */
  readonly ttl: number;
  readonly entries: readonly string[];
  /** The entries that the group of a stream has yet to get, or to acknowledge. */
  readonly owed: readonly string[];
}

const toTtl = (reply: unknown): number => (Number(reply) === -1 ? Number.POSITIVE_INFINITY : Number(reply));
const listIds = (reply: unknown): string[] => (reply as [string][]).map(([id]) => id);

async function readKey(client: Redis, key: string): Promise<KeyState> {
  const [type, ttl] = await Promise.all([client.type(key), client.pttl(key).then(toTtl)]);
  const state = { type, ttl, entries: [], owed: [] };
  if (type === "hash") {
    const fields = await client.hkeys(key);
    const ttls = await client.call("HPTTL", key, "FIELDS", fields.length, ...fields).catch(() => [-1]);
    return { ...state, ttl: Math.min(ttl, Math.max(...(ttls as number[]).map(toTtl))) };
  }
  if (type !== "stream") return state;
  const entries = listIds(await client.xrange(key, "-", "+"));
  const group = ((await client.xinfo("GROUPS", key)) as string[][]).find(([, name]) => name === "g");
  if (!group) return { ...state, entries };
  const backlog = await client.xrange(key, `(${group[group.indexOf("last-delivered-id") + 1]}`, "+");
  return { ...state, entries, owed: [...listIds(backlog), ...listIds(await client.xpending(key, "g", "-", "+", 99))] };
}

export async function readKeys(client: Redis): Promise<ReadonlyMap<string, KeyState>> {
  const keys = await client.keys("*");
  return new Map(await Promise.all(keys.map(async (key) => [key, await readKey(client, key)] as const)));
}

/** The keys that are gone, emptied, newly or soon expiring, or whose group will never get an entry that still exists. */
export function findLostKeys(
  before: ReadonlyMap<string, KeyState>,
  after: ReadonlyMap<string, KeyState>,
  named: readonly string[],
): string[] {
  return [...before].flatMap(([key, old]) => {
    const now = after.get(key);
    if (now?.type !== old.type) return key;
    const isEmptied = old.entries.length > 0 && !old.entries.some((id) => now.entries.includes(id));
    const isExpiring = now.ttl < (Number.isFinite(old.ttl) ? 60_000 : old.ttl);
    const isSkipped = old.owed.some((id) => now.entries.includes(id) && !now.owed.includes(id) && !named.includes(id));
    return isEmptied || isExpiring || isSkipped ? key : [];
  });
}
