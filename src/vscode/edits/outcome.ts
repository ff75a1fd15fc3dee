import type { EditOutcome } from "../../core/contract/edit";
import { endSentence, paragraph } from "../../core/failure";
import { plural, type Text, text, verbatim } from "../../core/text";
import { isBrief } from "../../core/wording/message-layout";

type Words = (part: Text) => string;

/**
 * The most lines that a notification has for what is left undone. That is enough for all that an import can say,
 * including its losses. The rest of a longer list is counted.
 */
const MAX_LEFT_LINES = 6;

export const isAllDone = ({ failed, left }: EditOutcome): boolean => failed.length === 0 && left.length === 0;

/** Whether the user must be told about an outcome, even where a page shows the success. */
export const hasTrouble = (outcome: EditOutcome): boolean => !isAllDone(outcome) || Boolean(outcome.warnings?.length);

export interface OutcomeSummary {
  readonly severity: "info" | "warning" | "error";
  readonly lines: readonly Text[];
  /** True if `formatReport` says more than the lines. */
  readonly hasDetails: boolean;
}

/** The notification after an edit: the outcome or the most serious failure, then what is lost or left undone. */
export function summarizeOutcome(outcome: EditOutcome, words: Words): OutcomeSummary {
  const { headline, done, warnings = [], failed, left } = outcome;
  const opening = headline ? [headline] : [];
  const hidesDone = !isBrief(done);
  if (isAllDone(outcome)) {
    const hasDetails = headline !== undefined && hidesDone;
    const lines = [...opening, ...(hasDetails ? [] : done), ...warnings];
    return { severity: warnings.length ? "warning" : "info", lines, hasDetails };
  }
  const first = failed.find(({ unconfirmed }) => unconfirmed) ?? failed[0];
  const more = failed.slice(1).length + left.slice(MAX_LEFT_LINES).length;
  const lines = [
    ...opening,
    ...(first?.unconfirmed ? [text("Not confirmed:")] : []),
    ...(first ? [verbatim(endSentence(paragraph(first, words)))] : []),
    ...warnings,
    ...left.slice(0, MAX_LEFT_LINES),
    ...(more > 0 ? [plural(more, "There is 1 more problem.", "There are {0} more problems.")] : []),
    // Without this, the reader could take the failure to mean that nothing has changed.
    ...(hidesDone ? [text("Some changes were made.")] : done),
  ];
  return { severity: "error", lines, hasDetails: hidesDone || more > 0 };
}

export const formatSummary = (outcome: EditOutcome, words: Words): string =>
  summarizeOutcome(outcome, words).lines.map(words).join(" ");

/** The document behind “Show Details”. */
export function formatReport({ headline, done, warnings = [], failed, left }: EditOutcome, words: Words): string {
  const part = (title: Text, lines: readonly string[]): string[] =>
    lines.length ? [words(title), ...lines.map((line) => `  ${line}`), ""] : [];
  const failures = (unconfirmed: boolean): string[] =>
    failed.filter((failure) => failure.unconfirmed === unconfirmed).map((failure) => paragraph(failure, words));
  return [
    ...(headline ? [words(headline), ""] : []),
    ...part(text("Not confirmed"), failures(true)),
    ...part(text("Failed"), failures(false)),
    ...part(text("Warnings"), warnings.map(words)),
    ...part(text("Not done"), left.map(words)),
    ...part(text("Done"), done.map(words)),
  ].join("\n");
}
