// @needs java

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetchLibrary, QUICK_JVM } from "../../dev/servers/maven";

describe("a failed download with Maven", () => {
  const folder = mkdtempSync(join(tmpdir(), "observer-maven-"));
  const { MAVEN_OPTS } = process.env;

  after(() => {
    if (MAVEN_OPTS === undefined) delete process.env.MAVEN_OPTS;
    else process.env.MAVEN_OPTS = MAVEN_OPTS;
    rmSync(folder, { recursive: true, force: true });
  });

  it("names its cause first, also if Maven begins that line with a color code", async () => {
    // Below a file, even root cannot create the repository, as a user without a writable home cannot.
    writeFileSync(join(folder, "home"), "");
    process.env.MAVEN_OPTS = [...QUICK_JVM, `-Dmaven.repo.local=${join(folder, "home", "repository")}`].join(" ");
    await assert.rejects(fetchLibrary(folder, { name: "none-1", artifacts: [] }), {
      message: /^Maven could not fetch the jars:\n\[ERROR\] Could not create local repository at /,
    });
  });
});
