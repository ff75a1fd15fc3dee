import { combineSignals } from "../../../core/activity";
import { findReadAhead, readingAhead } from "../../read-ahead/read-ahead";
import type { Row } from "../../table";

/** The most files that are read at the same time. Each keeps a page of every column in memory. */
const MAX_PARALLEL_FILES = 4;
/** A file with more picked rows needs most of its pages, which are then fetched ahead. Only one such file waits. */
const MAX_SPARSE_ROWS = 100;

/** The rows that a pick takes from one file. */
export interface FilePick {
  readonly rows: number;
  readonly isRemote: boolean;
  /** Reads the rows. It may stop early. */
  read(signal: AbortSignal): AsyncIterable<Row>;
}

/**
 * Yields the picked rows of one file after the other, and stops where one is missing. Finding a single row takes many
 * requests that wait for each other, so the next files are begun early, as far as their first row.
 */
export async function* pickFromFiles(picks: AsyncIterable<FilePick>, signal: AbortSignal): AsyncGenerator<Row> {
  const stop = new AbortController();
  const begun: BegunPick[] = [];
  try {
    for await (const pick of picks) {
      const isDense = pick.rows > MAX_SPARSE_ROWS;
      const parallel = pick.isRemote && findReadAhead(signal) ? (isDense ? 2 : MAX_PARALLEL_FILES) : 1;
      while (begun.length >= parallel) if (!(yield* finishFirst(begun))) return;
      const inner = combineSignals(signal, stop.signal);
      const rows = readingAhead(inner, (own) => pick.read(own), isDense);
      const first = rows.next();
      // The failure is thrown when the file has its turn.
      first.catch(() => {});
      begun.push({ count: pick.rows, rows, first });
      if (parallel === 1 && !(yield* finishFirst(begun))) return;
    }
    while (begun.length > 0) if (!(yield* finishFirst(begun))) return;
  } finally {
    if (begun.length > 0) stop.abort();
    await Promise.allSettled(begun.map(({ rows }) => rows.return(undefined)));
  }
}

interface BegunPick {
  readonly count: number;
  readonly rows: AsyncGenerator<Row>;
  readonly first: Promise<IteratorResult<Row>>;
}

/** Yields the rows of the first file, and removes it. Returns whether it had them all. */
async function* finishFirst(begun: BegunPick[]): AsyncGenerator<Row, boolean> {
  const { count, rows, first } = begun[0] as BegunPick;
  let read = 0;
  for (let next = await first; !next.done; next = await rows.next()) {
    yield next.value;
    read++;
  }
  begun.shift();
  return read === count;
}
