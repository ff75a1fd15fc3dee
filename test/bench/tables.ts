import { parseArgs } from "node:util";
import { FILES } from "./matrix/files/cells";
import { run as runMatrix } from "./matrix/matrix";
import type { BenchOptions } from "./options";

/** The matrix's operation for each released name. */
const OPERATIONS = {
  page: "page",
  top: "sort",
  filter: "condition",
  text: "text",
  count: "count",
  duplicates: "duplicates",
};

/** The matrix's flat Parquet and CSV with 10,000,000 rows. `--rows=1000000` and `--only=csv.top,parquet` shorten a run. */
export async function run({ smoke }: BenchOptions): Promise<object> {
  const { values } = parseArgs({ options: { rows: { type: "string" }, only: { type: "string" } }, strict: false });
  const rows = Number(values.rows ?? (smoke ? 2_000 : 10_000_000));
  const only = `${values.only ?? (smoke ? "csv.top,parquet.count" : "")}`.split(",");
  const figures: Record<string, object> = {};
  for (const format of ["parquet", "csv"] as const) {
    const parts = Object.entries(OPERATIONS)
      .filter(([name]) => only.some((part) => `${format}.${name}`.includes(part)))
      .map(([, operation]) => `files.${format}.flat.${operation}`);
    if (parts.length) figures[format] = await runMatrix({ smoke, parts }, rows / FILES[`${format}.flat`].rows);
  }
  return { rows, ...figures };
}
