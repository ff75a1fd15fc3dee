// @needs nothing

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REPOSITORY } from "../../dev/servers/folders";
import { OLDEST_VERSION, runOnOldestNode } from "../support/oldest-node";
import { copyProject } from "../support/vsix";

describe("a contributor's commands on the oldest Node", () => {
  let work: string;

  const run = async (command: string) => (await runOnOldestNode(work, command)).stdout;

  before(async () => {
    work = mkdtempSync(join(tmpdir(), "cluster-observer-oldest-"));
    copyProject(work);
    cpSync(join(REPOSITORY, ".mocharc.json"), join(work, ".mocharc.json"));
    symlinkSync(join(REPOSITORY, "node_modules"), join(work, "node_modules"), "junction");
    assert.equal((await run("node --version")).trim(), `v${OLDEST_VERSION}`);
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
