// Runs a cell in the workbench as a user would, and reads the extension host's use from Linux' /proc.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { OpenedWorkbench } from "../../workbench/browser";
import { PROFILE, type Step } from "./cells";
import type { Interface } from "./programs";

/** The work has ended when the extension host has used at most `QUIET_CPU_MS` in this time. An open panel keeps polling. */
const QUIET_MS = 2_000;
const QUIET_CPU_MS = 300;
const TICK_MS = 10;

function findExtensionHost({ settingsFile }: OpenedWorkbench): string {
  const processes = execFileSync("ps", ["-eo", "pid,pgid,args"], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  const userData = dirname(dirname(settingsFile));
  const groups = processes.filter((words) => words.join().includes(userData)).map(([, group]) => group);
  const host = processes.find((words) => groups.includes(words[1]) && words.includes("--type=extensionHost"));
  if (!host) throw new Error("The extension host was not found.");
  return `/proc/${host[0]}`;
}

export function driveEditor(workbench: OpenedWorkbench): Interface {
  const host = findExtensionHost(workbench);
  const readCpu = () => {
    const fields = readFileSync(`${host}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
  };
  /** Resolves with the CPU time so far. */
  const waitForQuiet = async (): Promise<number> => {
    const before = readCpu();
    await setTimeout(QUIET_MS);
    const after = readCpu();
    return after - before > QUIET_CPU_MS ? waitForQuiet() : after;
  };
  const take = async ({ command, answer, tab }: Step) => {
    if (command) await workbench.runCommand(command);
    if (answer) await workbench.quickInput.answer(answer);
    if (tab) await workbench.panelFrame().getByRole("tab", { name: tab }).click();
  };
  const waitUntilShown = async (shows: RegExp) => {
    const frame = workbench.panelFrame();
    // Fields pauses after ten seconds.
    const [done, rest] = [frame.getByText(shows), frame.getByRole("button", { name: "Read the Rest" })];
    await done.or(rest).first().waitFor();
    if (await rest.isVisible()) await rest.click();
    await done.first().waitFor();
  };
  return async (operation, { path, editor, shows, query = "" }) => {
    if (!editor) return undefined;
    await workbench.runCommand("View: Close All Editors");
    await waitForQuiet();
    // Starts a new peak of memory.
    writeFileSync(`${host}/clear_refs`, "5");
    const before = readCpu();
    // A whole connection has no page.
    if (path.includes("/")) {
      await take({ command: "Cluster Observer: Go to…", answer: `${PROFILE}/${path}${query}` });
      await waitForQuiet();
    }
    for (const step of editor) await take(step);
    if (shows) await waitUntilShown(shows);
    const cpuMs = (await waitForQuiet()) - before;
    await workbench.picture(`sweep-${operation}-${path.replace(/\W+/g, "-")}`);
    const peakKB = /VmHWM:\s*(\d+)/.exec(readFileSync(`${host}/status`, "utf8"))?.[1];
    return { cpuMs, peakMB: Number(peakKB) / 1_024 };
  };
}
