import { compareNumbers } from "../../../src/core/values/compare-numbers";
import type { Series } from "./fixtures";

interface Answer {
  readonly series: Series;
  readonly question: string;
  readonly isEqual: boolean;
  /** The warnings and hints of the result. */
  readonly doubt: string;
}

/**
 * The types that we cannot always read. Their answers may differ, but not silently. All others must be equal, and without
 * a false alarm.
 */
const DOUBTFUL: Readonly<Record<Series["writer"], readonly string[]>> = {
  jdk: ["Locale", "StringBuilder", "YearMonth"],
  jackson: ["YearMonth"],
  django: ["Fraction", "Path"],
  kafka: ["Integer"],
  spymemcached: ["Long"],
  xmemcached: ["Long"],
  pandas: ["timedelta", "RangeIndex"],
  php: [],
  symfony: [],
  "go-redis": [],
};

const isAcceptable = ({ series, isEqual, doubt }: Answer): boolean =>
  DOUBTFUL[series.writer].includes(series.type) ? isEqual || doubt !== "" : isEqual && doubt === "";

/** A count in one place, with its warnings and hints. */
export type Ask = (
  expression: string,
  measure?: string,
) => Promise<{ readonly total: number; readonly sum?: string; readonly doubt: string }>;

/** Asks the questions of a series, and describes the answers that are silently wrong or raise a false alarm. */
export async function listFaults(
  series: Series,
  place: { readonly name: string; readonly root: string },
  ask: Ask,
): Promise<readonly string[]> {
  const path = [place.root, series.path].filter(Boolean).join(".");
  const subject = `${series.type} in ${place.name}`;
  const answers: Answer[] = [];
  for (const { operator, operand, count } of series.questions) {
    const expression = `${path} ${operator} ${operand.includes("/") ? `"${operand}"` : operand}`;
    const { total, doubt } = await ask(expression);
    const question = `${subject}: ${expression} is ${count}, got ${total}`;
    answers.push({ series, question, isEqual: total === count, doubt });
  }
  if (series.sum !== undefined) {
    const { sum, doubt } = await ask("", path);
    const isEqual = sum !== undefined && compareNumbers(sum, series.sum) === 0;
    answers.push({ series, question: `${subject}: the sum is ${series.sum}, got ${sum}`, isEqual, doubt });
  }
  return answers.filter((answer) => !isAcceptable(answer)).map(({ question, doubt }) => `${question} ${doubt}`);
}
