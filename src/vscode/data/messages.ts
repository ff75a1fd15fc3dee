import * as v from "valibot";
import type { DataSort, FromData } from "../../webview/data/protocol";
import { countChoices } from "../count/count-schema";

/** Checks a message from the webview; undefined if it is not valid. */
export function readMessage(value: unknown): FromData | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const {
    type,
    first,
    from,
    index,
    column,
    format,
    name,
    chosen,
    sort,
    count,
    again,
    groups,
    text: written,
  }: Readonly<Record<string, unknown>> = { ...value };
  switch (type) {
    case "ready":
      return typeof chosen === "string" ? { type, chosen } : { type };
    case "option":
      return typeof name === "string" ? { type, name } : undefined;
    case "retry":
    case "map":
    case "remember":
    case "schema":
    case "stopCount":
      return { type };
    case "rows":
      return isIndex(first) && isIndex(from) ? { type, first, from } : undefined;
    case "search":
      if (typeof written !== "string" || !isIndex(from)) return undefined;
      return {
        type,
        text: written,
        from,
        ...(isSort(sort) && { sort }),
        ...(v.is(countChoices, count) && { count }),
      };
    case "count":
      if (typeof written !== "string" || !v.is(countChoices, count)) return undefined;
      return { type, text: written, count, again: again === true };
    case "copyGroups":
    case "exportGroups":
      return (format === "csv" || format === "json") && v.is(v.array(v.string()), groups)
        ? { type, format, groups }
        : undefined;
    case "row":
      return isIndex(index) ? { type, index } : undefined;
    case "copy":
      return isIndex(index) ? { type, index, ...(isIndex(column) ? { column } : {}) } : undefined;
    case "copyText":
      return typeof written === "string" ? { type, text: written } : undefined;
    case "export":
      return format === "csv" || format === "jsonl" ? { type, format } : undefined;
    default:
      return undefined;
  }
}

function isSort(value: unknown): value is DataSort {
  if (typeof value !== "object" || value === null) return false;
  return "column" in value && isIndex(value.column) && "descending" in value && typeof value.descending === "boolean";
}

const isIndex = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;
