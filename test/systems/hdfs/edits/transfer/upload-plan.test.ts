import assert from "node:assert/strict";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readLocal } from "../../../../../src/systems/hdfs/edits/transfer/upload-plan";

describe("the files of an upload", () => {
  const { signal } = new AbortController();
  let top: string;
  before(async () => {
    top = await mkdtemp(join(tmpdir(), "upload-plan-"));
    await mkdir(join(top, "logs", "10:30"), { recursive: true });
    for (const name of ["a:b", "good", "10:30/inner"]) await writeFile(join(top, "logs", name), "");
  });
  after(() => rm(top, { recursive: true }));

  it("are those whose names HDFS allows, and the others are named", async () => {
    const { files, directories, misnamed } = await readLocal([join(top, "logs")], signal);
    assert.deepEqual([files.map(({ to }) => to), directories], [[["logs", "good"]], [["logs"]]]);
    assert.deepEqual(misnamed?.map(({ source }) => source).sort(), [join(top, "logs/10:30"), join(top, "logs/a:b")]);
  });

  it("are refused if nothing is left", () =>
    assert.rejects(readLocal([join(top, "logs", "a:b")], signal), /does not allow the name of .*a:b/));
});
