// Starts this Node, and fetches that of the oldest editor, on which the extension's code must also run.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { npm } from "../install.mjs";

/** The Node of the oldest supported VS Code, 1.101. */
export const OLDEST_EDITOR_NODE = "22.15.0";

const top = fileURLToPath(new URL("../..", import.meta.url));
const { platform, arch } = process;
const SYSTEM = platform === "win32" ? "win" : platform === "darwin" && arch === "arm64" ? "bin-darwin" : platform;
const PACKAGE = `node-${SYSTEM}-${arch}`;
const PROGRAM = join("node_modules", PACKAGE, "bin", platform === "win32" ? "node.exe" : "node");

/**
 * Runs Node in the repository, and returns its exit code.
 * @param {readonly string[]} args
 */
export async function runNode(args) {
  const child = spawn(process.execPath, args, { cwd: top, stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, "exit");
  return code ?? 1;
}

/**
 * Returns the path of a Node from npm, which is downloaded once.
 * @param {string} version
 */
export async function fetchNode(version) {
  if (version === process.versions.node) return process.execPath;
  const target = join(top, ".local", `node-${version}`);
  const node = join(target, PROGRAM);
  if (existsSync(node)) return node;
  console.error(`Node: this is ${process.versions.node}; fetching ${version} from npm`);
  const draft = `${target}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    writeFileSync(join(draft, "package.json"), JSON.stringify({ dependencies: { [PACKAGE]: version } }));
    await npm(["install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"], draft);
    if (!existsSync(node)) renameSync(draft, target);
    return node;
  } catch (cause) {
    throw new Error(`Cannot fetch Node ${version}: ${cause.message} Install that version, and run this with it.`, {
      cause,
    });
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
