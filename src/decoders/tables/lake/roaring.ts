// Reads a 32-bit Roaring bitmap in its portable format. Each container has the values that share their upper 16 bits.

import type { Reader } from "../../reader";
import { setBit } from "./deleted-rows";

const COOKIE_WITHOUT_RUNS = 12346;
const COOKIE_WITH_RUNS = 12347;
/** With runs, a bitmap of fewer containers has no table of offsets. */
const MIN_CONTAINERS_WITH_OFFSETS = 4;
/** A container with more values is a bitset, unless it has runs. */
const MAX_ARRAY_VALUES = 4096;
const CONTAINER_BYTES = 2 ** 16 / 8;

/** Returns a bitset of `length` bits. Throws a `DecodeError` if the bitmap is damaged, or has a value beyond them. */
export function readRoaringBitmap(reader: Reader, length: number): Uint8Array {
  const cookie = reader.uint32(true);
  const hasRuns = (cookie & 0xffff) === COOKIE_WITH_RUNS;
  if (!hasRuns && cookie !== COOKIE_WITHOUT_RUNS) throw reader.error();
  const containers = hasRuns ? (cookie >>> 16) + 1 : reader.uint32(true);
  const runFlags = reader.take(hasRuns ? Math.ceil(containers / 8) : 0);
  const headers = reader.inner(containers * 4);
  if (!hasRuns || containers >= MIN_CONTAINERS_WITH_OFFSETS) reader.advance(containers * 4);
  const bits = new Uint8Array(Math.ceil(length / 8 / CONTAINER_BYTES) * CONTAINER_BYTES);
  for (let at = 0, previous = -1; at < containers; at++) {
    const start = headers.uint16(true) * CONTAINER_BYTES;
    const values = headers.uint16(true) + 1;
    if (start <= previous || start >= bits.length) throw reader.error();
    previous = start;
    const container = bits.subarray(start, start + CONTAINER_BYTES);
    if (((runFlags[at >>> 3] ?? 0) >>> (at & 7)) & 1) readRuns(reader, container);
    else if (values > MAX_ARRAY_VALUES) container.set(reader.take(CONTAINER_BYTES));
    else for (let left = values; left > 0; left--) setBit(container, reader.uint16(true));
  }
  const beyond = bits.subarray(length >>> 3);
  if (beyond.some((byte, at) => (at === 0 ? byte >>> (length & 7) : byte) !== 0)) throw reader.error();
  return bits.subarray(0, Math.ceil(length / 8));
}

function readRuns(reader: Reader, container: Uint8Array): void {
  for (let left = reader.uint16(true), previous = 0; left > 0; left--) {
    let from = reader.uint16(true);
    let to = from + reader.uint16(true) + 1;
    if (from < previous || to > CONTAINER_BYTES * 8) throw reader.error();
    previous = to;
    while (from < to && from % 8 !== 0) setBit(container, from++);
    while (from < to && to % 8 !== 0) setBit(container, --to);
    container.fill(0xff, from >>> 3, to >>> 3);
  }
}
