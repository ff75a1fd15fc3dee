import type { ApiSearch } from "../../api";
import { isRecord } from "../../core/collections/is-record";
import { coverageOf, gap } from "../../core/coverage";
import { joinSentences, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import type { Call } from "./call";
import { apiCoverage } from "./completeness";

const NOT_ENDED = text("The range has not ended yet, so more may come.");

/** Runs a search or count, and adds a gap if its range ends after it has begun to read. */
export async function withOpenRange<Result extends Pick<ApiSearch<unknown>, "complete" | "coverage" | "why">>(
  { render }: Pick<Call, "render">,
  options: unknown,
  run: () => Promise<Result>,
): Promise<Result> {
  const begin = Date.now();
  const result = await run();
  if (!isRecord(options) || typeof options.to !== "number" || options.to <= begin || options.wait) return result;
  const advice = text("To wait for a match, use {0}.", nameOption("wait"));
  const isEmpty = "hits" in result && Array.isArray(result.hits) && result.hits.length === 0;
  const open = apiCoverage(coverageOf(0, gap(isEmpty ? joinSentences(NOT_ENDED, advice) : NOT_ENDED)), render);
  return {
    ...result,
    complete: false,
    coverage: { ...result.coverage, gaps: [...result.coverage.gaps, ...open.coverage.gaps] },
    why: [result.why, open.why].filter(Boolean).join("\n"),
  };
}
