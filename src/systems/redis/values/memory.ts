import { size, type Text, text } from "../../../core/text";
import { MEMORY_SAMPLES } from "../keys/summaries";
import { isCollection } from "./types";

/** Redis samples only entries that have an allocation and a pointer of their own. A compact encoding is measured whole. */
const MIN_SAMPLED_ENTRY_BYTES = 16;

/** Whether a result of `MEASURE_MEMORY` may rest on a part of the entries. @param entries undefined if unknown */
export const isMemoryEstimate = (type: string | undefined, bytes: number | bigint, entries?: number): boolean =>
  isCollection(type) &&
  bytes > MEMORY_SAMPLES * MIN_SAMPLED_ENTRY_BYTES &&
  (entries === undefined || entries > MEMORY_SAMPLES);

export const formatMemory = (type: string | undefined, bytes: number | bigint, entries?: number): Text =>
  isMemoryEstimate(type, bytes, entries) ? text("~{0}", size(bytes)) : size(bytes);
