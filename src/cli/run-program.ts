import { BATCH_LINE_BREAK, spawnProgram } from "../connections/spawn-program";
import type { Io } from "./io";

export interface ProgramEnd {
  readonly hasStarted: boolean;
  /** one sentence; absent if the program has succeeded */
  readonly failure?: string;
}

const SHELL = process.platform === "win32" ? "cmd /c" : "sh -c";

const START_PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: `was not found. No shell is used: for a command line, write -- ${SHELL} "…"`,
  EACCES: "is not executable",
  EFTYPE: "is not executable",
  [BATCH_LINE_BREAK]: "is a batch file, and cannot receive a line break. Remove it from the arguments",
};

/**
 * Runs the command of `changes` on this process's terminal, and waits for its end, also after a signal.
 * @param keepsStdoutClean true: what it prints goes to stderr
 */
export function runProgram(
  [program = "", ...args]: readonly string[],
  keepsStdoutClean: boolean,
  { environment, signal }: Io,
): Promise<ProgramEnd> {
  // Arguments may be secrets, and a whole command line may have been given as the program.
  const subject = `The command ${program.replace(/[\s=].*/s, " …")}`;
  return new Promise<ProgramEnd>((resolve, reject) => {
    const child = spawnProgram(program, args, { env: environment, stdio: [0, keepsStdoutClean ? 2 : 1, 2] });
    const forward = () => {
      // A terminal sends Ctrl-C to the program too, and many programs skip their clean-up at a second one.
      const isFromTerminal = signal.reason === "SIGINT" && (process.stdin.isTTY || process.platform === "win32");
      if (!isFromTerminal) child.kill(signal.reason === "SIGINT" ? "SIGINT" : "SIGTERM");
    };
    signal.addEventListener("abort", forward, { once: true });
    child.on("error", reject);
    child.on("exit", (status, killedBy) => {
      signal.removeEventListener("abort", forward);
      const how = killedBy ? `was ended by ${killedBy}` : `exited with status ${status}`;
      resolve({ hasStarted: true, failure: status === 0 ? undefined : `${subject} ${how}.` });
    });
  }).catch(({ code = "" }: NodeJS.ErrnoException) => ({
    hasStarted: false,
    failure: `${subject} ${START_PROBLEMS[code] ?? `could not be started (${code})`}.`,
  }));
}
