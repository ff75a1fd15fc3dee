import assert from "node:assert/strict";
import { mkdtemp, rename, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { localFiles, localFolder } from "../../../src/observer/tables/local-files";
import { written } from "../../decoders/tables/files";
import { saveLakeTable } from "../../decoders/tables/lake-tables";
import { scan } from "../../decoders/tables/memory-files";
import { itWithLinks } from "../../support/platform";
import { NEVER } from "../../support/session";

describe("a table on the local disk", () => {
  let top: string;

  beforeEach(async () => {
    top = await mkdtemp(join(tmpdir(), "local-files-"));
  });

  afterEach(() => rm(top, { recursive: true }));

  const read = async (path: string) => scan(await openDirectory(localFiles, await localFolder(join(top, path)), NEVER));

  for (const path of ["delta", "iceberg-v2", "iceberg-v2/data"])
    it(`gives the current snapshot of ${path}`, async () => {
      const rows = await saveLakeTable(path.replace("/data", ""), top);
      const found = await read(path);
      assert.deepEqual([found.warning, written(found).sort()], ["", rows]);
    });

  itWithLinks("junction")("follows no link out of its directory", async () => {
    const rows = await saveLakeTable("delta", top);
    await rename(join(top, "delta/city=Oslo"), join(top, "outside"));
    await symlink(join(top, "outside"), join(top, "delta/city=Oslo"), "junction");
    const found = await read("delta");
    assert.match(found.warning, /^1 file was skipped\. .*city=Oslo.*Symbolic links/);
    assert.equal(found.rows.length, rows.length - 1);
  });
});
