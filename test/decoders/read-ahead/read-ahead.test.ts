// @needs nothing @gate

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { Failure, hasCode } from "../../../src/core/failure";
import { withoutShortcuts } from "../../../src/core/shortcuts";
import { verbatim } from "../../../src/core/text";
import { formatValue } from "../../../src/core/values/format-value";
import { expectRanges, readingAhead, withReadAhead } from "../../../src/decoders/read-ahead/read-ahead";
import { bytesSource, type Table } from "../../../src/decoders/table";
import { findRows, type RowQuery } from "../../../src/tables/find-rows";
import { pickRows, readBatches } from "../../../src/tables/read-batches";
import { ALL_ROWS, rowFilter } from "../../../src/tables/row-filter";
import { Random } from "../../support/random";
import { NEVER } from "../../support/session";
import { countTable } from "../../tables/count-table";
import { createRandom, writeRandomParquet } from "../../tables/random-parquet";
import { loadBatchFile, MIXED_FILES } from "../tables/batch-files";
import { CELLS, DistantFiles, type NumbersShape, type Request, writeNumbers } from "./distant-files";

const MB = 1024 * 1024;
/** Opening a file asks for its last 64 KB, and for as much behind them. */
const OPENING_BYTES = 128 * 1024;
/** A column has 2 MB in each group. */
const LARGE: NumbersShape = { groups: 2, pages: 4, pageRows: 131_072 };

const countRows = ({ groups, pages, pageRows }: NumbersShape) => groups * pages * pageRows;
const sumBelow = (rows: number) => (rows * (rows - 1)) / 2;

function serveNumbers(files: number, shape: NumbersShape): DistantFiles {
  const write = (file: number) => [`${100 + file}.parquet`, writeNumbers(shape, file * countRows(shape))];
  return new DistantFiles(Object.fromEntries(Array.from({ length: files }, (_, file) => write(file))));
}

/** Adds unused bytes before the footer of a Parquet file, since a small file is fetched whole. */
function pad(file: Buffer): Buffer {
  const footer = file.length - 8 - file.readUInt32LE(file.length - 8);
  return Buffer.concat([file.subarray(0, footer), Buffer.alloc(MB), file.subarray(footer)]);
}

async function find(table: Table, query: Partial<RowQuery<string>>) {
  const found = [];
  const whole = { filter: ALL_ROWS, limit: 10_000, formatCell: (cell: unknown) => formatValue(cell as null), ...query };
  for await (const { rows } of findRows(table, whole, NEVER)) found.push(...rows);
  return found;
}

/** Reads the IDs up to a row, and then waits until no more is requested. */
async function pauseAt(server: DistantFiles, row: number, signal = NEVER) {
  const table = await server.openTable();
  const batches = readBatches(table, { first: 0, columns: [0] }, signal);
  for (let read = 0; read < row;) read += (await batches.next()).value.count;
  do await nextTurn();
  while (server.underWay.size > 0);
  return { table, batches };
}

