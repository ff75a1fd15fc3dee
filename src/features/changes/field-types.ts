// The types that outliers and rules tell apart, and how both state a difference.
import { plural, type Text, text } from "../../core/text";

export const TYPE_TITLES = {
  absent: text("missing"),
  null: text("null"),
  empty: text("empty"),
  placeholder: text("a placeholder"),
  boolean: text("a boolean"),
  number: text("a number"),
  text: text("text"),
  dateText: text("an ISO date"),
  date: text("a BSON date"),
  objectId: text("an ObjectId"),
  uuid: text("a binary UUID"),
  other: text("binary data"),
  list: text("a list"),
  object: text("an object"),
} as const satisfies Record<string, Text>;

export type FieldType = keyof typeof TYPE_TITLES;

/** A number of a decimal type has the type "number", since only few rules tell it from others. */
export const DECIMAL_TITLE = text("a decimal");

/** "text, but a number in 35 others" */
export const describeContrast = (odd: Text, usual: Text, others: number): Text =>
  plural(others, "{1}, but {2} in 1 other", "{1}, but {2} in {0} others", odd, usual);
