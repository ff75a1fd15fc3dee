import type { Address } from "../../../core/address";
import type { SearchSource } from "../../../core/contract/search";
import type { SearchedSession } from "../../kit/search/reading";
import type { WalkOptions } from "../../kit/search/walk";
import { WalkSearch } from "../../kit/search/walk-search";
import type { KeyDocuments } from "../documents/key-documents";
import { parseEntry } from "../entries/target";
import { withOrigin } from "../replicas/origin";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";

/** A search that reads the values from the nodes that have listed the names, and says which these are. */
export function searchAlongScans(
  tree: RedisTree,
  session: SearchedSession,
  documents: KeyDocuments,
  options: WalkOptions,
): SearchSource {
  const read: SearchedSession["read"] = (address, range, signal) => {
    const db = parseDatabase(address);
    if (db === undefined) return session.read(address, range, signal);
    return documents.readAlong(tree.scanRoute(db), address, range, signal);
  };
  const search = new WalkSearch({ ...session, read }, options);
  return {
    search: async (address, request, signal) =>
      withOrigin(await search.search(address, request, signal), tree.scanOrigin(parseDatabase(address))),
  };
}

function parseDatabase(address: Address): number | undefined {
  const target = parseEntry(address) ?? parseTarget(address);
  return target && "db" in target ? target.db : undefined;
}
