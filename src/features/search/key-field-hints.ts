// Hints for a query that names a field of the value, but seems to mean a fact of the key.
import { type Text, text } from "../../core/text";
import { joinHints } from "./remarks";

export const NEVER_EXPIRES = "key.ttl = null";

const TTL = text(
  "A key's time to live is “{0}”, in seconds. For keys that never expire, use “{1}”.",
  "key.ttl",
  NEVER_EXPIRES,
);

/** The names that users try for each fact. */
const FACTS: readonly (readonly [names: string, hint: Text])[] = [
  ["p?ttl|expires|expiry", TTL],
  ["prefix|namespace", text("A key's prefix is “{0}”.", "key.prefix")],
  ["size|memory|bytes", text("A key's memory is “{0}”, in bytes.", "key.size")],
];
const TYPE = text("A key's type is “{0}”.", "key.type");

/** A comparison with the -1 that the command TTL returns. */
const TTL_OF_COMMAND = /(?:^|[\s(])key\.ttl\s*(?:==?\s*-1|<\s*0)(?![\d.])/i;

/** The hint for a condition on keys that has found nothing. */
export const explainKeyCondition = (expression: string): Text | undefined =>
  joinHints([
    TTL_OF_COMMAND.test(expression) ? TTL : undefined,
    ...FACTS.map(([names, hint]) =>
      new RegExp(String.raw`(?:^|[\s(])(?:${names})\s*(?:[=<>!:]|is\s)`, "i").test(expression) ? hint : undefined,
    ),
  ]);

/** The hint for the fields of a count of keys. Pass only those that no counted value has. */
export const explainKeyFields = (fields: readonly string[]): Text | undefined =>
  joinHints(
    fields.map((field) =>
      field === "type" ? TYPE : FACTS.find(([names]) => new RegExp(`^(?:${names})$`, "i").test(field))?.[1],
    ),
  );
