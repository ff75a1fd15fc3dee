import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { bundle } from "../bundle";
import type { MatrixContext } from "../matrix/cell";
import { execute } from "../matrix/contenders";
import { selects } from "../matrix/matrix";
import type { BenchOptions } from "../options";
import { listFileTasks, listKafkaTasks, listRedisTasks } from "./data";
import type { StallFigures } from "./meter";
import { FIGURES_FILE, FOLDER_VARIABLE, TASKS_FILE, type Task } from "./task";

const SMOKE_SCALE = 0.001;

/**
 * The longest stall of the event loop in searches, counts, sorts, exports and a restore. They run in the extension host
 * of a real workbench, or in plain Node with `--plain` and in a smoke run. `stalls:parquet,count` selects by words.
 * Loading a client is listed by itself, and is not part of the worst stall.
 */
export async function run({ smoke, parts }: BenchOptions): Promise<object> {
  const isPlain = smoke || process.argv.includes("--plain");
  const folder = await mkdtemp(join(tmpdir(), "bench-stalls-"));
  const closers: (() => Promise<unknown>)[] = [];
  const context: MatrixContext = {
    smoke,
    folder,
    scale: (items) => Math.ceil(items * (smoke ? SMOKE_SCALE : 1)),
    onClose: (close) => closers.push(close),
  };
  try {
    const all = [listFileTasks, listRedisTasks, listKafkaTasks].flatMap((list) => list(context));
    const unknown = parts?.find((part) => !all.some(([name]) => selects(part, name)));
    if (unknown !== undefined)
      throw new Error(`There is no work "${unknown}". Choose from: ${all.map(([name]) => name).join(", ")}`);
    const tasks: Task[] = [];
    for (const [name, provide] of all)
      if (parts?.some((part) => selects(part, name)) ?? true) tasks.push(await provide());
    const works = await runSuite(tasks, folder, isPlain);
    const connected = Object.entries(works).filter(([name]) => !selects("connect", name));
    const findWorst = (figure: keyof StallFigures) => Math.max(0, ...connected.map(([, one]) => one[figure]));
    const host = isPlain ? "plain Node" : "extension host";
    return { host, stallCpuMs: findWorst("stallCpuMs"), stallMs: findWorst("stallMs"), works };
  } finally {
    for (const close of closers.reverse()) await close();
    await rm(folder, { recursive: true });
  }
}

async function runSuite(tasks: readonly Task[], folder: string, isPlain: boolean) {
  const suite = await bundle("test/bench/stalls/suite.ts", folder);
  await writeFile(join(folder, TASKS_FILE), JSON.stringify(tasks));
  const args = isPlain
    ? ["-e", "require(process.argv[1]).runTasks().then(() => process.exit())", suite]
    : [join(REPOSITORY, "test/workbench/run.mjs"), "--suite", suite];
  const running = execute(process.execPath, args, { env: { ...process.env, [FOLDER_VARIABLE]: folder } });
  running.child.stderr?.pipe(process.stderr);
  await running;
  const figures: Record<string, StallFigures> = JSON.parse(await readFile(join(folder, FIGURES_FILE), "utf8"));
  return figures;
}
