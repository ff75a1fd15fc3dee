import { inSlices } from "../../../core/deadline";
import type { Change, MarkedItem } from "../../../features/changes/change";
import type { Finding } from "../../../features/changes/finding";
import { findMissingExpiry } from "../../../features/changes/rules/no-expiry";
import { findSimilarNames } from "../../../features/changes/rules/similar-name";
import type { Check } from "../checks";

type Rule = (changes: readonly Change[], marked: Iterable<MarkedItem>) => Generator<void, readonly Finding[]>;

/** The check of a rule that needs only the changes and what existed at the mark. */
const checkWithMark = (rule: Rule): Check => ({
  start:
    (_, mark) =>
    async ({ changes, signal }) => ({ findings: await inSlices(rule(changes, mark.listMarked()), signal) }),
});

export const noExpiry: Check = checkWithMark(findMissingExpiry);
export const similarName: Check = checkWithMark(findSimilarNames);
