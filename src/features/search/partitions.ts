// Decides a condition by partition values alone, so that folders and files which cannot match are not read.

import type { SearchedItem } from "../../core/contract/search";
import { type Condition, decideByKnownFields } from "./condition";
import type { Field } from "./fields";

/** See `SearchFilter.excludesPartition`. */
export async function excludesPartition(condition: Condition, row: SearchedItem): Promise<boolean> {
  const cells = await row.decoded("value");
  const isKnown = ({ inValue, storedPath }: Field) => {
    const path = inValue?.path ?? storedPath;
    return path?.length === 1 && cells instanceof Map && cells.has(path[0] ?? "");
  };
  return (await decideByKnownFields(condition, isKnown, row)) === false;
}
