import type { Decoded } from "../../core/values/decoded";
import type { Kernel } from "../../core/wasm/kernel";
import { parseNonFiniteJson } from "../values/json";
import { getJsonKernel } from "./kernel";
import { AT, KIND, MAX_CELLS, MAX_INPUT_BYTES, MAX_RECORDS, UNUSUAL } from "./layout";
import type { JsonPlan } from "./plan";

const MAX_STAMP = 2 ** 29;
const MAX_SMALL_DIGITS = 9;
const [ZERO, LETTER_T] = [0x30, 0x74];

/** Where values are in JSON. The range of a string is without its quotes. */
export interface JsonCells {
  readonly bytes: Buffer;
  readonly kinds: Uint8Array;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
}

/**
 * Finds members of JSON objects without parsing the others. What it accepts is valid for the parser and has no duplicate
 * names, if it is UTF-8, which the caller checks. All callers share it, so its results are invalid after an `await`.
 */
export class JsonScanner implements JsonCells {
  /** the input, with needless escapes replaced */
  readonly bytes: Buffer;
  /** by `JsonMember.cell` plus the index of the record */
  readonly kinds: Uint8Array;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  /** the offset of each record, and then the end of the last one */
  readonly recordStarts: Int32Array;
  /** by record: 0, `LOOSE` or `UNUSUAL` */
  readonly states: Uint8Array;
  private plan: JsonPlan | undefined;
  private stamp = 1;

  constructor(private readonly kernel: Kernel) {
    const { buffer } = kernel.memory;
    this.bytes = Buffer.from(buffer);
    this.kinds = new Uint8Array(buffer, AT.kinds, MAX_CELLS + 1);
    this.starts = new Int32Array(buffer, AT.starts, MAX_CELLS + 1);
    this.ends = new Int32Array(buffer, AT.ends, MAX_CELLS + 1);
    this.recordStarts = new Int32Array(buffer, AT.recordStarts, MAX_RECORDS + 1);
    this.states = new Uint8Array(buffer, AT.states, MAX_RECORDS);
  }

  /** Whether `bytes` differs from the input in a record that is not unusual. */
  get isRewritten(): boolean {
    return this.bytes[AT.isRewritten] === 1;
  }

  /** the values inside lists; see `NOTE` */
  get notes(): Int32Array {
    return new Int32Array(this.bytes.buffer, AT.notes, this.bytes.readInt32LE(AT.noteBytes) / 4);
  }

  /**
   * Returns the number of records that were scanned. A blank line is none.
   * @param lines at most `MAX_INPUT_BYTES`, ending with a line feed
   */
  scanLines(plan: JsonPlan, lines: Uint8Array, maxRecords: number): number {
    return this.run(plan, lines, Math.min(maxRecords, plan.maxRecords), 1);
  }

  /** Returns false if the value is left to the parser. */
  scanValue(plan: JsonPlan, value: Uint8Array): boolean {
    if (value.length > MAX_INPUT_BYTES || this.run(plan, value, 1, 0) === 0) return false;
    return this.states[0] !== UNUSUAL && this.recordStarts[1] === value.length + 1;
  }

  private run(plan: JsonPlan, input: Uint8Array, maxRecords: number, isTable: number): number {
    const { memory, run } = this.kernel;
    if (plan !== this.plan) memory.set(plan.bytes, AT.plan);
    this.plan = plan;
    if (this.stamp > MAX_STAMP) {
      memory.fill(0, AT.seen);
      this.stamp = 1;
    }
    memory.set(input);
    memory[input.length] = 0;
    memory[AT.isRewritten] = 0;
    this.kinds.fill(0, 0, plan.cells);
    const count = run(input.length, maxRecords, isTable, plan.mask, this.stamp);
    this.stamp += input.length + 1;
    return count;
  }
}

let scanner: JsonScanner | undefined;

/** Undefined where the runtime has no WebAssembly. */
export function getJsonScanner(): JsonScanner | undefined {
  const kernel = getJsonKernel();
  scanner ??= kernel && new JsonScanner(kernel);
  return kernel && scanner;
}

/** A value as the parser gives it. Undefined if it is absent. */
export function readJsonCell({ bytes, kinds, starts, ends }: JsonCells, cell: number): Decoded | undefined {
  const kind = kinds[cell];
  const start = starts[cell] as number;
  const end = ends[cell] as number;
  if (kind === KIND.text) return bytes.toString(undefined, start, end);
  if (kind === KIND.escaped) return JSON.parse(bytes.toString(undefined, start - 1, end + 1));
  if (kind === KIND.boolean) return bytes[start] === LETTER_T;
  if (kind === KIND.null) return null;
  if (!kind) return undefined;
  return readSmallInteger(bytes, start, end) ?? parseNonFiniteJson(bytes.toString(undefined, start, end));
}

function readSmallInteger(bytes: Buffer, start: number, end: number): number | undefined {
  if (end - start > MAX_SMALL_DIGITS) return undefined;
  let value = 0;
  for (let at = start; at < end; at++) {
    const digit = (bytes[at] as number) - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  return value;
}
