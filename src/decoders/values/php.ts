import { type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { Reader } from "../reader";
import { isPhpSession } from "./signatures";

/** What PHP's `serialize` writes, or its sessions. No class is looked up, and nothing is made of one. */
export function decodePhp(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const parser = new Parser(reader);
  const value = isPhpSession(bytes) ? parser.readSession() : parser.read();
  reader.end();
  return value;
}

class Parser {
  /** The values so far, since a repeated one is written as its number. Keys and `R:` have none. */
  private readonly shared: Decoded[] = [];
  /** How many of them have a known number. A class that serializes itself may have counted further values. */
  private numbered = Number.POSITIVE_INFINITY;

  constructor(private readonly reader: Reader) {}

  readSession(): Decoded {
    const values = new Map<Decoded, Decoded>();
    while (this.reader.left > 0) values.set(upTo(this.reader, "|", /^[^|]+$/), this.read());
    return values;
  }

  read(): Decoded {
    const { reader } = this;
    const { at } = reader;
    reader.budget.spend();
    const type = latin1(reader.take(2));
    switch (type) {
      case "a:":
        return reader.budget.nest(this.fill, this.share(new Map()), false);
      case "O:": {
        const properties = new Map<Decoded, Decoded>();
        const object = this.share(new Tagged(className(quoted(reader, ":")), properties));
        reader.budget.nest(this.fill, properties, true);
        return object;
      }
      case "C:": {
        const name = className(quoted(reader, ":"));
        const size = count(reader);
        expect(reader, "{");
        const object = this.share(new Tagged(name, reader.text(size)));
        expect(reader, "}");
        this.numbered = Math.min(this.numbered, this.shared.length);
        return object;
      }
      case "E:":
        return this.share(new Tagged("enum", quoted(reader, ";")));
      case "r:":
        return this.share(this.lookUp());
      case "R:":
        return this.lookUp();
      default:
        return this.share(readScalar(reader, type, at));
    }
  }

  private share<T extends Decoded>(value: T): T {
    this.shared.push(value);
    return value;
  }

  /** The value that was written as the nth. It stays a reference if that is unknown. */
  private lookUp(): Decoded {
    const number = Number(upTo(this.reader, ";", /^\d{1,10}$/));
    const found = number <= this.numbered ? this.shared[number - 1] : undefined;
    return found === undefined ? new Tagged("reference", number) : found;
  }

  private readonly fill = (values: Map<Decoded, Decoded>, isObject: boolean): Decoded => {
    const { reader } = this;
    const size = count(reader);
    reader.budget.spend(2 * size);
    expect(reader, "{");
    for (let left = size; left > 0; left--) {
      const { at } = reader;
      const key = readScalar(reader, latin1(reader.take(2)), at);
      if (!isArrayKey(key)) throw reader.error(at);
      values.set(isObject ? propertyName(key, (name) => values.has(name)) : key, this.read());
    }
    expect(reader, "}");
    return values;
  };
}

/** @param at where the value begins, with its type */
function readScalar(reader: Reader, type: string, at: number): Decoded {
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
  }
  throw reader.error(at);
}

/** The name of a class may have any byte above ASCII. */
export const className = (name: string | Uint8Array): string => (typeof name === "string" ? name : latin1(name));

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

export const isArrayKey = (key: Decoded): boolean =>
  typeof key === "string" || typeof key === "number" || typeof key === "bigint" || key instanceof Uint8Array;

/** A property that is not public is written with NUL, `*` or its class, and NUL before its name. */
export function propertyName(key: Decoded, taken: (name: Decoded) => boolean): Decoded {
  const [, owner, name] = (typeof key === "string" && /^\0([^\0]*)\0(.*)$/s.exec(key)) || [];
  if (name === undefined) return key;
  return taken(name) ? `${owner}::${name}` : name;
}
