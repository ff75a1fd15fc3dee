import { hash } from "node:crypto";
import type { ChainableCommander, Redis } from "ioredis";

export const TYPES = ["string", "hash", "list", "set", "zset", "stream"] as const;
export type KeyType = (typeof TYPES)[number];

export interface KeySet {
  readonly type: KeyType;
  readonly keys: number;
  readonly rowsPerKey: number;
}

const TIERS = ["free", "basic", "plus", "gold"];
const CITIES = ["Berlin", "Lisbon", "Osaka", "Toronto", "Nairobi", "Zürich", "Lima"];
const WORDS = ["parcel", "left", "with", "neighbor", "after", "second", "attempt", "customer", "called", "today"];

/** About 200 bytes of JSON. Every thousandth row has an amount below 1. */
export function createRow(id: number) {
  const random = hash("md5", `${id}`, "buffer");
  const pick = (words: readonly string[], at: number) => words[random.readUInt8(at) % words.length];
  return {
    id,
    tier: pick(TIERS, 0),
    amount: (((id * 7_919) % 1_000) * 100 + (id % 97)) / 100,
    token: random.toString("hex", 8),
    home: { city: pick(CITIES, 1), street: `${random[2]} Market Street` },
    note: [3, 4, 5, 6, 7, 8].map((at) => pick(WORDS, at)).join(" "),
    day: `2026-03-${10 + (id % 20)}`,
  };
}

type Row = ReturnType<typeof createRow>;

export const toFields = (row: Row) => Object.entries({ ...row, home: JSON.stringify(row.home) }).flat() as string[];

function addKey(pipeline: ChainableCommander, type: KeyType, key: string, rows: readonly Row[]): void {
  const isRecord = rows.length === 1;
  if (type === "string") pipeline.set(key, JSON.stringify(isRecord ? rows[0] : { ...rows[0], items: rows.slice(1) }));
  else if (type === "stream")
    for (const row of rows) pipeline.xadd(key, `${1_770_000_000_000 + row.id}-0`, ...toFields(row));
  else if (type === "hash" && isRecord) pipeline.call("HSET", [key, ...rows.flatMap(toFields)]);
  else {
    const hasIds = type === "hash" || type === "zset";
    const elements = rows.flatMap((row) => (hasIds ? [row.id, JSON.stringify(row)] : JSON.stringify(row)));
    pipeline.call({ hash: "HSET", list: "RPUSH", set: "SADD", zset: "ZADD" }[type], [key, ...elements]);
  }
}

/** Writes the keys `order:0`, `order:1` and so on. A node of a cluster takes only its own. */
export async function writeKeys(client: Redis, { type, keys, rowsPerKey }: KeySet): Promise<void> {
  for (let key = 0; key < keys;) {
    const pipeline = client.pipeline();
    for (let rows = 0; key < keys && rows < 1_000; key++, rows += rowsPerKey) {
      const own = Array.from({ length: rowsPerKey }, (_, at) => createRow(key * rowsPerKey + at));
      addKey(pipeline, type, `order:${key}`, own);
    }
    for (const [error] of (await pipeline.exec()) ?? []) if (error && !error.message.startsWith("MOVED")) throw error;
  }
}
