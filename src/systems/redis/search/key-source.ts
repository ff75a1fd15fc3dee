import { Failure } from "../../../core/failure";
import { keyNotFound } from "../../kit/keys/not-found";
import { ByteList } from "../../kit/names/byte-list";
import type { PrefetchedCollection } from "../../kit/search/reading";
import { SHORT_VALUE_BYTES } from "../../kit/search/walk";
import { NO_KEY_FACTS, type WalkOptions } from "../../kit/search/walk-options";
import { BulkReader } from "../bulk/bulk-reader";
import { readShortStrings, readSmallCollections } from "../bulk/small-values";
import { KeptKey } from "../changes/kept-key";
import type { RedisLocks } from "../locks/source";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";
import { readEntries } from "./read-entries";
import { buildSmallDocument } from "./small-document";

/** The keys of a database or a prefix, and their facts, for a search. @param locks absent if it reads from replicas */
export function keySource(
  tree: RedisTree,
  locks?: Pick<RedisLocks, "beforeReading">,
): Pick<WalkOptions, "keys" | "keyFacts" | "collections"> {
  const accepted = new Set<string>();
  const openReader = async (db: number, signal: AbortSignal) => {
    const route = tree.scanRoute(db);
    // In a cluster, a page has the keys of all nodes.
    const [node] = route.mode === "cluster" ? [] : await route.nodes(signal);
    return new BulkReader(route, node, db, accepted, signal);
  };
  return {
    keys(folder) {
      const target = parseTarget(folder);
      if (target?.kind !== "database" && target?.kind !== "namespace") return undefined;
      return {
        tree: tree.names(target.db),
        async values(keys, signal) {
          await locks?.beforeReading(tree.opened, target.db, keys, signal);
          return readShortStrings(await openReader(target.db, signal), keys, SHORT_VALUE_BYTES);
        },
      };
    },
    async collections(keys, first, decoder, signal) {
      const target = parseTarget(first);
      if (target?.kind !== "key") return [];
      const names = ByteList.of(keys);
      await locks?.beforeReading(tree.opened, target.db, names, signal);
      const found = await readSmallCollections(await openReader(target.db, signal), names);
      return keys.map((name, at): PrefetchedCollection | undefined => {
        const small = found.get(at);
        return (
          small && {
            read: (inner) => buildSmallDocument(name, small, decoder, inner),
            readEntries(request, inner) {
              const key = { ...target, key: Buffer.from(name) };
              return readEntries({ key, route: new KeptKey(small), decoder, namesOnly: false }, request, inner);
            },
          }
        );
      });
    },
    async keyFacts(keys, first, signal) {
      const target = parseTarget(first);
      if (target?.kind !== "key") return [];
      const [bulk, names] = [await openReader(target.db, signal), ByteList.of(keys)];
      // Neither command counts as a use of the key.
      const { list: types } = await bulk.send(["TYPE"], names);
      const { list: ttls } = await bulk.send(["PTTL"], names);
      return keys.map((key, at) => {
        const [type, ttl] = [types.at(at).toString(), ttls.at(at).toString()];
        if (type === "none" || ttl === "-2") return keyNotFound(key);
        if (type && ttl) return { type, ttlMs: ttl === "-1" ? null : Number(ttl) };
        return new Failure({ code: "unsupported", what: NO_KEY_FACTS });
      });
    },
  };
}
