import type { Decoded } from "../../core/values/decoded";
import { DecodeError, LimitError } from "../budget";
import { Reader } from "../reader";
import { MEANINGS } from "./proto-known";
import type { ProtoFile } from "./proto-text";
import { type Field, isMessage, type Message, type MessageSelector, ProtoTypes } from "./proto-types";
import {
  addUnknown,
  decodeProtobuf,
  readGroup,
  readTag,
  toDecodedFields,
  type UnknownFields,
  unknownValue,
  WIRE,
} from "./protobuf-fields";

/** Handles the types that a value uses and its schema lacks. */
export interface ExternalTypes {
  /** Another schema that defines the message inside an `Any`. */
  readonly find?: ((name: string) => ProtoSchema | undefined) | undefined;
  /** collects the types whose fields are shown by number */
  readonly missing: Set<string>;
}

type ReadMessage = (reader: Reader, external?: ExternalTypes) => Decoded;

/** The messages of .proto files. They are interpreted, as they come from strangers. */
export class ProtoSchema {
  readonly types: ProtoTypes;

  /**
   * @param main the file whose messages are meant where they are named by their place in it
   * @param imported what it imports; Google's own files are known
   */
  constructor(main: ProtoFile, imported: readonly ProtoFile[] = []) {
    this.types = new ProtoTypes(main, imported);
  }

  /** Full names of the messages of the main file, each before those inside it. */
  get names(): readonly string[] {
    return this.types.names;
  }

  /** The full name of a message, and how one is read, up to the end of the bytes. */
  message(which: MessageSelector): { readonly name: string; readonly read: ReadMessage } {
    const message = this.types.message(which);
    return {
      name: message.name,
      read: (reader, external = { missing: new Set() }) => this.read(message, reader, external),
    };
  }

  read(message: Message, reader: Reader, external: ExternalTypes): Decoded {
    const fields = reader.budget.nest(this.readFields, message, reader, external);
    if (message.name === "google.protobuf.Any" && !hasUnknown(fields))
      return reader.budget.nest(() => this.any(fields, reader, external));
    const meaning = MEANINGS.get(message.name)?.(fields);
    return meaning === undefined || hasUnknown(fields) ? fields : meaning;
  }

  private readonly readFields = (
    message: Message,
    reader: Reader,
    external: ExternalTypes,
  ): ReadonlyMap<Decoded, Decoded> => {
    const fields = this.types.fields(message);
    reader.budget.spend(fields.size + 1);
    const values = new Values();
    let unknown: UnknownFields | undefined;
    while (reader.left > 0) {
      const { number, wire } = readTag(reader);
      const field = fields.get(number);
      if (field && this.take(field, wire, reader, values, external)) continue;
      if (field && !field.type) external.missing.add(field.typeName);
      unknown ??= new Map();
      addUnknown(unknown, field && !field.type ? field.name : String(number), unknownValue(reader, wire));
    }
    const out = new Map<Decoded, Decoded>();
    for (const { name, index, absent } of fields.values()) {
      const value = values.all[index];
      if (value !== undefined) out.set(name, value);
      else if (absent !== undefined) out.set(name, absent);
    }
    if (unknown) for (const [name, value] of toDecodedFields(unknown)) out.set(name, value);
    return out;
  };

  /** Reads what follows a tag. False, and nothing is read, where it is of another type than the field. */
  private take(field: Field, wire: number, reader: Reader, values: Values, external: ExternalTypes): boolean {
    const { type, repeated } = field;
    if (!type) return false;
    if (isMessage(type)) {
      if (wire !== WIRE.bytes && wire !== WIRE.group) return false;
      const body = wire === WIRE.group ? readGroup(reader) : reader.inner(reader.size(reader.varint()));
      if (field.isMap) values.put(field, reader.budget.nest(this.readFields, type, body, external));
      else if (repeated) values.push(field, this.read(type, body, external));
      else values.set(field, this.read(type, values.whole(field, body), external));
    } else if (wire === type.wire) {
      reader.budget.spend();
      if (repeated) values.push(field, type.read(reader));
      else values.set(field, type.read(reader));
    } else {
      if (!repeated || wire !== WIRE.bytes) return false;
      const packed = reader.inner(reader.size(reader.varint()));
      for (; packed.left > 0; reader.budget.spend()) values.push(field, type.read(packed));
    }
    return true;
  }

  /** A message that names its own type. */
  private any(fields: ReadonlyMap<Decoded, Decoded>, { budget }: Reader, external: ExternalTypes): Decoded {
    const url = fields.get("type_url") ?? "";
    let value = fields.get("value") ?? null;
    const name = String(url).slice(String(url).lastIndexOf("/") + 1);
    const schema = this.types.named(name) ? this : external.find?.(name);
    if (name && !schema) external.missing.add(name);
    try {
      if (value instanceof Uint8Array && name)
        value = schema
          ? schema.message(`.${name}`).read(new Reader(value, budget), external)
          : decodeProtobuf(value, budget);
    } catch (error) {
      // Its bytes are shown if they are not such a message.
      if (!(error instanceof DecodeError) || error instanceof LimitError) throw error;
    }
    return new Map([
      ["@type", url],
      ["value", value],
    ]);
  }
}

/** Unknown fields are named by their numbers. A short form, such as the text of a timestamp, would hide them. */
function hasUnknown(fields: ReadonlyMap<Decoded, Decoded>): boolean {
  for (const name of fields.keys()) if (/^\d/.test(String(name))) return true;
  return false;
}

/** The values of a message as they come, by the index of their field. */
class Values {
  readonly all: (Decoded | undefined)[] = [];
  private readonly lists: Decoded[][] = [];
  private readonly maps: Map<Decoded, Decoded>[] = [];
  private readonly bodies: (Uint8Array | undefined)[] = [];
  private chosen: Map<string, number> | undefined;

  set({ index, oneof }: Field, value: Decoded): void {
    if (oneof !== undefined) {
      this.chosen ??= new Map();
      const former = this.chosen.get(oneof) ?? index;
      if (former !== index) this.all[former] = this.bodies[former] = undefined;
      this.chosen.set(oneof, index);
    }
    this.all[index] = value;
  }

  push({ index }: Field, value: Decoded): void {
    this.lists[index] ??= [];
    this.lists[index].push(value);
    this.all[index] = this.lists[index];
  }

  put({ index }: Field, entry: ReadonlyMap<Decoded, Decoded>): void {
    this.maps[index] ??= new Map();
    this.maps[index].set(entry.get("key") ?? null, hasUnknown(entry) ? entry : (entry.get("value") ?? null));
    this.all[index] = this.maps[index];
  }

  /** A message that occurs twice is one in two parts. */
  whole({ index }: Field, part: Reader): Reader {
    const earlier = this.bodies[index];
    const whole = earlier ? new Reader(Buffer.concat([earlier, part.bytes]), part.budget) : part;
    this.bodies[index] = whole.bytes;
    return whole;
  }
}
