import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

interface WriterTable<Content> {
  /** By condition or folder: the number of rows that the writer finds, and the sum of their IDs. */
  readonly answers: Readonly<Record<string, { readonly count: number; readonly sum: number }>>;
  readonly files: Record<string, Content>;
}

const packed = readFileSync(join(__dirname, "../vectors/writers.json.br"));
const tables: Readonly<Record<string, WriterTable<string>>> = JSON.parse(brotliDecompressSync(packed).toString());

/** A fresh copy of a table from Spark, Hive, deltalake or pyarrow: see vectors/writers.py. */
export function loadWriterTable(name: string): WriterTable<Buffer> {
  const table = tables[name];
  if (!table) throw new Error(`no table ${name}`);
  const files = Object.entries(table.files).map(([path, bytes]) => [path, Buffer.from(bytes, "latin1")] as const);
  return { answers: table.answers, files: Object.fromEntries(files) };
}
