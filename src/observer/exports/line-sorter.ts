// An external merge sort for the lines of an export. The table editor's own sort keeps only the first rows, and would
// read a large table again for each further part.
//
// 1. Lines are collected up to a limit, sorted, and appended to a temporary file as one run of small blocks.
// 2. The runs are merged in pairs, with one block of each in memory.
import { randomBytes } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { deserialize, serialize } from "node:v8";
import { detach } from "../../core/bytes";
import { sortInSteps } from "../../core/collections/sort-in-steps";
import { inSlices, TimeSlice } from "../../core/deadline";

type Compare<K> = (one: K, other: K) => number;

interface Line<K> {
  readonly key: K;
  readonly text: string;
}

/** Sorted lines, in blocks that are not empty. */
type Run<K> = Generator<readonly Line<K>[], undefined> | AsyncGenerator<readonly Line<K>[], undefined>;

/** The sizes of a run and a block in characters, and what the object and key of each line add to them. */
const [MAX_RUN_SIZE, BLOCK_SIZE, LINE_OVERHEAD] = [16_000_000, 65_536, 150];

const measure = ({ text }: { readonly text: string }): number => text.length + LINE_OVERHEAD;

/** Sorts more lines than fit into memory. Lines with equal keys keep their order. */
export class LineSorter<K> {
  private lines: Line<K>[] = [];
  private size = 0;
  private readonly runs: Run<K>[] = [];
  private readonly path: string;
  private file: FileHandle | undefined;
  private fileSize = 0;

  /**
   * @param target The exported file. The temporary one is beside it, since the system's temporary folder may be in
   *   memory.
   */
  constructor(
    private readonly compare: Compare<K>,
    target: string,
    private readonly signal: AbortSignal,
    private readonly maxRunSize = MAX_RUN_SIZE,
  ) {
    this.path = `${target}.${randomBytes(4).toString("hex")}.sort`;
  }

  async add(key: K, text: string): Promise<void> {
    const line = { key, text: detach(text) };
    this.lines.push(line);
    this.size += measure(line);
    if (this.size >= this.maxRunSize) await this.spill();
  }

  /** The text of all lines, in order. */
  async *read(): AsyncGenerator<string> {
    const slice = new TimeSlice();
    for await (const block of this.merge([...this.runs, await this.takeRun()])) {
      yield block.map(({ text }) => text).join("");
      if (slice.isOver) await slice.next(this.signal);
    }
  }

  async dispose(): Promise<void> {
    await this.file?.close();
    await rm(this.path, { force: true });
  }

  private async takeRun(): Promise<Run<K>> {
    const sorting = sortInSteps(this.lines, (one, other) => this.compare(one.key, other.key));
    this.lines = [];
    this.size = 0;
    return splitBlocks(await inSlices(sorting, this.signal));
  }

  private async spill(): Promise<void> {
    this.file ??= await open(this.path, "ax+", 0o600);
    const start = this.fileSize;
    const lengths: number[] = [];
    for await (const block of await this.takeRun()) {
      const bytes = serialize(block);
      await this.file.appendFile(bytes);
      lengths.push(bytes.length);
      this.fileSize += bytes.length;
    }
    this.runs.push(readRun(this.file, start, lengths));
  }

  private merge(runs: readonly Run<K>[]): Run<K> {
    const half = runs.length >> 1;
    if (half === 0) return runs[0] as Run<K>;
    return mergeRuns(this.merge(runs.slice(0, half)), this.merge(runs.slice(half)), this.compare);
  }
}

function* splitBlocks<K>(lines: readonly Line<K>[]): Generator<readonly Line<K>[], undefined> {
  for (let start = 0, end = 0; start < lines.length; start = end) {
    for (let size = 0; end < lines.length && size < BLOCK_SIZE; end++) size += measure(lines[end] as Line<K>);
    yield lines.slice(start, end);
  }
}

async function* readRun<K>(
  file: FileHandle,
  start: number,
  lengths: readonly number[],
): AsyncGenerator<readonly Line<K>[], undefined> {
  let position = start;
  for (const length of lengths) {
    const { buffer } = await file.read(Buffer.alloc(length), 0, length, position);
    position += length;
    yield deserialize(buffer);
  }
}

async function* mergeRuns<K>(
  earlier: Run<K>,
  later: Run<K>,
  compare: Compare<K>,
): AsyncGenerator<readonly Line<K>[], undefined> {
  const begin = async (run: Run<K>) => ({ run, block: (await run.next()).value, at: 0 });
  const [left, right] = [await begin(earlier), await begin(later)];
  while (left.block || right.block) {
    const merged: Line<K>[] = [];
    for (let size = 0; size < BLOCK_SIZE && (left.block || right.block);) {
      const one = left.block?.[left.at];
      const other = right.block?.[right.at];
      const side = !other || (one && compare(one.key, other.key) <= 0) ? left : right;
      const line = (side === left ? one : other) as Line<K>;
      merged.push(line);
      size += measure(line);
      if (++side.at === side.block?.length) Object.assign(side, await begin(side.run));
    }
    yield merged;
  }
}
