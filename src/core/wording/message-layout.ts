import { inEnglish, type Text } from "../text";

/** The sentences of a confirmation or a report, in two parts. */
export interface MessageLayout {
  /** Always shown: the outcome or cause, and every loss, risk and partial result. */
  readonly lines: readonly Text[];
  /** Behind “Show Details”: what a reader can skip without harm. */
  readonly details?: readonly Text[];
}

/** About one line of a dialog. It is measured in English, so that all languages get the same buttons. */
const MAX_INLINE_CHARACTERS = 70;

/** Whether sentences are read faster than a button that reveals them is clicked. */
export const isBrief = (details: readonly Text[]): boolean =>
  details.map(inEnglish).join(" ").length <= MAX_INLINE_CHARACTERS;

/** Appends the details to the lines if they are too brief for a button. */
export const inlineBriefDetails = ({ lines, details = [] }: MessageLayout): Required<MessageLayout> =>
  isBrief(details) ? { lines: [...lines, ...details], details: [] } : { lines, details };
