import type { Decoded } from "../../../core/values/decoded";
import { orNull } from "./csv-records";

/** Hive's text format separates cells with 01, and each deeper level of arrays, structs and maps with the next code. */
export const HIVE_DELIMITER = "\x01";
export const HIVE_SEPARATORS = [..."\x02\x03\x04\x05\x06\x07\x08"];

const isNested = (cell: string): boolean => HIVE_SEPARATORS.some((separator) => cell.includes(separator));

const splitPairs = (cell: string) => (cell === "" ? [] : cell.split("\x02").map((item) => item.split("\x03")));

function isMap(cell: string): boolean {
  const pairs = splitPairs(cell);
  return pairs.every(({ length }) => length === 2) && new Set(pairs.map(([key]) => key)).size === pairs.length;
}

/** The type of a column with collections. The file has no schema, so a struct is a list. */
export function collectionType(cells: readonly string[]): "list" | "map" | undefined {
  if (!cells.some(isNested)) return undefined;
  return cells.every(isMap) ? "map" : "list";
}

/** @param type of the column, since a list with one item has no separator */
export function hiveValue(cell: string, type: string | undefined): Decoded {
  if (type !== "list" && type !== "map" && !isNested(cell)) return cell;
  if (type !== "list" && isMap(cell))
    return new Map(splitPairs(cell).map(([key = "", value = ""]) => [key, nested(value, 2)]));
  return cell === "" ? [] : cell.split("\x02").map((item) => nested(item, 1));
}

function nested(item: string, level: number): Decoded {
  const separator = HIVE_SEPARATORS[level];
  return separator && isNested(item) ? item.split(separator).map((inner) => nested(inner, level + 1)) : orNull(item);
}

export const isCollectionType = (type: string): boolean => type === "list" || type === "map";
