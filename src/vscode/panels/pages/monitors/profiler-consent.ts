import type { Memento } from "vscode";
import { PROFILER_CONFIRMED_KEY } from "../../../../connections/stored";

/**
 * The consent to receive all commands of a server, which the profiler and a lock recording share. It is asked for before
 * the first start, and in production before each. False if the user declines.
 */
export async function confirmProfiling(
  globalState: Memento,
  isProduction: boolean,
  ask: () => Promise<boolean>,
): Promise<boolean> {
  if (!isProduction && globalState.get(PROFILER_CONFIRMED_KEY) === true) return true;
  if (!(await ask())) return false;
  await globalState.update(PROFILER_CONFIRMED_KEY, true);
  return true;
}
