// What the rules share: how much evidence makes something usual, and how a finding names its items.

import type { ItemName } from "../../../core/contract/changes";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Change } from "../change";
import type { Finding, RuleId } from "../finding";
import { findStablePart, formatItem, isKey, toPattern } from "../names";

/** Fewer siblings can be alike by chance. */
export const MIN_SIBLINGS = 3;

/** Whether those that are alike are at least four fifths of the siblings of an item. */
export const isNearlyAll = (alike: number, others: number): boolean => alike >= MIN_SIBLINGS && alike >= 4 * others;

/** Equal for items with the same name pattern in the same database. */
export const toSiblingKey = (name: ItemName, pattern = toPattern(name)): string => `${name.scope ?? ""}\n${pattern}`;

/** Changes with one cause; never empty. */
export type Culprits = readonly [Change, ...Change[]];

/** The name of the only item, or the number of items with an example. */
export function nameItems(changes: Culprits): Text {
  const [{ name, record }] = changes;
  const example = formatItem(name);
  if (changes.length === 1) return verbatim(example);
  const total = count(changes.length);
  if (record) return text("{0} records such as {1}", total, example);
  return isKey(name) ? text("{0} keys such as {1}", total, example) : text("{0} items such as {1}", total, example);
}

/** The longest part of a pattern without an identifier, which the code probably has as a literal. */
export const findLiteral = (pattern: string): string | undefined =>
  pattern.split("*").reduce((longest, part) => (part.length > longest.length ? part : longest)) || undefined;

export const buildFinding = (
  rule: RuleId,
  sentence: Text,
  changes: Culprits,
  searchText: string | undefined = findStablePart(changes[0].name),
  subject = toPattern(changes[0].name),
): Finding => ({ rule, subject, text: sentence, items: changes, searchText });

export const hasAny = (changes: readonly Change[]): changes is Culprits => changes.length > 0;
