import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { win32 } from "node:path";
import type { Environment } from "./profile";

/** The error code for an argument that cannot be passed to a batch file. */
export const BATCH_LINE_BREAK = "ERR_BATCH_LINE_BREAK";

export const HAS_PROCESS_GROUPS = process.platform !== "win32";

/** Works like `spawn` without a shell, but on Windows it also starts batch files, such as `npm` and `az`. */
export function spawnProgram(
  program: string,
  args: readonly string[],
  options: SpawnOptions & { readonly cwd?: string },
): ChildProcess {
  const { env = process.env, cwd = process.cwd() } = options;
  const file = process.platform === "win32" ? findBatchFile(program, cwd, env) : undefined;
  if (!file) return spawn(program, args, options);
  const shell = readVariable(env, "COMSPEC") ?? "cmd.exe";
  return spawn(shell, formatBatchArguments(file, args), { ...options, windowsVerbatimArguments: true });
}

/** Ends a program on Windows, with all that it has started. `kill` alone would end only the cmd.exe of a batch file. */
export function killWindowsTree(child: ChildProcess): void {
  // After the exit, the pid may belong to another program.
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const taskkill = win32.join(process.env.SystemRoot ?? "C:\\Windows", "System32", "taskkill.exe");
  const end = () => child.kill();
  spawn(taskkill, ["/f", "/t", "/pid", `${child.pid}`], { stdio: "ignore", windowsHide: true })
    .on("error", end)
    .on("exit", end);
}

/** Reads a variable whatever the case of its name. Windows ignores the case, but a copy of the environment does not. */
const readVariable = (environment: Environment, name: string): string | undefined =>
  Object.entries(environment).find(([key]) => key.toUpperCase() === name)?.[1];

/** Looks a program up by PATH and PATHEXT. Returns undefined if it is not found, or is not a batch file. */
export function findBatchFile(
  program: string,
  cwd: string,
  environment: Environment,
  exists: (file: string) => boolean = existsSync,
): string | undefined {
  const split = (list: string) => list.replaceAll('"', "").split(";").filter(Boolean);
  const folders = /[\\/:]/.test(program) ? [cwd] : [...split(readVariable(environment, "PATH") ?? ""), cwd];
  const endings = /\.(com|exe|bat|cmd)$/i.test(program)
    ? [""]
    : split(readVariable(environment, "PATHEXT") ?? ".COM;.EXE;.BAT;.CMD");
  const files = folders.flatMap((folder) => endings.map((ending) => win32.resolve(cwd, folder, program + ending)));
  const found = files.find((file) => /\.(com|exe|bat|cmd)$/i.test(file) && exists(file));
  return found && /\.(bat|cmd)$/i.test(found) ? found : undefined;
}

/**
 * The arguments of cmd.exe that pass each argument to a batch file unchanged. Quotes protect everything but `%`, which
 * is followed by an empty substring of `cd`, so that it starts no variable. Nothing protects a line break.
 */
export function formatBatchArguments(file: string, args: readonly string[]): readonly string[] {
  if (args.some((arg) => /[\r\n]/.test(arg)))
    throw Object.assign(new Error("An argument of a batch file has a line break."), { code: BATCH_LINE_BREAK });
  const quote = (arg: string) =>
    /^[\w#$*+./:?@\\-]+$/.test(arg)
      ? arg
      : `"${arg
          .replace(/\\+(?="|$)/g, "$&$&")
          .replaceAll('"', '""')
          .replaceAll("%", "%%cd:~,%")}"`;
  return ["/d", "/e:on", "/v:off", "/s", "/c", `"${[file, ...args].map(quote).join(" ")}"`];
}
