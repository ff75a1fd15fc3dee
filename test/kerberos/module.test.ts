import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadKerberos } from "../../src/vscode/access/kerberos-module";
import { withFolder } from "../systems/hdfs/edits/editing";

function writeModule(folder: string, source: string): void {
  mkdirSync(join(folder, "kerberos"), { recursive: true });
  writeFileSync(join(folder, "kerberos", "index.js"), source);
}

describe("the editor's Kerberos module", () => {
  for (const modules of ["node_modules", "node_modules.asar"])
    it(`is found in ${modules}`, () =>
      withFolder(async (appRoot) => {
        writeModule(join(appRoot, modules), "module.exports = 42");
        assert.equal(loadKerberos(appRoot), 42);
      }));

  it("is not taken from a folder above the editor", () =>
    withFolder(async (home) => {
      writeModule(join(home, "node_modules"), "module.exports = 42");
      assert.throws(() => loadKerberos(join(home, "editor")), /No module "kerberos"/);
    }));

  it("reports why it does not load", () =>
    withFolder(async (appRoot) => {
      writeModule(join(appRoot, "node_modules"), 'throw new Error("no libkrb5")');
      assert.throws(() => loadKerberos(appRoot), /no libkrb5/);
    }));
});
