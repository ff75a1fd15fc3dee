import assert from "node:assert/strict";
import { addCoverage, coverageOf, warningLines } from "../../../src/core/coverage";
import { Failure, isFailure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { bytesSource, type Row, type Table } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import type { Files } from "../../../src/decoders/tables/directory/files";
import { NEVER, say } from "../../support/session";

export type Contents = Record<string, string | Uint8Array>;

/** Files in memory, by their paths below `/data/`. Notes what is looked into. */
export function filesOf(contents: Readonly<Contents>): Files & { readonly seen: string[] } {
  const seen: string[] = [];
  const paths = Object.keys(contents).map((path) => `/data/${path}`);
  return {
    seen,
    list: async (path) => {
      seen.push(path);
      const below = paths.filter((one) => one.startsWith(`${path}/`)).map((one) => one.slice(path.length + 1));
      return [...new Set(below.map((one) => one.split("/")[0] ?? ""))].map((name) => ({
        name,
        isDirectory: !below.includes(name),
        size: Buffer.from(contents[`${path}/${name}`.slice(6)] ?? "").length,
      }));
    },
    isDirectory: async (path) => paths.some((one) => one.startsWith(`${path}/`)),
    open: (path) => {
      seen.push(path);
      if (!paths.includes(path)) throw new Failure({ code: "notFound", what: verbatim("No such file.") });
      return bytesSource(Buffer.from(contents[path.slice(6)] ?? ""));
    },
  };
}

/** Reads all pages, as an export does. */
export async function scan(table: Pick<Table, "rows">, limit = 3) {
  const rows: Row[] = [];
  for (let coverage = coverageOf(0); ;) {
    const page = await table.rows(rows.length, limit, NEVER);
    assert.ok(page.rows.length <= limit && (page.end || page.rows.length > 0));
    rows.push(...page.rows);
    coverage = addCoverage(coverage, page.coverage);
    if (page.end) return { rows, end: true, coverage, warning: warningLines(coverage).map(say).join("\n") };
  }
}

/** The cause of a directory's refusal, which must have a way out. Rethrows any other error. */
export function explainRefusal(error: unknown): string {
  if (!isFailure(error) || error.code !== "unsupported") throw error;
  assert.match(say(error.fix ?? assert.fail()), /single data file.*Spark/);
  return say(error.why ?? assert.fail());
}

export const findRefusal = (files: Files, path = "/data"): Promise<string> =>
  openDirectory(files, path, NEVER).then(() => assert.fail("The table has opened."), explainRefusal);
