import type { ItemState } from "../../../core/contract/changes";
import { type Text, text } from "../../../core/text";
import { Reader } from "../../../decoders/reader";
import type { Cell } from "../client/frames";
import type { Column, Columns } from "../client/schema";
import type { CqlType } from "../client/types";

/** The type of the item for a partition that has static columns but no rows. */
export const STATIC_ONLY = "static columns";

/** Bytes of a cell's header: the length of its name, whether it has a TTL, and the length of its value. */
const HEADER_BYTES = 7;

interface NamedCell {
  readonly hasTtl: boolean;
  readonly bytes: Uint8Array;
}

/**
 * Encodes the cells that are not null, with their names, so that a new column changes no row.
 * @param names of the columns, in the order of `cells`
 */
export function encodeRow(names: readonly Buffer[], cells: readonly Cell[], hasTtl: (at: number) => boolean): Buffer {
  const length = names.reduce(
    (sum, name, at) => sum + (cells[at] ? HEADER_BYTES + name.length + cells[at].length : 0),
    0,
  );
  const row = Buffer.allocUnsafe(length);
  let end = 0;
  for (const [at, name] of names.entries()) {
    const cell = cells[at];
    if (!cell) continue;
    end = row.writeUInt16BE(name.length, end);
    end += name.copy(row, end);
    end = row.writeUInt8(Number(hasTtl(at)), end);
    end = row.writeInt32BE(cell.length, end);
    row.set(cell, end);
    end += cell.length;
  }
  return row;
}

export function parseRow(value: Uint8Array): ReadonlyMap<string, NamedCell> {
  const cells = new Map<string, NamedCell>();
  for (const reader = new Reader(value); reader.left > 0;) {
    const name = Buffer.from(reader.take(reader.uint16())).toString();
    cells.set(name, { hasTtl: reader.uint8() === 1, bytes: reader.take(reader.int32()) });
  }
  return cells;
}

type StoredColumns = Omit<Columns, "own"> & { readonly own: [string, [string, CqlType][]][] };

/** The columns as the `schema` of an item: the table may have been altered or dropped when the row is shown. */
export const formatSchema = (columns: Columns): string => JSON.stringify({ ...columns, own: [...columns.own] });

export function parseSchema(schema: string): Columns {
  const stored: StoredColumns = JSON.parse(schema);
  return { ...stored, own: new Map(stored.own) };
}

export const listCells = (columns: readonly Column[], value: Uint8Array): readonly Cell[] => {
  const cells = parseRow(value);
  return columns.map(({ name }) => cells.get(name)?.bytes ?? null);
};

/** Names what neither the values nor the expiry of the whole row show. */
export function describeChange(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  if (!after && before?.type === STATIC_ONLY)
    return text("The partition had only static columns. It was deleted, or it has rows now.");
  if (!before && after?.type === STATIC_ONLY) return text("The partition has only static columns now.");
  if (!before?.value || !after?.value || typeof before.expiresAt !== typeof after.expiresAt) return undefined;
  const old = parseRow(before.value);
  for (const [name, { hasTtl }] of parseRow(after.value)) {
    if (old.get(name)?.hasTtl !== !hasTtl) continue;
    return hasTtl
      ? text("A time to live was set on the column {0}.", name)
      : text("The time to live of the column {0} was removed.", name);
  }
  return undefined;
}
