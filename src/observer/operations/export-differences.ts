import type { ApiBaselineComparison } from "../../api";
import type { RenderText } from "../../core/text";
import type { RunComparison } from "../../features/changes/baseline/compare-run";
import { describeDifference, toLine } from "../../features/changes/baseline/describe";

export const exportDifferences = (
  { patterns, uncompared }: RunComparison,
  render: RenderText,
): ApiBaselineComparison => ({
  differences: patterns.flatMap((of) =>
    of.differences.map((one) => ({ pattern: of.pattern, ...toLine(one), text: render(describeDifference(one, of)) })),
  ),
  uncompared: uncompared.map(render),
});
