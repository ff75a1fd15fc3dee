import { join } from "node:path";
import type { Contender } from "../cell";
import { execute, findPython, provideFolder, splitLines, toCli } from "../contenders";

/** Generated orders with 12 mixed columns. */
export interface OrderFiles {
  readonly format: "parquet" | "orc" | "avro" | "csv" | "jsonl";
  readonly codec: string;
  readonly isNested: boolean;
  /** true: there is also a list of structs */
  readonly hasItems?: boolean;
  readonly rows: number;
  /** the number of files; default 1 */
  readonly parts?: number;
}

/** The condition matches one row in 10,000, and a cell without a result fails, also in a smoke run. */
export const MIN_FILTERED_ROWS = 50_000;

export type Query = "text" | "number" | "condition" | "count" | "duplicates" | "print";
/** The command line cannot sort, so the table editor's code does. */
export type Operation = Query | "sort" | "page";

export const DUCKDB = { folder: "python-duckdb-2.0.0", packages: ["duckdb==2.0.0"] };
export const ALL_PEERS = {
  folder: "python-matrix-1",
  packages: [
    ...DUCKDB.packages,
    "pyarrow==26.0.1",
    "polars==2.2.0",
    "fastavro==1.14.0",
    "cramjam==2.15.1",
    "orjson==3.13.0",
  ],
};
const PEERS = { parquet: "duckdb", csv: "duckdb", jsonl: "duckdb", orc: "pyarrow", avro: "polars" };
/** Of more rows, only evenly spaced ones are compared cell by cell. */
const MAX_COMPARED_ROWS = 10_000;

/** A smoke run saves an installation where DuckDB can also write the files. */
const needsOnlyDuckdb = ({ format }: OrderFiles, smoke: boolean): boolean => smoke && PEERS[format] === "duckdb";

const nameShape = ({ isNested, hasItems }: OrderFiles): string => (hasItems ? "items" : isNested ? "nested" : "flat");

/** Writes the files once, and returns their folder. */
export function provideOrders(files: OrderFiles, smoke: boolean): Promise<string> {
  const { format, codec, rows, parts = 1 } = files;
  const writer = needsOnlyDuckdb(files, smoke) ? "duckdb" : "pyarrow";
  const name = ["orders", format, codec, nameShape(files), rows, parts, writer].join("-");
  return provideFolder(name, async (draft) => {
    const { command, env } = await findPython(writer === "duckdb" ? DUCKDB : ALL_PEERS);
    await execute(command, [join(__dirname, "write_orders.py"), draft, JSON.stringify(files), writer], { env });
  });
}

/** A cell without the differences in notation: null is empty, and times and fractions have no padding. */
function normalize(value: unknown): string {
  const cell = value === null ? "" : typeof value === "object" ? JSON.stringify(value) : `${value}`;
  const [, day, time, fraction = ""] = /^([\d-]{10})[T ]([\d:]{8})(?:\.(\d+))?(?:Z|\+[0:]+)?$/.exec(cell) ?? [];
  if (day) return `${day} ${time}.${fraction.padEnd(9, "0")}`;
  return /^[\d.]+(e-?\d+)?$/.test(cell) && !/^\d+$/.test(cell) ? `${Number(cell)}` : cell;
}

function normalizeLine(line: string): string {
  const parsed = JSON.parse(line.replace(/(?<!\\)":(\d{16,}),/g, '":"$1",'));
  const { row, values, count, sum, min, max } = parsed;
  const cells = Array.isArray(values) ? [...values, count, sum, min, max] : Object.values(row?.cells ?? parsed);
  return cells.flatMap((cell) => (cell === undefined ? [] : normalize(cell))).join("|");
}

export function parseRows(operation: Operation): Contender["parse"] {
  return (output) => {
    const lines = splitLines(output);
    if (operation === "count" || operation === "duplicates") return lines.map(normalizeLine).sort();
    const step = Math.ceil(lines.length / MAX_COMPARED_ROWS);
    return lines.map((line, at) => (at % step ? "" : normalizeLine(line)));
  };
}

/** @param address of a file or a directory */
export function toOurQuery({ isNested, hasItems }: OrderFiles, query: Query, address: string): Contender {
  const city = isNested ? "value.home.city" : "value.city";
  const condition = hasItems
    ? 'value.items.sku = "s77" and value.amount > 900'
    : `${city} = "city-7" and value.amount > 900`;
  const by = hasItems
    ? ["value.items.sku", "--measure", "value.items.qty"]
    : isNested
      ? [city]
      : [city, "--measure", "value.price"];
  const args = {
    text: ["search", "--text", "needle", "--values"],
    number: ["search", "--text", "12.50", "--values", "--limit", "all"],
    condition: ["search", "--expression", condition, "--values"],
    count: ["count", "--by", ...by, ...(hasItems ? ["--limit", "all"] : [])],
    // A count has a limit for its groups.
    duplicates: ["count", "--by", "value.email", "--min-count", "2", "--expression", "value.id < 5000000"],
    print: ["read"],
  }[query];
  return toCli([...args, address, "--jsonl"], parseRows(query));
}

/** The format's peer, by its name. @param pattern of local files */
export async function toPeers(
  files: OrderFiles,
  operation: Operation,
  pattern: string,
  smoke: boolean,
): Promise<Record<string, Contender>> {
  const { format } = files;
  const { command, env } = await findPython(needsOnlyDuckdb(files, smoke) ? DUCKDB : ALL_PEERS);
  // Without -S, the peers would import pandas where it is installed.
  const args = ["-S", join(__dirname, `query_${PEERS[format]}.py`), pattern, format, nameShape(files), operation];
  return { [PEERS[format]]: { command, args, env: { ...env, POLARS_MAX_THREADS: "1" }, parse: parseRows(operation) } };
}
