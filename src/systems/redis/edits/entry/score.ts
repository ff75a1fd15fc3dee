import type { Answers, EditInput } from "../../../../core/contract/edit";
import { parseNumber } from "../../../../core/input/number";
import { type Text, text } from "../../../../core/text";
import { typed, unusable } from "../../../kit/edits";
import { scoreText } from "../../documents/json-text";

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
