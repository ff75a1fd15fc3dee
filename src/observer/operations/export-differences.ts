import type { ApiBaselineComparison } from "../../api";
import { findExample, type RunComparison } from "../../features/changes/baseline/compare-run";
import { describeDifference, toLine } from "../../features/changes/baseline/describe";
import type { Call } from "./call";

export const exportDifferences = <Link>(
  { frontEnd, render }: Call<Link>,
  { patterns, uncompared }: RunComparison,
): ApiBaselineComparison<Link> => ({
  differences: patterns.flatMap((of) =>
    of.differences.map((one) => {
      const example = findExample(one, of);
      return {
        pattern: of.pattern,
        ...toLine(one),
        text: render(describeDifference(one, of)),
        ...(example && { example: frontEnd.toLink(example.address) }),
      };
    }),
  ),
  uncompared: uncompared.map(render),
});
