// The search of Redis keys. `kit/search/walk.ts` drives it, first over all names and then over the values. For each value,
// the steps below run in order, and the first that decides it ends the work. Each costs more than the one before.
//
// 1. key-source.ts reads the types and the short strings of a page of names, from the node that listed them.
// 2. A short string is ruled out if its bytes lack the wanted text (`kit/search/prefilter.ts`), or is ruled out or counted by
//    a few fields of its JSON (`field-prefilter.ts`). Both apply only to what `decoders/classify.ts` calls plain.
// 3. key-source.ts fetches the longer strings and small collections that remain, many in one pipeline. small-collection.ts
//    applies the tests of step 2 to a collection whose elements are all plain, without building its document.
// 4. A large collection is read in pages: by read-entries.ts if its entries are the items, and otherwise as a document,
//    of which skip-pieces.ts leaves out the beginning that lacks the text.
// 5. Whatever is still open is decoded and tested by the filter itself, as `test/shortcuts/` does with every value.

import type { Address } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { SearchSource } from "../../../core/contract/search";
import { UNDECODED } from "../../kit/decoded-value";
import type { SearchedSession } from "../../kit/search/reading";
import type { WalkOptions } from "../../kit/search/walk-options";
import { WalkSearch } from "../../kit/search/walk-search";
import type { Opened } from "../client/connect";
import type { KeyDocuments } from "../documents/key-documents";
import type { IdleTimeKeeper } from "../keys/idle-times";
import { parseTarget } from "../keys/target";
import { withOrigin } from "../replicas/origin";
import { ReplicaRoute } from "../replicas/replica-route";
import type { RedisTree } from "../tree/redis-tree";
import { BulkReader } from "../values/bulk-reader";
import { parseEntry } from "../values/entry-target";
import { isCollection } from "../values/types";
import { withKeyTable } from "./key-table";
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
  options: WalkOptions & { readonly locks?: IdleTimeKeeper },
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
  const createView = ({ decoder = UNDECODED }: SearchedSession): SearchedSession => ({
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
  });
  const walk = new WalkSearch(session, options, createView);
  const search = withKeyTable(walk, { ...options, tree, session: createView(session) });
  return {
    search: async (address, request, signal) =>
      withOrigin(await search.search(address, request, signal), tree.scanOrigin(parseDatabase(address))),
  };
}

function parseDatabase(address: Address): number | undefined {
  const target = parseEntry(address) ?? parseTarget(address);
  return target && "db" in target ? target.db : undefined;
}
