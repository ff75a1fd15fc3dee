import type { SharedServer } from "../../../dev/servers/shared";
import { sharedServersOf } from "./declaration";
import type { Job } from "./scheduler";
import type { Stage, TestFile } from "./selection";

/** Files that run in one process, which saves loading the sources and starting Java tools for each of them. */
export interface Batch extends Job {
  readonly stage: Stage;
  readonly paths: readonly string[];
  readonly locks: readonly SharedServer[];
  readonly alone: boolean;
}

/** The weight of a batch that keeps a core busy. Server tests weigh half of it, because they often wait. */
export const CORE_WEIGHT = 2;

const MAX_FILES: Readonly<Record<Stage, number>> = {
  unit: 48,
  servers: 8,
  host: Infinity,
  ui: Infinity,
  faults: 1,
  load: 1,
};

/** Groups files with the same servers, and returns the batches in the order in which they should start. */
export function planBatches(files: readonly TestFile[]): Batch[] {
  const groups: { key: string; stage: Stage; members: TestFile[] }[] = [];
  for (const file of files) {
    const key = keyOf(file);
    const open = groups.find((group) => group.key === key && group.members.length < MAX_FILES[file.stage]);
    if (open) open.members.push(file);
    else groups.push({ key, stage: file.stage, members: [file] });
  }
  return groups
    .map(({ stage, members }) => ({
      stage,
      paths: members.map(({ path }) => path),
      locks: sharedServersOf(members),
      weight: stage === "servers" ? CORE_WEIGHT / 2 : CORE_WEIGHT,
      alone: members.some(({ alone }) => alone),
    }))
    .sort((a, b) => rank(a) - rank(b) || a.locks.length - b.locks.length);
}

function keyOf(file: TestFile): string {
  // Starting an extension host takes longer than most of its suites.
  if (file.stage === "host") return file.stage;
  if (file.stage === "ui") return `ui ${file.window ?? file.path}`;
  const own = file.needs.filter((need) => need.startsWith("own:"));
  return [file.stage, file.alone, ...sharedServersOf([file]), ...own].join(" ");
}

/** Unit tests run while the servers start. The queues for shared servers are the longest path; the others fill gaps. */
function rank({ stage, locks }: Batch): number {
  if (stage === "unit") return 0;
  if (locks.length === 0) return 3;
  return stage === "servers" ? 1 : 2;
}
