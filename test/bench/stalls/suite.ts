import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { runFileTask } from "./file-work";
import { measureStalls, type StallFigures } from "./meter";
import { runServerTask } from "./server-work";
import { FIGURES_FILE, FOLDER_VARIABLE, TASKS_FILE, type Task } from "./task";

/** The extension host has started once it has been without a stall for this long. */
const QUIET_MS = 5_000;
const MAX_QUIET_STALL_MS = 10;

/** Runs in the extension host. It waits for the other extensions, whose activation would count as our stall. */
export async function run(): Promise<void> {
  while ((await measureStalls(() => sleep(QUIET_MS))).stallCpuMs > MAX_QUIET_STALL_MS);
  await runTasks();
}

/** Runs the tasks one after the other in this process. */
export async function runTasks(): Promise<void> {
  const folder = process.env[FOLDER_VARIABLE] ?? "";
  const tasks: readonly Task[] = JSON.parse(await readFile(join(folder, TASKS_FILE), "utf8"));
  const figures: Record<string, StallFigures> = {};
  for (const task of tasks) {
    figures[task.name] = await measureStalls(() =>
      "path" in task ? runFileTask(task, task.items, folder) : runServerTask(task, task.items, folder),
    );
    console.error(task.name, JSON.stringify(figures[task.name]));
  }
  await writeFile(join(folder, FIGURES_FILE), JSON.stringify(figures));
}
