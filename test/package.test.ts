import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systems } from "../src/systems/index";
import { packCopy, vsce } from "./support/vsix";

describe("the vsix", () => {
  let work: string;
  let names: string[];
  let vsix: string;

  before(async function () {
    this.timeout(120_000);
    work = mkdtempSync(join(tmpdir(), "cluster-observer-vsix-"));
    vsix = await packCopy(work);
    names = (await vsce(work, "ls")).trim().split("\n");
  });

  after(() => rmSync(work, { recursive: true, force: true }));

  it("is at most 1.8 MB", () => {
    assert.ok(statSync(vsix).size <= 1.8 * 1024 * 1024, `${statSync(vsix).size} B`);
  });

  it("holds what runs", () => {
    const wanted = [
      "package.json",
      "package.nls.json",
      "package.nls.zh-cn.json",
      "dist/extension.js",
      "dist/sort-worker.js",
      "l10n/bundle.l10n.zh-cn.json",
    ];
    for (const name of [...wanted, "media/activity-bar.svg", ...systems.map(({ id }) => `dist/${id}.js`)]) {
      assert.ok(names.includes(name), name);
    }
  });

  it("holds no source, no test, no map, and nothing of the workshop", () => {
    const foreign = names.filter((name) =>
      /\.(ts|map|vsix)$|(^|\/)(src|test|scripts|node_modules|examples|\.local|\.ci)\//.test(name),
    );
    assert.deepEqual(foreign, []);
  });
});
