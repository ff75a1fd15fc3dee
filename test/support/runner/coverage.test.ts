// @needs nothing

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { COMPILED_VARIABLE, compileSources } from "./compile";
import { buildReportArguments } from "./coverage";

const FOLDER = "test/support/runner/covered";

describe("the coverage report", () => {
  it("names the lines of the source that did not run", async () => {
    const scratch = mkdtempSync(join(tmpdir(), "coverage-"));
    const counts = join(scratch, "counts");
    try {
      await compileSources(scratch, [FOLDER]);
      const env = {
        ...process.env,
        [COMPILED_VARIABLE]: scratch,
        NODE_V8_COVERAGE: counts,
        NODE_COMPILE_CACHE: undefined,
      };
      const program = `require("./${FOLDER}/sign.ts").nameSign(1)`;
      execFileSync(process.execPath, ["--require=./test/support/runner/load-compiled.cjs", "-e", program], { env });
      // By default, c8 excludes test/.
      const args = [...buildReportArguments(counts, join(scratch, "reports"), FOLDER), "--exclude=node_modules"];
      assert.match(execFileSync(process.execPath, args, { encoding: "utf8" }), /sign\.ts.*\b4-5\b/);
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  });
});
