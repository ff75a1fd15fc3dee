import { readFileSync } from "node:fs";
import { sep } from "node:path";
import { ENGINE_NAMES, type EngineName, isEngineName } from "../../../dev/containers/engines/engines";
import { filesEnding } from "../files";
import { listChangedPaths, readImports, selectChanged } from "./changed";
import { type Declaration, parseDeclaration, runsInGate, type TestSet } from "./declaration";

const STAGES = ["unit", "servers", "host", "ui", "faults", "load", "trial"] as const;
export type Stage = (typeof STAGES)[number];
/** Stages that take too long for CI. */
const RUN_WHEN_NAMED: readonly Stage[] = ["load", "trial"];
/** The sets that an argument selects. `rest` is all that `npm test` leaves out, so the two together are `all`. */
const SETS_BY_NAME: Readonly<Record<string, readonly TestSet[]>> = {
  core: ["core"],
  gate: ["core", "gate"],
  rest: ["gate", "rest"],
  all: ["core", "gate", "rest"],
};
const NAMES = [
  ...Object.keys(SETS_BY_NAME),
  "changed",
  "check",
  "audit",
  "oldest",
  "desktop",
  ...STAGES,
  ...ENGINE_NAMES,
];

export interface TestFile extends Declaration {
  /** Relative to the repository, with forward slashes. */
  readonly path: string;
  readonly stage: Stage;
}

export interface Selection {
  /** Whether types and lint run. */
  readonly check: boolean;
  /** Whether `npm audit` runs. A new advisory can fail it without any change, so it is not part of the gate. */
  readonly audit: boolean;
  readonly files: readonly TestFile[];
  /**
   * The unit tests that run on the Node of the oldest supported VS Code: those of the core and the gate, or the named ones.
   * They are also in `files` only if the stage `unit` is named.
   */
  readonly oldest: readonly TestFile[];
}

const UNIT_DEFAULT: Declaration = { needs: [], optional: [], set: "core", alone: false, exclusive: false };

export const usesWorkbench = (stage: Stage | "check"): boolean =>
  stage === "host" || stage === "ui" || stage === "load";

/** Whether the extension host is desktop VS Code, which needs neither code-server nor Chromium. */
const isDesktop = (): boolean => Boolean(process.env.VSCODE_PATH || process.env.VSCODE_VERSION);

export const usesBrowser = (stage: Stage | "check"): boolean =>
  stage === "ui" || (usesWorkbench(stage) && !isDesktop());

/** All test files, in the order of the stages. */
export function findTestFiles(): TestFile[] {
  return STAGES.flatMap((stage) =>
    filesEnding("test", stage === "unit" ? ".test.ts" : `.${stage}.ts`).map((path) =>
      parseTestFile(stage, path.replaceAll(sep, "/"), readFileSync(path, "utf8")),
    ),
  );
}

/** Throws if a file other than a unit test has no declaration. */
export function parseTestFile(stage: Stage, path: string, source: string): TestFile {
  const declared = parseDeclaration(path, source) ?? (stage === "unit" ? UNIT_DEFAULT : undefined);
  if (!declared) {
    throw new Error(
      `${path} does not declare its servers. Start it with a line such as "// @needs redis own:kafka" or "// @needs nothing": see docs/contributing/testing.md.`,
    );
  }
  return { ...declared, path, stage, needs: usesBrowser(stage) ? [...declared.needs, "chromium"] : declared.needs };
}

/**
 * Throws if an argument selects nothing, so that a typo does not pass.
 * @param args names of sets and stages, and parts of paths: `servers redis/edits`
 */
export function select(args: readonly string[], all: readonly TestFile[], platform = process.platform): Selection {
  const parts = args.filter((arg) => /[/.]/.test(arg));
  const names = args.filter((arg) => !parts.includes(arg) && !isEngineName(arg));
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown) throw new Error(`Unknown stage ${unknown}: there are ${NAMES.join(", ")}.`);
  if (names.length === 0) names.push(parts.length ? "all" : "core");
  const sets = names.flatMap((name) => SETS_BY_NAME[name] ?? []);
  const matching = all.filter(({ path }) => parts.length === 0 || parts.some((part) => path.includes(part)));
  const changed = names.includes("changed") ? selectChanged(listChangedPaths(), all, readImports()) : [];
  const oldest = matching.filter(
    (file) => names.includes("oldest") && file.stage === "unit" && (runsInGate(file) || parts.length > 0),
  );
  const isInSet = (file: TestFile) => sets.includes(file.set) || changed.includes(file);
  const files = matching.filter(
    (file) =>
      names.includes(file.stage) ||
      (!RUN_WHEN_NAMED.includes(file.stage) && isInSet(file) && !oldest.includes(file)) ||
      (names.includes("desktop") && runsOnDesktop(file, platform)),
  );
  const unmatched = parts.find((part) => ![...files, ...oldest].some(({ path }) => path.includes(part)));
  if (unmatched) throw new Error(`No test file matches ${unmatched}.`);
  if (names.includes("desktop") && !files.some(({ stage }) => stage === "host")) {
    throw new Error("No test file runs in desktop VS Code on this system.");
  }
  const isWhole = parts.length === 0;
  const check = names.includes("check") || (isWhole && (sets.includes("core") || names.includes("changed")));
  return { check, audit: names.includes("audit") || (isWhole && sets.includes("rest")), files, oldest };
}

/** The engines on which the files with containers run: the named ones, Docker for the gate, or else both. */
export function selectEngines(args: readonly string[]): readonly EngineName[] {
  const named = ENGINE_NAMES.filter((name) => args.includes(name));
  if (named.length) return named;
  return args.includes("gate") ? ["docker"] : ENGINE_NAMES;
}

/** The host tests of the core and the gate. The server launchers are proven only on Linux, so elsewhere a file must need nothing. */
function runsOnDesktop(file: TestFile, platform: string): boolean {
  const canRun = platform === "linux" || file.needs.every((need) => need === "chromium");
  return file.stage === "host" && runsInGate(file) && canRun;
}
