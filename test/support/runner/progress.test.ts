// @needs git @gate

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { appendJsonLine } from "../../../dev/servers/json-lines";
import { Progress } from "./progress";
import { failed, PASSED, type Result } from "./results";

describe("the progress of test:all", () => {
  let top: string;
  let progress: Progress;
  const listPassed = (args = ["all"], env = {}) => Object.keys(new Progress(args, env, top).earlier);
  const record = (name: string, result: Result) => appendJsonLine(progress.file, { name, result });
  const write = (name: string, content: string) => writeFileSync(join(top, name), content);

  beforeEach(() => {
    top = mkdtempSync(join(tmpdir(), "progress-"));
    write(".gitignore", ".local\nignored\n");
    write("tracked", "1");
    for (const args of [["init"], ["add", "."]]) execFileSync("git", args, { cwd: top, stdio: "pipe" });
    write("untracked", "1");
    progress = new Progress(["all"], {}, top);
    record("a", PASSED);
  });

  afterEach(() => rmSync(top, { recursive: true, force: true }));

  for (const [change, apply] of Object.entries({
    "a tracked file is edited": () => write("tracked", "2"),
    "a tracked file is deleted": () => rmSync(join(top, "tracked")),
    "an untracked file is edited": () => write("untracked", "2"),
    "a file is added": () => write("新 file", ""),
    "a file is renamed": () => renameSync(join(top, "untracked"), join(top, "untracked2")),
  }))
    it(`is lost when ${change}`, () => {
      apply();
      assert.deepEqual(listPassed(), []);
    });

  it("survives what does not change the source", () => {
    write("ignored", "1");
    write("tracked", "1");
    execFileSync("git", ["add", "."], { cwd: top, stdio: "pipe" });
    assert.deepEqual(listPassed(["all"], { TERM: "xterm" }), ["a"]);
  });

  it("is kept apart from that of other arguments and seeds", () => {
    assert.deepEqual(listPassed(["all", "redis/"]), []);
    assert.deepEqual(listPassed(["all"], { CLUSTER_OBSERVER_TEST_SEED: "7" }), []);
    assert.deepEqual(listPassed(), ["a"]);
  });

  it("has no file that failed, skipped a test, or was recorded only in part", () => {
    record("failed", { ...failed("no"), passed: 1 });
    record("skipped", { ...PASSED, skipped: ["one"] });
    appendFileSync(progress.file, '\n{"name":"torn","result":{"passed":1');
    record("b", PASSED);
    assert.deepEqual(listPassed(), ["a", "b"]);
  });

  it("loses the files of a failed process, on that Node only", () => {
    record("a on Node 22.15.0", PASSED);
    progress.settle({ paths: ["a"], node: "22.15.0" });
    assert.deepEqual(listPassed(), ["a"]);
  });
});
