// The types that outliers and rules tell apart, and how both state a difference.
import { plural, type Text, text } from "../../core/text";
import { TYPE_TITLES } from "../fields/type-titles";

/** The types of Fields, with three kinds of strings that often are mistakes, and a field that is missing. */
export const CELL_TITLES = {
  ...TYPE_TITLES,
  absent: text("missing"),
  empty: text("empty"),
  placeholder: text("a placeholder"),
  dateText: text("an ISO date"),
} as const satisfies Record<string, Text>;

export type CellType = keyof typeof CELL_TITLES;

/** A number of a decimal type has the type "number", since only few rules tell it from others. */
export const DECIMAL_TITLE = text("a decimal");

/** "text, but a number in 35 others" */
export const describeContrast = (odd: Text, usual: Text, others: number): Text =>
  plural(others, "{1}, but {2} in 1 other", "{1}, but {2} in {0} others", odd, usual);
