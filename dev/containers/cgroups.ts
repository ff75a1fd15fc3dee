// Cgroups belong to the whole machine, so those of the containers do not end with the engine's namespaces.
import { existsSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The mount points of the cgroup hierarchies: one in version 2, and one for each controller in version 1. */
export function listHierarchies(): string[] {
  const mounts = existsSync("/proc/self/mounts") ? readFileSync("/proc/self/mounts", "utf8") : "";
  return [...mounts.matchAll(/^\S+ (\S+) cgroup2? /gm)].map(([, folder = ""]) => folder);
}

/** Those of an engine's cgroups that exist, in all hierarchies. */
export const findCgroups = (paths: readonly string[]): string[] =>
  listHierarchies()
    .flatMap((hierarchy) => paths.map((path) => join(hierarchy, path)))
    .filter((cgroup) => existsSync(cgroup));

/** Continues a paused container. In version 1, even SIGKILL does not end its processes before that. */
export function thawCgroup(cgroup: string): void {
  const state = join(cgroup, "freezer.state");
  if (existsSync(state)) writeFileSync(state, "THAWED");
}

/** Returns false while the cgroup still has a process. */
export function removeCgroup(cgroup: string): boolean {
  try {
    rmdirSync(cgroup);
    return true;
  } catch {
    return !existsSync(cgroup);
  }
}
