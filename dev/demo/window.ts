import { spawn } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { onPath } from "../../scripts/programs.mjs";
import { errorMessage } from "../../src/core/failure";
import { hasAllServers } from "../servers/cluster";
import { DATA, REPOSITORY } from "../servers/folders";
import { chosenPort, portProblem, preferFree } from "../servers/ports";
import { running, signalGroup, stop } from "../servers/process";
import type { Servers } from "../servers/shared";
import { installWorkbench } from "../workbench/install";
import { settingsFile } from "../workbench/settings";
import { type RunningWorkbench, startWorkbench } from "../workbench/workbench";
import { addCachedOrders, fillCheckout } from "./checkout-data";
import { writeCheckout } from "./checkout-workspace";
import { installCommandLine } from "./command-line";
import { once } from "./examples";
import { removeExamplePlaces, writeExamplePlaces, writeLocalProfile } from "./local-profile";

/** The folder that the window opens. It contains the tutorial's programs and the example service. */
const WORKSPACE = join(DATA, "workspace");
const WORKSPACE_SETTINGS = join(WORKSPACE, ".vscode", "settings.json");
const BROWSER = join(DATA, "browser");
/** An extension that shows data and the walkthrough when the window opens for the first time. */
export const FIRST_LOOK = join(__dirname, "first-look");
const PORT = { port: 8765, variable: "CLUSTER_OBSERVER_PORT" };

/** How VS Code is shown. */
export interface Window {
  /** What would keep it from opening, as far as that is known before the start. */
  problem(): Promise<string | undefined>;
  /** Downloads what is needed, while the servers start. */
  prepare(signal: AbortSignal, progress: (line: string) => void): Promise<void>;
  /** Opens the window; with `show: false` only prepares it. Returns the last line to print: where the window is. */
  open(
    servers: Partial<Servers>,
    show: boolean,
    progress: (line: string) => void,
  ): Promise<{ line: string; url?: string }>;
  close(): Promise<void>;
}

/** Desktop VS Code if `code` is installed, otherwise VS Code in the browser. */
export function chooseWindow(browser: boolean): Window {
  // In a terminal of a remote window, `code` is another program, which has no option for extensions under development.
  const code = process.env.VSCODE_IPC_HOOK_CLI || browser ? undefined : onPath("code");
  return code ? desktopWindow(code) : browserWindow();
}

function desktopWindow(code: string): Window {
  return {
    problem: async () => undefined,
    prepare: async () => {},
    async open(servers, show, progress) {
      await makeDesktopWorkspace(servers, progress);
      const extensions = [REPOSITORY, FIRST_LOOK].map((path) => `--extensionDevelopmentPath=${path}`);
      const args = [...extensions, "--new-window", WORKSPACE];
      if (!show) return { line: `Open VS Code on it with: code ${args.map((arg) => JSON.stringify(arg)).join(" ")}` };
      progress("VS Code: opening a window");
      await finished(code, args);
      return { line: "Cluster Observer is in the new window of VS Code: its icon is in the activity bar." };
    },
    close: async () => {},
  };
}

function browserWindow(): Window {
  let opening: Promise<RunningWorkbench> | undefined;
  return {
    async problem() {
      await endServer();
      if (!process.env[PORT.variable]) return undefined;
      return portProblem("VS Code in the browser", chosenPort(PORT), PORT.variable);
    },
    async prepare(signal, progress) {
      await installWorkbench({ signal, log: (line) => progress(`VS Code: ${line.trim()}`) });
    },
    async open(servers, show, progress) {
      await makeWorkspace(servers, progress);
      const settings = settingsFile(join(BROWSER, "user-data"));
      removeExamplePlaces(settings);
      const problem = writeLocalProfile(settings, servers, join(DATA, "profile-browser.json"));
      if (problem) progress(problem);
      const began = Date.now();
      const log = (line: string) => progress(`VS Code: ${line}`);
      const port = process.env[PORT.variable] ? chosenPort(PORT) : await preferFree(PORT.port);
      const extensions = { extension: REPOSITORY, companion: FIRST_LOOK };
      opening = startWorkbench({ dir: BROWSER, port, ...extensions, folder: WORKSPACE, log });
      const { url } = await opening;
      progress(`VS Code: ready (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
      if (show) openBrowser(url);
      return { line: `Cluster Observer: ${url}`, url };
    },
    async close() {
      await endServer();
      // A server that was stopped while it started cleans up by itself.
      await (await opening?.catch(() => undefined))?.stop();
    },
  };
}

/** Stops the server of this window, or the one left by a start that was killed. */
async function endServer(): Promise<void> {
  const server = running("code-server", BROWSER);
  if (!server) return;
  await stop(server, 5_000);
  // The server does not wait for its child processes.
  signalGroup(server.pid, "SIGKILL");
}

/** Prepares the folder that desktop VS Code opens, with a profile of the local cluster, for `npm start` and F5. */
export async function makeDesktopWorkspace(servers: Partial<Servers>, progress: (line: string) => void): Promise<void> {
  await makeWorkspace(servers, progress);
  const problem = writeLocalProfile(WORKSPACE_SETTINGS, servers, join(DATA, "profile-desktop.json"));
  if (problem) progress(problem);
}

/** Copies the missing programs and records into the folder, and creates the topics and keys of the example service. */
async function makeWorkspace(servers: Partial<Servers>, progress: (line: string) => void): Promise<void> {
  mkdirSync(WORKSPACE, { recursive: true });
  const examples = join(REPOSITORY, "examples");
  for (const name of existsSync(examples) ? readdirSync(examples).filter((file) => /\.(py|json)$/.test(file)) : []) {
    if (!existsSync(join(WORKSPACE, name))) copyFileSync(join(examples, name), join(WORKSPACE, name));
  }
  await installCommandLine(WORKSPACE).catch((error: unknown) =>
    progress(`Command line: it was not installed: ${errorMessage(error)}`),
  );
  if (!hasAllServers(servers)) return;
  writeCheckout(WORKSPACE, servers);
  writeExamplePlaces(WORKSPACE_SETTINGS);
  await once("Checkout service", join(servers.kafka.dir, "checkout-is-in"), () => fillCheckout(servers), progress)
    .then(() => addCachedOrders(servers.redis))
    .catch((error: unknown) => progress(`Checkout service: its data was not loaded: ${errorMessage(error)}`));
}

function finished(command: string, args: readonly string[]): Promise<void> {
  const child = spawn(command, args, { stdio: "inherit", shell: process.platform === "win32" });
  return new Promise((resolve, reject) => {
    child.once("error", (cause) => reject(new Error(`Cannot run ${command}: ${cause.message}`, { cause })));
    child.once("close", (code) => (code ? reject(new Error(`${command} ended with ${code}.`)) : resolve()));
  });
}

/** Opens the browser if there is a screen. Failures are ignored, since the address is printed as well. */
function openBrowser(url: string): void {
  const screen = process.platform !== "linux" || process.env.DISPLAY || process.env.WAYLAND_DISPLAY;
  const opener = { darwin: "open", linux: "xdg-open" }[process.platform as string];
  const command = screen && !process.env.CI && opener ? onPath(opener) : undefined;
  if (!command) return;
  const child = spawn(command, [url], { stdio: "ignore", detached: true });
  child.on("error", () => {});
  child.unref();
}
