// A repository with the real runner and a few test files. A run in this one would replace the `dist/` that others use.
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { build } from "esbuild";
import { REPOSITORY } from "../../../dev/servers/folders";
import { stale } from "../../../scripts/install.mjs";

const ENTRIES = [
  "scripts/test.mjs",
  ...["mocha-setup.mjs", "counting-reporter.cjs"].map((name) => `test/support/${name}`),
  ...["main.ts", "janitor.ts", "load-compiled.cjs"].map((name) => `test/support/runner/${name}`),
];

export interface Run {
  /** It leads the process group of the run. */
  readonly npm: ChildProcess;
  /** Resolves when every process that has the run's output has ended. */
  readonly ended: Promise<{ readonly output: string; readonly code: number | null }>;
}

export class SmallRepository {
  /** Holds the repository, the temporary folder of its runs, and the notes of its tests. */
  readonly scratch = realpathSync(mkdtempSync(join(tmpdir(), "runner-")));
  readonly top = join(this.scratch, "repository");
  readonly temporary = join(this.scratch, "tmp");

  async create(): Promise<void> {
    // Otherwise its `npm test` would install the packages again, through the link.
    assert.equal(stale(REPOSITORY), undefined);
    const { metafile } = await build({
      absWorkingDir: REPOSITORY,
      entryPoints: ENTRIES,
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
      outdir: this.scratch,
      write: false,
      metafile: true,
      logLevel: "error",
    });
    for (const path of [...Object.keys(metafile.inputs), "package.json", "package-lock.json", "tsconfig.json"])
      cpSync(join(REPOSITORY, path), join(this.top, path));
    symlinkSync(join(REPOSITORY, "node_modules"), join(this.top, "node_modules"));
    mkdirSync(this.temporary);
    this.write("scripts/build.mjs", "");
    this.write(".gitignore", "node_modules\n.local\n");
    const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"];
    for (const args of [
      ["init", "-b", "main"],
      ["add", "."],
      ["commit", "-m", "Start"],
    ])
      execFileSync("git", [...settings.flatMap((one) => ["-c", one]), ...args], { cwd: this.top, stdio: "pipe" });
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.top, path)), { recursive: true });
    writeFileSync(join(this.top, path), content);
  }

  /** Starts `npm run` with these arguments, as a terminal does. */
  start(...args: readonly string[]): Run {
    const inherited = Object.entries(process.env).filter(([name]) => !/^(CLUSTER_OBSERVER_TEST_|npm_)/.test(name));
    // If the user's own Node is too old, the run would download another one.
    const PATH = [dirname(process.execPath), process.env.PATH].join(delimiter);
    const env = { ...Object.fromEntries(inherited), PATH, TMPDIR: this.temporary };
    const npm = spawn("npm", ["run", "--silent", ...args], { cwd: this.top, env, detached: true });
    const ended = Promise.all([text(npm.stdout), text(npm.stderr), once(npm, "exit")]);
    return { npm, ended: ended.then(([stdout, stderr, [code]]) => ({ output: stderr + stdout, code })) };
  }

  remove(): void {
    rmSync(this.scratch, { recursive: true, force: true, maxRetries: 3 });
  }
}
