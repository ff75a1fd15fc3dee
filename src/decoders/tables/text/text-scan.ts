import { throwIfAborted } from "../../../core/deadline";
import { DecodeError } from "../../budget";
import type { Batch, ScanRequest } from "../../column-scan";
import { type Arrays, NEW_ARRAYS, Scratch } from "../../scratch";
import { asBuffer, type TextFile } from "./text-file";
import type { TextRows } from "./text-rows";

/** Reads grow, so that an early match costs little, and a remote file takes few requests. */
const MIN_READ_BYTES = 256 * 1024;
const MAX_READ_BYTES = 4 * 1024 * 1024;
const MAX_BATCH_ROWS = 8_192;
/** Distance of the rows whose offsets are remembered, so that fetching one later reads only its surroundings. */
const INDEX_STEP_BYTES = 128 * 1024;

export interface ScannedText {
  readonly file: TextFile;
  readonly records: TextRows;
}

export interface SplitRecords {
  readonly count: number;
  /** the offset of each record, and then the end of the last one */
  readonly starts: Int32Array;
  /** the offset in the block from which `starts` count; default 0 */
  readonly base?: number;
}

/** The bytes of one read, from the start of a record on. */
export interface TextBlock<Records extends SplitRecords> {
  /** the offset of the next record */
  readonly position: number;
  /** Finds the next records. There are none at the end of the block. */
  split(maxRows: number): Records | undefined;
  /** If the batches lack some of the records, the scan stops there. */
  toBatches(records: Records, firstRecord: number): Iterable<Batch>;
}

/** Scans the records from `request.first` on. It stops before one that is longer than a read, or lacks its line break. */
export async function* scanText<Records extends SplitRecords>(
  { file, records: { blocks } }: ScannedText,
  request: ScanRequest,
  openBlock: (bytes: Buffer, arrays: Arrays) => TextBlock<Records>,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  let { row, offset } = blocks.findBlock(request.first);
  const spare = request.isTransient ? Buffer.allocUnsafeSlow(Math.min(MAX_READ_BYTES, file.storedSize)) : undefined;
  const scratch = request.isTransient ? new Scratch() : undefined;
  for (let length = MIN_READ_BYTES; ; length = Math.min(2 * length, MAX_READ_BYTES)) {
    const bytes = await file.source.read(offset, Math.min(length, file.source.size), signal, spare).catch(ignoreDamage);
    if (!bytes) return;
    const block = openBlock(asBuffer(bytes), scratch ?? NEW_ARRAYS);
    while (block.position < bytes.length) {
      throwIfAborted(signal);
      scratch?.reset();
      const skipped = request.first - row;
      const records = block.split(skipped > 0 ? Math.min(skipped, MAX_BATCH_ROWS) : MAX_BATCH_ROWS);
      if (!records?.count) break;
      rememberRows(blocks, records, row, offset);
      const end = row + records.count;
      if (skipped > 0) row = end;
      else
        for (const batch of block.toBatches(records, row)) {
          if (batch.count > 0) yield batch;
          row += batch.count;
        }
      if (row < end) return;
    }
    if (bytes.length < length || (block.position === 0 && length === MAX_READ_BYTES)) return;
    offset += block.position;
  }
}

function rememberRows(
  blocks: TextRows["blocks"],
  { count, starts, base = 0 }: SplitRecords,
  row: number,
  offset: number,
): void {
  for (let at = 0, next = 0; at <= count; at++) {
    const start = starts[at] as number;
    if (start < next && at < count) continue;
    blocks.remember(row + at, offset + base + start);
    next = start + INDEX_STEP_BYTES;
  }
}

/** A scan ends at damage, and `Table.rows` reports it. */
export function ignoreDamage(error: unknown): undefined {
  if (error instanceof DecodeError) return undefined;
  throw error;
}
