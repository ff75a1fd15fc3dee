import { type Address, shownPath } from "../../../core/address";
import type { Coverage } from "../../../core/contract/coverage";
import { coverageOf, gap } from "../../../core/coverage";
import { type Failure, formatReason } from "../../../core/failure";
import { count, joinSentences, type Text, text } from "../../../core/text";
import { MarkBudget } from "../copy";
import type { Reading } from "./place-mark";

export interface ReadingListener {
  /** Reports the number of items that have been read. */
  onProgress?(items: number): void;
  /** Called once, as soon as it is known that a limit will be reached. The reading continues up to that limit. */
  onLimit?(notice: Text): void;
}

export function startReading(
  { onProgress, onLimit, timeLimit }: ReadingListener & { readonly timeLimit?: number },
  maxItems: number,
  signal: AbortSignal,
): Reading {
  let total = 0;
  const onRead = (items: number): void => {
    total += items;
    onProgress?.(total);
  };
  let expected = 0;
  const expect: Reading["expect"] = (items, { why }) => {
    if (expected > maxItems) return;
    expected += items;
    if (expected > maxItems)
      onLimit?.(
        Number.isFinite(items) ? joinSentences(text("About {0} items are expected.", count(expected)), why) : why,
      );
  };
  return {
    budget: new MarkBudget(maxItems),
    signal,
    isUrgent: timeLimit !== undefined,
    onRead,
    expect: onLimit && expect,
  };
}

export const failedCoverage = (failure: Failure): Coverage => coverageOf(0, gap(formatReason(failure)));

/** @param namesPlaces true: each gap begins with the name of its place */
export function sumCoverage(
  places: readonly Address[],
  coverages: readonly Coverage[],
  namesPlaces = places.length > 1,
): Coverage {
  const gaps = places.flatMap((place, at) => {
    const { connection, path } = place;
    const name = path.length ? `${connection}/${shownPath(path)}` : connection;
    const own = coverages[at]?.gaps ?? [];
    return namesPlaces
      ? own.map((one) => ({ ...one, place: one.place ?? place, why: text("{0}: {1}", name, one.why) }))
      : own;
  });
  return coverageOf(
    coverages.reduce((sum, { read }) => sum + read, 0),
    ...gaps,
  );
}
