// Words for the differences of a restore, which its confirmation and its outcome share.
import { clip } from "../bytes";
import { count, joinWithComma, type Text, text, verbatim } from "../text";
import { quantity } from "../wording/quantity";
import { type Difference, sumCounts } from "./restore-groups";

/** The most names that one sentence lists. */
export const MAX_NAMES = 3;
export const MAX_NAME_LENGTH = 40;

/** Says what still differs after the writes. */
export function describeRemaining(places: string, remaining: readonly Difference[]): Text {
  const [names, total] = [nameItems(remaining), sumCounts(remaining)];
  return text("Still different in {0}: {1} ({2}).", places, formatAmount(remaining), abbreviate(names, total));
}

export const nameItems = (differences: readonly Difference[]): Text[] =>
  differences.flatMap(({ items }) => items).map(({ name }) => verbatim(clip(name, MAX_NAME_LENGTH)));

/** Formats the number of items of each kind, such as `3 keys, 1 document`. */
export const formatAmount = (differences: readonly Difference[]): Text =>
  [...Map.groupBy(differences, ({ noun }) => noun)]
    .map(([noun, own]) => quantity(sumCounts(own), noun))
    .reduce(joinWithComma);

export function abbreviate(names: readonly Text[], total = names.length, max = MAX_NAMES): Text {
  const shown = names.slice(0, max);
  const rest = total - shown.length;
  return rest ? text("{0} and {1} more", shown.reduce(joinWithComma), count(rest)) : shown.reduce(joinWithComma);
}
