import type { ScanRequest } from "../../column-scan";
import { TABLE_FORMATS } from "../../file-kind";
import { SEQUENTIAL } from "../../read-ahead/file-plan";
import { findReadAhead, listSequentialSteps, type ReadAhead } from "../../read-ahead/read-ahead";
import { identifyScan } from "../../read-ahead/scan-ranges";
import type { ByteSource, Table } from "../../table";
import type { Part, Parts, PartTest } from "../parts";
import type { Files } from "./files";

/** The most files that a scan opens in advance. */
const MAX_SCAN_FILES = 8;
/** The further files that a scan opens in advance if it will read them all. */
const HEAD_START_FILES = 2;
/** Opening a file of a cluster reads about this much at most. */
const OPENING_BYTES = 1024 * 1024;
/** A page may open more files than a scan, if they are so small that they take no more memory. */
const MAX_PAGE_FILES = 32;
const MAX_PAGE_BYTES = MAX_SCAN_FILES * OPENING_BYTES;

/** A file that is being opened. It gives undefined if that fails. */
type Opening = Promise<ByteSource | undefined>;

interface FileScan {
  readonly table: Table;
  /** The request for all rows of that file, with the indexes of its own columns. */
  readonly request: ScanRequest;
}

/**
 * Opens the next files while one is read, since most of the time for a small file is spent waiting. That may set their
 * access times, so it goes no further ahead than the scans have come, or than a count or a page will probably reach.
 */
export class FilesAhead {
  private opening = new Map<Part, Opening>();
  /** The read that already has a plan for a file. */
  private readonly planned = new WeakMap<Opening, ReadAhead>();
  private readonly tables = new WeakMap<ByteSource, () => Promise<Table | undefined>>();
  private scanned = 0;
  /** The highest density of the files that pages have finished. It makes the estimates open too few files, not too many. */
  private rowsPerByte = 0;

  constructor(
    private readonly files: Files,
    private readonly parts: Parts,
    private readonly isOpen: (part: Part) => boolean,
    private readonly openTable: (source: ByteSource, path: string, signal: AbortSignal) => Promise<Table>,
  ) {}

  async open(part: Part, signal: AbortSignal): Promise<ByteSource> {
    const ahead = this.opening.get(part);
    this.opening.delete(part);
    // A failure may be that of an earlier call's signal, so the file is tried again.
    return (await ahead) ?? this.files.open(part.path, part.size, signal);
  }

  /** The table of a file whose scan was planned ahead, so that its footer is read only once. */
  async takeTable(source: ByteSource): Promise<Table | undefined> {
    return this.tables.get(source)?.();
  }

  /** Call it when a scan has finished the part at `index`, and also before its first one if it will read to the end. */
  async advance(index: number, isRuledOut: PartTest, scan: FileScan, signal: AbortSignal): Promise<void> {
    const last =
      index + Math.min(++this.scanned + (findReadAhead(signal)?.readsToEnd ? HEAD_START_FILES : 0), MAX_SCAN_FILES);
    const opening: typeof this.opening = new Map();
    for (let at = index + 1; at <= last; at++) {
      const part = await this.parts.at(at, signal);
      if (!part) break;
      if ((await isRuledOut(part)) || !mayHaveRows(part)) continue;
      const source = this.begin(part, signal);
      opening.set(part, source);
      this.planScan(part, source, scan, signal);
    }
    this.opening = opening;
  }

  /** Call it when a page has finished the part at `index`, and lacks more rows. */
  async preparePage(finished: Part, index: number, lacking: number, signal: AbortSignal): Promise<void> {
    // A local file is listed without its size, and opens at once.
    if (!finished.rows || !finished.size) return;
    this.rowsPerByte = Math.max(this.rowsPerByte, finished.rows / finished.size);
    const opening: typeof this.opening = new Map();
    let rows = 0;
    let bytes = 0;
    for (let ahead = 0; ahead < MAX_PAGE_FILES && rows < lacking && bytes < MAX_PAGE_BYTES; ahead++) {
      const expected = Math.min(MAX_PAGE_FILES - ahead, (lacking - rows) / finished.rows);
      const part = await this.parts.at(index + 1 + ahead, signal, expected);
      if (!part) break;
      if (!mayHaveRows(part)) continue;
      if (!this.isOpen(part)) opening.set(part, this.begin(part, signal));
      rows += part.rows ?? Math.ceil(part.size * this.rowsPerByte);
      bytes += Math.min(part.size, OPENING_BYTES);
    }
    // A file that a new estimate leaves out is still the next to be read.
    this.opening = new Map([...new Map([...opening, ...this.opening])].slice(0, MAX_PAGE_FILES));
  }

  /** Lets a scan read ahead into a file, on the assumption that it is like an earlier one. */
  private planScan(part: Part, opening: Opening, { table, request }: FileScan, signal: AbortSignal): void {
    const ahead = findReadAhead(signal);
    if (!ahead || this.planned.get(opening) === ahead || this.isOpen(part)) return;
    this.planned.set(opening, ahead);
    if (!table.format.some((id) => TABLE_FORMATS.some((format) => format.id === id && format.fromEnd))) {
      ahead.expectLater(opening, SEQUENTIAL, ({ remote }) => (remote ? listSequentialSteps(0, remote) : []));
      return;
    }
    const names = request.columns.map((column) => table.columns[column]?.name);
    const { tables, openTable } = this;
    void opening.then((source) => {
      let opened: Promise<Table | undefined> | undefined;
      if (!source?.remote) return;
      tables.set(source, () => {
        // A file of another format is opened again in its turn, with the text options of its directory.
        opened ??= openTable(source, part.path, ahead.signal).then(
          (next) => (next.listScanSteps ? next : undefined),
          () => undefined,
        );
        return opened;
      });
    });
    ahead.expectLater(opening, identifyScan(request), async function* (source) {
      const next = await tables.get(source)?.();
      if (request.columns.every((column, at) => next?.columns[column]?.name === names[at]))
        yield* next?.listScanSteps?.(request, ahead.signal) ?? [];
    });
  }

  private begin(part: Part, signal: AbortSignal): Opening {
    const open = async () => this.files.open(part.path, part.size, signal);
    return this.opening.get(part) ?? open().catch(() => undefined);
  }
}

const mayHaveRows = ({ skipped, rows }: Part): boolean => !skipped && rows !== 0;
