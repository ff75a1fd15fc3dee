// @needs git

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listChangedPaths, readImports, selectChanged } from "./changed";
import { findTestFiles } from "./selection";

describe("the tests of a change", () => {
  const [all, imports] = [findTestFiles(), readImports()];

  for (const [changed, selected, unrelated] of [
    ["src/systems/rabbitmq/edits/mover.ts", "systems/rabbitmq/rabbitmq.servers.ts", "systems/mongodb/edits.servers.ts"],
    ["src/systems/mongodb/query/new-file.ts", "systems/mongodb/queries.servers.ts", "losses/losses.servers.ts"],
    ["src/systems/redis/transfer/new-file.ts", "losses/losses.servers.ts", "faults/matrix.faults.ts"],
    ["src/vscode/panels/pages/lag/new-file.ts", "ui/lag.ui.ts", "ui/locks.ui.ts"],
    ["test/upgrades/fixed-data.ts", "upgrades/programs.servers.ts", "upgrades/runs.servers.ts"],
    ["test/upgrades/releases/e8ff8c8a/exports/redis.jsonl", "upgrades/exports.servers.ts", "ui/lag.ui.ts"],
    ["test/ui/lag.ui.ts", "ui/lag.ui.ts", "ui/locks.ui.ts"],
    ["README.md", "docs.test.ts", "core/address.test.ts"],
  ] as const)
    it(`to ${changed} include ${selected}, but not ${unrelated}`, () => {
      const paths = selectChanged([changed], all, imports).map(({ path }) => path);
      assert.deepEqual([paths.includes(`test/${selected}`), paths.includes(`test/${unrelated}`)], [true, false]);
    });

  it("follow from the commits of the branch, uncommitted edits and new files", () => {
    const cwd = mkdtempSync(join(tmpdir(), "changed-"));
    const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"];
    const git = (...args: string[]) =>
      execFileSync("git", [...settings.flatMap((one) => ["-c", one]), ...args], { cwd, stdio: "pipe" });
    try {
      git("init", "-b", "main");
      for (const name of ["kept", "moved", "edited"]) writeFileSync(join(cwd, name), name);
      git("add", ".");
      git("commit", "-m", "Start");
      git("switch", "-c", "work");
      git("mv", "moved", "target");
      git("commit", "-m", "Move");
      for (const name of ["edited", "新 file"]) writeFileSync(join(cwd, name), "new");
      assert.deepEqual(listChangedPaths(cwd, ""), ["edited", "moved", "target", "新 file"]);
      assert.deepEqual(listChangedPaths(cwd, "HEAD"), ["edited", "新 file"]);
      assert.throws(() => listChangedPaths(cwd, "typo"), /cannot compare with typo/);
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  });
});
