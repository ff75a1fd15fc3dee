import { setImmediate as nextTurn } from "node:timers/promises";
import type { Range } from "../../../src/core/contract/system";
import { throwIfAborted } from "../../../src/core/deadline";
import type { ByteSource, Table } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { openDocumentSource } from "../../../src/systems/kit/document-source";
import { NEVER } from "../../support/session";
import { filesOf } from "../tables/memory-files";
import { BINARY, I32, I64, LIST, list, STRUCT, struct } from "../tables/thrift";

export interface Request extends Range {
  readonly path: string;
  readonly signal: AbortSignal;
}

/** Files on a server that responds a turn of the event loop later, and counts what it is asked. */
export class DistantFiles {
  readonly requests: Request[] = [];
  readonly underWay = new Set<Request>();
  /** The longest chain of requests that each followed a response. */
  trips = 0;
  /** The most background requests, and the most files with one, at the same time. */
  readonly peak = { requests: 0, files: 0 };
  /** Runs before each response. It may delay it, or throw. */
  onRequest: (request: Request) => Promise<void> | void = () => {};

  constructor(private readonly contents: Readonly<Record<string, Buffer>>) {}

  get bytes(): number {
    return this.requests.reduce((sum, { length }) => sum + length, 0);
  }

  /** @param isSmallRemote True to read even small files in ranges, which a session would fetch whole. */
  openTable(isSmallRemote = false): Promise<Table> {
    const open = (path: string, size: number, signal: AbortSignal): ByteSource | Promise<ByteSource> => {
      if (!isSmallRemote) return openDocumentSource(size, signal, (range, inner) => this.read(path, range, inner));
      const bind = (isBackground: boolean) => async (offset: number, length: number, inner: AbortSignal) =>
        (await this.read(path, { offset, length, isBackground }, inner)).bytes;
      return { size, read: bind(false), remote: { tailOffset: size, read: bind(true) } };
    };
    return openDirectory({ ...filesOf(this.contents), open }, "/data", NEVER);
  }

  private async read(path: string, range: Range, signal: AbortSignal) {
    throwIfAborted(signal);
    const request = { ...range, path, signal };
    const trip = this.trips + 1;
    this.requests.push(request);
    this.underWay.add(request);
    const background = [...this.underWay].filter(({ isBackground }) => isBackground);
    this.peak.requests = Math.max(this.peak.requests, background.length);
    this.peak.files = Math.max(this.peak.files, new Set(background.map((one) => one.path)).size);
    try {
      await nextTurn();
      await this.onRequest(request);
    } finally {
      this.underWay.delete(request);
    }
    throwIfAborted(signal);
    this.trips = Math.max(this.trips, trip);
    const content = this.contents[path.slice("/data/".length)] as Buffer;
    return { bytes: Buffer.from(content.subarray(range.offset, range.offset + range.length)) };
  }
}

export interface NumbersShape {
  readonly groups: number;
  /** The pages of each column in a group. */
  readonly pages: number;
  readonly pageRows: number;
  /** True if each chunk says where its pages are, as Spark's do. */
  readonly hasIndex?: boolean;
}

/** The cells of each column, by the number of their row. */
export const CELLS = {
  id: (row: number) => row,
  noise: (row: number) => Math.imul(row, 0x9e3779b1) >>> 1,
  digit: (row: number) => row % 10,
};

/** A Parquet file without compression, in which each cell takes four bytes. */
export function writeNumbers({ groups, pages, pageRows, hasIndex }: NumbersShape, firstRow = 0): Buffer {
  const toBinary = (text: string) => [text.length, ...Buffer.from(text)];
  const [rows, size] = [pages * pageRows, 4 * pageRows];
  const dataHeader = struct([1, I32, pageRows], [2, I32, 0], [3, I32, 3], [4, I32, 3]);
  const header = Buffer.from(struct([1, I32, 0], [2, I32, size], [3, I32, size], [5, STRUCT, dataHeader]));
  const chunkBytes = pages * (header.length + size);
  const parts: Uint8Array[] = [Buffer.from("PAR1")];
  let offset = 4;
  const rowGroups = Array.from({ length: groups }, (_, group) => {
    const chunks = Object.entries(CELLS).map(([name, toCell]) => {
      for (let page = 0; page < pages; page++) {
        const first = firstRow + group * rows + page * pageRows;
        parts.push(header, new Uint8Array(new Int32Array(pageRows).map((_cell, at) => toCell(first + at)).buffer));
      }
      const start = offset;
      offset += chunkBytes;
      const meta = struct(
        [1, I32, 1],
        [2, LIST, list(I32, [[0]])],
        [3, LIST, list(BINARY, [toBinary(name)])],
        [4, I32, 0],
        [5, I64, rows],
        [6, I64, chunkBytes],
        [7, I64, chunkBytes],
        [9, I64, start],
      );
      if (!hasIndex) return struct([2, I64, start], [3, STRUCT, meta]);
      const locate = (page: number) =>
        struct([1, I64, start + (page * chunkBytes) / pages], [2, I32, chunkBytes / pages], [3, I64, page * pageRows]);
      const index = Buffer.from(
        struct([
          1,
          LIST,
          list(
            STRUCT,
            Array.from({ length: pages }, (_page, at) => locate(at)),
          ),
        ]),
      );
      parts.push(index);
      offset += index.length;
      return struct([2, I64, start], [3, STRUCT, meta], [4, I64, start + chunkBytes], [5, I32, index.length]);
    });
    return struct([1, LIST, list(STRUCT, chunks)], [2, I64, 3 * chunkBytes], [3, I64, rows]);
  });
  const fields = Object.keys(CELLS).map((name) => struct([1, I32, 1], [3, I32, 0], [4, BINARY, toBinary(name)]));
  const footer = struct(
    [1, I32, 1],
    [2, LIST, list(STRUCT, [struct([4, BINARY, [0]], [5, I32, fields.length]), ...fields])],
    [3, I64, groups * rows],
    [4, LIST, list(STRUCT, rowGroups)],
  );
  const length = new Uint8Array(Uint32Array.of(footer.length).buffer);
  return Buffer.concat([...parts, Buffer.from(footer), length, Buffer.from("PAR1")]);
}
