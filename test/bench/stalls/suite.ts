import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runFileTask } from "./file-work";
import { measureStalls, type StallFigures } from "./meter";
import { runServerTask } from "./server-work";
import { FIGURES_FILE, FOLDER_VARIABLE, TASKS_FILE, type Task } from "./task";

/** Runs the tasks one after the other in this process, which is the extension host or plain Node. */
export async function run(): Promise<void> {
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
