import { findEngineObstacle } from "../../../dev/containers/availability";
import { isEngineNeed } from "../../../dev/containers/needs";
import { findConda } from "../../../scripts/programs.mjs";
import { providePrograms } from "../../../scripts/setup/provide.mjs";
import { NEEDS, type Need } from "./declaration";
import { failed, type Result, type Results, skipped } from "./results";
import type { TestFile } from "./selection";

/** Why a need cannot be met on this machine. */
export type Problems = ReadonlyMap<Need, string>;

/** Conditions other than programs. Launchers load on demand, because they import their drivers. */
const CHECKS: Partial<Record<Need, () => Promise<string | undefined>>> = {
  "own:mongodb": async () => (await import("../../../dev/servers/neighbours/mongodb")).mongodbProblem(),
  conda: async () => (findConda() ? undefined : "Missing: micromamba, mamba or conda, to fetch other server versions."),
};

/**
 * The results of the files that need an engine, if this machine can run none. They are skipped even in CI, because no
 * installation would help. Nothing is installed for them.
 */
export function skipWithoutEngine(files: readonly TestFile[], findObstacle = findEngineObstacle): Results {
  const paths = files.filter(({ needs }) => needs.some(isEngineNeed)).map(({ path }) => path);
  const obstacle = paths.length > 0 && findObstacle();
  return obstacle ? Object.fromEntries(paths.map((path) => [path, skipped(`whole file. ${obstacle}`)])) : {};
}

/** Gets the programs that the files need, where the machine allows it. */
export async function provideFor(files: readonly TestFile[]): Promise<Problems> {
  const needs = [...new Set(files.flatMap((file) => file.needs))];
  const missing = providePrograms(needs.flatMap((need) => NEEDS[need]));
  const problems = new Map<Need, string>();
  for (const need of needs) {
    const problem = NEEDS[need].flatMap((id) => missing.get(id) ?? []).join(" ") || (await CHECKS[need]?.());
    if (problem) problems.set(need, problem);
  }
  return problems;
}

/** The result of a file that cannot run; undefined if it can. In CI, every unmet need is a failure. */
export function unmetResult({ needs, optional }: TestFile, problems: Problems, isCi: boolean): Result | undefined {
  const required = needs.filter((need) => isCi || !optional.includes(need));
  const reason = [...new Set(required.flatMap((need) => problems.get(need) ?? []))].join(" ");
  if (!reason) return undefined;
  return isCi ? failed(reason) : skipped(`whole file. ${reason}`);
}
