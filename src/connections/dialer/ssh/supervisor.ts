import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { IS_WINDOWS, workingDirectory } from "./command";

/**
 * `ssh -N` outlives a killed parent. This program notices the end of its input, and ends its process group, which includes
 * jump hosts and prompts. On Windows, Node's job object ends ssh with its parent.
 */
const SUPERVISOR = `
const [dir, ...args] = process.argv.slice(1);
const { ELECTRON_RUN_AS_NODE, ...env } = process.env;
function end() {
  try { require("fs").rmSync(dir, { recursive: true, force: true }); } catch {}
  if (process.platform !== "win32") process.kill(-process.pid);
  process.exit();
}
require("child_process").spawn("ssh", args, { env, stdio: ["ignore", "ignore", 2], windowsHide: true })
  .on("exit", end).on("error", (error) => { console.error(error.message); end(); });
process.stdin.on("close", end).resume();`;

/** A jump host's persistent master may keep stderr open after ssh has ended. */
const LAST_OUTPUT_MS = 200;

interface Supervised {
  /** deleted when ssh ends */
  readonly dir: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly onLine: (line: string) => void;
}

/** Runs ssh until it exits, the signal is aborted or this process dies. */
export async function superviseSsh({ dir, args, env, onLine }: Supervised, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const child = spawn(process.execPath, ["-e", SUPERVISOR, "--", dir, ...args], {
    env: { ...process.env, ...env, ELECTRON_RUN_AS_NODE: "1", NODE_OPTIONS: undefined },
    cwd: workingDirectory(),
    stdio: ["pipe", "ignore", "pipe"],
    // Also detaches ssh from a terminal, on which it would ask its questions.
    detached: !IS_WINDOWS,
    windowsHide: true,
  });
  signal.addEventListener("abort", () => child.stdin.destroy(), { once: true });
  const drained = new Promise((resolve) => createInterface(child.stderr).on("line", onLine).on("close", resolve));
  await once(child, "exit");
  try {
    // In case it was the supervisor that was killed.
    if (child.pid && !IS_WINDOWS) process.kill(-child.pid);
  } catch {
    // The group has already ended.
  }
  await Promise.race([drained, sleep(LAST_OUTPUT_MS)]);
  child.stderr.destroy();
}
