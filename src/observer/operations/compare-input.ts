import * as v from "valibot";
import { PAGE_SIZE, wholeNumber } from "./input";
import { SEARCH_INPUT } from "./query-input";

const { expression, timeZone, from, to, allowTrace } = SEARCH_INPUT;

export const COMPARE_INPUT = {
  /** The second address, in the form of the front end. */
  other: v.nonNullish(v.unknown(), "the address to compare with"),
  expression,
  timeZone,
  from,
  to,
  allowTrace,
  limit: v.optional(wholeNumber(1), PAGE_SIZE),
};

export type CompareInput = v.InferOutput<v.ObjectSchema<typeof COMPARE_INPUT, undefined>>;
