import type { CollectionType } from "../../../core/contract/entries";
import { hasCode } from "../../../core/failure";
import type { BulkReader } from "../values/bulk-reader";
import { listEntries, readElements, type TextEntry } from "../values/elements";
import { MAX_ELEMENTS } from "../values/key-reader";

/** The size at which a response, and the value in a line, is full. */
export const PIECE_BYTES = 256 * 1024;

/**
 * All elements of a collection, in steps that adapt to their size.
 * @param end the last ID of a stream
 */
export async function* readElementPages(
  bulk: BulkReader,
  key: Buffer,
  type: CollectionType,
  end?: string,
): AsyncGenerator<readonly TextEntry[]> {
  for (let count = 4, cursor: string | undefined; ; ) {
    const step = await readElements(bulk, key, { type, count, cursor, end }).catch((error: unknown) => {
      if (count === 1 || !hasCode(error, "tooLarge")) throw error;
    });
    const fitting = step ? Math.floor((PIECE_BYTES * (step.length || count)) / step.value.length) : 1;
    count = Math.max(1, Math.min(MAX_ELEMENTS, 16 * count, fitting));
    if (!step) continue;
    if (step.length) yield listEntries(type, step.value);
    if (step.cursor === undefined) return;
    ({ cursor } = step);
  }
}

/** Joins the JSON of elements to the arrays of successive lines. */
export async function* joinElements(pages: AsyncIterable<readonly string[]>): AsyncGenerator<string> {
  let joined = "";
  for await (const elements of pages)
    for (const element of elements) {
      joined += joined ? `,${element}` : element;
      if (joined.length < PIECE_BYTES) continue;
      yield `[${joined}]`;
      joined = "";
    }
  if (joined) yield `[${joined}]`;
}
