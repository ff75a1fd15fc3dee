import type { Action, Tone } from "../../shared/heading";
import type { Sentence } from "./sections";

/** A button that narrows the table to one value of a facet. */
export interface Selector {
  readonly facet: string;
  readonly value: string;
  readonly label: string;
}

/** Something that looks wrong or unusual, or did in an earlier run. */
export interface FindingLine extends Selector {
  readonly tone: Tone;
  /** the ID of its rule; a hint has none */
  readonly rule?: string;
  /** "still there", "hint" */
  readonly tag?: string;
  /** what it means, or how to fix it */
  readonly help: string;
  /** ids, which are sent with `value` as their row */
  readonly actions: readonly string[];
}

/** How a run differs from the previous one. Nothing in it is said to be wrong. */
export interface Differences {
  readonly heading: string;
  /** The tooltip of the heading. */
  readonly help: string;
  /** It sends "action" with an empty row id. */
  readonly link: Action & { readonly title: string };
  readonly lines: readonly DifferenceLine[];
}

/** The differences of one pattern, whose name is the label. */
export interface DifferenceLine extends Selector {
  /** What stands before that name: `redis/2/`. */
  readonly place: string;
  readonly text: string;
  /** False: only the previous run has the pattern. */
  readonly hasRows: boolean;
}

/** What stands above a table, to be read first. */
export interface Overview {
  /** what the table covers */
  readonly note: string;
  /** the tooltip of the note */
  readonly help?: string;
  /** after the note; they send "action" with an empty row id */
  readonly links?: readonly (Action & { readonly title: string })[];
  /** present if there is no table yet: the next step, which sends "action" with an empty row id */
  readonly button?: Action;
  readonly findings: readonly FindingLine[];
  /** whether the findings are complete; without a tone, it is still open */
  readonly verdict?: Sentence;
  /** what the servers have counted, which is no finding; a click shows the note */
  readonly evidence?: Sentence;
  readonly differences?: Differences;
  readonly totals: readonly (Selector & { readonly counts: string; readonly title: string; readonly tone?: Tone })[];
  /** "and 12 more" */
  readonly moreTotals?: string;
  /** "25 of 571 rows"; empty: there is no footer */
  readonly footer?: string;
  /** true: the summary will change in a moment, so it is not announced */
  readonly isBusy?: boolean;
}
