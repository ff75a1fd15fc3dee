import { Failure } from "../failure";
import { count, text } from "../text";

/** Enough for 25,000 ObjectIds. A query of this length stays below the 16 MB that MongoDB and Cassandra accept. */
const MAX_QUERY_LENGTH = 1_000_000;

/** Throws a `Failure` if a query, or a text to find, is too long. Front ends call it before they parse or connect. */
export function checkQueryLength(...inputs: readonly ({ readonly length: number } | undefined)[]): void {
  const long = inputs.find((input) => input && input.length > MAX_QUERY_LENGTH);
  if (!long) return;
  throw new Failure({
    code: "invalid",
    what: text("The query has {0} characters, but the limit is {1}.", count(long.length), count(MAX_QUERY_LENGTH)),
    fix: text("Shorten it, or split it into several queries."),
  });
}
