import type { RowGroup } from "hyparquet";
import { MAX_GAP_BYTES, MAX_PIECE_BYTES } from "../../read-ahead/file-plan";
import type { ByteRange, Step } from "../../read-ahead/steps";
import { chunkRange } from "./chunk";

/**
 * The column chunks of some row groups, for reading ahead. Small groups share a step, and so may share a request.
 * @param leaves The indexes of the chunks in a group; by default, all.
 */
export function* listChunkSteps(
  groups: Iterable<{ readonly group: RowGroup }>,
  leaves?: readonly number[],
): Generator<Step> {
  let step: ByteRange[] = [];
  let bytes = 0;
  for (const { group } of groups) {
    for (const chunk of leaves?.map((leaf) => group.columns[leaf]) ?? group.columns) {
      if (!chunk?.meta_data) return;
      const range = chunkRange(chunk.meta_data);
      const gap = range.start - (step.at(-1)?.end ?? range.start);
      step.push(range);
      bytes += range.end - range.start + (gap > 0 && gap <= MAX_GAP_BYTES ? gap : 0);
    }
    if (bytes < MAX_PIECE_BYTES) continue;
    yield step;
    step = [];
    bytes = 0;
  }
  yield step;
}
