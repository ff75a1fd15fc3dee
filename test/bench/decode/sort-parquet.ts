import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { build } from "esbuild";
import { python } from "../../../dev/servers/python";
import { PACKAGES } from "../decode";
import type { Sorted } from "./sort-file";

const MAX_RSS_MB = 300;
const KEPT_ROWS = 10_000;

interface Order {
  readonly column: number;
  readonly order: string;
  readonly indexes: readonly number[];
}

const execute = promisify(execFile);

/** Sorts a Parquet file by each column, each in a process of its own. Fails unless pyarrow has the same order. */
export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const { command, env } = await python(PACKAGES);
  const folder = await mkdtemp(join(tmpdir(), "sort-parquet-"));
  try {
    const [path, outfile] = [join(folder, "table.parquet"), join(folder, "sort-file.js")];
    // Bundled like the extension, so that the memory of a TypeScript loader does not count.
    await build({ entryPoints: [join(__dirname, "sort-file.ts")], outfile, bundle: true, platform: "node" });
    // The small file is kept whole, so its nulls are compared too.
    const rows = smoke ? KEPT_ROWS : 1_000_000;
    const judged = await execute(command, [join(__dirname, "sort_parquet.py"), path, `${rows}`, `${KEPT_ROWS}`], {
      env,
    });
    const sorts: Omit<Sorted, "indexes">[] = [];
    for (const { column, order, indexes: expected } of JSON.parse(judged.stdout) as Order[]) {
      const { stdout } = await execute(process.execPath, [outfile, path, `${column}`, order]);
      const { indexes, ...figures } = JSON.parse(stdout) as Sorted;
      if (!isDeepStrictEqual(indexes, expected)) throw new Error(`The order differs from pyarrow's: ${figures.by}`);
      sorts.push(figures);
    }
    const peak = Math.max(...sorts.map(({ peakRssMB }) => peakRssMB));
    const aims = { peakRssMB: { max: MAX_RSS_MB, is: peak, met: peak < MAX_RSS_MB } };
    return { rows, sorts, ...(!smoke && { aims }) };
  } finally {
    await rm(folder, { recursive: true });
  }
}
