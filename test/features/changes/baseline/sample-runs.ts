import { child, root } from "../../../../src/core/address";
import { inEnglish } from "../../../../src/core/text";
import { parseJson } from "../../../../src/decoders/values/json";
import { compareRun } from "../../../../src/features/changes/baseline/compare-run";
import { describeDifferences } from "../../../../src/features/changes/baseline/describe";
import { FormerNames } from "../../../../src/features/changes/baseline/hidden-names";
import { derivePattern, findNamedPattern } from "../../../../src/features/changes/baseline/patterns";
import type { RunShapes } from "../../../../src/features/changes/baseline/run-shapes";
import type { Baseline, ShapeGap } from "../../../../src/features/changes/baseline/shape";
import { ShapeBuilder } from "../../../../src/features/changes/baseline/shape-builder";
import type { Change } from "../../../../src/features/changes/change";
import { FlatValue } from "../../../../src/features/changes/rules/wrong-values/flat-value";

/** A write of a key in a run that took one second. Without a value, the key is deleted. */
export interface Write {
  readonly key: string;
  readonly value?: unknown;
  readonly type?: string;
  /** Seconds that are left at the end of the run. */
  readonly ttl?: number;
  readonly keepsTtl?: boolean;
}

export function buildRun(writes: readonly Write[], gaps: readonly ShapeGap[] = []): RunShapes {
  const builders = new Map<string, ShapeBuilder>();
  const formerNames = new FormerNames();
  for (const { key, value, type = "string", ttl, keepsTtl } of writes) {
    const state = { type, expiresAt: ttl === undefined ? null : ttl * 1_000 };
    const change: Change = {
      address: child(root("p", "c"), "0", key),
      name: { path: key, delimiter: ":", scope: "db0" },
      kind: value === undefined ? "deleted" : "added",
      before: value === undefined || keepsTtl ? state : undefined,
      after: value === undefined ? undefined : state,
    };
    const { container, name } = derivePattern({ label: "redis", formerNames }, change);
    const pattern = { container, name, namedPattern: findNamedPattern(change.name, name) };
    const builder =
      builders.get(container + name) ?? new ShapeBuilder(pattern, { markedAt: -1_000, comparedAt: 0 }, formerNames);
    builders.set(container + name, builder);
    builder.addChange(change);
    if (value !== undefined) builder.addValue(new FlatValue(change).add(parseJson(JSON.stringify(value))));
  }
  const shapes = new Map([...builders].map(([pattern, builder]) => [pattern, builder.finish()]));
  return { shapes, marked: ["redis/"], databases: [], gaps, formerNames, toPlace: () => undefined };
}

/** The differences of each pattern, and then what was not compared. */
export function listDifferences(baseline: Baseline, run: RunShapes): readonly string[] {
  const { patterns, uncompared } = compareRun(baseline, run);
  return [
    ...patterns.map((one) => `${one.pattern.slice(8)} ${describeDifferences(one).map(inEnglish).join(" · ")}`),
    ...uncompared.map(inEnglish),
  ];
}
