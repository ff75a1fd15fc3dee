import { type ColumnChunk, readOffsetIndex } from "hyparquet";
import { toDataView } from "../../../core/bytes";
import { Budget } from "../../budget";
import { Reader } from "../../reader";
import type { ByteSource } from "../../table";
import { MAX_HEADER_BYTES } from "./page-source";
import { skipStruct } from "./thrift";

export interface PageStart {
  readonly offset: number;
  /** rows that begin before the page */
  readonly row: number;
}

/** Reads where the data pages of a chunk begin. It is empty if the chunk has no readable index: the pages say it too. */
export async function readPageStarts(
  source: ByteSource,
  { offset_index_offset: offset, offset_index_length: length = 0 }: ColumnChunk,
  signal: AbortSignal,
): Promise<PageStart[]> {
  if (!offset || length <= 0 || length > MAX_HEADER_BYTES) return [];
  const bytes = await source.read(Number(offset), length, signal);
  try {
    skipStruct(new Reader(bytes, new Budget()));
    const { page_locations: pages } = readOffsetIndex({ view: toDataView(bytes), offset: 0 });
    return pages.map((page) => ({ offset: Number(page.offset), row: Number(page.first_row_index) }));
  } catch {
    return [];
  }
}
