import { TimeSlice } from "../../../core/deadline";
import { DecodeError } from "../../budget";
import type { Batch, ScanRequest } from "../../column-scan";
import type { AvroField } from "../../schemas/avro-layout";
import { type Arrays, NEW_ARRAYS, Scratch } from "../../scratch";
import type { AvroBlocks } from "./blocks";
import { AvroPlan } from "./plan";
import { bindReader, type Records } from "./vectors";
import { compileSteps, MAX_ITEMS, NOWHERE, Walker } from "./walker";

/** Blocks are joined to groups of a growing size, since the caller may need only the first rows. */
const [FIRST_GROUP_BYTES, MAX_GROUP_BYTES] = [64 * 1024, 1024 * 1024];
const MAX_BATCH_ROWS = 16_384;
/** The values that are walked for one batch, apart from those in lists. */
const MAX_BATCH_VALUES = 500_000;

/** Successive blocks, decompressed. */
interface Group {
  readonly bytes: Buffer;
  /** for each block, its end in `bytes` and in the rows of the file */
  readonly ends: readonly { readonly at: number; readonly row: number }[];
  readonly first: number;
}

/** Reads the records of a container file in batches, and decodes only the cells that the caller asks for. */
export async function* scanAvro(
  blocks: AvroBlocks,
  fields: readonly AvroField[],
  request: ScanRequest,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  const steps = compileSteps(fields.map(({ read }) => read));
  if (!steps || !request.columns.every((column) => steps[column])) return;
  const plan = new AvroPlan(steps, request);
  const weight = steps.reduce((sum, step) => sum + step.weight, 0);
  const maxRows = Math.min(MAX_BATCH_ROWS, Math.ceil(MAX_BATCH_VALUES / weight));
  const scratch = new Scratch();
  const slice = new TimeSlice();
  for await (const group of readGroups(blocks, request.first, slice, signal)) {
    const cursor = new GroupCursor(group, plan, request.text !== undefined);
    for (const end = group.ends.at(-1)?.row ?? 0; cursor.row < end;) {
      const isSkipped = cursor.row < request.first;
      const limit = Math.min(maxRows, (isSkipped ? request.first : end) - cursor.row);
      scratch.reset();
      const records = cursor.read(limit, request.isTransient ? scratch : NEW_ARRAYS);
      const { bytes, count, ranges } = records;
      if (count === 0) return;
      if (!isSkipped)
        yield { count, ...plan.buildVectors(records), gaps: [], row: bindReader(bytes, ranges.starts, blocks.readRow) };
      else if (slice.isOver) await slice.next(signal);
    }
  }
}

/** The blocks from the one with the row `from` on, up to the first that cannot be read. */
async function* readGroups(
  blocks: AvroBlocks,
  from: number,
  slice: TimeSlice,
  signal: AbortSignal,
): AsyncGenerator<Group> {
  let { row, offset } = blocks.index.findBlock(from);
  for (let size = FIRST_GROUP_BYTES, isLast = false; !isLast; size = Math.min(2 * size, MAX_GROUP_BYTES)) {
    const parts: Buffer[] = [];
    const ends: Group["ends"][number][] = [];
    let first = row;
    let isAtEnd = false;
    try {
      for (let at = 0; at < size && parts.length < MAX_BATCH_ROWS;) {
        if (slice.isOver) await slice.next(signal);
        const block = await blocks.read(offset, signal);
        isAtEnd = !block;
        if (!block) break;
        row += block.count;
        offset = block.next;
        blocks.index.remember(row, offset);
        if (row <= from) first = row;
        if (row <= from || block.count === 0) continue;
        const bytes = block.unpack();
        at += bytes.length;
        parts.push(bytes);
        ends.push({ at, row });
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      isLast = true;
    }
    yield { bytes: parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts), ends, first };
    if (isAtEnd) blocks.index.total = row;
    isLast ||= isAtEnd;
  }
}

/** Walks the records of a group. */
class GroupCursor {
  /** the next row of the file */
  row: number;
  private at = 0;
  private block = 0;
  /** of the last batch */
  private items = 0;
  private readonly walker: Walker;

  constructor(
    private readonly group: Group,
    private readonly plan: AvroPlan,
    checksText: boolean,
  ) {
    this.row = group.first;
    this.walker = new Walker(group.bytes, checksText);
  }

  /** Stops before a record that is invalid, huge or without bytes. */
  read(limit: number, arrays: Arrays): Records {
    for (const step of this.plan.marked) step.starts = arrays.int32(limit).fill(NOWHERE);
    const [starts, ends, invalid] = [arrays.int32(limit), arrays.int32(limit), arrays.uint8(limit)];
    const count = this.walk(starts, ends, invalid);
    const bytes = this.group.bytes.subarray(0, this.at);
    const irregular = invalid.includes(1) ? invalid.subarray(0, count) : undefined;
    return {
      bytes,
      count,
      ranges: { bytes, starts: starts.subarray(0, count), ends: ends.subarray(0, count), irregular },
      arrays,
      items: this.items,
    };
  }

  private walk(starts: Int32Array, ends: Int32Array, invalid: Uint8Array): number {
    const { walker, group, plan } = this;
    let count = 0;
    for (this.items = 0; count < starts.length && this.items < MAX_ITEMS; this.items += walker.items) {
      const block = group.ends[this.block] as Group["ends"][number];
      const end = walker.walkRecord(plan.fields, this.at, block.at, count);
      if (end <= this.at) break;
      starts[count] = this.at;
      ends[count] = end;
      invalid[count++] = +walker.hasInvalidText;
      this.at = ++this.row === block.row ? block.at : end;
      if (this.row === block.row) this.block++;
    }
    return count;
  }
}
