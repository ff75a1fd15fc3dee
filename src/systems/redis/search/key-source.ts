import type { Address } from "../../../core/address";
import { Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { keyNotFound } from "../../kit/keys/not-found";
import type { KeyFacts, WalkOptions } from "../../kit/search/walk-options";
import { parseEntry } from "../entries/target";
import type { RedisLocks } from "../locks/source";
import { KeySummaries } from "../tree/keys";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";
import { ShortValues } from "./short-values";

/** The keys of a database or a prefix, for a search. @param locks absent if it reads from replicas */
export function keySource(tree: RedisTree, locks?: Pick<RedisLocks, "beforeReading">): WalkOptions["keys"] {
  const values = new ShortValues((db) => tree.scanRoute(db));
  return (folder) => {
    const target = parseTarget(folder);
    if (target?.kind !== "database" && target?.kind !== "namespace") return undefined;
    return {
      tree: tree.names(target.db),
      async values(keys, signal) {
        await locks?.beforeReading(tree.opened, target.db, keys, signal);
        return values.read(target.db, keys, signal);
      },
    };
  };
}

/** The type and time to live of keys in one database. Neither command counts as a use of a key. */
export async function readKeyFacts(
  tree: RedisTree,
  addresses: readonly Address[],
  signal: AbortSignal,
): Promise<readonly (KeyFacts | Failure)[]> {
  const targets = addresses
    .map((address) => parseEntry(address) ?? parseTarget(address))
    .filter((target) => target?.kind === "key");
  const db = targets[0]?.db;
  if (db === undefined) return [];
  const keys = targets.map(({ key }) => key);
  const summaries = await new KeySummaries().read(tree.scanRoute(db), db, keys, ["type", "ttl"], signal);
  return summaries.map((summary, at) => {
    if (isFailure(summary)) return summary;
    const { type, ttl } = summary;
    if (type === "none") return keyNotFound(keys[at] as Buffer);
    if (type !== undefined && ttl !== undefined) return { type, ttlMs: ttl < 0 ? null : ttl };
    return new Failure({ code: "denied", what: text("The user may not read the type or time to live of these keys.") });
  });
}