describe("reading a distant table ahead", () => {
  it("keeps several requests under way, also for the next file, and fetches each byte of the column once", async () => {
    const server = serveNumbers(3, LARGE);
    const rows = 3 * countRows(LARGE);
    assert.deepEqual((await countTable(await server.openTable())).answer, { count: rows, sum: sumBelow(rows) });
    assert.ok(server.peak.requests >= 4 && server.peak.requests <= 8, `${server.peak.requests}`);
    assert.ok(server.peak.files >= 2);
    // Each page has a header.
    assert.ok(server.bytes <= 4 * rows + 3 * (OPENING_BYTES + 1024), `${server.bytes}`);
  });

  it("lets the chunks of small row groups share requests", async () => {
    const shape = { groups: 400, pages: 1, pageRows: 1_000 };
    const server = serveNumbers(1, shape);
    assert.equal((await countTable(await server.openTable())).answer.sum, sumBelow(countRows(shape)));
    assert.ok(server.requests.length <= 10, `${server.requests.length}`);
  });

  const lines = Array.from({ length: 100_000 }, (_, id) => ({ id, token: randomBytes(48).toString("hex") }));
  const toCsv = () => Buffer.from(`id,token\n${lines.map(({ id, token }) => `${id},t${token}\n`).join("")}`);
  for (const [extension, write] of Object.entries({
    csv: toCsv,
    "csv.gz": () => gzipSync(toCsv(), { level: 1 }),
    jsonl: () => Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join("")),
  }))
    it(`does so for ${extension}`, async () => {
      const content = write();
      const server = new DistantFiles(Object.fromEntries([1, 2, 3, 4].map((at) => [`${at}.${extension}`, content])));
      const { answer } = await countTable(await server.openTable());
      assert.deepEqual(answer, { count: 4 * lines.length, sum: 4 * sumBelow(lines.length) });
      assert.ok(server.peak.requests >= 3 && server.peak.files >= 2, JSON.stringify(server.peak));
      assert.ok(server.bytes <= 4 * (content.length + MB), `${server.bytes} of ${4 * content.length}`);
    });

  it("fetches the rows of a sort ahead if they lie all over a row group, and not if they are few", async () => {
    const shape = { groups: 1, pages: 16, pageRows: 65_536 };
    for (const [limit, isAhead] of [
      [1_000, true],
      [2, false],
    ] as const) {
      const server = serveNumbers(1, shape);
      const found = await find(await server.openTable(), { sort: { column: 1, descending: true }, limit });
      const highest = Int32Array.from({ length: countRows(shape) }, (_, row) => CELLS.noise(row))
        .sort()
        .reverse();
      assert.deepEqual(
        found.map(({ cells }) => Number(cells[1])),
        [...highest.subarray(0, limit)],
      );
      // A page has 256 KB.
      assert.equal(
        server.requests.some(({ offset, length }) => offset < 3 * MB && length >= MB),
        isAhead,
      );
    }
  });

  it("picks single rows from several files at a time, and by the index of their pages if there is one", async () => {
    const trips: number[] = [];
    for (const hasIndex of [false, true]) {
      const shape = { groups: 1, pages: 40, pageRows: 20_000, hasIndex };
      const server = serveNumbers(4, shape);
      const table = await server.openTable();
      await countTable(table);
      const before = server.trips;
      const indexes = [0, 1, 2, 3].map((file) => file * countRows(shape) + 690_123);
      const rows = [];
      for await (const row of pickRows(table, indexes, () => assert.fail(), NEVER)) rows.push(row);
      assert.deepEqual(
        rows,
        indexes.map((row) => Object.values(CELLS).map((toCell) => toCell(row))),
      );
      trips.push(server.trips - before);
    }
    // Each file has 34 pages before the row.
    assert.ok((trips[0] as number) < 2 * 34 && (trips[1] as number) < 12, `${trips}`);
  });

  it("is not done for a page of rows, which does not wait for a scan either", async () => {
    const server = serveNumbers(2, LARGE);
    const { table, batches } = await pauseAt(server, 1);
    const stalled = new AbortController();
    const stall = new Promise<void>((resolve) => stalled.signal.addEventListener("abort", () => resolve()));
    server.onRequest = ({ isBackground }) => (isBackground ? stall : undefined);
    const scanning = (async () => {
      for await (const _ of batches);
    })();
    while (server.underWay.size === 0) await nextTurn();
    const before = server.requests.length;
    assert.equal((await table.rows(600_000, 200, NEVER)).rows[0]?.[0], 600_000);
    assert.ok(server.requests.slice(before).some(({ isBackground }) => !isBackground));
    stalled.abort();
    await scanning;
  });

  it("fetches no more ahead than has been read, and at most 32 MB", async () => {
    for (const [read, ahead] of [
      [2 * MB, 3 * MB],
      [40 * MB, 33 * MB],
    ] as const) {
      const server = serveNumbers(1, { ...LARGE, groups: read > 2 * MB ? 42 : 8 });
      const { batches } = await pauseAt(server, read / 4);
      assert.ok(server.bytes > read + ahead / 3 && server.bytes <= read + ahead + MB, `${server.bytes / MB}`);
      await batches.return(undefined);
    }
  });

  for (const how of ["canceled", "left"])
    it(`ends its requests when it is ${how}`, async () => {
      const shape = { ...LARGE, groups: 4 };
      const server = serveNumbers(2, shape);
      // These get no response. The others may all have one by the time that a slow reader sees its batch.
      const isHeld = ({ offset, isBackground }: Request) => isBackground && offset > 12 * MB;
      server.onRequest = (request) => (isHeld(request) ? new Promise(() => {}) : undefined);
      const stop = new AbortController();
      const reading = (async () => {
        for await (const _ of readBatches(await server.openTable(), { first: 0, columns: [0] }, stop.signal)) {
          if (![...server.underWay].some(isHeld)) continue;
          if (how === "left") break;
          stop.abort();
        }
      })();
      await (how === "left" ? reading : assert.rejects(reading, (error) => hasCode(error, "cancelled")));
      const sent = server.requests.length;
      const left = [...server.underWay].filter(({ isBackground }) => isBackground);
      assert.ok(left.length > 0 && left.every(({ signal }) => signal.aborted));
      for (let turn = 0; turn < 10; turn++) await nextTurn();
      assert.equal(server.requests.length, sent);
      assert.ok(server.bytes < 4 * 2 * countRows(shape));
    });

  it("asks again for a piece that failed before it was needed, and fails if the server stays away", async () => {
    const closed = new Failure({ code: "closed", what: verbatim("Closed.") });
    for (const staysAway of [false, true]) {
      const server = serveNumbers(1, { ...LARGE, groups: 8 });
      let isAway = true;
      server.onRequest = ({ offset, isBackground }) => {
        if (isAway && isBackground && offset > 12 * MB) throw closed;
      };
      const { batches } = await pauseAt(server, MB - 131_072);
      assert.ok(server.requests.some(({ offset, isBackground }) => isBackground && offset > 12 * MB));
      isAway = staysAway;
      let read = 0;
      const finish = async () => {
        for await (const { first, count } of batches) read = first + count;
      };
      if (staysAway) await assert.rejects(finish, closed);
      else assert.equal(await finish().then(() => read), 4 * MB);
    }
  });

  it("gives the rows of the plain path in folders of random, damaged and unlike files", async () => {
    const random = createRandom(1);
    const parquet = () =>
      Array.from({ length: 6 }, (_, at) => [`${at}.parquet`, pad(writeRandomParquet(random, at === 3))]);
    const copy = (name: string) => [1, 2, 3, 4].map((at) => [`${at}-${name}`, loadBatchFile(name).bytes]);
    const folders = [parquet(), ...MIXED_FILES.map(copy), [...parquet(), ...MIXED_FILES.flatMap(copy)]];
    for (const entries of folders) {
      const server = new DistantFiles(Object.fromEntries(entries));
      const ask = async () => {
        const table = await server.openTable(true);
        const matches = await find(table, { filter: rowFilter("7", table) });
        const sorted = await find(await server.openTable(true), { sort: { column: 0, descending: false } });
        // A row ends with the last column that was known when it was read.
        return [...matches, ...sorted].map(({ index, cells }) => `${index} ${cells.join("\t").trimEnd()}`);
      };
      const expected = await withoutShortcuts(ask);
      assert.equal(server.peak.requests, 0);
      assert.deepEqual(await ask(), expected);
      assert.ok(server.peak.requests > 0, entries[0]?.[0] as string);
    }
  });

  it("gives the file's bytes whatever the plan says", async () => {
    const content = randomBytes(6 * MB);
    const plain = bytesSource(content);
    for (let seed = 1; seed <= 200; seed++) {
      const random = new Random(seed);
      const drawRange = () => {
        const start = random.below(content.length + 1_000) - 500;
        return { start, end: start + random.spread(4 * MB) };
      };
      const steps = Array.from({ length: random.below(6) }, () => Array.from({ length: random.below(8) }, drawRange));
      const remote = { tailOffset: content.length - random.spread(MB), read: plain.read };
      const source = withReadAhead({ ...plain, remote }, random.chance(0.3));
      const check = async function* (signal: AbortSignal) {
        expectRanges(source, "any", () => steps, signal);
        for (let at = 0, offset = 0; at < 20; at++) {
          const length = random.spread(2 * MB);
          const bytes = await source.read(
            offset,
            length,
            signal,
            random.chance(0.5) ? Buffer.alloc(length) : undefined,
          );
          yield content.subarray(offset, offset + length).equals(bytes);
          offset = random.chance(0.7) ? offset + length : random.below(content.length);
        }
      };
      for await (const isEqual of readingAhead(NEVER, check)) assert.ok(isEqual, `seed ${seed}`);
    }
  });
});
