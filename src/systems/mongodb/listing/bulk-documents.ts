import { BULK_PAGE } from "../../kit/search/bulk-count";
import type { CollectionName, Queries } from "../client/queries";
import { BatchReader, MAX_BATCH, type Position } from "./batches";
import { findLayout, hasIdOrder } from "./layout";

/** @param wanted the `nextSize` of the previous batch */
export async function readBulkBatch(
  queries: Queries,
  name: CollectionName,
  position: Position,
  wanted: number | undefined,
  signal: AbortSignal,
) {
  const size = wanted ?? BULK_PAGE.items;
  const layout = await findLayout(queries, name, signal);
  const fitting = Math.max(1, Math.floor(BULK_PAGE.bytes / layout.average));
  // Without an index, each query may compute or skip much more than it returns.
  const isIndexed = hasIdOrder(layout);
  const reader = new BatchReader(queries, name, layout, undefined, signal);
  const batch = await reader.read(position, isIndexed ? Math.min(size, fitting) : size);
  return { ...batch, layout, nextSize: isIndexed ? size : Math.min(2 * size, MAX_BATCH) };
}
