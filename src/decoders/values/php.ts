import { type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { Reader } from "../reader";
import { isPhpSession } from "./signatures";

/** What PHP's `serialize` writes, or its sessions. No class is looked up, and nothing is made of one. */
export function decodePhp(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const value = isPhpSession(bytes) ? session(reader) : read(reader);
  reader.end();
  return value;
}

function session(reader: Reader): Decoded {
  const values = new Map<Decoded, Decoded>();
  while (reader.left > 0) values.set(upTo(reader, "|", /^[^|]+$/), read(reader));
  return values;
}

function read(reader: Reader): Decoded {
  const { at } = reader;
  reader.budget.spend();
  const type = latin1(reader.take(2));
  switch (type) {
    case "N;":
      return null;
    case "b:":
      return upTo(reader, ";", /^[01]$/) === "1";
    case "i:":
      return exactInteger(BigInt(upTo(reader, ";", /^-?\d{1,20}$/)));
    case "d:":
      return float(upTo(reader, ";", /^(-?(\d+(\.\d*)?|\.\d+)(E[+-]?\d+)?|-?INF|NAN)$/i));
    case "s:":
      return quoted(reader, ";");
    case "a:":
      return reader.budget.nest(entries, reader, (key: Decoded) => key);
    case "O:":
      return new Tagged(`${quoted(reader, ":")}`, reader.budget.nest(entries, reader, propertyName));
    case "C:": {
      const name = `${quoted(reader, ":")}`;
      const size = count(reader);
      expect(reader, "{");
      const bytes = reader.text(size);
      expect(reader, "}");
      return new Tagged(name, bytes);
    }
    case "E:":
      return new Tagged("enum", quoted(reader, ";"));
    // The value that was written as the nth.
    case "r:":
    case "R:":
      return new Tagged("reference", Number(upTo(reader, ";", /^\d{1,10}$/)));
  }
  throw reader.error(at);
}

const latin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

/** characters of a number at most */
const MAX_NUMBER_LENGTH = 400;

function upTo(reader: Reader, mark: string, expected: RegExp): string {
  const { at } = reader;
  const end = reader.bytes.indexOf(mark.charCodeAt(0), at);
  if (end < 0 || end - at > MAX_NUMBER_LENGTH) throw reader.error(at);
  const content = latin1(reader.take(end - at));
  reader.at++;
  if (!expected.test(content)) throw reader.error(at);
  return content;
}

const count = (reader: Reader): number => Number(upTo(reader, ":", /^\d{1,10}$/));

function expect(reader: Reader, expected: string): void {
  const { at } = reader;
  if (latin1(reader.take(expected.length)) !== expected) throw reader.error(at);
}

function quoted(reader: Reader, end: string): string | Uint8Array {
  const size = count(reader);
  expect(reader, '"');
  const text = reader.text(size);
  expect(reader, `"${end}`);
  return text;
}

function float(input: string): number {
  const infinite = /^(-?)INF$/i.exec(input);
  if (infinite) return infinite[1] ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  return Number(input);
}

function entries(reader: Reader, toName: (key: Decoded, taken: (name: Decoded) => boolean) => Decoded): Decoded {
  const size = count(reader);
  reader.budget.spend(size);
  expect(reader, "{");
  const values = new Map<Decoded, Decoded>();
  for (let left = size; left > 0; left--) {
    const { at } = reader;
    const key = read(reader);
    if (!isArrayKey(key)) throw reader.error(at);
    values.set(
      toName(key, (name) => values.has(name)),
      read(reader),
    );
  }
  expect(reader, "}");
  return values;
}

export const isArrayKey = (key: Decoded): boolean =>
  typeof key === "string" || typeof key === "number" || typeof key === "bigint" || key instanceof Uint8Array;

/** A property that is not public is written with NUL, `*` or its class, and NUL before its name. */
export function propertyName(key: Decoded, taken: (name: Decoded) => boolean): Decoded {
  const [, owner, name] = (typeof key === "string" && /^\0([^\0]*)\0(.*)$/s.exec(key)) || [];
  if (name === undefined) return key;
  return taken(name) ? `${owner}::${name}` : name;
}
