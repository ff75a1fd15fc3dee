// Moves a run to where a baseline has its names, if the two differ only in a database or in ZooKeeper's chroot.

import { findBestMatch } from "./patterns";
import type { RunRoot, RunShapes, SeenShape } from "./run-shapes";
import type { Baseline } from "./shape";

export function alignDatabases(baseline: Baseline, run: RunShapes): RunShapes {
  const moved = run.databases.reduce((aligned, own) => alignDatabase(baseline, aligned, own), run);
  return (run.roots ?? []).reduce((aligned, root) => alignRoot(baseline, aligned, root), moved);
}

const toConnection = (name: string): string => name.slice(0, name.indexOf("/") + 1);

/** The connection and the database of a pattern. RabbitMQ's default virtual host is named `/`. */
const DATABASE = /^[^/]*\/(?:\/|[^/]*)\//;

/**
 * CI often uses another database than a developer. The run moves only if the mark and the baseline each have one
 * database of a connection, so a write to a wrong one is still a difference.
 */
function alignDatabase({ shapes }: Baseline, run: RunShapes, own: string): RunShapes {
  const connection = toConnection(own);
  const patterns = [...shapes.keys()].filter((pattern) => pattern.startsWith(connection));
  const [other, ...more] = new Set(patterns.map((one) => DATABASE.exec(one)?.[0]));
  const isOnly = run.marked.every((place) => place.startsWith(own) || !place.startsWith(connection));
  return other && !other.includes("*") && other !== own && !more.length && isOnly
    ? move(run, (name) => (name.startsWith(own) ? other + name.slice(own.length) : name))
    : run;
}

/**
 * Patterns have whole paths, but version 0.5.0 wrote them without the chroot. The path of a URL may be that chroot, or
 * just a place that the file does not have, so there the run must also have one of the file's patterns.
 */
function alignRoot({ shapes, ignore }: Baseline, run: RunShapes, { pattern, isChroot }: RunRoot): RunShapes {
  const connection = toConnection(pattern);
  const depth = pattern.split("/").length;
  const names = [...shapes.keys(), ...ignore].filter((name) => name.startsWith(connection));
  const isInside = (name: string) => findBestMatch([pattern], name.split("/", depth).join("/")) !== undefined;
  const isElsewhere = names.length > 0 && !names.some(isInside);
  if (!isElsewhere && !isChroot) return run;
  const moved = move(run, (name) =>
    name.startsWith(connection) ? connection + name.split("/").slice(depth).join("/") : name,
  );
  const hasKnown = (one: RunShapes) =>
    [...one.shapes.keys()].some((name) => name.startsWith(connection) && findBestMatch(shapes.keys(), name));
  return (isChroot && isElsewhere) || (hasKnown(moved) && !hasKnown(run)) ? moved : run;
}

function move(run: RunShapes, rename: (name: string) => string): RunShapes {
  const moveShape = ({ container: old, name, namedPattern, ...shape }: SeenShape): SeenShape => {
    const container = rename(old);
    const moveName = (own: string) => rename(old + own).slice(container.length);
    return { ...shape, container, name: moveName(name), namedPattern: namedPattern && moveName(namedPattern) };
  };
  return {
    ...run,
    shapes: new Map([...run.shapes].map(([name, shape]) => [rename(name), moveShape(shape)])),
    marked: run.marked.map(rename),
    gaps: run.gaps.map((gap) => ({ ...gap, place: rename(gap.place) })),
    excluded: run.excluded?.map(rename),
    within: run.within && rename(run.within),
    formerNames: new Map([...(run.formerNames ?? [])].map(([former, hidden]) => [rename(former), rename(hidden)])),
    toPlace(address) {
      const place = run.toPlace(address);
      return place && rename(place);
    },
  };
}
