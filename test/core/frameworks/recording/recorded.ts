// What record.ts has saved. Keys, values and headers have one character for each byte.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The time to live is in milliseconds. Only a string has a value. */
export type RecordedKey = readonly [name: string, type: string, ttl: number | null, value: string | null];

type RecordedRecord = readonly [
  timestamp: number,
  key: string | null,
  value: string | null,
  headers: readonly (readonly [string, string | null])[],
];

function load<T>(file: string, name: string): readonly T[] {
  const items = JSON.parse(readFileSync(join(__dirname, file), "utf8"))[name];
  if (!items?.length) throw new Error(`${file} has nothing for ${name}.`);
  return items;
}

const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text, "latin1"));

/** The keys that a program has added. */
export const loadKeys = (program: string) => load<RecordedKey>("redis.json", program);

export const loadRecords = (topic: string) =>
  load<RecordedRecord>("kafka.json", topic).map(([timestamp, key, value, headers], at) => ({
    offset: BigInt(at),
    timestamp,
    key: toBytes(key),
    value: toBytes(value),
    headers: headers.map(([name, content]) => ({ key: Buffer.from(name), value: toBytes(content) })),
    isHeldBack: false,
  }));
