// An error in a timer or in a promise that nobody awaits goes to the extension host, whose log users do not find.
import { sep } from "node:path";
import type { Disposable } from "vscode";
import { noteUnexpected } from "../core/unexpected-errors";

/** Notes the uncaught errors of our own code. The process is shared, so those of other extensions arrive here too. */
export function watchUncaughtErrors(): Disposable {
  const noteOwn = (error: unknown) => {
    if (String(Object(error).stack).includes(`${__dirname}${sep}`)) noteUnexpected(error);
  };
  // VS Code wraps a listener of `uncaughtException`, which could then not be removed. Its `process.on` returns nothing.
  process.on("uncaughtExceptionMonitor", noteOwn);
  process.on("unhandledRejection", noteOwn);
  return { dispose: () => process.off("uncaughtExceptionMonitor", noteOwn).off("unhandledRejection", noteOwn) };
}
