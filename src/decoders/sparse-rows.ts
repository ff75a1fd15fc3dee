// Where names are data, a table has far more columns than any of its rows or files. Such a row leaves holes for the cells
// that it lacks, so that it costs what it contains.

/** An array up to this length has no holes, since small arrays are faster without them. */
export const DENSE_LENGTH = 256;

/** Sets an item. @param absent fills the places before it, if the array stays dense */
export function setItem<Item>(items: Item[], index: number, item: Item, absent: Item): void {
  if (index < DENSE_LENGTH) while (items.length < index) items.push(absent);
  items[index] = item;
}

/** The indexes of an array without its holes, in ascending order. */
export const listIndexes = (items: readonly unknown[]): Iterable<number> =>
  items.length > DENSE_LENGTH ? Object.keys(items).map(Number) : items.keys();

/** The items of an array without its holes. */
export const listItems = <Item>(items: readonly Item[]): readonly Item[] =>
  items.length > DENSE_LENGTH ? Object.values(items) : items;

/** A row with `undefined` in place of its holes. */
export const fillHoles = <Item>(items: readonly Item[]): readonly Item[] =>
  items.length > DENSE_LENGTH ? Array.from(items) : items;
