export interface BoundedMapOptions<K, V> {
  /** Limit of the sum of `weigh` over all values, whose weights must not change. */
  readonly maxWeight?: number;
  weigh?(value: V): number;
  /** Called for an entry that is dropped for a limit, but not for one that is deleted or replaced. */
  onEvict?(value: V, key: K): void;
}

/** A map that drops the entries that were set longest ago. It always keeps the newest one, whatever its weight. */
export class BoundedMap<K, V> extends Map<K, V> {
  private weight = 0;
  /**
   * Continues from one eviction to the next, since a new iterator would pass all deleted slots again. It is dropped at
   * any other removal, since an iterator that does not advance keeps the map's earlier tables in memory.
   */
  private oldest?: Iterator<[K, V]>;

  constructor(
    private readonly maxSize: number,
    private readonly options: BoundedMapOptions<K, V> = {},
  ) {
    super();
  }

  override set(key: K, value: V): this {
    const { maxWeight = Number.POSITIVE_INFINITY, weigh, onEvict } = this.options;
    this.delete(key);
    super.set(key, value);
    this.weight += weigh?.(value) ?? 0;
    while (this.size > 1 && (this.size > this.maxSize || this.weight > maxWeight)) {
      const oldest = this.oldest ?? this.entries();
      const [oldKey, oldValue] = oldest.next().value as [K, V];
      this.delete(oldKey);
      this.oldest = oldest;
      onEvict?.(oldValue, oldKey);
    }
    return this;
  }

  override delete(key: K): boolean {
    if (!this.has(key)) return false;
    this.weight -= this.options.weigh?.(this.get(key) as V) ?? 0;
    this.oldest = undefined;
    return super.delete(key);
  }

  override clear(): void {
    this.weight = 0;
    this.oldest = undefined;
    super.clear();
  }
}
