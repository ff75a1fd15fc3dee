import type { Quota } from "../../core/contract/disk-usage";
import { count, size, type Text, text } from "../../core/text";

/** The share of a quota from which it gets a warning, while there is still room to act. */
const WARNING_PERCENT = 90n;

export interface QuotaVerdict {
  /** A few words for a heading or a cell. */
  readonly summary: Text;
  readonly explanation: Text;
  /** "error": writes fail. "warning": the limit is near. */
  readonly severity?: "warning" | "error";
}

export function judgeQuota({ of, used, limit, blockBytes = 0n }: Quota): QuotaVerdict {
  const percent = limit > 0n ? (100n * used) / limit : 100n;
  const severity = used >= limit ? "error" : percent >= WARNING_PERCENT ? "warning" : undefined;
  if (of === "names") {
    const explanation = text("{0} of {1} files and directories are used.", count(used), count(limit));
    return { summary: text("Name quota {0} used", `${percent}%`), explanation, severity };
  }
  const explanation = text("{0} of {1} are used, including replicas.", size(used), size(limit));
  if (used >= limit || used + blockBytes <= limit)
    return { summary: text("Space quota {0} used", `${percent}%`), explanation, severity };
  return {
    summary: text("Space quota has no room for a block"),
    explanation: text(
      "{0} With the default block size and replication, even the smallest write reserves {1}, and fails. Raise the quota, or write smaller blocks.",
      explanation,
      size(blockBytes),
    ),
    severity: "error",
  };
}
