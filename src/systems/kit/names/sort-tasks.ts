import { toDataView } from "../../../core/bytes";
import { Arena, BLOCK_BITS, compareNames, copyName, shared } from "./arena";
import { mergeRuns, sortNames } from "./sort";

/** number of names after which the generator yields */
const STEP = 1024;

/** A task that any thread can run: its input and result are in shared memory, and are not changed afterwards. */
export type SortTask =
  | {
      readonly do: "sort";
      readonly block: Uint8Array;
      /** where the names begin in the block */
      readonly starts: Uint32Array;
      /** the number that the sorted block gets in the arena */
      readonly number: number;
    }
  | {
      readonly do: "merge";
      readonly blocks: Uint8Array[];
      readonly left: Uint32Array;
      readonly right: Uint32Array;
    };

export interface Sorted {
  /** positions in the arena, in the order of the names, without duplicates */
  readonly run: Uint32Array;
  /** only for a "sort" task: the block, rewritten with its names in order */
  readonly block?: Uint8Array;
}

export function* perform(task: SortTask): Generator<void, Sorted> {
  if (task.do === "sort") return yield* sortBlock(task.block, task.starts, task.number);
  return { run: yield* mergeRuns(new Arena(task.blocks), task.left, task.right) };
}

function* sortBlock(block: Uint8Array, starts: Uint32Array, number: number): Generator<void, Required<Sorted>> {
  yield* sortNames(block, starts);
  // Writes the names in order, since neighbours in memory are compared faster later on.
  const rewritten = shared(Uint8Array, block.length);
  const run = shared(Uint32Array, starts.length);
  const base = number << BLOCK_BITS;
  let size = 0;
  let at = 0;
  const [from, to] = [toDataView(block), toDataView(rewritten)];
  const rewrite = (begin: number, end: number) => {
    for (let index = begin; index < end; index++) {
      const start = starts[index] ?? 0;
      if (index > 0 && compareNames(from, starts[index - 1] ?? 0, from, start) === 0) continue;
      run[size++] = (at | base) >>> 0;
      at = copyName(from, start, to, at);
    }
  };
  for (let begin = 0; begin < starts.length; begin += STEP) yield rewrite(begin, Math.min(begin + STEP, starts.length));
  return { run: run.subarray(0, size), block: rewritten.subarray(0, at) };
}
