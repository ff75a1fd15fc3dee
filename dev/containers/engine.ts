// Runs a command beside a new, empty engine. Both are in namespaces of their own: the network has no route out, and no
// process or mount outlives the command. inside.ts continues there.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { REPOSITORY } from "../servers/folders";
import { makeScratch } from "../workbench/cleanup";
import { NAMESPACES } from "./availability";
import { configureClients } from "./configuration";
import { ENGINES, type EngineName } from "./engines/engines";
import type { ImageName } from "./images";
import { removeEngine } from "./leftovers";
import { readNetworkNamespace } from "./namespace";
import type { EngineNeed } from "./needs";
import { prepareEngine } from "./prepare";

export interface EngineRun {
  readonly engine: EngineName;
  /** What is downloaded and built beforehand. */
  readonly needs: readonly EngineNeed[];
  /** The program and its arguments. It runs in the repository. */
  readonly command: readonly string[];
  /** The images that are loaded before the command starts. */
  readonly images?: readonly ImageName[];
  readonly env?: NodeJS.ProcessEnv;
  /** Whether the command gets the terminal, with its input and Ctrl-C. */
  readonly isInteractive?: boolean;
  /** Whether stdout is returned instead of printed. */
  readonly capturesOutput?: boolean;
  readonly signal?: AbortSignal;
}

/** What inside.ts gets as its argument. */
export interface InsidePlan extends Pick<EngineRun, "engine" | "command"> {
  readonly folder: string;
  readonly images: readonly ImageName[];
  /** The ID of the caller's network namespace. */
  readonly outerNamespace: string;
}

export async function runBesideEngine(run: EngineRun): Promise<{ code: number; output: string }> {
  const { engine, needs, command, images = [], env = process.env, isInteractive, capturesOutput, signal } = run;
  const programs = await prepareEngine(engine, needs);
  signal?.throwIfAborted();
  const folder = makeScratch();
  const janitor = startJanitor(folder);
  const plan: InsidePlan = { engine, folder, command, images, outerNamespace: readNetworkNamespace() };
  // setpriv ends the namespaces if this process is killed. catatonit adopts the containers' monitors, which detach themselves.
  const args = ["--pdeathsig", "KILL", "unshare", ...NAMESPACES, "catatonit", "--", ...buildScriptCommand("inside.ts")];
  const child = spawn("setpriv", [...args, JSON.stringify(plan)], {
    cwd: REPOSITORY,
    env: { ...configureClients(folder, programs, env), ...ENGINES[engine].configure(folder) },
    stdio: [isInteractive ? "inherit" : "ignore", capturesOutput ? "pipe" : "inherit", "inherit"],
    detached: !isInteractive,
    killSignal: "SIGKILL",
    signal,
  });
  const cleanUp = () => {
    child.kill("SIGKILL");
    removeEngine(folder);
    janitor.kill("SIGKILL");
  };
  // The test runner's own listener kills the janitor, and would wait in vain for a paused container.
  process.prependListener("exit", cleanUp);
  try {
    const [[code], output] = await Promise.all([once(child, "exit"), child.stdout ? text(child.stdout) : ""]);
    return { code: code ?? 1, output };
  } finally {
    process.off("exit", cleanUp);
    cleanUp();
  }
}

const buildScriptCommand = (name: string): string[] => [process.execPath, "--import", "tsx", join(__dirname, name)];

/** A shell waits for the end of its input, which comes with the end of this process. */
function startJanitor(folder: string) {
  return spawn("/bin/sh", ["-c", 'read -r line; exec "$@"', "janitor", ...buildScriptCommand("janitor.ts"), folder], {
    cwd: REPOSITORY,
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
}
