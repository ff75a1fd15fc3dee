/** In the order of `items`, some of them at the same time. */
export async function inParallel<T, R>(
  items: readonly T[],
  workers: number,
  each: (item: T) => Promise<R>,
): Promise<R[]> {
  const out: R[] = [];
  const left = items.entries();
  const work = async () => {
    for (const [at, item] of left) out[at] = await each(item);
  };
  await Promise.all(Array.from({ length: workers }, work));
  return out;
}
