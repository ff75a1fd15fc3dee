// Reads Iceberg's position and equality delete files into indexes, which mark the deleted rows of a data file.

import { getOrCreate } from "../../../core/collections/group-by";
import { text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError } from "../../budget";
import { openTable } from "../../open-table";
import type { Table, TableFile } from "../../table";
import { type Files, skipReason } from "../directory/files";
import type { CellSource } from "../directory/layout";
import { resolveInside } from "../directory/paths";
import { setBit } from "./deleted-rows";
import { compileKey } from "./equality-key";
import { missing } from "./metadata";
import { bindFields } from "./schema-layout";
import type { SchemaField } from "./snapshot";
import { OUTSIDE } from "./table-log";
import { visitRows } from "./visit-rows";

export interface DeleteFile {
  /** Its path in the manifest. */
  readonly written: string;
  readonly size: number;
  readonly rows: number;
  readonly sequence: number;
}

interface DeleteIndex {
  /** The cells that it needs of a delete file. */
  bind(file: Table): readonly CellSource[];
  /** Adds a row. Files come newest first, and one may come again after a failure. */
  add(cells: readonly Decoded[], sequence: number): void;
}

interface TablePlace {
  readonly files: Files;
  readonly root: string;
  readonly location?: string;
}

/** Delete files that apply to the same data files, apart from their age. They share one index. */
export class DeleteGroup<Index extends DeleteIndex> {
  /** The highest sequence number. */
  newest = -1;
  /** The memory of the whole index, in the keys of an equality delete. */
  weight = 0;
  private readonly files: DeleteFile[] = [];
  private state: { readonly index: Index; readonly unread: DeleteFile[]; turn: Promise<unknown> } | undefined;

  constructor(
    private readonly table: TablePlace,
    private readonly createIndex: () => Index,
    private readonly rowWeight: number,
  ) {}

  add(file: DeleteFile): void {
    this.files.push(file);
    this.newest = Math.max(this.newest, file.sequence);
    this.weight += file.rows * this.rowWeight;
  }

  unload(): void {
    this.state = undefined;
  }

  /** The index with at least the files from this sequence number on. Rejects with a `DecodeError` that names a file. */
  load(oldest: number, signal: AbortSignal): Promise<Index> {
    this.state ??= {
      index: this.createIndex(),
      unread: this.files.toSorted((one, other) => one.sequence - other.sequence),
      turn: Promise.resolve(),
    };
    const { index, unread, turn } = this.state;
    // Data files are opened concurrently, and each caller has its own signal.
    const loading = turn.then(async () => {
      for (let batch = listNext(unread, oldest); batch.length > 0; batch = listNext(unread, oldest)) {
        const opening = batch.map((file) => this.open(file, signal));
        await Promise.allSettled(opening);
        for (const [at, file] of batch.entries()) {
          await readInto(index, file, opening[at] as Promise<Table>, signal);
          unread.pop();
        }
      }
      return index;
    });
    this.state.turn = loading.catch(() => {});
    return loading;
  }

  private async open({ written, size }: DeleteFile, signal: AbortSignal): Promise<Table> {
    const { files, root, location } = this.table;
    const path = resolveInside(root, written, location);
    if (path === undefined) throw new DecodeError(OUTSIDE);
    const file = await openTable(await files.open(path, size, signal), path, signal);
    return file.inSnapshot?.(false) ?? file;
  }
}

/** The most files that are opened at once. Opening a small remote file also fetches it. */
const MAX_PARALLEL_FILES = 8;

const listNext = (unread: readonly DeleteFile[], oldest: number): readonly DeleteFile[] =>
  unread
    .slice(-MAX_PARALLEL_FILES)
    .filter(({ sequence }) => sequence >= oldest)
    .reverse();

async function readInto(index: DeleteIndex, file: DeleteFile, opening: Promise<Table>, signal: AbortSignal) {
  try {
    const table = await opening;
    const rows = await visitRows(table, index.bind(table), signal, (cells, row) =>
      row < file.rows ? index.add(cells, file.sequence) : missing("record_count"),
    );
    // Avro that is cut between two blocks looks complete.
    if (rows < file.rows) missing("record_count");
  } catch (error) {
    throw new DecodeError(text("Its delete file {0} cannot be read. {1}", file.written, skipReason(error)));
  }
}

/** The deleted positions, by the path of their data file and then by the sequence number of the delete. */
export class PositionIndex implements DeleteIndex {
  private readonly byPath = new Map<Decoded, Map<number, number[]>>();

  bind({ columns }: Table): readonly CellSource[] {
    return ["file_path", "pos"].map((wanted) => {
      const index = columns.findIndex(({ name }) => name === wanted);
      return index < 0 ? missing(wanted) : { index };
    });
  }

  add([path, position]: readonly Decoded[], sequence: number): void {
    if (typeof path !== "string") missing("file_path");
    if (typeof position !== "number" || position < 0) missing("pos");
    const bySequence = getOrCreate(this.byPath, path, () => new Map<number, number[]>());
    getOrCreate(bySequence, sequence, (): number[] => []).push(position);
  }

  mark(bits: Uint8Array, rows: number, path: string, sequence: number): void {
    for (const [deletedAt, positions] of this.byPath.get(path) ?? [])
      if (deletedAt >= sequence) for (const position of positions) if (position < rows) setBit(bits, position);
  }
}

/** The sequence number of the latest delete of each key. A row is deleted if its file is older. */
export class EqualityIndex implements DeleteIndex {
  private readonly latest = new Map<unknown, number>();
  private readonly toKey: (cells: readonly Decoded[]) => unknown;

  /** @param fields The compared columns. A struct has only its compared field. */
  constructor(private readonly fields: readonly SchemaField[]) {
    this.toKey = compileKey(fields);
  }

  bind(file: Table): readonly CellSource[] {
    const sources = bindFields(file, this.fields);
    return sources.every((source) => "index" in source) ? sources : missing("equality_ids");
  }

  add(cells: readonly Decoded[], sequence: number): void {
    const key = this.toKey(cells);
    if (!this.latest.has(key)) this.latest.set(key, sequence);
  }

  async mark(bits: Uint8Array, file: Table, keys: TableFile["keys"], sequence: number, signal: AbortSignal) {
    await visitRows(file, bindFields(file, this.fields, keys), signal, (cells, row) => {
      if ((this.latest.get(this.toKey(cells)) ?? -1) > sequence) setBit(bits, row);
    });
  }
}
