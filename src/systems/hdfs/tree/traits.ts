import type { Address } from "../../../core/address";
import type { NodeTraits } from "../../../core/contract/system";
import { findFormerStart } from "../edits/trash-names";
import { parseTarget } from "./target";

/** What can be done with an entry. @param type "file", "directory" or "symlink" */
export function getEntryTraits(address: Address, type = "file"): NodeTraits {
  const isTrashed = address.path.includes(".Trash") && findFormerStart(parseTarget(address) ?? []) !== undefined;
  return {
    kind: `hdfs.${type}`,
    expandable: type === "directory",
    readable: type === "file",
    hasBytes: type === "file",
    tabular: type !== "symlink",
    ...(isTrashed && { isTrashed }),
  };
}
