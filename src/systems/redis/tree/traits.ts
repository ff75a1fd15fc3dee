import type { NodeTraits } from "../../../core/contract/system";
import { isCollection } from "../values/types";

/** What can be done with a key. @param type as TYPE returns it, or undefined if it is unknown */
export const getKeyTraits = (type: string | undefined): NodeTraits => ({
  kind: "redis.key",
  expandable: false,
  readable: type !== "none",
  hasBytes: type === "string",
  ...(type !== "none" && { copyable: true }),
  ...(isCollection(type) && { offers: type === "stream" ? ["entries", "lag", "search"] : ["entries", "search"] }),
});
