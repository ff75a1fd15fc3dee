import { isAlive } from "../../../dev/servers/process";
import { findLineage, readProcesses } from "./process-table.cjs";

/** Between the runner and npm are scripts/test.mjs and, unless it has replaced itself, a shell. */
const MAX_NPM_DISTANCE = 3;
const POLL_MS = 500;

/**
 * Calls `end` on SIGINT, SIGTERM and SIGHUP, and when npm or a process between it and the runner has ended. A signal to npm
 * alone does not arrive here: npm does not forward SIGHUP, and Debian's shell forwards nothing.
 */
export function onInterruption(end: () => void): void {
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, end);
  const ancestors = findLineage(readProcesses(), process.ppid).slice(0, MAX_NPM_DISTANCE);
  // The shell that started npm may end, as it does after `nohup npm test &`.
  const npmIndex = ancestors.findIndex(({ name }) => /^npm\b/.test(name));
  const watched = ancestors.slice(0, Math.max(npmIndex, 0) + 1);
  setInterval(() => {
    if (!watched.every(({ pid }) => isAlive(pid))) end();
  }, POLL_MS).unref();
}
