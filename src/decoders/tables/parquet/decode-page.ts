import type { Decoded } from "../../../core/values/decoded";
import { BOOLEANS, NULL_SLOT, type Vector } from "../../column-scan";
import { Reader } from "../../reader";
import { type Arrays, NEW_ARRAYS } from "../../scratch";
import { missingDictionary } from "./dictionary";
import { RunReader, readRuns } from "./packed";
import { pageBudget, type Sections } from "./page";
import { PageValues, toPlain } from "./page-values";
import type { Field } from "./schema";

/** Gives the cell of a row of a page. The rows must ascend. */
export type PageCells = (row: number) => Decoded;

/** Opens a page for a few of its rows. It passes over the runs of the others without decoding them. */
export function openCells(sections: Sections, field: Field, dictionary: PageValues | undefined): PageCells {
  const { count, encoding, definition } = sections;
  const isBoolean = field.element.type === "BOOLEAN";
  if (isBoolean && !dictionary && encoding !== "PLAIN") {
    const { slots } = decodeVector(sections, field, undefined);
    return (row) => (slots?.[row] === NULL_SLOT ? null : slots?.[row] === 1);
  }
  const openLevels = () => (field.definition > 0 ? new RunReader(new Reader(definition), 1) : undefined);
  const levels = openLevels();
  const reader = new Reader(sections.values, pageBudget());
  const readPlain = () => {
    const present = openLevels()?.skip(count) ?? count;
    return new PageValues(toPlain(reader, encoding, field.element, present), present, field);
  };
  const values = dictionary ?? readPlain();
  let indexes: RunReader | undefined;
  // The rows and the values that were passed, and the indexes that were read.
  let [rows, passed, read] = [0, 0, 0];
  return (row) => {
    passed += levels ? levels.skip(row - rows) : row - rows;
    rows = row + 1;
    if (levels?.next() === 0) return null;
    if (!dictionary) return values.value(passed++);
    indexes ??= new RunReader(reader, reader.uint8());
    indexes.skip(passed - read);
    read = ++passed;
    const slot = indexes.next();
    if (slot >= values.count) throw missingDictionary();
    return values.value(slot);
  };
}

export interface LevelVector extends Vector {
  /** The definition level of each row, which tells what is null on the way to a leaf. Absent if nothing is. */
  readonly levels?: Int32Array;
}

/** Decodes the slots of all rows of a page. */
export function decodeVector(
  sections: Sections,
  field: Field,
  dictionary: PageValues | undefined,
  arrays = NEW_ARRAYS,
): LevelVector {
  const { count, encoding, definition } = sections;
  const max = field.definition;
  const levels = max > 0 ? readLevels(definition, max, count, arrays) : undefined;
  const present = levels ? countPresent(levels, max) : count;
  const reader = new Reader(sections.values, pageBudget());
  const isBoolean = field.element.type === "BOOLEAN";
  if (!dictionary && !isBoolean) {
    const values = new PageValues(toPlain(reader, encoding, field.element, present), present, field, arrays);
    return { values, levels, slots: levels && spread(levels, max, undefined, arrays) };
  }
  const indexes = arrays.int32(present);
  if (present > 0 && dictionary) {
    if (readRuns(reader, reader.uint8(), indexes) >= dictionary.count) throw missingDictionary();
  } else if (present > 0 && encoding === "RLE") {
    // The length of all runs stands before them.
    reader.take(4);
    readRuns(reader, 1, indexes);
  } else if (encoding === "PLAIN") {
    const bits = reader.take(Math.ceil(present / 8));
    for (let at = 0; at < present; at++) indexes[at] = ((bits[at >> 3] as number) >> (at & 7)) & 1;
  } else if (present > 0) throw reader.error();
  return { values: dictionary ?? BOOLEANS, levels, slots: levels ? spread(levels, max, indexes, arrays) : indexes };
}

/** The level of each row, which is `max` if it has a value. Undefined if all have one. */
function readLevels(bytes: Uint8Array, max: number, count: number, arrays: Arrays): Int32Array | undefined {
  const first = new Reader(bytes);
  if (first.varint() === 2 * count && first.uint8() === max) return undefined;
  const levels = arrays.int32(count);
  if (readRuns(new Reader(bytes), 32 - Math.clz32(max), levels) > max) throw first.error();
  return levels;
}

function countPresent(levels: Int32Array, max: number): number {
  let present = 0;
  for (let row = 0; row < levels.length; row++) present += +(levels[row] === max);
  return present;
}

/** The slots of all rows. @param indexes the slots of the rows that have a value; absent: 0, 1, 2, … */
function spread(levels: Int32Array, max: number, indexes: Int32Array | undefined, arrays: Arrays): Int32Array {
  const slots = arrays.int32(levels.length);
  for (let row = 0, next = 0; row < levels.length; row++)
    slots[row] = levels[row] !== max ? NULL_SLOT : indexes ? (indexes[next++] as number) : next++;
  return slots;
}
