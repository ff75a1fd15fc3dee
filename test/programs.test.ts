import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { javaVersion, onPath, PROGRAMS } from "../scripts/programs.mjs";
import { shellQuote, writeLaunchers } from "../scripts/setup/commands.mjs";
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

  it("are named in one message by npm start, before anything else is done, if no server can be had", () => {
    const { status, stdout, stderr } = runBare("scripts/start.mjs");
    assert.deepEqual([status, stdout], [1, ""]);
    assert.match(
      stderr,
      IS_WINDOWS
        ? /WSL/
        : /^Missing: Java 17 or newer.*default-jre-headless.*\nMissing: Maven.*\nMissing: redis-server.*\n$/,
    );
  });

  it("are each reported with their packages if they cannot be fetched", () => {
    // An older Java is also found outside the PATH.
    const onlyOnPath = PROGRAMS.filter(({ id }) => id !== "olderJava");
    const missing = stillMissing(onlyOnPath.map(({ id }) => id));
    for (const { id, debian } of onlyOnPath)
      assert.ok(missing[id]?.includes(debian.join(" ").replace(/\S+\|/g, "")), id);
  });

  it("are taken from an earlier download, and only required if requested", () => {
    writeLaunchers(
      join(empty, "maven"),
      ["mvn", "mvn.cmd"].map((name) => join(empty, "maven", name)),
      [],
    );
    assert.deepEqual(Object.keys(stillMissing(["maven", "git"])), ["git"]);
  });

  it("are not taken from a download that was moved", () => {
    writeLaunchers(join(empty, "maven"), ["/former/maven/mvn", "/former/maven/mvn.cmd"], []);
    assert.deepEqual(Object.keys(stillMissing(["maven"])), ["maven"]);
  });

  // util-linux's `script` provides the terminal.
  const script = process.platform === "linux" && onPath("script");
  (script ? describe : describe.skip)("on other systems than Debian (needs script)", () => {
    const writeProgram = (name: string, line: string) =>
      writeFileSync(join(empty, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });

    /** Answers `npm start`, and returns the number of questions and what the package manager was called with. */
    function answer(input: string, prefix = "") {
      const calls = join(empty, "calls");
      writeProgram("brew", `echo "$@" >> ${shellQuote(calls)}`);
      const command = `${prefix} ${shellQuote(process.execPath)} scripts/start.mjs`;
      const env = { PATH: empty, CLUSTER_OBSERVER_PROGRAMS: empty };
      const { stdout } = spawnSync(`${script}`, ["-qc", command, "/dev/null"], { env, input, encoding: "utf8" });
      assert.match(stdout, /Install with: brew install maven/);
      return [stdout.split("[y/N]").length - 1, existsSync(calls) && readFileSync(calls, "utf8")];
    }

    it("are installed together after one question", () => {
      assert.deepEqual(answer("y\n"), [1, "install temurin@21 maven redis\n"]);
    });

    it("are not installed by default", () => assert.deepEqual(answer("\n"), [1, false]));

    it("are not offered without a terminal", () => assert.deepEqual(answer("", "echo y |"), [0, false]));

    it("do not include a chromium-browser that only asks for its snap", () => {
      writeProgram("chromium-browser", "exit 1");
      writeProgram("google-chrome", "");
      const code = 'import("./scripts/programs.mjs").then(({ findChromium }) => console.log(findChromium()))';
      const { stdout } = spawnSync(process.execPath, ["--eval", code], { env: { PATH: empty }, encoding: "utf8" });
      assert.equal(stdout.trim(), join(empty, "google-chrome"));
    });
  });

  it("include a Java that is new enough, whichever way it writes its version", () => {
    assert.equal(javaVersion('openjdk version "17.0.15" 2025-04-15'), 17);
    assert.equal(javaVersion('java version "1.8.0_401"'), 8);
    assert.equal(javaVersion('openjdk version "25" 2025-09-16'), 25);
    assert.equal(javaVersion("what"), undefined);
  });
});
