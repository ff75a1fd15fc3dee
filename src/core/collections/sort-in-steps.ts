type Compare<T> = (one: T, other: T) => number;

/** Items that are sorted or merged between two yields. */
const STEP_ITEMS = 1_024;

/** A stable sort for `inSlices`. The built-in one cannot be interrupted, and takes 20 ms for 20,000 rows. */
export function* sortInSteps<T>(items: readonly T[], compare: Compare<T>): Generator<void, T[]> {
  if (items.length <= STEP_ITEMS) {
    yield;
    return items.toSorted(compare);
  }
  const middle = items.length >> 1;
  const first = yield* sortInSteps(items.slice(0, middle), compare);
  return yield* mergeInSteps(first, yield* sortInSteps(items.slice(middle), compare), compare);
}

/** Merges two sorted lists. Of equal items, those of `first` come first. */
export function* mergeInSteps<T>(first: readonly T[], second: readonly T[], compare: Compare<T>): Generator<void, T[]> {
  const merged: T[] = [];
  let left = 0;
  let right = 0;
  while (left < first.length && right < second.length) {
    const isFirst = compare(first[left] as T, second[right] as T) <= 0;
    if (merged.push((isFirst ? first[left++] : second[right++]) as T) % STEP_ITEMS === 0) yield;
  }
  return merged.concat(first.slice(left), second.slice(right));
}
