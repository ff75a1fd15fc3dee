import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { bundle } from "../../bundle";
import type { Cell, Family } from "../cell";
import { once } from "../contenders";
import {
  MIN_FILTERED_ROWS,
  type Operation,
  type OrderFiles,
  parseRows,
  provideOrders,
  toOurQuery,
  toPeers,
} from "./orders";

export const FILES = {
  "parquet.flat": { format: "parquet", codec: "snappy", isNested: false, rows: 3_000_000 },
  "parquet.nested": { format: "parquet", codec: "zstd", isNested: true, rows: 3_000_000 },
  "orc.flat": { format: "orc", codec: "zlib", isNested: false, rows: 1_000_000 },
  "orc.nested": { format: "orc", codec: "zstd", isNested: true, rows: 1_000_000 },
  "avro.flat": { format: "avro", codec: "snappy", isNested: false, rows: 500_000 },
  "avro.nested": { format: "avro", codec: "deflate", isNested: true, rows: 500_000 },
  "csv.flat": { format: "csv", codec: "none", isNested: false, rows: 1_000_000 },
  "csv.gzip": { format: "csv", codec: "gzip", isNested: false, rows: 500_000 },
  "jsonl.flat": { format: "jsonl", codec: "none", isNested: false, rows: 1_000_000 },
  "jsonl.nested": { format: "jsonl", codec: "zstd", isNested: true, rows: 500_000 },
} as const satisfies Record<string, OrderFiles>;

const PRINTED_ROWS = 250_000;
const OPERATIONS: readonly Operation[] = ["text", "condition", "count", "sort", "print"];

/** Local data files. */
export const listFileCells: Family = ({ smoke, folder, scale }) => {
  const bundleTask = once(() => bundle("test/bench/matrix/files/table-task.ts", folder));
  async function provide(given: OrderFiles, operation: Operation): Promise<Cell> {
    const rows = scale(operation === "print" ? PRINTED_ROWS : given.rows);
    const files = { ...given, rows: operation === "condition" ? Math.max(rows, MIN_FILTERED_ROWS) : rows };
    const written = await provideOrders(files, smoke);
    const path = join(written, ...(await readdir(written)));
    const ours =
      operation === "sort" || operation === "page"
        ? { command: process.execPath, args: [await bundleTask(), path, operation], parse: parseRows(operation) }
        : toOurQuery(files, operation, path);
    return { ours, peers: await toPeers(files, operation, path, smoke) };
  }
  const cells = Object.entries(FILES).flatMap(([name, files]) => {
    const more: readonly Operation[] = name === "parquet.flat" || name === "csv.flat" ? ["page", "duplicates"] : [];
    return [...OPERATIONS, ...more].map((operation) => [`files.${name}.${operation}`, () => provide(files, operation)]);
  });
  const inLists = (["parquet", "orc", "avro", "jsonl"] as const).flatMap((format) =>
    (["condition", "count"] as const).map((operation) => [
      `files.${format}.items.${operation}`,
      () => provide({ ...FILES[`${format}.nested`], hasItems: true }, operation),
    ]),
  );
  const number = ["files.parquet.flat.number", () => provide(FILES["parquet.flat"], "number")];
  return Object.fromEntries([...cells, ...inLists, number]);
};
