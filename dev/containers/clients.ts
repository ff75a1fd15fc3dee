import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { assertBesideEngine, getEngineName } from "./namespace";

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

/** Runs a program beside the engine, and returns its stdout. If it fails, rejects with its stderr. */
export async function runClient(program: string, args: readonly string[], cwd?: string): Promise<string> {
  assertBesideEngine();
  const running = promisify(execFile)(program, args, { cwd, maxBuffer: MAX_OUTPUT_BYTES });
  // `compose exec` forwards its input, and a command that reads it would never end.
  running.child.stdin?.end();
  return (await running).stdout;
}

/** Removes containers at once, running or not. Without names, it removes all. */
export async function removeContainers(...names: readonly string[]): Promise<void> {
  const wanted = names.length ? names : (await runEngine("ps", "--all", "--quiet")).split("\n").filter(Boolean);
  const atOnce = getEngineName() === "podman" ? ["--time=0", "--ignore"] : [];
  if (wanted.length) await runEngine("rm", "--force", ...atOnce, ...wanted);
}

/** Runs the engine's own command line, `docker` or `podman`. */
export const runEngine = (...args: readonly string[]): Promise<string> => runClient(getEngineName(), args);
