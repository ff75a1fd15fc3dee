import { utf8 } from "../../core/bytes";
import { type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { inflate } from "../compression/zlib";
import { Reader } from "../reader";
import { type Entries, withEntry } from "./entries";

/** What Ruby's `Marshal.dump` writes. Symbols become text. No class is looked up, and nothing is run. */
export function decodeMarshal(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  if (reader.uint16() !== 0x0408) throw reader.error(0);
  const value = new Parser(reader).read();
  reader.end();
  return value;
}

/** Max bytes of an integer: printing takes quadratic time. */
const MAX_INTEGER_BYTES = 4096;
const FLOAT = /^(?:-?\d+(?:\.\d+)?(?:e[+-]?\d+)?|-?inf|nan)(?=\0|$)/;

class Parser {
  /** the symbols so far, since a repeated one is written as its index */
  private readonly symbols: string[] = [];
  /** likewise all values apart from nil, Booleans, small integers and symbols */
  private readonly objects: Decoded[] = [];

  constructor(private readonly reader: Reader) {}

  read(): Decoded {
    return this.reader.budget.nest(this.readValue, false);
  }

  /** @param hasVariables whether instance variables follow the value, such as the encoding of a string */
  private readValue = (hasVariables: boolean): Decoded => {
    const { reader } = this;
    reader.budget.spend();
    const type = String.fromCharCode(reader.uint8());
    if (type === "I" && !hasVariables) return reader.budget.nest(this.readValue, true);
    // A module that extends the value, or the subclass of String, Array or Hash that it has.
    if (type === "e" || type === "C") {
      this.name();
      return reader.budget.nest(this.readValue, hasVariables);
    }
    if (type === "u") {
      const [name, data] = [this.name(), reader.take(this.count())];
      // Unlike other values, it is numbered after its variables.
      if (hasVariables) this.variables(new Map());
      return this.share((name === "Time" && formatTime(data)) || new Tagged(name, utf8(data) ?? data));
    }
    const value = this.readType(type);
    if (hasVariables) this.variables(new Map());
    return value;
  };

  private readType(type: string): Decoded {
    const { reader } = this;
    const at = reader.at - 1;
    switch (type) {
      case "0":
        return null;
      case "T":
      case "F":
        return type === "T";
      case "i":
        return this.integer();
      case "l":
        return this.share(this.bigInteger());
      case "f": {
        const [digits] = FLOAT.exec(Buffer.from(reader.take(this.count())).toString("latin1")) ?? [];
        if (digits === undefined) throw reader.error(at);
        return this.share(Number(digits.replace("inf", "Infinity")));
      }
      case ":": {
        const symbol = Buffer.from(reader.take(this.count())).toString();
        this.symbols.push(symbol);
        return symbol;
      }
      case ";":
        return this.lookUp(this.symbols);
      case "@":
        return this.lookUp(this.objects);
      case '"':
        return this.share(reader.text(this.count()));
      case "/": {
        const source = reader.text(this.count());
        // Its options.
        reader.uint8();
        return this.share(new Tagged("Regexp", source));
      }
      case "c":
      case "m":
        return this.share(new Tagged(type === "c" ? "Class" : "Module", reader.text(this.count())));
      case "[": {
        const items = this.share<Decoded[]>([]);
        for (let left = this.count(); left > 0; left--) items.push(this.read());
        return items;
      }
      case "{":
      case "}":
        return this.hash(type === "}");
      case "o":
      case "S":
        return this.object();
      case "U":
      case "d": {
        const name = this.name();
        const index = this.objects.push(new Tagged("reference", name)) - 1;
        const object = new Tagged(name, this.read());
        this.objects[index] = object;
        return object;
      }
    }
    throw reader.error(at);
  }

  /** A small integer is one byte, offset by 5. From -4 to 4, that byte is the sign and the length of what follows. */
  private integer(): number {
    const first = this.reader.int8();
    if (Math.abs(first) > 4) return first - 5 * Math.sign(first);
    const bytes = this.reader.take(Math.abs(first));
    const value = bytes.reduceRight((sum, byte) => sum * 256 + byte, 0);
    return first < 0 ? value - 256 ** bytes.length : value;
  }

  private count(): number {
    return this.reader.size(this.integer());
  }

  private bigInteger(): number | bigint {
    const isNegative = this.reader.uint8() === 0x2d;
    const length = this.count() * 2;
    if (length > MAX_INTEGER_BYTES) throw this.reader.error();
    const magnitude = BigInt(`0x0${Buffer.from(this.reader.take(length)).reverse().toString("hex")}`);
    return exactInteger(isNegative ? -magnitude : magnitude);
  }

  private name(): string {
    const { at } = this.reader;
    const name = this.read();
    if (typeof name !== "string") throw this.reader.error(at);
    return name;
  }

  private share<T extends Decoded>(value: T): T {
    this.objects.push(value);
    return value;
  }

  private lookUp<T>(known: readonly T[]): T {
    const { at } = this.reader;
    const found = known[this.count()];
    if (found === undefined) throw this.reader.error(at);
    return found;
  }

  private hash(hasDefault: boolean): Decoded {
    let entries: Entries = new Map();
    const index = this.objects.push(entries) - 1;
    for (let left = this.count(); left > 0; left--) entries = withEntry(entries, this.read(), this.read());
    this.objects[index] = entries;
    if (hasDefault) this.read();
    return entries;
  }

  private variables(variables: Map<Decoded, Decoded>): void {
    for (let left = this.count(); left > 0; left--) variables.set(this.name().replace(/^@/, ""), this.read());
  }

  private object(): Decoded {
    const fields = new Map<Decoded, Decoded>();
    const object = this.share(new Tagged(this.name(), fields));
    this.variables(fields);
    const packed = fields.get("value");
    // Up to Rails 6.1, a cache entry compresses the dump of its value.
    if (object.tag === "ActiveSupport::Cache::Entry" && fields.get("compressed") && packed instanceof Uint8Array)
      fields.set("value", decodeMarshal(inflate(packed, this.reader.budget), this.reader.budget));
    return object;
  }
}

/** A Time is two words with the fields of its date in UTC, down to microseconds. */
function formatTime(data: Uint8Array): string | undefined {
  if (data.length !== 8) return undefined;
  const reader = new Reader(data);
  const [date, clock] = [reader.uint32(true), reader.uint32(true)];
  const micros = clock & 0xfffff;
  if (date >>> 31 === 0 || micros > 999_999) return undefined;
  const day = [((date >>> 14) & 0xffff) + 1900, (date >>> 10) & 15, (date >>> 5) & 31] as const;
  const time = new Date(Date.UTC(...day, date & 31, clock >>> 26, (clock >>> 20) & 63));
  return time.toISOString().replace(".000", micros ? `.${String(micros).padStart(6, "0")}` : "");
}
