import { inSlices } from "../../../core/deadline";
import type { Change, MarkedItem } from "../change";
import type { Finding } from "../finding";
import { findMissingExpiry } from "../rules/no-expiry";
import { findSimilarNames } from "../rules/similar-name";
import type { Check, Recheck } from "./check";

type Rule = (changes: readonly Change[], marked: Iterable<MarkedItem>) => Generator<void, readonly Finding[]>;

/** The check of a rule that needs only the changes and what existed at the mark. */
const checkWithMark = (rule: Rule): Check => ({
  start:
    (_, mark) =>
    async ({ changes, signal }) => {
      const findings = await inSlices(rule(changes, mark.listMarked()), signal);
      return { findings: findings.map((finding) => ({ ...finding, symptom: {} })) };
    },
});

export const noExpiry: Check = checkWithMark(findMissingExpiry);
export const similarName: Check = checkWithMark(findSimilarNames);

export const stillLacksExpiry: Recheck = (_, { items }) => {
  if (items.some(({ after }) => after?.expiresAt === null)) return true;
  return items.every(({ after }) => after?.expiresAt !== undefined) ? false : undefined;
};

/** A wrong name is there for as long as anything has it. */
export const stillExists: Recheck = (_, { items }) => items.length > 0;
