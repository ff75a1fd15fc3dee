import { arrayIn, bytesIn, numberIn } from "../client/replies";
import type { KeyReader } from "./key-reader";

/** Longer values are not read, since HSCAN and HMGET cannot return only the beginning. */
export const MAX_FIELD_BYTES = 1024 * 1024;
const BATCH_BYTES = 256 * 1024;

/** The bytes of a value, or only their number if there are too many. */
export type FieldValue = Buffer | number;

/** Reads the values of fields in batches of bounded size. A value is undefined if its field does not exist. */
export async function* readFields(
  reader: KeyReader,
  names: readonly Buffer[],
): AsyncGenerator<readonly [name: Buffer, value: FieldValue | undefined]> {
  const lengths = (await reader.askAll(names.map((name) => ["HSTRLEN", name]))).map(numberIn);
  const isTooLong = (index: number): boolean => (lengths[index] ?? 0) > MAX_FIELD_BYTES;
  for (let begin = 0, end = 0; begin < names.length; begin = end) {
    for (let sum = 0; end < names.length && sum < BATCH_BYTES; end++) sum += isTooLong(end) ? 1 : lengths[end] || 1;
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
