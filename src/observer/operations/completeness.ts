import type { ApiCompleteness, ApiDecoded, ApiMissing, ApiOrigin, ApiPage } from "../../api";
import { listMappingAdvice } from "../../core/address-mapping";
import type { Coverage, Gap } from "../../core/contract/coverage";
import type { DocumentPart } from "../../core/contract/document";
import type { Missing } from "../../core/contract/lag";
import type { ReadSource } from "../../core/contract/read-source";
import { coverageOf, gapText, isComplete, warningLines } from "../../core/coverage";
import { type RenderText, type Text, text } from "../../core/text";
import { hasTruncatedMember } from "../../systems/kit/document-part";

/** `complete` and `why` of a result that has no `coverage`. */
export function apiCompleteness(gaps: readonly (Gap | undefined)[], render: RenderText): ApiCompleteness {
  const coverage = coverageOf(0, ...gaps);
  const lines = coverage.gaps.map(gapText);
  return { complete: isComplete(coverage), ...explain([...lines, ...listMappingAdvice(lines)], render) };
}

/** `complete`, `coverage` and `why` of a result that a cursor continues. Reading that is in progress has no `why`. */
export function apiCoverage(coverage: Coverage, render: RenderText): Pick<ApiPage, "complete" | "coverage" | "why"> {
  const gaps = coverage.gaps.map(({ why, amount, state }) => ({
    why: render(why),
    ...amount,
    resumable: state !== "final",
    state,
  }));
  return {
    complete: isComplete(coverage),
    coverage: { ...coverage, gaps },
    ...explain(warningLines(coverage), render),
  };
}

/** `decode` was released with the name `problem` for `why`, and has both. */
export function apiDecodeCoverage(
  coverage: Coverage,
  render: RenderText,
): Pick<ApiDecoded, "complete" | "coverage" | "why" | "problem"> {
  const members = apiCoverage(coverage, render);
  return members.why === undefined ? members : { ...members, problem: members.why };
}

/** Why content is missing from a part of a document, and from all other parts as well. */
export function listOmissions({ bytes, language, omitted }: DocumentPart): readonly Text[] {
  const isTruncated = language === "json" && hasTruncatedMember(Buffer.from(bytes).toString());
  return [...(omitted ? [omitted] : []), ...(isTruncated ? [text("Long members or fields are truncated.")] : [])];
}

export const apiMissing = (missing: readonly Missing[], render: RenderText): readonly ApiMissing[] =>
  missing.map(({ what, why }) => ({ what: render(what), why: render(why) }));

/** `fromReplica` is absent, and not false, in a result from a primary. */
export const apiOrigin = (origin: ReadSource | undefined): ApiOrigin =>
  origin?.isReplica ? { fromReplica: true } : {};

function explain(lines: readonly Text[], render: RenderText): Pick<ApiCompleteness, "why"> {
  return lines.length ? { why: lines.map(render).join("\n") } : {};
}

/** Appends sentences to the `hint` of a result. */
export function addHints<Result extends object>(
  render: RenderText,
  result: Result,
  ...hints: readonly (Text | undefined | false)[]
): Result {
  const added = hints.flatMap((hint) => (hint ? render(hint) : []));
  return added.length ? { ...result, hint: [...("hint" in result ? [result.hint] : []), ...added].join(" ") } : result;
}
