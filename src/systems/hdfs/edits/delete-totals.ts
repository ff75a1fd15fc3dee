import type { Loss } from "../../../core/contract/edit";
import { knownLoss, unknownLoss } from "../../../core/edits/edit-plan";
import { type Failure, isFailure } from "../../../core/failure";
import { size, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { type Content, changedMeanwhile, type HdfsEditContext, readContentSummary, type Target } from "./changes";

const FIGURES = ["files", "directories", "bytes"] as const;

/** The content of each target; a failure if a directory may not be read, or counting takes too long. */
export type Totals = ReadonlyMap<Target, Content> | Failure;

export async function readTotals(context: HdfsEditContext, targets: readonly Target[]): Promise<Totals> {
  const totals = new Map<Target, Content>();
  try {
    for (const target of targets) {
      const { type, length: bytes = 0n } = target.status;
      totals.set(
        target,
        type === "directory" ? await readContentSummary(context, target.path) : { files: 1n, directories: 0n, bytes },
      );
    }
    return totals;
  } catch (error) {
    if (isFailure(error) && (error.code === "denied" || error.code === "timeout")) return error;
    throw error;
  }
}

export function deletionLoss(totals: Totals): Loss {
  if (isFailure(totals)) return unknownLoss(text("Deletes the selection and all its contents."), totals.what);
  const sum = (figure: keyof Content) => [...totals.values()].reduce((all, content) => all + content[figure], 0n);
  const [files, directories] = [quantity(sum("files"), "files"), quantity(sum("directories"), "directories")];
  if (sum("files") === 0n) return knownLoss(text("Deletes {0} without any files.", directories));
  if (sum("directories") === 0n) return knownLoss(text("Deletes {0} ({1}).", files, size(sum("bytes"))));
  return knownLoss(text("Deletes {1} and {2} ({0}).", size(sum("bytes")), files, directories));
}

/** The status of a directory does not show changes further down, so it is counted again. */
export async function assertNotGrown(context: HdfsEditContext, target: Target, totals: Totals): Promise<void> {
  const planned = isFailure(totals) ? undefined : totals.get(target);
  if (!planned || target.status.type !== "directory") return;
  const now = await readContentSummary(context, target.path);
  if (FIGURES.some((figure) => now[figure] > planned[figure])) throw changedMeanwhile(target.path);
}
