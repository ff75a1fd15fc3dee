import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

const files: Record<string, string> = JSON.parse(
  `${brotliDecompressSync(readFileSync(join(__dirname, "../vectors/lists.json.br")))}`,
);

/** The files of vectors/lists.py: the same 150 rows in each format, with nulls and empty lists at every depth. */
export const LIST_FILES: readonly string[] = Object.keys(files);

export const loadListFile = (name: string): Buffer => Buffer.from(files[name] ?? "", "base64");
