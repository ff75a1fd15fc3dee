import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { javaVersion, PROGRAMS } from "../scripts/programs.mjs";
import { writeLaunchers } from "../scripts/setup/commands.mjs";
import { IS_WINDOWS } from "./support/platform";

describe("the programs that are needed", () => {
  let empty: string;

  beforeEach(() => {
    empty = mkdtempSync(join(tmpdir(), "co-programs-"));
  });

  afterEach(() => rmSync(empty, { recursive: true }));

  /** Runs Node on a machine without programs or package managers. */
  const runBare = (...args: string[]) =>
    spawnSync(process.execPath, args, {
      env: { PATH: empty, CHROME_PATH: empty, CLUSTER_OBSERVER_PROGRAMS: empty },
      encoding: "utf8",
    });

  function stillMissing(ids: readonly string[]): Record<string, string> {
    const script = `import { providePrograms } from "./scripts/setup/provide.mjs";
      console.log(JSON.stringify(Object.fromEntries(providePrograms(${JSON.stringify(ids)}))));`;
    return JSON.parse(runBare("--input-type=module", "--eval", script).stdout);
  }

  it("are named in one message by npm start, before anything else is done", () => {
    const { status, stdout, stderr } = runBare("scripts/start.mjs");
    assert.deepEqual([status, stdout], [1, ""]);
    assert.match(
      stderr,
      IS_WINDOWS ? /WSL/ : /^Missing: Java 17 or newer.*default-jre-headless.*\nMissing: Maven.*\n$/,
    );
  });

  it("are each reported with their packages if they cannot be fetched", () => {
    const missing = stillMissing(PROGRAMS.map(({ id }) => id));
    for (const { id, debian } of PROGRAMS) assert.ok(missing[id]?.includes(debian.join(" ")), id);
  });

  it("are taken from an earlier download, and only required if requested", () => {
    writeLaunchers(join(empty, "maven"), ["mvn", "mvn.cmd"], []);
    assert.deepEqual(Object.keys(stillMissing(["maven", "git"])), ["git"]);
  });

  it("include a Java that is new enough, whichever way it writes its version", () => {
    assert.equal(javaVersion('openjdk version "17.0.15" 2025-04-15'), 17);
    assert.equal(javaVersion('java version "1.8.0_401"'), 8);
    assert.equal(javaVersion('openjdk version "25" 2025-09-16'), 25);
    assert.equal(javaVersion("what"), undefined);
  });
});
