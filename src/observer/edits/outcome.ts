import type { EditOutcome } from "../../core/contract/edit";
import { paragraph } from "../../core/failure";
import { plural, type Text, text } from "../../core/text";

type Words = (part: Text) => string;

/** The notification after an edit: what was done, the most serious failure, what is left, and the number of others. */
export function formatSummary({ done, failed, left }: EditOutcome, words: Words): string {
  const first = failed.find(({ unconfirmed }) => unconfirmed) ?? failed[0];
  const more = failed.slice(1).length + left.slice(1).length;
  return [
    ...done.map(words),
    ...(first?.unconfirmed ? [words(text("Not confirmed:"))] : []),
    ...(first ? [paragraph(first, words)] : []),
    ...left.slice(0, 1).map(words),
    ...(more > 0
      ? [words(plural(more, "The report lists 1 more problem.", "The report lists {0} more problems."))]
      : []),
  ].join(" ");
}

export function formatReport({ done, failed, left }: EditOutcome, words: Words): string {
  const part = (title: Text, lines: readonly string[]): string[] =>
    lines.length ? [words(title), ...lines.map((line) => `  ${line}`), ""] : [];
  const failures = (unconfirmed: boolean): string[] =>
    failed.filter((failure) => failure.unconfirmed === unconfirmed).map((failure) => paragraph(failure, words));
  return [
    ...part(text("Done"), done.map(words)),
    ...part(text("Not confirmed"), failures(true)),
    ...part(text("Failed"), failures(false)),
    ...part(text("Not started"), left.map(words)),
  ].join("\n");
}
