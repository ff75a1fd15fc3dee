// What the command line prints about an error that may be ours.
import { shown } from "../core/bytes";
import { errorMessage, unexpected } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import { noteUnexpected, onUnexpectedError } from "../core/unexpected-errors";
import { formatVersions } from "../core/versions";
import type { Io } from "./io";
import { printError, printWarning } from "./output/messages";
import type { ProgressLine } from "./output/progress";
import { createTerminal, type Terminal } from "./output/terminal";

const DEBUG_VARIABLE = "CLUSTER_OBSERVER_DEBUG";

/** Whether unexpected errors are printed with their stacks. The client of an MCP server keeps its stderr as a log. */
export const printsStacks = (args: readonly string[], { environment }: Io): boolean =>
  environment[DEBUG_VARIABLE] === "1" || args[0] === "mcp";

/** The streams on which stacks are being printed. */
const printing = new WeakSet<Io["stderr"]>();

/** Prints each unexpected error, also one that only leaves a gap in the result. Returns a function that ends that. */
export function printStacks({ stderr }: Io, progress?: ProgressLine): () => void {
  printing.add(stderr);
  const stop = onUnexpectedError((entry) => {
    progress?.clear();
    stderr.write(`${formatVersions()}\n${entry.split("\n").map(shown).join("\n")}\n`);
  });
  return () => {
    printing.delete(stderr);
    stop();
  };
}

export const printDebugHint = (terminal: Terminal): void =>
  printWarning("note", `This may be a bug. Set ${DEBUG_VARIABLE}=1 to print the stack for a report.`, terminal);

/** Prints an error of a timer, or of a promise that nobody awaits. Node would print the whole minified line. */
export function printUncaught(error: unknown, args: readonly string[], io: Io): void {
  // The error may come after its command has ended.
  if (printsStacks(args, io) && !printing.has(io.stderr)) printStacks(io);
  const failure = unexpected(error);
  // Even an expected failure is a bug if nothing handles it.
  noteUnexpected(failure);
  const terminal = createTerminal(io.stdout, io.stderr, io.environment);
  printError(withoutSecrets(errorMessage(failure)), terminal);
  if (!printsStacks(args, io)) printDebugHint(terminal);
}
