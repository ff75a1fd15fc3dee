// Recognizes IDs and times that move on as data is written. Two days of the same data never share their values.
import type { FieldSummary } from "../fields/summary";
import { findSpan, type Span } from "./field-ranges";
import { countFilled, type SharedField } from "./field-tests";

const ID_NAME = /(?:^|[._-])(?:id|ID)$|[a-z](?:Id|ID)$/;
/** A field is a sequence if this share of its values is unique, and they fill this share of their range. */
const MIN_UNIQUE = 0.9;
const MIN_DENSITY = 0.25;
/** The years 2001 to 2096, in seconds since 1970. */
const EPOCH: Span = { from: 1e9, to: 4e9 };

/** @param isLive True if times say nothing about the data even where they overlap, as in topics of different retention. */
export function isProgressing({ path, field: { a, b } }: SharedField, isLive: boolean): boolean {
  const one = findSpan(a);
  const other = findSpan(b);
  if (!one || !other) return false;
  if (isTime(a, one) && isTime(b, other)) return isLive || one.to <= other.from || other.to <= one.from;
  if (ID_NAME.test(path) && isMostlyUnique(a) && isMostlyUnique(b)) return true;
  return isSequence(a, one) && isSequence(b, other);
}

const isTime = ({ histogram }: FieldSummary, { from, to }: Span): boolean =>
  histogram?.of === "times" || [1, 1e3, 1e6, 1e9].some((unit) => from >= EPOCH.from * unit && to <= EPOCH.to * unit);

/** A log has several events for one order. */
const isMostlyUnique = (field: FieldSummary): boolean => field.distinct.count >= 0.1 * countFilled(field);

const isSequence = (field: FieldSummary, { from, to }: Span): boolean =>
  Number.isInteger(from) &&
  Number.isInteger(to) &&
  field.distinct.count >= MIN_UNIQUE * countFilled(field) &&
  field.distinct.count >= MIN_DENSITY * (to - from + 1) &&
  field.distinct.count <= 1.1 * (to - from + 1);
