import type { Answers, EditInput } from "../../../../core/contract/edit";
import { parseNumber } from "../../../../core/input/number";
import { type Text, text } from "../../../../core/text";
import { typed, unusable } from "../../../kit/edits";
import { scoreText } from "../../values/json-text";

export const SCORE_INPUT: EditInput = {
  name: "score",
  type: "text",
  label: text("Score"),
  help: text("A number, inf or -inf."),
  check: (input) => {
    const score = parseNumber(input);
    return typeof score === "number" ? undefined : score;
  },
};

/** The answer as an argument of ZADD. */
export function parseScore(answers: Answers): string {
  const input = typed(answers, SCORE_INPUT.name);
  const score: number | Text = parseNumber(input);
  if (typeof score !== "number") throw unusable(input, score);
  return scoreText(score);
}

/** The unit in which a score is a time of the years 2001 to 2096. */
function findTimeUnit(score: string): Text | undefined {
  return TIME_UNITS.find(([factor]) => Number(score) >= 1e9 * factor && Number(score) < 4e9 * factor)?.[1];
}

const TIME_UNITS = [
  [1, text("seconds")],
  [1e3, text("milliseconds")],
  [1e6, text("microseconds")],
] as const;

/** Schedulers use times as scores. In another unit, a job is due at once or never. */
export function timeUnitEffects(score: string, stored: readonly string[]): readonly Text[] {
  const unit = findTimeUnit(score);
  const [usual, ...others] = new Set(stored.map(findTimeUnit));
  if (!unit || !usual || others.length || unit === usual) return [];
  return [text("The score looks like a time in {0}, but the stored scores like times in {1}.", unit, usual)];
}
