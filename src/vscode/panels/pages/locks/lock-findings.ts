// How the bugs in the use of locks are named, counted and explained, in both tabs and in the status bar.
import { getOrCreate } from "../../../../core/collections/group-by";
import { clockTime, joinSentences, joinWithComma, plural, type Text, text } from "../../../../core/text";
import type { HoldRule, LockFinding } from "../../../../features/locks/recording/snapshot";
import { findHoldLevel } from "../../../../features/rules/catalog";
import { isProblem, RULE_LEVELS } from "../../../../features/rules/level";
import { countFindings, type TroubleCount } from "../../../../features/trouble/counts";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { StateWord, TableWriter } from "../../frame/table-writer";
import type { PageTab } from "../../frame/tabs/select-tab";
import { type NextStep, writeCause } from "../monitors/cause";
import { FIND } from "./lock-page";

const RULE_WORDS: Readonly<Record<HoldRule, Text>> = {
  "lock-expired-in-use": text("Expired in use"),
  "lock-released-by-other": text("Released by another client"),
  "lock-deadlock": text("Deadlock"),
  "lock-not-released": text("Not released"),
  "lock-unsafe": text("Acquired unsafely"),
};

export const needsAttention = (finding: LockFinding): boolean => isProblem(findHoldLevel(finding));

/** Whether a recording has found it, and not a sample. */
export const isRecorded = ({ commands }: LockFinding): boolean => commands.length > 0;

export function findingWord(finding: LockFinding): StateWord {
  const level = findHoldLevel(finding);
  const word = RULE_WORDS[finding.rule];
  return { word: finding.doubt ? text("{0} (probable)", word) : word, tone: level === "off" ? "muted" : level };
}

const rank = (finding: LockFinding): number => RULE_LEVELS.indexOf(findHoldLevel(finding));

const indexes = new WeakMap<
  readonly LockFinding[],
  ReadonlyMap<string, readonly { readonly finding: LockFinding }[]>
>();

/** The findings about any of these locks, worst first. */
export function selectFindings(
  findings: readonly LockFinding[],
  locks: readonly { readonly id: string }[],
): readonly LockFinding[] {
  if (!findings.length) return findings;
  const index = getOrCreate(indexes, findings, () =>
    Map.groupBy(
      findings.flatMap((finding) => finding.locks.map(({ id }) => ({ id, finding }))),
      ({ id }) => id,
    ),
  );
  const own = new Set(locks.flatMap(({ id }) => index.get(id) ?? []).map(({ finding }) => finding));
  return [...own].sort((one, other) => rank(one) - rank(other) || one.at - other.at);
}

/** "1 expired in use", for each rule that the user has not turned off, worst first. */
export const countByRule = (findings: readonly LockFinding[]): readonly TroubleCount[] =>
  countFindings(
    findings.flatMap((bug) => {
      const severity = findHoldLevel(bug);
      return severity === "off" ? [] : { id: "", state: bug.rule, severity, bug };
    }),
  );

/** The warning beside a tab's name; undefined if nothing in it needs attention. */
export function describeTabProblem(counts: readonly TroubleCount[]): PageTab<unknown>["problem"] {
  const problems = counts.filter(({ severity }) => isProblem(severity));
  return (
    problems[0] && {
      text: problems.map(({ words }) => words).reduce(joinWithComma),
      severity: problems[0].severity === "error" ? "error" : "warning",
    }
  );
}

/** The findings that the details have room for. */
export const MAX_EXPLAINED = 3;

/** A box for each of the first findings. Only the first has buttons. */
export function writeFindings(
  findings: readonly LockFinding[],
  row: string,
  write: TableWriter,
  alternative?: NextStep["button"],
): Section[] {
  return findings.slice(0, MAX_EXPLAINED).map((finding, index) => {
    const { what, why, doubt, fix, rule, at } = finding;
    const cause = {
      finding: what,
      tone: findingWord(finding).tone,
      advice: [why, ...(doubt ? [text("Not proven: {0}", doubt)] : []), fix].reduce(joinSentences),
      rules: [rule],
      ...(index === 0 && { button: FIND, alternative }),
    };
    const when = plural(finding.count, "Recorded once, at {1}.", "Recorded {0} times, such as at {1}.", clockTime(at));
    return {
      ...writeCause(cause, row, write),
      id: `finding ${index}`,
      ...(isRecorded(finding) && { footnote: write.say(when) }),
    };
  });
}
