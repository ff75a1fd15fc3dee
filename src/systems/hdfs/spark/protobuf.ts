// The few shapes of Protobuf that Spark Connect's messages need, by field number.

import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";

/** A nested message, or any other field with a length. */
export const message = (field: number, ...parts: readonly (Uint8Array | readonly Uint8Array[])[]): Uint8Array =>
  new BinaryWriter().tag(field, WireType.LengthDelimited).bytes(Buffer.concat(parts.flat())).finish();

export const string = (field: number, value: string): Uint8Array => message(field, Buffer.from(value));

/** An integer, a boolean or an enum. */
export const integer = (field: number, value: number | bigint | boolean): Uint8Array =>
  new BinaryWriter().tag(field, WireType.Varint).int64(BigInt(value)).finish();

export const double = (field: number, value: number): Uint8Array =>
  new BinaryWriter().tag(field, WireType.Bit64).double(value).finish();

/** The fields of a received message. Throws if it is malformed. */
export class Fields {
  private readonly nested: (readonly [field: number, content: Uint8Array])[] = [];
  private readonly numbers = new Map<number, number>();

  constructor(bytes: Uint8Array = new Uint8Array()) {
    for (const reader = new BinaryReader(bytes); reader.pos < reader.len;) {
      const [field, type] = reader.tag();
      if (type === WireType.LengthDelimited) this.nested.push([field, reader.bytes()]);
      else if (type === WireType.Varint) this.numbers.set(field, Number(reader.int64()));
      else reader.skip(type, field);
    }
  }

  /** The number of the first field with a length, which tells the case of a `oneof`. */
  get firstField(): number {
    return this.nested[0]?.[0] ?? 0;
  }

  bytes(field: number): Uint8Array | undefined {
    return this.nested.find(([number]) => number === field)?.[1];
  }

  message(field: number): Fields {
    return new Fields(this.bytes(field));
  }

  messages(field: number): readonly Fields[] {
    return this.nested.filter(([number]) => number === field).map(([, content]) => new Fields(content));
  }

  string(field: number): string {
    return Buffer.from(this.bytes(field) ?? []).toString();
  }

  number(field: number): number {
    return this.numbers.get(field) ?? 0;
  }
}
