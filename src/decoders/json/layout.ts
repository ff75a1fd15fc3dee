// What kernel.wat and its callers agree on.

/** The kinds of values, as bits. An absent member has none. `escaped` is a string whose bytes are not its text. */
export const KIND = { text: 1, escaped: 2, number: 4, boolean: 8, null: 16, object: 32, list: 64 } as const;
export const ANY_KIND = 127;

/** The state of a record with escapes, NaN or spaces in a nested value. It is shown with other punctuation. */
export const LOOSE = 1;
/** The state of a record that is left to the parser. Its members are not valid. */
export const UNUSUAL = 2;

/** Within these limits, a record cannot exceed those of the parser. */
export const MAX_INPUT_BYTES = 1024 * 1024;
export const MAX_DEPTH = 64;

export const MAX_RECORDS = 8_192;
/** The limit for one run, as the number of records times the number of kept members. */
export const MAX_CELLS = 256 * 1024;
export const MAX_PLAN_BYTES = 1024 * 1024;
/** The number of entries in the table that finds duplicate names. */
export const SEEN_ENTRIES = 1 << 17;
/** Names that collide more often leave their record to the parser, so that the time stays linear. */
export const MAX_PROBES = 64;

/** An entry of the plan's hash table, in byte offsets. `parent` is 0 in a free entry. The kernel writes `next`. */
export const ENTRY = {
  hash: 0,
  parent: 4,
  length: 8,
  name: 12,
  kinds: 16,
  cell: 20,
  id: 24,
  next: 28,
  bytes: 32,
} as const;
/** The `parent` of a record's own members. */
export const ROOT = 1;
export const HASH_FACTOR = 0x2c1b3c6d;

/**
 * In a table, the kept values inside lists are noted one after the other, since a record has any number of them. The items
 * of a list count as values of its member. These are the indexes of a note's 32-bit numbers.
 */
export const NOTE = { cell: 0, start: 1, end: 2, facts: 3, length: 4 } as const;
/** `NOTE.facts` has the kind in its lowest bits, then the depth, and then the record. */
export const [DEPTH_SHIFT, RECORD_SHIFT] = [7, 18];

let used = 0;
/** Reserves a region, and returns its address. Each region has spare bytes at its end, since vectors read ahead. */
function reserve(bytes: number): number {
  const start = used;
  used += bytes + 64;
  return start;
}

/** The addresses in the kernel's memory. The input is first, so that an address in it is an offset. */
export const AT = {
  input: reserve(MAX_INPUT_BYTES),
  isRewritten: reserve(0),
  noteBytes: reserve(0),
  hexDigits: reserve(256),
  escapes: reserve(256),
  stack: reserve(16 * MAX_DEPTH),
  recordStarts: reserve(4 * MAX_RECORDS),
  states: reserve(MAX_RECORDS),
  kinds: reserve(MAX_CELLS),
  starts: reserve(4 * MAX_CELLS),
  ends: reserve(4 * MAX_CELLS),
  plan: reserve(MAX_PLAN_BYTES),
  notes: reserve(4 * NOTE.length * MAX_INPUT_BYTES),
  seen: reserve(8 * SEEN_ENTRIES),
  end: reserve(0),
} as const;
