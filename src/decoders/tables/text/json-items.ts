// Sorts the scanner's notes about the values inside lists by member and record.

import { ANY_KIND, NOTE, RECORD_SHIFT } from "../../json/layout";
import type { JsonMember } from "../../json/plan";
import type { JsonCells } from "../../json/scanner";
import type { Arrays } from "../../scratch";

/** The values of one member inside lists. */
export interface JsonItems extends Omit<JsonCells, "bytes"> {
  /** by record, its first value, and then the number of values */
  readonly offsets: Int32Array;
  /** false: some are nested deeper than others, so that a path finds them in another order */
  readonly isLevel: boolean;
}

const DEPTH_BITS = (1 << RECORD_SHIFT) - 1 - ANY_KIND;

/** The notes about the records from `from` to before `to`. */
export function sliceNotes(notes: Int32Array, from: number, to: number): Int32Array {
  const findFirst = (record: number): number => {
    let [low, high] = [0, notes.length / NOTE.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((notes[middle * NOTE.length + NOTE.facts] as number) >> RECORD_SHIFT < record) low = middle + 1;
      else high = middle;
    }
    return low * NOTE.length;
  };
  return notes.subarray(findFirst(from), findFirst(to));
}

/** The kinds of a member's values, joined. */
export function joinNotedKinds(notes: Int32Array, { cell }: JsonMember): number {
  let all = 0;
  for (let at = 0; at < notes.length; at += NOTE.length)
    if (notes[at + NOTE.cell] === cell) all |= notes[at + NOTE.facts] as number;
  return all & ANY_KIND;
}

/** @param notes about `records` records, starting with `first` */
export function collectNotes(
  notes: Int32Array,
  { cell }: JsonMember,
  first: number,
  records: number,
  arrays: Arrays,
): JsonItems {
  const max = notes.length / NOTE.length;
  const [kinds, starts, ends] = [arrays.uint8(max), arrays.int32(max), arrays.int32(max)];
  const offsets = arrays.int32(records + 1);
  let [count, record, inAny, inAll] = [0, 0, 0, DEPTH_BITS];
  for (let at = 0; at < notes.length; at += NOTE.length) {
    if (notes[at + NOTE.cell] !== cell) continue;
    const facts = notes[at + NOTE.facts] as number;
    while (record < (facts >> RECORD_SHIFT) - first) offsets[++record] = count;
    inAny |= facts;
    inAll &= facts;
    kinds[count] = facts & ANY_KIND;
    starts[count] = notes[at + NOTE.start] as number;
    ends[count++] = notes[at + NOTE.end] as number;
  }
  return {
    kinds: kinds.subarray(0, count),
    starts: starts.subarray(0, count),
    ends: ends.subarray(0, count),
    offsets: offsets.fill(count, record + 1),
    isLevel: count === 0 || (inAny & DEPTH_BITS) === inAll,
  };
}
