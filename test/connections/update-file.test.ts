import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { updateFile } from "../../src/connections/update-file";

describe("the update of a file", () => {
  let folder: string;
  let path: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "update-"));
    path = join(folder, "file");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("loses none of many at once, and leaves no other file", async () => {
    const letters = [..."abcdefgh"];
    await Promise.all(letters.map((letter) => updateFile(path, (old) => `${old ?? ""}${letter}`)));
    assert.deepEqual([[...readFileSync(path, "utf8")].sort(), readdirSync(folder)], [letters, ["file"]]);
  });

  it("keeps what an editor saves while the new content is computed", async () => {
    await updateFile(path, (old) => {
      if (!old) writeFileSync(path, "saved");
      return `${old ?? ""} updated`;
    });
    assert.equal(readFileSync(path, "utf8"), "saved updated");
  });

  it("names a lock that was left", async () => {
    writeFileSync(`${path}.lock`, "");
    utimesSync(`${path}.lock`, 0, 0);
    await assert.rejects(
      updateFile(path, () => "new"),
      /left the lock .*file\.lock\. Delete it/,
    );
    assert.deepEqual(readdirSync(folder), ["file.lock"]);
  });
});
