import type { ChildProcess } from "node:child_process";
import { homedir } from "node:os";
import { Failure } from "../../core/failure";
import { size, type Text, text } from "../../core/text";
import { INCREASE_TIMEOUT } from "../../core/wording/advice";
import { errorCode, serverWords } from "../../systems/kit/network-failure";
import { expandHome } from "../expand-home";
import { BATCH_LINE_BREAK, HAS_PROCESS_GROUPS, killWindowsTree, spawnProgram } from "../spawn-program";

const MAX_OUTPUT_BYTES = 64 * 1024;
/** A program may leave an agent running, which keeps the output open. */
const LAST_OUTPUT_MS = 500;

const START_PROBLEMS: Readonly<Record<string, Text>> = {
  ENOENT: text("The program was not found."),
  EACCES: text("The file is not executable."),
  // Windows' error for a script that needs an interpreter, such as a .ps1 file.
  EFTYPE: text("The file is not executable."),
};

/**
 * Runs a program that prints a secret, and returns its output without the final line breaks. Errors repeat neither its
 * arguments nor anything that it prints: even its error output may contain a secret that is not known here.
 */
export function runCommand(field: string, command: readonly string[], signal: AbortSignal): Promise<string> {
  const [program = "", ...args] = command;
  // A whole command line may have been given as the program.
  const name = program.replace(/\s.*/s, " …");
  const failure = (why: Text, fix: Text = text("Run it in a terminal to see why. You may have to log in again.")) =>
    new Failure({
      code: "authentication",
      login: "renewable",
      what: text("The command {0} for “{1}” failed.", name, field),
      why,
      fix,
      field,
    });
  const notStarted = (error: unknown) =>
    errorCode(error) === BATCH_LINE_BREAK
      ? failure(text("A batch file cannot receive a line break."), text("Remove it from the arguments."))
      : failure(
          START_PROBLEMS[errorCode(error)] ?? serverWords(errorCode(error)),
          text("Give the full path of an executable program, and each argument as a separate entry. No shell is used."),
        );
  return new Promise((resolve, reject) => {
    const timedOut = () =>
      failure(
        text("It did not finish in time."),
        text("It must not wait for input. If it is slow, {0}.", INCREASE_TIMEOUT),
      );
    if (signal.aborted) return reject(timedOut());
    let child: ChildProcess;
    try {
      // In the home directory, a relative path cannot lead to a program of the workspace.
      child = spawnProgram(expandHome(program), args.map(expandHome), {
        cwd: homedir(),
        stdio: ["ignore", "pipe", "ignore"],
        detached: HAS_PROCESS_GROUPS,
        windowsHide: true,
      });
    } catch (error) {
      return reject(notStarted(error));
    }
    const stop = (reason: Failure) => {
      kill(child);
      reject(reason);
    };
    const onAbort = () => stop(timedOut());
    signal.addEventListener("abort", onAbort, { once: true });
    let output = Buffer.alloc(0);
    child.stdout?.on("data", (chunk: Buffer) => {
      output = Buffer.concat([output, chunk]);
      if (output.length > MAX_OUTPUT_BYTES) stop(failure(text("It printed more than {0}.", size(MAX_OUTPUT_BYTES))));
    });
    child.on("error", (error) => reject(notStarted(error)));
    child.on("exit", () => setTimeout(() => setImmediate(() => child.stdout?.destroy()), LAST_OUTPUT_MS).unref());
    child.on("close", (status, killedBy) => {
      signal.removeEventListener("abort", onAbort);
      const secret = output.toString().replace(/(?<![\r\n])[\r\n]+$/, "");
      if (status !== 0) reject(failure(text("It exited with status {0}.", String(status ?? killedBy))));
      else if (secret.trim() === "") reject(failure(text("It printed nothing.")));
      else resolve(secret);
    });
  });
}

/** Also ends the programs that a script has started. */
function kill(child: ChildProcess): void {
  child.stdout?.destroy();
  try {
    if (!HAS_PROCESS_GROUPS) killWindowsTree(child);
    else if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  } catch {
    // It has already exited.
  }
}
