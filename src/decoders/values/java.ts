import { type Decoded, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { Reader } from "../reader";
import { plainJava } from "./java-known";
import { modifiedUtf8 } from "./java-string";

/** A stream of java.io.Serializable objects: no class is looked up, and nothing runs. Several objects are a list. */
export function decodeJava(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const next = javaObjects(reader);
  const values: Decoded[] = [];
  do values.push(next());
  while (reader.left > 0);
  return values.length === 1 ? (values[0] ?? null) : values;
}

const MAGIC = [0xac, 0xed, 0x00, 0x05];

export const isJavaStream = (bytes: Uint8Array): boolean => MAGIC.every((byte, at) => bytes[at] === byte);

/** Reads the header of a stream, and returns a function that reads its next object. */
export function javaObjects(reader: Reader): () => Decoded {
  const { at } = reader;
  if (!isJavaStream(reader.take(MAGIC.length))) throw reader.error(at);
  return new Stream(reader).content;
}

interface JavaClass {
  readonly name: string;
  /** 1: has a method that writes; 2: its fields are written; 4: it writes itself; 8: in blocks; 16: an enum */
  readonly flags: number;
  readonly fields: readonly { readonly type: string; readonly name: string }[];
  readonly parent?: JavaClass;
}

const FIRST_HANDLE = 0x7e0000;
const END_OF_BLOCK = 0x78;

/** Types of fields; `[` and `L` are objects. */
const PRIMITIVES: Readonly<Record<string, (reader: Reader) => Decoded>> = {
  B: (reader) => reader.int8(),
  C: (reader) => String.fromCharCode(reader.uint16()),
  D: (reader) => reader.float64(),
  F: (reader) => reader.float32(),
  I: (reader) => reader.int32(),
  J: (reader) => reader.int64(),
  S: (reader) => reader.int16(),
  Z: (reader) => reader.uint8() !== 0,
};

/** https://docs.oracle.com/en/java/javase/21/docs/specs/serialization/protocol.html */
class Stream {
  /** What later parts of the stream refer to by its number. */
  private readonly handles: (Decoded | JavaClass)[] = [];

  constructor(private readonly reader: Reader) {}

  content = (): Decoded => {
    this.reader.budget.spend();
    return this.reader.budget.nest(this.read);
  };

  private readonly read = (): Decoded => {
    const { reader } = this;
    const { at } = reader;
    const type = reader.uint8();
    switch (type) {
      case 0x70:
        return null;
      case 0x71: {
        const value = this.handles[reader.int32() - FIRST_HANDLE];
        if (value === undefined) throw reader.error(at);
        return isClass(value) ? new Tagged("class", value.name) : value;
      }
      case 0x72:
      case 0x7d:
        reader.at = at;
        return new Tagged("class", this.describe()?.name ?? null);
      case 0x73:
        return this.object();
      case 0x74:
        return this.keep(this.text(reader.uint16()));
      case 0x75:
        return this.array();
      case 0x76:
        return this.keep(new Tagged("class", this.describe()?.name ?? null));
      case 0x77:
        return reader.take(reader.uint8());
      case 0x79:
        this.handles.length = 0;
        return this.read();
      case 0x7a:
        return reader.take(reader.int32());
      case 0x7c:
        return this.keep(this.text(reader.size(reader.int64())));
      case 0x7e: {
        const name = this.described(at).name;
        const index = this.reserve();
        return this.replace(index, new Tagged(name, this.content()));
      }
    }
    throw reader.error(at);
  };

  private keep<T extends Decoded | JavaClass>(value: T): T {
    this.handles.push(value);
    return value;
  }

  private reserve = (): number => this.handles.push(null) - 1;

  private replace(index: number, value: Decoded): Decoded {
    this.handles[index] = value;
    return value;
  }

  private text(length: number): string {
    const { at } = this.reader;
    const text = modifiedUtf8(this.reader.take(length));
    if (text === undefined) throw this.reader.error(at);
    return text;
  }

  private described(at: number): JavaClass {
    const described = this.describe();
    if (!described) throw this.reader.error(at);
    return described;
  }

  /** The description of a class: new, or one that stood here before. */
  private describe(): JavaClass | undefined {
    return this.reader.budget.nest(this.readClass);
  }

  private readonly readClass = (): JavaClass | undefined => {
    const { reader } = this;
    const { at } = reader;
    reader.budget.spend();
    const type = reader.uint8();
    if (type === 0x70) return undefined;
    if (type === 0x71) {
      const known = this.handles[reader.int32() - FIRST_HANDLE];
      if (known === undefined || !isClass(known)) throw reader.error(at);
      return known;
    }
    if (type !== 0x72 && type !== 0x7d) throw reader.error(at);
    const isProxy = type === 0x7d;
    const name = isProxy ? "proxy" : this.text(reader.uint16());
    // The number of the class's version
    if (!isProxy) reader.take(8);
    const described: { -readonly [Part in keyof JavaClass]: JavaClass[Part] } = { name, flags: 2, fields: [] };
    this.keep(described);
    if (isProxy) for (let left = reader.int32(); left > 0; left--) this.text(reader.uint16());
    else {
      described.flags = reader.uint8();
      described.fields = this.fields();
    }
    this.annotations();
    described.parent = this.describe();
    return described;
  };

  private fields(): JavaClass["fields"] {
    const { reader } = this;
    const fields: { type: string; name: string }[] = [];
    for (let left = reader.uint16(); left > 0; left--) {
      const type = String.fromCharCode(reader.uint8());
      reader.budget.spend();
      fields.push({ type, name: this.text(reader.uint16()) });
      // The type's full name, which the value tells, too
      if (type === "[" || type === "L") this.content();
    }
    return fields;
  }

  /** What a class has written by itself, up to its end. */
  private annotations(): readonly Decoded[] {
    const { reader } = this;
    const all: Decoded[] = [];
    while (reader.bytes[reader.at] !== END_OF_BLOCK) all.push(this.content());
    reader.at++;
    return all;
  }

  private array(): Decoded {
    const { reader } = this;
    const { at } = reader;
    const type = this.described(at).name[1] ?? "";
    const index = this.reserve();
    const size = reader.int32();
    if (type === "B") return this.replace(index, reader.take(size));
    if (size < 0) throw reader.error(at);
    reader.budget.spend(size);
    const items: Decoded[] = [];
    this.handles[index] = items;
    for (let left = size; left > 0; left--) items.push(this.value(type));
    return items;
  }

  private value = (type: string): Decoded => PRIMITIVES[type]?.(this.reader) ?? this.content();

  private object(): Decoded {
    const { at } = this.reader;
    const described = this.described(at);
    const fields = new Map<Decoded, Decoded>();
    const object = new Tagged(described.name, fields);
    const index = this.reserve();
    this.handles[index] = object;
    const objects: Decoded[] = [];
    for (const part of this.line(described)) {
      // It writes itself, in a way that only it can read: without blocks there is no telling where it ends.
      if (part.flags & 4 && !(part.flags & 8)) throw this.reader.error(at);
      // A class may declare a field with the same name as one of its superclass.
      if (part.flags & 2)
        for (const { type, name } of part.fields)
          fields.set(fields.has(name) ? `${part.name}.${name}` : name, this.value(type));
      if (part.flags & 5) for (const value of this.annotations()) objects.push(value);
    }
    const plain = plainJava(described.name, fields, objects);
    if (plain !== undefined) return this.replace(index, plain);
    if (objects.length) fields.set(fields.has("written") ? "(written)" : "written", objects);
    return object;
  }

  /** A class behind those that it extends. */
  private line(described: JavaClass): readonly JavaClass[] {
    const line: JavaClass[] = [];
    for (let part: JavaClass | undefined = described; part; part = part.parent) {
      this.reader.budget.spend();
      line.push(part);
    }
    return line.reverse();
  }
}

const isClass = (value: Decoded | JavaClass): value is JavaClass =>
  typeof value === "object" && value !== null && "flags" in value;
