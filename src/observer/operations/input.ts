// Validation of the options of operations. The message of each schema completes the sentence "limit must be …".
import * as v from "valibot";
import { isRecord } from "../../core/collections/is-record";
import type { FailureCode } from "../../core/failure";

/** An invalid option. It is a `RangeError` and not a `Failure`, because the API was released with that class. */
export class InvalidOption extends RangeError {
  readonly code: FailureCode = "invalid";
}

/** The default `limit` of lists, rows and changes. */
export const PAGE_SIZE = 500;

export const string = v.string("a string");
export const flag = v.boolean("true or false");
export const strings = v.array(string, "a list of strings");

export function wholeNumber(min: number): v.GenericSchema<number> {
  const expected = `a whole number from ${min}`;
  return v.pipe(v.number(expected), v.safeInteger(expected), v.minValue(min, expected));
}

/** Returns the options with their defaults. Null counts as absent, and unknown names are ignored. */
export function parseInput<Entries extends v.ObjectEntries>(
  entries: Entries,
  options: unknown,
): v.InferOutput<v.ObjectSchema<Entries, undefined>> {
  const given = options ?? {};
  if (!isRecord(given)) throw new InvalidOption("The options must be an object");
  const known = Object.fromEntries(Object.keys(entries).map((name) => [name, given[name] ?? undefined]));
  const parsed = v.safeParse(v.object(entries), known, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  // Other values are not repeated, since they can be the user's data.
  const received = typeof issue.input === "number" ? `, not ${issue.input}` : "";
  throw new InvalidOption(`${v.getDotPath(issue)} must be ${issue.message}${received}`);
}
