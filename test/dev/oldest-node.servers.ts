// @needs nothing

import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { REPOSITORY } from "../../dev/servers/folders";
import { OLDEST_NODE } from "../../scripts/install.mjs";
import { fetchNode } from "../../scripts/setup/node.mjs";
import { copyProject } from "../support/vsix";

describe("a contributor's commands on the oldest Node", () => {
  let node: string;
  let work: string;

  /** Runs a command in the copy, and returns what it prints. It uses a shell, because npm is a batch file on Windows. */
  async function run(command: string): Promise<string> {
    const env = { ...process.env, PATH: dirname(node) + delimiter + process.env.PATH };
    const { stdout } = await promisify(exec)(command, { cwd: work, env }).catch(({ message, stdout }) =>
      assert.fail(message + stdout),
    );
    return stdout;
  }

  before(async () => {
    node = await fetchNode(`${OLDEST_NODE}.0`);
    work = mkdtempSync(join(tmpdir(), "cluster-observer-oldest-"));
    copyProject(work);
    cpSync(join(REPOSITORY, ".mocharc.json"), join(work, ".mocharc.json"));
    symlinkSync(join(REPOSITORY, "node_modules"), join(work, "node_modules"), "junction");
    assert.equal((await run("node --version")).trim(), `v${OLDEST_NODE}.0`);
  });

  after(() => rmSync(work, { recursive: true, force: true }));

  it("write the manifest", async () => {
    const file = join(work, "package.json");
    const committed = JSON.parse(readFileSync(file, "utf8"));
    writeFileSync(file, JSON.stringify({ ...committed, contributes: {} }));
    await run("npm run manifest");
    assert.deepEqual(JSON.parse(readFileSync(file, "utf8")), committed);
  });

  it("run a unit test that uses the built-ins of ES2024", async () => {
    writeFileSync(join(work, "test", "new.test.ts"), 'it("groups", () => void Map.groupBy([1], String));');
    assert.match(await run("npx mocha test/new.test.ts"), /1 passing/);
  });
});
