import { clip } from "../bytes";
import type { EditOutcome, EditPlan, Loss, ValuePreview } from "../contract/edit";
import type { RestoreWarning } from "../contract/restore";
import { count, inEnglish, plural, type Text, text, verbatim } from "../text";
import type { MessageLayout } from "../wording/message-layout";
import { describeUndoLimit } from "./undo";

export const NO_LOSS: Loss = { kind: "nothing" };
/** For an edit whose question says that it creates or adds something. */
export const ONLY_ADDS: Loss = { kind: "nothing", statedBy: "question" };

/** @param what full sentences; without any, nothing is lost */
export function knownLoss(...what: readonly Text[]): Loss {
  const [first, ...rest] = what;
  return first ? { kind: "known", what: [first, ...rest] } : NO_LOSS;
}

export const oldValueLoss = (what: Text): Loss => ({ kind: "known", what: [what], statedBy: "changes" });

/** For an edit whose question already says what is lost. */
export const obviousLoss = (what: Text): Loss => ({ kind: "known", what: [what], statedBy: "question" });

const losesOnlyOldValue = (loss: Loss): boolean => loss.kind === "known" && loss.statedBy === "changes";

/** Whether the confirmation of a plan would only repeat the old and the new value. */
export const isRoutine = ({ destroys, sideLosses = [], sideEffects, warnings = [], undo }: EditPlan): boolean =>
  (destroys.kind === "nothing" || losesOnlyOldValue(destroys)) &&
  sideLosses.length + sideEffects.length + warnings.length === 0 &&
  (undo?.kind === "none" || !undo?.caveat);

/** @param why a full sentence that says why the amount is unknown */
export const unknownLoss = (what: Text, why: Text): Loss => ({ kind: "unknown", what, why });

/** The warnings of a restore, without those that do not apply. */
export const toWarnings = (level: RestoreWarning["level"], texts: readonly (Text | false)[]): RestoreWarning[] =>
  texts.flatMap((one) => (one ? { text: one, level } : []));

export const NO_OUTCOME: EditOutcome = { done: [], failed: [], left: [], changed: [] };

export const joinOutcomes = (outcomes: readonly EditOutcome[]): EditOutcome => ({
  done: outcomes.flatMap(({ done }) => done),
  warnings: outcomes.flatMap(({ warnings = [] }) => warnings),
  failed: outcomes.flatMap(({ failed }) => failed),
  left: outcomes.flatMap(({ left }) => left),
  changed: outcomes.flatMap(({ changed }) => changed),
});

/** Limits of the values that a confirmation shows, since a modal dialog does not scroll on every platform. */
const MAX_PREVIEW_CHARACTERS = 300;
const MAX_PREVIEWS = 5;
const MAX_NAME_CHARACTERS = 80;

type PlanEffects = Pick<
  EditPlan,
  | "undo"
  | "summary"
  | "repeats"
  | "destroys"
  | "sideLosses"
  | "sideEffects"
  | "writes"
  | "warnings"
  | "detail"
  | "review"
  | "lacksConditionalWrite"
>;

const NO_CONDITIONAL_WRITE = text(
  "The server cannot compare and write in one step, so the data is compared just before the write.",
);

/** The lines of a confirmation below its question: that there is no undo, what the action does, and then the most serious first. */
export function layOutPlan(plan: PlanEffects): Required<MessageLayout> {
  const { undo, summary, destroys, sideLosses = [], sideEffects, writes, warnings = [], detail, review } = plan;
  const previews = writes.flatMap((value) => previewLines(value, MAX_PREVIEW_CHARACTERS, writes.length === 1));
  const isLossShown = losesOnlyOldValue(destroys) && writes.some(({ changes }) => changes?.length);
  const summaries = summary ? [summary] : [];
  const lines = [
    // That records were sent before is the one reason not to send them.
    ...(plan.repeats ? [...summaries, ...describeUndoLimit(undo)] : [...describeUndoLimit(undo), ...summaries]),
    ...sideLosses.map(({ what }) => what),
    // That nothing is lost must not precede a side effect, which may be just as permanent.
    ...(destroys.kind === "nothing"
      ? [...sideEffects, ...(sideLosses.length ? [] : lossLines(destroys))]
      : [...(isLossShown ? [] : lossLines(destroys)), ...sideEffects]),
    ...previews.slice(0, MAX_PREVIEWS),
    ...(previews.length > MAX_PREVIEWS
      ? [plural(previews.length - MAX_PREVIEWS, "1 more value is not shown.", "{0} more values are not shown.")]
      : []),
    ...warnings,
    ...nameItems(review),
  ];
  return { lines, details: plan.lacksConditionalWrite ? [...detail, NO_CONDITIONAL_WRITE] : detail };
}

/** All lines of a plan, for a reader who has no “Show Details”. */
export function planLines(plan: PlanEffects): readonly Text[] {
  const { lines, details } = layOutPlan(plan);
  return [...lines, ...details];
}

/** A few names reveal a wrong pattern or selection without opening the list. */
function nameItems(review: EditPlan["review"]): readonly Text[] {
  return review?.names ? [text("{0}: {1}", review.title, formatFirstNames(review.names))] : [];
}

export function formatFirstNames(names: readonly string[]): Text {
  const first = names
    .slice(0, MAX_PREVIEWS)
    .map((name) => clip(name, MAX_NAME_CHARACTERS))
    .join(", ");
  const more = names.length - MAX_PREVIEWS;
  return more > 0 ? text("{0} and {1} more", first, count(more)) : verbatim(first);
}

/** @param isAlone true: the plan writes no other value, so the label “Value” adds nothing to the name of a field */
function previewLines(
  { label, text: written, changes }: ValuePreview,
  maxLength: number,
  isAlone = false,
): readonly Text[] {
  if (!changes) return [text("{0}: {1}", label, clip(written, maxLength))];
  const side = (value: string | undefined) => (value === undefined ? text("(absent)") : clip(value, maxLength / 2));
  const name = (path: string) => (isAlone && inEnglish(label) === "Value" ? path : text("{0} › {1}", label, path));
  return changes.map(({ path, before, after }) =>
    text("{0}: {1} → {2}", path ? name(path) : label, side(before), side(after)),
  );
}

/** The list of all changes to stored values, if the confirmation has no room for them. */
export function reviewChanges(writes: EditPlan["writes"]): EditPlan["review"] {
  if (!writes.some(({ changes }) => changes)) return undefined;
  const lines = writes.flatMap((value) => previewLines(value, Number.POSITIVE_INFINITY));
  if (lines.length <= MAX_PREVIEWS) return undefined;
  return { title: text("Changes"), text: lines.map(inEnglish).join("\n"), lines };
}

function lossLines(loss: Loss): readonly Text[] {
  switch (loss.kind) {
    case "nothing":
      return loss.statedBy === "question" ? [] : [text("Nothing is deleted or overwritten.")];
    case "known":
      return loss.statedBy === "question" ? [] : loss.what;
    case "unknown":
      return [loss.what, text("The amount of data lost is unknown. {0}", loss.why)];
  }
}
