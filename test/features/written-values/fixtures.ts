import { readFileSync } from "node:fs";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

export const FIXTURES = join(__dirname, "written.jsonl.br");

/** Random values of one type, as one writer has stored them, with the answers of the writer's language. */
export interface Series {
  readonly writer:
    | "jdk"
    | "jackson"
    | "kafka"
    | "spymemcached"
    | "xmemcached"
    | "django"
    | "pandas"
    | "php"
    | "symfony"
    | "go-redis";
  readonly type: string;
  /** The path of the value inside what is stored. It is empty if the value is stored by itself. */
  readonly path: string;
  /** The bytes are in Base64. For pandas, each is a Parquet file. */
  readonly stored: readonly { readonly bytes: string; readonly flags?: number }[];
  readonly questions: readonly { readonly operator: "=" | "<"; readonly operand: string; readonly count: number }[];
  /** Absent if the values are not numbers. */
  readonly sum?: string;
}

export const readSeries = (): readonly Series[] =>
  brotliDecompressSync(readFileSync(FIXTURES))
    .toString()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
