// Removes what may be a stored value from sentences, gaps and failures.

import { Failure, mayQuoteData } from "../../core/failure";
import { mapStrings, type Text } from "../../core/text";
import { noteCopy } from "../../core/unexpected-errors";
import { WITHHELD } from "../../features/masking/mask";

/** Keeps the sentence and its figures. */
export const withoutStrings = (source: Text): Text => mapStrings(source, () => WITHHELD);

/** Keeps everything but the words of servers and libraries. */
export const withoutQuotes = (source: Text): Text =>
  mapStrings(source, (part, quoted) => (quoted && mayQuoteData(quoted) ? WITHHELD : part));

/** The names, values and other untranslated parts of a text. */
export function listStrings(source: Text): readonly string[] {
  const found: string[] = [];
  mapStrings(source, (part) => {
    found.push(part);
    return part;
  });
  return found;
}

/** A copy without `cause`, which has the original error. */
export function screenFailure(failure: Failure, clean: (part: Text) => Text): Failure {
  const { code, what, why, fix, outage, field } = failure;
  const copy = new Failure({ code, what: clean(what), why: why && clean(why), fix: fix && clean(fix), outage, field });
  noteCopy(copy, failure);
  return copy;
}
