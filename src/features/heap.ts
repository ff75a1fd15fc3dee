import { sortInSteps } from "../core/collections/sort-in-steps";
import { inSlices } from "../core/deadline";

/** A bounded heap that keeps the first items in an order. The last of the kept items is its root. */
export class Heap<T> {
  private readonly items: T[] = [];

  constructor(
    private readonly limit: number,
    private readonly compare: (one: T, other: T) => number,
  ) {}

  add(item: T): void {
    const { items, limit } = this;
    if (items.length < limit) {
      items.push(item);
      this.up(items.length - 1);
    } else if (this.compare(item, items[0] as T) < 0) {
      items[0] = item;
      this.down();
    }
  }

  /** An export keeps a million items, so they are sorted in slices. */
  sort(signal: AbortSignal): Promise<readonly T[]> {
    return inSlices(sortInSteps(this.items, this.compare), signal);
  }

  private up(at: number): void {
    const { items } = this;
    for (let child = at; child > 0;) {
      const parent = (child - 1) >> 1;
      if (this.compare(items[child] as T, items[parent] as T) <= 0) return;
      this.swap(child, parent);
      child = parent;
    }
  }

  private down(): void {
    const { items } = this;
    for (let parent = 0; ;) {
      let last = parent;
      for (const child of [parent * 2 + 1, parent * 2 + 2])
        if (child < items.length && this.compare(items[child] as T, items[last] as T) > 0) last = child;
      if (last === parent) return;
      this.swap(parent, last);
      parent = last;
    }
  }

  private swap(one: number, other: number): void {
    const { items } = this;
    [items[one], items[other]] = [items[other] as T, items[one] as T];
  }
}
