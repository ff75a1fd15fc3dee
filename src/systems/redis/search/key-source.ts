import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { keyNotFound } from "../../kit/keys/not-found";
import { ByteList } from "../../kit/names/byte-list";
import { keyValue } from "../../kit/names/name-address";
import { NO_KEY_FACTS, SHORT_VALUE_BYTES, type WalkOptions } from "../../kit/search/walk-options";
import type { IdleTimeKeeper } from "../keys/idle-times";
import { MEASURE_MEMORY } from "../keys/summaries";
import { parseTarget } from "../keys/target";
import type { RedisTree } from "../tree/redis-tree";
import { BulkReader } from "../values/bulk-reader";
import { ClusterReader } from "../values/cluster-reader";
import { readShortStrings, readTypes, readValues } from "../values/small-values";
import { isCollection } from "../values/types";
import { SmallCollection } from "./small-collection";

const NO_SIZE = text("The server did not report the size. Check that the user may run MEMORY USAGE.");

/** The keys of a database or a prefix, and their facts, for a search. @param locks absent if it reads from replicas */
export function keySource(
  tree: RedisTree,
  locks?: IdleTimeKeeper,
): Pick<WalkOptions, "keys" | "keyFacts" | "prefetch"> & { readonly locks?: IdleTimeKeeper } {
  const accepted = new Set<string>();
  const openReader = async (db: number, signal: AbortSignal) => {
    const route = tree.scanRoute(db);
    // In a cluster, a page has the keys of all nodes.
    if (route.mode === "cluster") return new ClusterReader(route, db, accepted, signal);
    const [node] = await route.nodes(signal);
    return new BulkReader(route, node, db, accepted, signal);
  };
  return {
    locks,
    keys(folder) {
      const target = parseTarget(folder);
      if (target?.kind !== "database" && target?.kind !== "namespace") return undefined;
      return {
        tree: tree.names(target.db),
        async values(keys, signal) {
          await locks?.beforeReading(tree.opened, target.db, keys, signal);
          const bulk = await openReader(target.db, signal);
          const { types } = await readTypes(bulk, keys);
          return { types, values: await readShortStrings(bulk, keys, types, SHORT_VALUE_BYTES) };
        },
      };
    },
    async prefetch(keys, types, first, decoder, signal) {
      const target = parseTarget(first);
      if (target?.kind !== "key") return [];
      const values = await readValues(await openReader(target.db, signal), ByteList.of(keys), types);
      return keys.map((name, at) => {
        const value = values[at];
        const type = types[at];
        if (!Buffer.isBuffer(value)) return value === "deferred" ? value : undefined;
        if (isCollection(type)) return new SmallCollection(target.database, name, type, value, decoder);
        const source = keyValue(name);
        return type === "string"
          ? { bytes: Buffer.from(value), source }
          : { bytes: Buffer.from(`${value}\n`), source, language: "json" };
      });
    },
    async keyFacts(keys, first, signal, withSize) {
      const target = parseTarget(first);
      if (target?.kind !== "key") return [];
      const [bulk, names] = [await openReader(target.db, signal), ByteList.of(keys)];
      // None of these commands counts as a use of the key.
      const sizes = withSize ? (await bulk.send(MEASURE_MEMORY, names)).list : undefined;
      const { list: types } = await bulk.send(["TYPE"], names);
      const { list: ttls } = await bulk.send(["PTTL"], names);
      const delimiter = tree.delimiter().toString();
      return keys.map((key, at) => {
        const [type, ttl] = [types.at(at).toString(), ttls.at(at).toString()];
        if (type === "none" || ttl === "-2") return keyNotFound(key);
        if (sizes?.size(at) === 0) return new Failure({ code: "unsupported", what: NO_SIZE });
        const size = sizes && Number(sizes.at(at).toString());
        if (type && ttl) return { type, ttlMs: ttl === "-1" ? null : Number(ttl), size, delimiter };
        return new Failure({ code: "unsupported", what: NO_KEY_FACTS });
      });
    },
  };
}
