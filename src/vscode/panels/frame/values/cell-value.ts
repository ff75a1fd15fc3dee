// The value behind a cell, which is copied, exported and searched for in place of its text.
import { getOrCreate } from "../../../../core/collections/group-by";
import { Failure } from "../../../../core/failure";
import { count, duration, type LocaleContext, render, size, text, time, timestamp } from "../../../../core/text";
import { Decimal, type Decoded, exactInteger, MAX_ISO_TIME_MS } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import type { Cell, Row } from "../../../../webview/panel/protocol/table";
import { MAX_CELL_LENGTH } from "../field-columns";
import type { CellValue, MatchedRow } from "../kind";
import { NONE } from "../table-writer";

/** Returns a function that finds an item by its row's ID. It indexes each list once, since an export asks for every cell. */
export function createIndex<T>(getId: (item: T) => string): (items: readonly T[], id: string) => T | undefined {
  const indexes = new WeakMap<readonly T[], ReadonlyMap<string, T>>();
  return (items, id) => getOrCreate(indexes, items, () => new Map(items.map((item) => [getId(item), item]))).get(id);
}

/** A time in ISO 8601, or its milliseconds if a producer has set it beyond the year 9999. */
export const toIsoTime = (at: number): Decoded => (Math.abs(at) <= MAX_ISO_TIME_MS ? new Date(at).toISOString() : at);

/** A value as the clipboard and a CSV file get it: text without quotes, and anything else as JSON. */
export const formatValue = (value: Decoded): string =>
  typeof value === "string"
    ? value
    : value instanceof Decimal
      ? value.digits
      : decodedLine(value, Number.POSITIVE_INFINITY);

/** The whole text of a cell. Throws a `Failure` otherwise, since a part would pass for the value. */
export function requireText(cell: CellValue | undefined): string {
  if (!cell) throw new Failure({ code: "notFound", what: text("The cell has no value.") });
  if (!cell.isPart) return formatValue(cell.value);
  throw new Failure({
    code: "tooLarge",
    what: text("The table has only a part of this value."),
    fix: text("Open it, and copy the part that you need."),
  });
}

/**
 * What a cell itself says; undefined if it is empty or a drawing. A count or a size gives its exact number, a time
 * its ISO 8601 form, and a countdown its seconds. Other figures, such as “≥ 345” and “never”, keep their words, since a bare number would be untrue.
 */
export function readShownCell(cell: Cell | undefined, reader: LocaleContext): CellValue | undefined {
  if (cell === undefined) return undefined;
  if (typeof cell === "string") return readText(cell);
  switch (cell.kind) {
    case "spark":
    case "bar":
      return undefined;
    case "countdown":
      // Its column is a time to live. The seconds are those at the moment of the click.
      return { value: Math.max(0, cell.to - reader.now) / 1_000 };
    case "countup":
      // “4 min ago” stands for a moment, and would be wrong by the time that the file is read.
      if (cell.isRough) return { value: toIsoTime(cell.from) };
      return { value: (cell.template ?? "{0}").replace("{0}", render(duration(reader.now - cell.from), reader)) };
    default:
      return readFigure(cell, reader) ?? readText(cell.text);
  }
}

export const toMatchedRow = ({ cells }: Row, reader: LocaleContext): MatchedRow => ({
  readCell: (column) => readShownCell(cells[column], reader),
});

function readText(shown: string): CellValue | undefined {
  if (shown === "" || shown === NONE.verbatim) return undefined;
  return { value: shown, ...(shown.length >= MAX_CELL_LENGTH && shown.endsWith("…") && { isPart: true }) };
}

/** The sort key, if the text is only that number in the user's notation, or stands for that moment, as “in 5 min” does. */
function readFigure(
  { text: shown, title, sort }: Extract<Cell, { readonly text: string }>,
  reader: LocaleContext,
): CellValue | undefined {
  const value = typeof sort === "string" && /^-?\d+$/.test(sort) ? exactInteger(BigInt(sort)) : sort;
  if (value === undefined || typeof value === "string") return undefined;
  if (shown === render(count(value), reader) || shown === render(size(value), reader)) return { value };
  if (typeof value !== "number" || Math.abs(value) > MAX_ISO_TIME_MS) return undefined;
  const isTime = [shown, title].some(
    (words) => words?.includes(":") && [timestamp, time].some((format) => words === render(format(value), reader)),
  );
  return isTime ? { value: toIsoTime(value) } : undefined;
}
