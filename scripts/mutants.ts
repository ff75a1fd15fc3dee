// Finds conditions that no unit test checks. It changes one comparison or Boolean operator at a time in a copy of the
// sources, runs the tests, and prints each change that they do not notice.
// Usage: npx tsx scripts/mutants.ts TEST_GLOB FILE[:LINE]...
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const TOP = join(__dirname, "..");
const COPIED = ["src", "test", "dev", "scripts", "docs", "package.json", "tsconfig.json", ".mocharc.json"];
/** A mutant that takes longer has made an endless loop, and counts as caught. */
const TIMEOUT_MS = 120_000;

const OPPOSITES: Readonly<Record<string, string>> = {
  "&&": "||",
  "||": "&&",
  "===": "!==",
  "!==": "===",
  "<": ">=",
  "<=": ">",
  ">": "<=",
  ">=": "<",
};
/** Comments and strings come first, so that they are passed over. The formatter puts spaces around each operator. */
const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|(?<= )(&&|\|\||[=!]==|[<>]=?)(?=\s)/g;

interface Mutant {
  readonly line: number;
  readonly title: string;
  readonly code: string;
}

function listMutants(file: string, code: string): readonly Mutant[] {
  return [...code.matchAll(TOKEN)].flatMap(({ 1: operator, index }) => {
    if (!operator) return [];
    const lines = code.slice(0, index).split("\n");
    const place = `${file}:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}`;
    return {
      line: lines.length,
      title: `${place} ${operator} to ${OPPOSITES[operator]}`,
      code: code.slice(0, index) + OPPOSITES[operator] + code.slice(index + operator.length),
    };
  });
}

function passes(folder: string, tests: string): boolean {
  const mocha = require.resolve("mocha/bin/mocha.js");
  const options = { cwd: folder, stdio: "ignore", timeout: TIMEOUT_MS } as const;
  return spawnSync(process.execPath, [mocha, "--bail", "--exit", tests], options).status === 0;
}

function tryMutants(folder: string, tests: string, targets: readonly string[]): void {
  if (!passes(folder, tests)) throw new Error("The tests fail without a change.");
  let tried = 0;
  let caught = 0;
  for (const target of targets) {
    const [file = "", only] = target.split(":");
    const code = readFileSync(join(TOP, file), "utf8");
    for (const mutant of listMutants(file, code).filter(({ line }) => !only || line === Number(only))) {
      writeFileSync(join(folder, file), mutant.code);
      tried++;
      if (passes(folder, tests)) process.stdout.write(`${mutant.title}\n`);
      else caught++;
    }
    writeFileSync(join(folder, file), code);
  }
  process.stdout.write(`The tests caught ${caught} of ${tried} changes.\n`);
}

const [tests, ...targets] = process.argv.slice(2);
if (!tests || !targets.length) {
  console.error("Usage: npx tsx scripts/mutants.ts TEST_GLOB FILE[:LINE]...");
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), "mutants-"));
try {
  for (const name of COPIED) cpSync(join(TOP, name), join(folder, name), { recursive: true });
  symlinkSync(join(TOP, "node_modules"), join(folder, "node_modules"), "junction");
  tryMutants(folder, tests, targets);
} finally {
  rmSync(folder, { recursive: true });
}
