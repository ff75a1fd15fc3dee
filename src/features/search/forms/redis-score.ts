import type { Field } from "../fields";

/** Redis prints the score 0.1 as `0.10000000000000001` before version 7.2, and infinity as `inf`. Undefined for other text. */
export function respellScore({ name }: Field, typed: string): string | undefined {
  const score = Number(typed.replace(/^([+-]?)inf$/, "$1Infinity"));
  const isPrinted = typed.endsWith("inf") || (typed.includes(".") && score.toPrecision(17) === typed);
  return name === "score" && isPrinted && !Number.isNaN(score) && `${score}` !== typed ? `${score}` : undefined;
}
