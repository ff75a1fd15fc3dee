import { ByteList } from "../../kit/names/byte-list";
import { arrayIn, bytesIn } from "../client/replies";
import { encodeReply } from "../client/resp";
import { type KeyReader, PAGE_BYTES } from "./key-reader";

/**
 * Longer values are not read, since HSCAN and HMGET cannot return only the beginning.
 * @limit Servers | A value of a Redis hash | {size}
 */
export const MAX_FIELD_BYTES = 1024 * 1024;

/** The bytes of a value, or only their number if there are too many. */
export type FieldValue = Buffer | number;

/**
 * Reads the values of fields in batches of bounded size. A value is undefined if its field does not exist.
 * @param known the lengths of the values, if they have been read
 */
export async function* readFields(
  reader: KeyReader,
  names: readonly Buffer[],
  known?: readonly number[],
): AsyncGenerator<readonly [name: Buffer, value: FieldValue | undefined]> {
  const lengths = known ?? (await reader.measureFields(ByteList.of(names)));
  const isTooLong = (index: number): boolean => (lengths[index] ?? 0) > MAX_FIELD_BYTES;
  for (let begin = 0, end = 0; begin < names.length; begin = end) {
    for (let sum = 0; end < names.length && sum < PAGE_BYTES; end++) sum += isTooLong(end) ? 1 : lengths[end] || 1;
    const batch = names.slice(begin, end);
    const requested = batch.filter((_, index) => !isTooLong(begin + index));
    const values = (requested.length ? arrayIn(await reader.ask("HMGET", ...requested)) : []).values();
    for (const [index, name] of batch.entries()) {
      if (isTooLong(begin + index)) yield [name, lengths[begin + index]];
      else {
        const { value = null } = values.next();
        yield [name, value === null ? undefined : bytesIn(value)];
      }
    }
  }
}

/** The fields that exist as an encoded array, with a null for each value that is too long. See `Page.longFields`. */
export async function readFieldPage(
  reader: KeyReader,
  names: readonly Buffer[],
  lengths: readonly number[],
): Promise<{ readonly value: Buffer; readonly longFields: ReadonlyMap<string, number> }> {
  const strings: (Buffer | null)[] = [];
  const longFields = new Map<string, number>();
  for await (const [name, value] of readFields(reader, names, lengths)) {
    if (typeof value === "number") longFields.set(name.toString("latin1"), value);
    if (value !== undefined) strings.push(name, typeof value === "number" ? null : value);
  }
  return { value: encodeReply(strings), longFields };
}
