import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LOCAL } from "../../../dev/servers/folders";
import { MAX_GROUPS } from "../../../src/features/count/groups";
import { bundle } from "../bundle";
import { measureGrowth } from "../growth";
import { provideFolder } from "../matrix/contenders";
import { buildObserver, measureProcess } from "../processes";

/** Fills the groups of a count with distinct values, without a server. Each case is a new process. */
export async function measureDistinct(smoke: boolean): Promise<object> {
  const program = await bundle("test/bench/count/fill-groups.ts", join(LOCAL, "bench", "count-program"));
  const results: Record<string, object> = {};
  for (const kind of smoke ? ["uuid"] : ["uuid", "long", "text"]) {
    for (const mode of ["plain", "measured"]) {
      const args = [program, kind, mode, `${smoke ? 10_000 : MAX_GROUPS}`];
      const { output } = await measureProcess({ command: process.execPath, args });
      results[`${kind} ${mode}`] = JSON.parse(output);
    }
  }
  return smoke ? results : { ...results, commandLine: await measureCommandLine() };
}

/** A file with more customers than a count has groups. */
async function measureCommandLine(): Promise<object> {
  await buildObserver(false);
  return measureGrowth(1.2 * MAX_GROUPS, async (rows) => {
    const folder = await provideFolder(`customers-${rows}`, (draft) =>
      writeFile(join(draft, "customers.csv"), listLines(rows)),
    );
    return ["count", join(folder, "customers.csv"), "--by", "email", "--measure", "amount"];
  });
}

function* listLines(rows: number): Iterable<string> {
  yield "email,amount\n";
  for (let first = 0; first < rows; first += 10_000)
    yield Array.from({ length: 10_000 }, (_, at) => `customer-${first + at}@example.org,${at / 100}\n`).join("");
}
