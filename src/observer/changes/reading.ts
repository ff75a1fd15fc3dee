import { type Address, shownPath } from "../../core/address";
import type { Coverage } from "../../core/contract/coverage";
import { coverageOf, gap } from "../../core/coverage";
import { type Failure, formatReason } from "../../core/failure";
import { text } from "../../core/text";
import { MarkBudget } from "../../features/changes/copy";
import type { Reading } from "./location-mark";

export function startReading(
  { onProgress, timeLimit }: { readonly timeLimit?: number; onProgress?(items: number): void },
  maxItems: number,
  signal: AbortSignal,
): Reading {
  let total = 0;
  const onRead = (items: number): void => {
    total += items;
    onProgress?.(total);
  };
  return { budget: new MarkBudget(maxItems), signal, isUrgent: timeLimit !== undefined, onRead };
}

export const failedCoverage = (failure: Failure): Coverage => coverageOf(0, gap(formatReason(failure)));

/** @param namesLocations true: each gap begins with the name of its location */
export function sumCoverage(
  locations: readonly Address[],
  coverages: readonly Coverage[],
  namesLocations = locations.length > 1,
): Coverage {
  const gaps = locations.flatMap((location, at) => {
    const { connection, path } = location;
    const name = path.length ? `${connection}/${shownPath(path)}` : connection;
    const own = coverages[at]?.gaps ?? [];
    return namesLocations
      ? own.map((one) => ({ ...one, place: one.place ?? location, why: text("{0}: {1}", name, one.why) }))
      : own;
  });
  return coverageOf(
    coverages.reduce((sum, { read }) => sum + read, 0),
    ...gaps,
  );
}
