import { rmSync } from "node:fs";
import { pollSync } from "../servers/polling";
import { findCgroups, removeCgroup, thawCgroup } from "./cgroups";
import { ENGINES } from "./engines/engines";

/** How long to wait for killed containers. One that hangs in the kernel must not keep a run from ending. */
const MAX_WAIT_MS = 30_000;
const POLL_MS = 20;

/** The cgroups that the engine of a folder has created, and has not removed. */
export const findEngineCgroups = (folder: string): string[] =>
  findCgroups(Object.values(ENGINES).flatMap((engine) => engine.listCgroups(folder)));

/** Continues the engine's paused containers, which would keep its namespaces from ending. */
export function thawContainers(folder: string): void {
  for (const cgroup of findEngineCgroups(folder)) thawCgroup(cgroup);
}

/** Removes the cgroups and the folder of an engine that was killed. It is synchronous, so that it can run at exit. */
export function removeEngine(folder: string): void {
  thawContainers(folder);
  let cgroups = findEngineCgroups(folder);
  const removeCgroups = () => {
    cgroups = cgroups.filter((cgroup) => !removeCgroup(cgroup));
    return cgroups.length === 0;
  };
  pollSync(removeCgroups, MAX_WAIT_MS, POLL_MS);
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
}
