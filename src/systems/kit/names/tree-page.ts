import { segment, segmentBytes } from "../../../core/address";
import type { PageRequest } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { nameOf, SortedRows, type TreePosition, toPosition } from "../tree-order";
import { BLOCK_MASK, headerLength, nameLength } from "./arena";
import { type Names, type Namespace, namespaceIn, namespaceLength, walkLevel } from "./level";

/** A row of a level: a namespace, or a copy of a complete name. */
export type LevelRow = Namespace | Buffer;

/** One page of the content directly below a prefix. */
export interface LevelPage {
  readonly rows: readonly LevelRow[];
  readonly next?: string;
  /** number of rows that follow */
  readonly left: number;
}

const EXACT_RANKS = { name: 0, namespace: 1 };
const RANKS = { namespace: 2, name: 3 };

/** Lists one page of a level. */
export type ListLevel = (request: Pick<PageRequest, "cursor" | "limit">) => Generator<void, LevelPage>;

/**
 * Orders the level below a prefix: the rows that a part of the filter names exactly, then namespaces, then names. A
 * position depends only on the row's own name, so a cursor stays valid when rows are added or removed.
 */
export function* orderLevel(
  names: Names,
  prefix: Uint8Array,
  delimiter: Uint8Array,
  filter: string | undefined,
): Generator<void, ListLevel> {
  const level = yield* walkLevel(names, prefix, delimiter);
  const { arena, order } = names;
  const { begins, keys } = level;
  const above = prefix.length;
  const isExact = matchParts(filter, delimiter);
  const sorted = new SortedRows(begins.length + keys.length, (index) => {
    const isName = index >= begins.length;
    const position = (isName ? keys[index - begins.length] : order[begins[index] ?? 0]) ?? 0;
    const bytes = arena.block(position);
    const at = position & BLOCK_MASK;
    const start = at + headerLength(bytes, at);
    const length = isName
      ? nameLength(bytes, at)
      : namespaceLength(arena, position, above, delimiter) - delimiter.length;
    const begin = start + above;
    const end = start + length;
    const ranks = isExact?.(bytes.subarray(begin, end)) ? EXACT_RANKS : RANKS;
    return { rank: isName ? ranks.name : ranks.namespace, bytes, begin, end };
  });
  return function* ({ cursor, limit }) {
    const { indexes, left } = yield* sorted.page(cursor === undefined ? undefined : parseCursor(cursor), limit);
    const last = left > 0 && sorted.getRow(indexes.at(-1) ?? 0);
    return {
      rows: indexes.map((index) =>
        index < begins.length
          ? namespaceIn(names, level, index, above, delimiter)
          : Buffer.from(arena.name(keys[index - begins.length] ?? 0)),
      ),
      ...(last && { next: formatCursor(last) }),
      left,
    };
  };
}

const formatCursor = (position: TreePosition): string => `${position.rank}/${segment(nameOf(position))}`;

/** The cursor that continues an unfiltered level after a name, which is given without the level's prefix. */
export const cursorAfterName = (name: Uint8Array): string => formatCursor(toPosition(RANKS.name, name));

function parseCursor(cursor: string): TreePosition {
  const [, rank, escaped] = /^(\d)\/(.*)$/s.exec(cursor) ?? [];
  if (rank === undefined || escaped === undefined)
    throw new Failure({ code: "invalid", what: text("“{0}” is not a valid key list cursor.", cursor) });
  return toPosition(Number(rank), segmentBytes(escaped));
}

const toLowerCase = (byte = 0): number => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte);

/** Whether a part of a name equals a part of the filter, such as `42` in `rider:42`. The case of A to Z is ignored. */
function matchParts(filter: string | undefined, delimiter: Uint8Array): ((part: Uint8Array) => boolean) | undefined {
  const wanted = filter?.trim() ?? "";
  const texts = delimiter.length ? wanted.split(Buffer.from(delimiter).toString()) : [wanted];
  const parts = texts.filter(Boolean).map((part) => Buffer.from(part));
  if (!parts.length) return undefined;
  return (name) =>
    parts.some(
      (part) => part.length === name.length && part.every((byte, at) => toLowerCase(byte) === toLowerCase(name[at])),
    );
}
