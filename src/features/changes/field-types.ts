// The types that outliers and rules tell apart, and how both state a difference.
import { count, type Text, text, verbatim } from "../../core/text";

export const TYPE_TITLES = {
  absent: text("missing"),
  null: verbatim("null"),
  empty: text("empty"),
  placeholder: text("a placeholder"),
  boolean: text("a boolean"),
  number: text("a number"),
  text: text("text"),
  list: text("a list"),
  object: text("an object"),
} as const satisfies Record<string, Text>;

export type FieldType = keyof typeof TYPE_TITLES;

/** "text, but a number in 35 others" */
export const describeContrast = (odd: Text, usual: Text, others: number): Text =>
  text("{0}, but {1} in {2} others", odd, usual, count(others));

/** Whether a text is what some language prints for a missing value. */
export const isPlaceholder = (value: string): boolean =>
  /^(?:undefined|None|<nil>|NaN|-?Infinity|\[object Object\])$/.test(value);
