// Finds what the container engine knows of a group, once the pauses and stops of its members have been judged.
import { chooseNote, type NoteParts } from "./choose-note";
import type { GroupContainers } from "./container-facts";
import { listConsumers } from "./container-stays";
import { findService } from "./place-members";

export function findContainers(parts: Omit<NoteParts, "members" | "runs">): GroupContainers | undefined {
  const { group, stays, neighbors, serverRuns } = parts;
  if (!group.facts.placement) return undefined;
  const { members } = group.facts.placement;
  const services = new Set([
    ...stays.flatMap((stay) => findService(stay)?.key ?? []),
    ...[...members.values()].map(({ service }) => service.key),
  ]);
  const runs = neighbors.filter(({ service }) => services.has(service.key));
  const note = chooseNote({ ...parts, members, runs });
  if (!note && !services.size) return undefined;
  return {
    members,
    areAll: members.size > 0 && members.size === listConsumers(group.sample).length,
    runs: note?.kind === "doubtful" ? [note.run] : runs,
    serverRuns,
    note,
  };
}
