import type { WalkOptions } from "../../kit/search/walk";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";
import { ShortValues } from "./short-values";

/** The keys of a database or a prefix, for a search. */
export function keySource(tree: RedisTree): WalkOptions["keys"] {
  const values = new ShortValues((db) => tree.scanRoute(db));
  return (folder) => {
    const target = parseTarget(folder);
    if (target?.kind !== "database" && target?.kind !== "namespace") return undefined;
    return { tree: tree.names(target.db), values: (keys, signal) => values.read(target.db, keys, signal) };
  };
}
