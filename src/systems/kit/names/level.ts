import { type Arena, BLOCK_MASK, compareBytes, headerLength, nameLength } from "./arena";
import { ByteList, copyBytes } from "./byte-list";

/** Number of rows after which the generator yields. */
const STEP = 1024;

/** Sorted names: a whole index, or the matches of a filter. */
export interface Names {
  readonly arena: Arena;
  readonly order: Uint32Array;
}

/** The content directly below a prefix: namespaces as ranges of sorted names, keys as positions. Both are sorted. */
export interface Level {
  readonly begins: Uint32Array;
  readonly ends: Uint32Array;
  readonly keys: Uint32Array;
}

/** A namespace: its whole prefix with the delimiter, and the number of keys below it. */
export interface Namespace {
  readonly prefix: Uint8Array;
  /** index of its first name in the order */
  readonly begin: number;
  readonly keys: number;
}

/** Finds the content directly below `prefix`. Without a delimiter, there are no namespaces. */
export function* walkLevel(names: Names, prefix: Uint8Array, delimiter: Uint8Array): Generator<void, Level> {
  const { arena, order } = names;
  const end = upperBound(names, prefix);
  const begins = new Numbers();
  const ends = new Numbers();
  const keys = new Numbers();
  let pause = STEP;
  for (let i = lowerBound(names, prefix); i < end;) {
    const position = order[i] ?? 0;
    const length = namespaceLength(arena, position, prefix.length, delimiter);
    if (length < 0) {
      keys.push(position);
      i++;
    } else {
      begins.push(i);
      i = gallop(names, arena.name(position).slice(0, length), i, end);
      ends.push(i);
    }
    if (keys.length + ends.length >= pause) {
      pause += STEP;
      yield;
    }
  }
  return { begins: begins.array(), ends: ends.array(), keys: keys.array() };
}

/** The namespace in a row of a level. */
export function namespaceIn(
  names: Names,
  { begins, ends }: Level,
  row: number,
  above: number,
  delimiter: Uint8Array,
): Namespace {
  const begin = begins[row] ?? 0;
  const position = names.order[begin] ?? 0;
  const length = namespaceLength(names.arena, position, above, delimiter);
  return { prefix: names.arena.name(position).slice(0, length), begin, keys: (ends[row] ?? 0) - begin };
}

/**
 * The only child of a namespace: a copy of a complete name, or a namespace. Undefined if it has several. Names are
 * sorted, so all are in one namespace if the first and the last are.
 */
export function findOnlyChild(
  names: Names,
  { prefix, begin, keys }: Namespace,
  delimiter: Uint8Array,
): Namespace | Buffer | undefined {
  if (keys === 1) return Buffer.from(nameAt(names, begin));
  const length = namespaceLength(names.arena, names.order[begin] ?? 0, prefix.length, delimiter);
  if (length < 0) return undefined;
  const inner = nameAt(names, begin).slice(0, length);
  return beginsWith(names, begin + keys - 1, inner) ? { prefix: inner, begin, keys } : undefined;
}

export function countBelow(names: Names, prefix: Uint8Array): number {
  return upperBound(names, prefix) - lowerBound(names, prefix);
}

/** Copies of the first `max` names with the prefix. */
export function namesBelow(names: Names, prefix: Uint8Array, max: number): Buffer[] {
  const begin = lowerBound(names, prefix);
  const end = Math.min(begin + max, upperBound(names, prefix));
  return Array.from({ length: Math.max(0, end - begin) }, (_, index) => Buffer.from(nameAt(names, begin + index)));
}

/** Up to `limit` names with the prefix, at any depth, that follow the name `after`. */
export function namesAfter(names: Names, prefix: Uint8Array, after: Uint8Array | undefined, limit: number): ByteList {
  const { arena, order } = names;
  const begin = after
    ? firstAfter(order.length, (index) => compareBytes(nameAt(names, index), after) > 0)
    : lowerBound(names, prefix);
  const positions = order.subarray(begin, Math.min(begin + limit, upperBound(names, prefix)));
  const size = positions.reduce((sum, position) => sum + nameLength(arena.block(position), position & BLOCK_MASK), 0);
  const list = new ByteList(Buffer.allocUnsafe(size));
  let used = 0;
  for (const position of positions) {
    const block = arena.block(position);
    const at = position & BLOCK_MASK;
    const start = at + headerLength(block, at);
    const end = copyBytes(block, start, start + nameLength(block, at), list.bytes, used);
    list.push(used, end);
    used = end;
  }
  return list;
}

/** The first index below `size` for which `isAfter` is true, or `size`. `isAfter` must stay true from there on. */
export function firstAfter(size: number, isAfter: (index: number) => boolean): number {
  let low = 0;
  for (let high = size; low < high;) {
    const middle = (low + high) >>> 1;
    if (isAfter(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

const nameAt = ({ arena, order }: Names, index: number): Uint8Array => arena.name(order[index] ?? 0);

function lowerBound(names: Names, prefix: Uint8Array): number {
  return firstAfter(names.order.length, (index) => compareBytes(nameAt(names, index), prefix) >= 0);
}

function upperBound(names: Names, prefix: Uint8Array): number {
  return firstAfter(
    names.order.length,
    (index) => compareBytes(nameAt(names, index).subarray(0, prefix.length), prefix) > 0,
  );
}

/** The end of the names with `prefix`, from `begin` on. Searches in doubling steps, since most ranges are short. */
function gallop(names: Names, prefix: Uint8Array, begin: number, end: number): number {
  let stride = 1;
  let inside = begin;
  while (inside + stride < end && beginsWith(names, inside + stride, prefix)) {
    inside += stride;
    stride *= 2;
  }
  const outside = Math.min(end, inside + stride);
  return inside + 1 + firstAfter(outside - inside - 1, (index) => !beginsWith(names, inside + 1 + index, prefix));
}

function beginsWith({ arena, order }: Names, index: number, prefix: Uint8Array): boolean {
  const position = order[index] ?? 0;
  const block = arena.block(position);
  const at = position & BLOCK_MASK;
  if (nameLength(block, at) < prefix.length) return false;
  const begin = at + headerLength(block, at);
  // Compared from the end, where similar names are more likely to differ.
  for (let i = prefix.length - 1; i >= 0; i--) if (block[begin + i] !== prefix[i]) return false;
  return true;
}

/** The length of a name up to and including the first delimiter after `above` bytes; -1 if there is none. */
export function namespaceLength(arena: Arena, position: number, above: number, delimiter: Uint8Array): number {
  const block = arena.block(position);
  const at = position & BLOCK_MASK;
  const begin = at + headerLength(block, at);
  const { length } = delimiter;
  const last = length === 0 ? -1 : nameLength(block, at) - length;
  for (let i = above; i <= last; i++) {
    let same = 0;
    while (same < length && block[begin + i + same] === delimiter[same]) same++;
    if (same === length) return i + length;
  }
  return -1;
}

/** A growing list of 32-bit numbers. */
class Numbers {
  private numbers = new Uint32Array(64);
  length = 0;

  push(number: number): void {
    if (this.length === this.numbers.length) {
      const numbers = new Uint32Array(this.length * 2);
      numbers.set(this.numbers);
      this.numbers = numbers;
    }
    this.numbers[this.length++] = number;
  }

  array(): Uint32Array {
    return this.numbers.slice(0, this.length);
  }
}
