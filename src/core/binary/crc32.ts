import { toDataView } from "../bytes";
import { defineKernel } from "../wasm/kernel";
import binary from "./crc32.wasm.json";

/** The supported polynomials: that of zip files, and Castagnoli's. */
export type CrcType = "CRC32" | "CRC32C";

const POLYNOMIALS = { CRC32: 0xedb88320, CRC32C: 0x82f63b78 } as const;
/** Bytes that are processed at once. Each has a table of 256 entries. */
const SLICES = 16;

export function crcTables(type: CrcType): Int32Array {
  const tables = new Int32Array(SLICES * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIALS[type] : crc >>> 1;
    tables[byte] = crc;
  }
  for (let at = 256; at < tables.length; at++) {
    const before = tables[at - 256] as number;
    tables[at] = (before >>> 8) ^ (tables[before & 0xff] as number);
  }
  return tables;
}

/** The state of a CRC after these bytes. It starts with -1, and its complement is the checksum. */
export function advanceCrc(tables: Int32Array, state: number, bytes: Uint8Array, begin: number, end: number): number {
  return advanceInView(tables, state, toDataView(bytes), begin, end);
}

function advanceInView(tables: Int32Array, state: number, view: DataView, begin: number, end: number): number {
  let crc = state;
  let at = begin;
  for (; at + SLICES <= end; at += SLICES) {
    crc =
      lookUp(tables, 3072, crc ^ view.getInt32(at, true)) ^
      lookUp(tables, 2048, view.getInt32(at + 4, true)) ^
      lookUp(tables, 1024, view.getInt32(at + 8, true)) ^
      lookUp(tables, 0, view.getInt32(at + 12, true));
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ (tables[(crc ^ view.getUint8(at)) & 0xff] as number);
  return crc;
}

/** Combines the entries of a word's four bytes in the four tables from `first` on. */
const lookUp = (tables: Int32Array, first: number, word: number): number =>
  (tables[first + 768 + (word & 0xff)] as number) ^
  (tables[first + 512 + ((word >>> 8) & 0xff)] as number) ^
  (tables[first + 256 + ((word >>> 16) & 0xff)] as number) ^
  (tables[first + (word >>> 24)] as number);

const CASTAGNOLI = crcTables("CRC32C");

/** The memory of crc32.wat has the tables, and then a part of the input. */
const INPUT = CASTAGNOLI.byteLength;
const PART_BYTES = 32 * 1024;
/** Smaller inputs are not worth a copy and a call into WebAssembly. */
const MIN_KERNEL_BYTES = 512;

const getKernel = defineKernel(binary, INPUT + PART_BYTES, (memory) => {
  const view = new DataView(memory.buffer);
  for (let at = 0; at < CASTAGNOLI.length; at++) view.setInt32(at * 4, CASTAGNOLI[at] as number, true);
});

export const crc32c = (bytes: Uint8Array): number => crc32cIn(toDataView(bytes), 0, bytes.length);

/** The checksum of a range. For a short one, a view of its own would cost as much as the checksum. */
export function crc32cIn(view: DataView, begin: number, end: number): number {
  const kernel = end - begin >= MIN_KERNEL_BYTES ? getKernel() : undefined;
  const rest = kernel ? end - ((end - begin) % SLICES) : begin;
  let crc = -1;
  for (let at = begin; kernel && at < rest; at += PART_BYTES) {
    const part = new Uint8Array(view.buffer, view.byteOffset + at, Math.min(rest - at, PART_BYTES));
    kernel.memory.set(part, INPUT);
    crc = kernel.run(crc, part.length);
  }
  return ~advanceInView(CASTAGNOLI, crc, view, rest, end) >>> 0;
}
