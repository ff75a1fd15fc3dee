import type { RunShapes } from "./run-shapes";
import type { Baseline } from "./shape";

/**
 * Moves a run into the database of a baseline, since CI often uses another one than a developer. That applies only if
 * the mark and the baseline each have one database of a connection, so a write to a wrong one is still a difference.
 */
export function alignDatabases({ shapes }: Baseline, run: RunShapes): RunShapes {
  return run.databases.reduce((aligned, own) => {
    const connection = own.slice(0, own.indexOf("/") + 1);
    const patterns = [...shapes.keys()].filter((pattern) => pattern.startsWith(connection));
    const [other, ...more] = new Set(patterns.map((one) => one.slice(0, one.indexOf("/", connection.length) + 1)));
    const isOnly = run.marked.every((place) => place.startsWith(own) || !place.startsWith(connection));
    return other && !other.includes("*") && other !== own && !more.length && isOnly
      ? move(aligned, own, other)
      : aligned;
  }, run);
}

function move(run: RunShapes, from: string, to: string): RunShapes {
  const rename = (name: string) => (name.startsWith(from) ? to + name.slice(from.length) : name);
  return {
    ...run,
    shapes: new Map(
      [...run.shapes].map(([name, shape]) => [rename(name), { ...shape, container: rename(shape.container) }]),
    ),
    marked: run.marked.map(rename),
    gaps: run.gaps.map((gap) => ({ ...gap, place: rename(gap.place) })),
    excluded: run.excluded?.map(rename),
  };
}
