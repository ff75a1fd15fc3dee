import { getOrCreate } from "../../../core/collections/group-by";
import type { Decoded } from "../../../core/values/decoded";
import type { Reader } from "../../reader";
import { MEANINGS } from "../proto-known";
import { type Field, isMessage, type Message, type Scalar } from "../proto-types";
import type { ProtoSchema } from "../protobuf";
import { WIRE } from "../protobuf-fields";
import { type Skip, skipDecoded, skipSymbol, type TextProbe } from "./text-probe";

interface FieldSkip {
  readonly field: Field;
  readonly wire: number;
  readonly skip: Skip;
}

/** By the number of the field. Undefined if every such message has to be decoded. */
export type MessageSkips = ReadonlyMap<number, FieldSkip> | undefined;

/** Whether a message is shown as its fields. */
export const isPlainMessage = ({ name }: Message): boolean => name !== "google.protobuf.Any" && !MEANINGS.has(name);

/** Compiles the messages of a Protobuf schema to functions that validate their values without building them. */
export class ProtoSkips {
  private readonly known = new Map<Message, MessageSkips>();

  constructor(
    private readonly schema: ProtoSchema,
    private readonly probe?: TextProbe,
  ) {}

  /** @param replace returns another function for the values of a field */
  compile(message: Message, replace?: (field: Field) => Skip | undefined): MessageSkips {
    const skips = new Map<number, FieldSkip>();
    for (const [number, field] of this.schema.types.fields(message)) {
      const { name, type, absent = "", isMap } = field;
      // An entry without its message has the value null.
      if ([name, absent, isMap ? null : ""].some((shown) => this.probe?.mayBeIn(shown))) return undefined;
      if (!type) continue;
      const skip = replace?.(field) ?? (isMessage(type) ? this.compileInner(type) : this.compileScalar(field, type));
      skips.set(number, { field, wire: isMessage(type) ? WIRE.bytes : type.wire, skip });
    }
    return skips;
  }

  /** Decodes one occurrence of a field. Undefined if a type in it is unknown. */
  readValue(type: Message | Scalar, reader: Reader): Decoded | undefined {
    if (!isMessage(type)) return type.read(reader);
    const missing = new Set<string>();
    const value = this.schema.read(type, reader.inner(reader.size(reader.varint())), { missing });
    return missing.size ? undefined : value;
  }

  private compileInner(message: Message): Skip {
    const { probe } = this;
    const isTime = message.name === "google.protobuf.Timestamp" && !probe?.mayBeInKind("time");
    if (!isPlainMessage(message) && !isTime)
      return (reader) => {
        const value = this.readValue(message, reader);
        return value !== undefined && !probe?.mayBeIn(value);
      };
    // Compiled at its first value, since a message may contain itself.
    let skips: MessageSkips;
    return (reader) => {
      skips ??= getOrCreate(this.known, message, () => this.compile(message));
      const length = reader.size(reader.varint());
      return reader.budget.nest(skipMessage, reader, reader.at + length, skips);
    };
  }

  private compileScalar({ typeName }: Field, { read, symbols, wire }: Scalar): Skip {
    const { probe } = this;
    if (wire === WIRE.bytes && !probe) return (reader) => reader.advance(reader.size(reader.varint())) >= 0;
    if (typeName === "string" && probe) return (reader) => probe.skipString(reader, reader.size(reader.varint()));
    if (symbols || typeName === "bool") return skipSymbol(read, [...(symbols?.values() ?? [true, false])], probe);
    if (wire === WIRE.bytes || probe?.mayBeInKind("float")) return skipDecoded(read, probe);
    if (wire === WIRE.varint) return (reader) => reader.varint() >= 0;
    return (reader) => reader.advance(wire === WIRE.fixed64 ? 8 : 4) >= 0;
  }
}

/** Gives up at an unknown field, and at one that may be merged with an earlier occurrence or replace it. */
export function skipMessage(reader: Reader, end: number, skips: MessageSkips): boolean {
  if (!skips) return false;
  reader.budget.spend(skips.size + 1);
  for (let last = 0; reader.at < end;) {
    const tag = reader.varint();
    if (typeof tag !== "number" || tag < 8 || tag > 0xffffffff) return false;
    const number = tag >>> 3;
    const known = skips.get(number);
    if (!known) return false;
    const { field, wire, skip } = known;
    if (!field.repeated && !field.isMap) {
      if (number <= last) return false;
      last = number;
    } else reader.budget.spend();
    const isPacked = field.repeated && (tag & 7) === WIRE.bytes;
    if (!((tag & 7) === wire ? skip(reader) : isPacked && skipPacked(reader, skip))) return false;
  }
  return reader.at === end;
}

function skipPacked(reader: Reader, skip: Skip): boolean {
  const end = reader.size(reader.varint()) + reader.at;
  for (; reader.at < end; reader.budget.spend()) if (!skip(reader)) return false;
  return reader.at === end;
}
