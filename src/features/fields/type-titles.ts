import { type Text, text } from "../../core/text";
import type { FieldType } from "../../core/values/field-types";

/** How a sentence names each type. */
export const TYPE_TITLES = {
  null: text("null"),
  boolean: text("a boolean"),
  number: text("a number"),
  string: text("text"),
  date: text("a BSON date"),
  objectId: text("an ObjectId"),
  uuid: text("a binary UUID"),
  binary: text("binary data"),
  list: text("a list"),
  object: text("an object"),
} as const satisfies Record<FieldType, Text>;
