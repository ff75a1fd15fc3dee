import type { Address } from "../../../core/address";
import type { SearchSource } from "../../../core/contract/search";
import { UNDECODED } from "../../kit/decoded-value";
import type { SearchedSession } from "../../kit/search/reading";
import type { WalkOptions } from "../../kit/search/walk-options";
import { WalkSearch } from "../../kit/search/walk-search";
import type { Opened } from "../client/connect";
import type { KeyDocuments } from "../documents/key-documents";
import { parseEntry } from "../entries/target";
import { withOrigin } from "../replicas/origin";
import type { RedisTree } from "../tree/redis-tree";
import { parseTarget } from "../tree/target";
import { readEntries } from "./read-entries";

/**
 * A search that reads the values from the nodes that have listed the names, and says which these are.
 * @param beforeOpening see `RedisLocks.beforeOpening`
 */
export function searchAlongScans(
  opened: Opened,
  tree: RedisTree,
  session: SearchedSession,
  documents: KeyDocuments,
  beforeOpening: (address: Address, signal: AbortSignal) => Promise<void> | undefined,
  options: WalkOptions,
): SearchSource {
  const search = new WalkSearch(session, options, ({ decoder = UNDECODED }) => ({
    ...session,
    decoder,
    async read(address, range, signal) {
      const db = parseDatabase(address);
      if (db === undefined) return session.read(address, range, signal);
      await beforeOpening(address, signal);
      return documents.withDecoder(decoder).readAlong(tree.scanRoute(db), address, range, signal);
    },
    async readEntries(address, request, signal) {
      const key = parseTarget(address);
      if (key?.kind !== "key") return undefined;
      await beforeOpening(address, signal);
      const route = tree.scanRoute(key.db).fork(undefined);
      return readEntries({ key, route, decoder, namesOnly: opened.namesOnly }, request, signal);
    },
  }));
  return {
    search: async (address, request, signal) =>
      withOrigin(await search.search(address, request, signal), tree.scanOrigin(parseDatabase(address))),
  };
}

function parseDatabase(address: Address): number | undefined {
  const target = parseEntry(address) ?? parseTarget(address);
  return target && "db" in target ? target.db : undefined;
}
