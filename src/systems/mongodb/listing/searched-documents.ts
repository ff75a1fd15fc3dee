import { type Address, child } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { SearchRequest } from "../../../core/contract/search";
import type { Node } from "../../../core/contract/system";
import { coverageOf } from "../../../core/coverage";
import { UNDECODED } from "../../kit/decoded-value";
import { MAX_VALUE_BYTES } from "../../kit/search/read-value";
import type { Part, PrefetchedCollection } from "../../kit/search/reading";
import type { ItemPage, ItemRequest } from "../../kit/search/walk-options";
import type { CollectionName } from "../client/queries";
import { readDecodedJson } from "../documents/documents";
import type { LegacyUuids } from "../documents/legacy-uuids";
import type { DocumentLookup } from "../documents/lookup";
import { isPlain, PlainDocument } from "../documents/plain-document";
import { documentNode } from "../tree/documents";
import { fullName } from "../tree/target";
import type { ListedDocument, Listings } from "./listings";
import { prefilterDocuments } from "./prefilter-documents";

const PAGE_SIZES = { names: 10_000, contents: 2_000 };

interface Sources {
  readonly listings: Listings;
  readonly lookup: DocumentLookup;
  readonly uuids: LegacyUuids;
  readonly decoder?: ValueDecoder;
}

/** Lists the documents that may match a search, with their contents. */
export async function listSearchedDocuments(
  { listings, lookup, uuids, decoder = UNDECODED }: Sources,
  parent: Address,
  target: CollectionName,
  { cursor, pass, filter }: ItemRequest,
  signal: AbortSignal,
): Promise<ItemPage> {
  const request = { cursor, limit: PAGE_SIZES[pass], needsOnlyIds: pass === "names" };
  const { documents, next, gap } = await listings.page(target, undefined, request, signal);
  const stored = documents.map(({ document }) => document);
  const cannotMatch = filter && prefilterDocuments(stored, filter, pass);
  const kept = documents.filter((_, at) => !cannotMatch?.(at));
  lookup.keep(target, kept);
  const collection = fullName(target);
  const toNode = (listed: ListedDocument): Node => {
    const { name: label } = listed;
    // Only the whole row tells how a locator or a binary name is searched.
    if (typeof label !== "string" || label[0] === "[") return documentNode(parent, collection, listed, uuids);
    const address = child(parent, label);
    return { address, kind: "mongodb.document", label, icon: "json", expandable: false, readable: true };
  };
  return {
    nodes: kept.map(toNode),
    next,
    coverage: coverageOf(documents.length, gap),
    contents: kept.map(({ document }) => new FetchedDocument(document, collection, decoder)),
    ruledOut: { count: documents.length - kept.length, bytes: countBytes(documents) - countBytes(kept) },
  };
}

const countBytes = (documents: readonly ListedDocument[]): number =>
  documents.reduce((sum, { document }) => sum + document.length, 0);

class FetchedDocument implements PrefetchedCollection {
  constructor(
    private readonly stored: Buffer,
    private readonly collection: string,
    private readonly decoder: ValueDecoder,
  ) {}

  readPlain({ filter }: SearchRequest): Part | undefined {
    const { stored } = this;
    if (filter.mask || !isPlain(stored)) return undefined;
    // A copy, so that a hit does not hold on to the whole response.
    return { contents: [new PlainDocument(Buffer.from(stored))], bytes: stored.length };
  }

  async read(signal: AbortSignal): Promise<DocumentPart | undefined> {
    const bytes = await readDecodedJson(this.stored, this.collection, this.decoder, signal);
    return bytes.length > MAX_VALUE_BYTES ? undefined : { bytes, total: bytes.length, language: "json" };
  }

  async readEntries(): Promise<undefined> {}
}
