import { Failure } from "../../../core/failure";
import { keyNotFound } from "../../kit/keys/not-found";
import { ByteList } from "../../kit/names/byte-list";
import { NO_KEY_FACTS, type WalkOptions } from "../../kit/search/walk-options";
import type { RedisLocks } from "../locks/source";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";
import { ShortValues } from "./short-values";

/** The keys of a database or a prefix, and their facts, for a search. @param locks absent if it reads from replicas */
export function keySource(
  tree: RedisTree,
  locks?: Pick<RedisLocks, "beforeReading">,
): Pick<WalkOptions, "keys" | "keyFacts"> {
  const values = new ShortValues((db) => tree.scanRoute(db));
  return {
    keys(folder) {
      const target = parseTarget(folder);
      if (target?.kind !== "database" && target?.kind !== "namespace") return undefined;
      return {
        tree: tree.names(target.db),
        async values(keys, signal) {
          await locks?.beforeReading(tree.opened, target.db, keys, signal);
          return values.read(target.db, keys, signal);
        },
      };
    },
    async keyFacts(keys, first, signal) {
      const target = parseTarget(first);
      if (target?.kind !== "key") return [];
      const [types, ttls] = await values.readFacts(target.db, ByteList.of(keys), signal);
      return keys.map((key, at) => {
        const [type, ttl] = [types.at(at).toString(), ttls.at(at).toString()];
        if (type === "none" || ttl === "-2") return keyNotFound(key);
        if (type && ttl) return { type, ttlMs: ttl === "-1" ? null : Number(ttl) };
        return new Failure({ code: "unsupported", what: NO_KEY_FACTS });
      });
    },
  };
}
