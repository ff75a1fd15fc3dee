import { getOrCreate } from "../../collections/group-by";

/** The values of each field by its number. */
export type ProtobufFields = ReadonlyMap<number, readonly (number | Buffer)[]>;

const MAX_FIELDS = 10_000;
const MAX_VARINT_BYTES = 10;
const WIRE = { varint: 0, bytes: 2 } as const;

/**
 * Splits a message into its varints and byte strings, and stops at anything else. The decoder of messages without a
 * schema would guess whether bytes are text or a message.
 */
export function splitProtobuf(bytes: unknown): ProtobufFields {
  const fields = new Map<number, (number | Buffer)[]>();
  if (!Buffer.isBuffer(bytes)) return fields;
  let at = 0;
  const readVarint = (): number | undefined => {
    for (let value = 0, index = 0; index < MAX_VARINT_BYTES && at < bytes.length; index++) {
      const byte = bytes.readUInt8(at++);
      value += (byte & 0x7f) * 128 ** index;
      if (byte < 0x80) return value;
    }
    return undefined;
  };
  for (let count = 0; count < MAX_FIELDS; count++) {
    const [tag, number] = [readVarint(), readVarint()];
    if (tag === undefined || number === undefined) break;
    const isBytes = tag % 8 === WIRE.bytes && number <= bytes.length - at;
    if (!isBytes && tag % 8 !== WIRE.varint) break;
    getOrCreate(fields, Math.floor(tag / 8), () => []).push(isBytes ? bytes.subarray(at, at + number) : number);
    if (isBytes) at += number;
  }
  return fields;
}
