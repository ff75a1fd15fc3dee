import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pollSync } from "../servers/polling";
import { findCgroups, removeCgroup, thawCgroup } from "./cgroups";
import { locateStorage } from "./configuration";

/** How long to wait for killed containers. One that hangs in the kernel must not keep a run from ending. */
const MAX_WAIT_MS = 30_000;
const POLL_MS = 20;

/** Continues the engine's paused containers, which would keep its namespaces from ending. */
export function thawContainers(folder: string): void {
  for (const cgroup of findCgroups(listContainerIds(folder))) thawCgroup(cgroup);
}

/** Removes the cgroups and the folder of an engine that was killed. It is synchronous, so that it can run at exit. */
export function removeEngine(folder: string): void {
  thawContainers(folder);
  let cgroups = findCgroups(listContainerIds(folder));
  const removeCgroups = () => {
    cgroups = cgroups.filter((cgroup) => !removeCgroup(cgroup));
    return cgroups.length === 0;
  };
  pollSync(removeCgroups, MAX_WAIT_MS, POLL_MS);
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
}

function listContainerIds(folder: string): string[] {
  const containers = join(locateStorage(folder), "overlay-containers");
  return existsSync(containers) ? readdirSync(containers).filter((name) => /^[0-9a-f]{64}$/.test(name)) : [];
}
