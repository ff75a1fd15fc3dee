import { BoundedMap } from "../../../core/collections/bounded-map";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import { TYPE, valueAt } from "../bson/elements";
import { encodeDocument } from "../bson/write";
import { type CollectionName, cacheKey, type Queries } from "../client/queries";
import { MAX_BATCH } from "../listing/batches";
import { hasKey } from "../listing/keys";
import { findLayout } from "../listing/layout";
import type { ListedDocument } from "../listing/listings";
import { type DocumentTarget, fullName } from "../tree/target";
import { identifyKey, parseId } from "./id";
import { digest, type Locator, parseLocator } from "./locator";

/** Limits of the listed documents that are kept. The oldest ones are dropped first. */
const MAX_KEPT = 20_000;
const MAX_KEPT_BYTES = 32 * 1024 * 1024;
/** Max documents that are read for one `_id`. More than one match only in a view or across shards. */
const MAX_MATCHES = 100;

export interface FoundDocument {
  readonly document: Buffer;
  /** true if the address identifies one stored document, which can therefore be edited */
  readonly isEditable: boolean;
  /** true if an index has found it. Any other lookup may read a whole collection. */
  readonly isIndexed?: boolean;
  readonly warning?: Text;
}

/** Finds the document at an address. */
export class DocumentLookup {
  /** documents with a locator, which the server may never return again: a view can compute other values each time */
  private readonly kept = new BoundedMap<string, Buffer>(MAX_KEPT, {
    maxWeight: MAX_KEPT_BYTES,
    weigh: ({ length }) => length,
  });

  constructor(private readonly queries: Queries) {}

  keep({ db, collection }: CollectionName, documents: readonly ListedDocument[]): void {
    const toKey = (name: ListedDocument["name"]) => cacheKey(db, collection, Buffer.from(name));
    for (const { name, document } of documents) {
      if (!parseLocator(name)) continue;
      // A copy, which does not hold on to the whole response.
      this.kept.set(toKey(name), Buffer.from(document));
    }
  }

  /** The document as it was listed, without a request. */
  private listed({ db, collection, id }: DocumentTarget): FoundDocument | undefined {
    const document = this.kept.get(cacheKey(db, collection, id));
    return document && { document, isEditable: false };
  }

  async find(target: DocumentTarget, signal: AbortSignal): Promise<FoundDocument | undefined> {
    const locator = parseLocator(target.id);
    if (locator) return this.locate(target, locator, signal);
    const id = parseId(target.id);
    if (!id) return undefined;
    const { kind, mayRepeat, isView } = await findLayout(this.queries, target, signal);
    // Without an index, looking for a second document would read all of them.
    const limit = mayRepeat && kind !== "timed" ? MAX_MATCHES : 1;
    const filter = encodeDocument({ _id: { $eq: id } });
    const { documents, isComplete } = await this.queries.find(target, { filter, limit }, signal);
    // The server also matches an array with this item, and what a collation takes for equal.
    const exact = documents.filter((one) => {
      const own = valueAt(one, "_id");
      return own && identifyKey(own) === identifyKey(id);
    });
    const document = exact[0] ?? documents[0];
    const warning = exact.length > 1 ? text("Several documents have this _id. This is one of them.") : undefined;
    const isIndexed = kind === "indexed" || kind === "clustered";
    return document && { document, warning, isIndexed, isEditable: !isView && documents.length === 1 && isComplete };
  }

  private async locate(target: DocumentTarget, locator: Locator, signal: AbortSignal) {
    const layout = await findLayout(this.queries, target, signal);
    const filter = encodeDocument(hasKey(layout, locator.key));
    const read = async (skip: number, limit: number) => {
      const response = await this.queries.find(target, { filter, skip: skip || undefined, limit }, signal);
      const document = response.documents.find((one) => digest(one) === locator.digest);
      return { ...response, found: document && { document, isEditable: false } };
    };
    // Without a key, the index is the likely position. With one, the first match is the likely document.
    const { found } = await read(locator.key.type === TYPE.null ? locator.index : 0, 1);
    if (found) return found;
    for (let skip = 0; ;) {
      const { documents, isComplete, found } = await read(skip, MAX_BATCH);
      if (found) return found;
      const listed = this.listed(target);
      if (listed)
        return { ...listed, warning: text("This is the document as it was listed. It may have changed since then.") };
      if (!documents.length || (isComplete && documents.length < MAX_BATCH)) return undefined;
      skip += documents.length;
    }
  }
}

export const notLocated = (target: CollectionName): Failure =>
  new Failure({
    code: "notFound",
    what: text("This document of {0} has changed or was deleted.", fullName(target)),
    why: text("It has no unique, indexed _id, so its address depends on its content."),
    fix: SEE_CURRENT_STATE,
  });
