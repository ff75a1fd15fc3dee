/**
 * The types of values that Fields, Changes and conditions tell apart. Integers, doubles and decimals are all "number".
 * "date", "objectId" and "uuid" are types of the format, as in BSON. A date that is written as text is a "string".
 */
export const FIELD_TYPES = [
  "null",
  "boolean",
  "number",
  "string",
  "date",
  "objectId",
  "uuid",
  "binary",
  "list",
  "object",
] as const;

export type FieldType = (typeof FIELD_TYPES)[number];
