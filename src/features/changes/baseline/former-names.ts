import { uniteFields } from "./compare-fields";
import { findBestMatch } from "./patterns";
import { compileIgnored, type RunShapes } from "./run-shapes";
import { addRanges, addShapes, type Baseline, type Shape } from "./shape";

/**
 * Version 0.5.0 wrote some e-mail addresses and passwords into its files. This gives such entries the names that the
 * run has for the same things, so that it still matches. An update does not need it, and so removes those entries.
 */
export function renameFormerNames(baseline: Baseline, run: RunShapes): Baseline {
  const names = [...(run.formerNames ?? [])];
  if (!names.length) return baseline;
  const rename = <V>(entries: ReadonlyMap<string, V>, own: typeof names, add: (one: V, other: V) => V) => {
    const renamed = new Map(
      own.flatMap(([former, hidden]) => {
        const name = findBestMatch(entries.keys(), former);
        return name === undefined || findBestMatch([name], hidden) ? [] : [[name, hidden] as const];
      }),
    );
    const groups = Map.groupBy(entries, ([name]) => renamed.get(name) ?? name);
    return new Map([...groups].map(([name, parts]) => [name, parts.map(([, value]) => value).reduce(add)]));
  };
  const patterns = names.filter(([, hidden]) => run.shapes.has(hidden));
  const others = names.filter(([, hidden]) => !run.shapes.has(hidden));
  const renameInside = (shape: Shape): Shape => ({
    ...shape,
    consumed: rename(shape.consumed, others, addRanges),
    fields: shape.fields && rename(shape.fields, others, uniteFields),
  });
  const isIgnored = compileIgnored(baseline, run);
  return {
    ...baseline,
    shapes: new Map([...rename(baseline.shapes, patterns, addShapes)].map(([name, one]) => [name, renameInside(one)])),
    ignore: [...baseline.ignore, ...patterns.flatMap(([former, hidden]) => (isIgnored(former) ? hidden : []))],
  };
}
