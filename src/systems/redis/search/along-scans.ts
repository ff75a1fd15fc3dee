import type { Address } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { SearchSource } from "../../../core/contract/search";
import { UNDECODED } from "../../kit/decoded-value";
import type { SearchedSession } from "../../kit/search/reading";
import type { WalkOptions } from "../../kit/search/walk-options";
import { WalkSearch } from "../../kit/search/walk-search";
import type { Opened } from "../client/connect";
import type { KeyDocuments } from "../documents/key-documents";
import { parseTarget } from "../keys/target";
import { withOrigin } from "../replicas/origin";
import { ReplicaRoute } from "../replicas/replica-route";
import type { RedisTree } from "../tree/redis-tree";
import { BulkReader } from "../values/bulk-reader";
import { parseEntry } from "../values/entry-target";
import { isCollection } from "../values/types";
import { readEntries, type SearchedCollection } from "./read-entries";
import { skipPieces } from "./skip-pieces";

/**
 * A search that reads the values from the nodes that have listed the names, and says which these are.
 * @param beforeOpening see `IdleTimeKeeper`
 */
export function searchAlongScans(
  opened: Opened,
  tree: RedisTree,
  session: SearchedSession,
  documents: KeyDocuments,
  beforeOpening: (address: Address, signal: AbortSignal) => Promise<void> | undefined,
  options: WalkOptions,
): SearchSource {
  const accepted = new Set<string>();
  async function openCollection(
    address: Address,
    decoder: ValueDecoder,
    opening: AbortSignal,
  ): Promise<SearchedCollection | undefined> {
    const key = parseTarget(address);
    if (key?.kind !== "key") return undefined;
    await beforeOpening(address, opening);
    const route = tree.scanRoute(key.db).fork(undefined);
    // Only `batch` keeps a cursor on its replica.
    const isRouted = route instanceof ReplicaRoute;
    const openReader = async (signal: AbortSignal) =>
      new BulkReader(
        route,
        isRouted ? undefined : (await route.locate(signal))(key.key),
        key.db,
        accepted,
        signal,
      ).open(key.key);
    return { key, getPin: () => route.pin, openReader, decoder, namesOnly: opened.namesOnly };
  }
  const search = new WalkSearch(session, options, ({ decoder = UNDECODED }) => ({
    ...session,
    decoder,
    async read(address, range, signal) {
      const db = parseDatabase(address);
      if (db === undefined) return session.read(address, range, signal);
      await beforeOpening(address, signal);
      return documents.withDecoder(decoder).readAlong(tree.scanRoute(db), address, range, signal);
    },
    async readEntries(address, getRequest, signal) {
      const collection = await openCollection(address, decoder, signal);
      return collection && readEntries(collection, getRequest, signal);
    },
    async skipPieces(address, type, getFilter, readFrom, signal) {
      if (!isCollection(type)) return undefined;
      const collection = await openCollection(address, decoder, signal);
      return collection && skipPieces(collection, type, getFilter, readFrom, signal);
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
