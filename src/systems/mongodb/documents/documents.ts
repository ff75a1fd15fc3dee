import { shown } from "../../../core/bytes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { Range } from "../../../core/contract/system";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { layOutJson } from "../../../core/json/json-layout";
import { plural, size, type Text, text, verbatim } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import { DocumentDecoder, UNDECODED } from "../../kit/decoded-value";
import { partOfBytes } from "../../kit/document-part";
import { RecentCache } from "../../kit/recent-cache";
import { type BsonValue, countElements, textIn, valueAt } from "../bson/elements";
import { type Replaced, writeDocument } from "../bson/json";
import { parseDocument } from "../bson/parse";
import { encodeDocument } from "../bson/write";
import { type CollectionName, cacheKey, type Queries } from "../client/queries";
import { type DocumentTarget, fullName, isCollection, isDocument, notADocument, type Target } from "../tree/target";
import { decodeFields } from "./binary-fields";
import { idText, parseId } from "./id";
import type { LegacyUuids } from "./legacy-uuids";
import { parseLocator } from "./locator";
import { type DocumentLookup, type FoundDocument, notLocated } from "./lookup";

interface Written {
  readonly bytes: Uint8Array;
  /** true: the text says everything, so that it can be saved */
  readonly isExact: boolean;
  /** true: it shows the bytes of fields that could be decoded */
  readonly decodable?: boolean;
  readonly warning?: Text;
  readonly display?: Pick<DocumentPart, "facts" | "rereading">;
}

/**
 * bytes of a text that can be saved: it is compared and sent as a whole
 * @limit Edits | A MongoDB document saved from an editor | {size}
 */
const MAX_SAVED_BYTES = 4 * 1024 * 1024;

/** Documents as Extended JSON. One that is read in several parts is asked for and written only once. */
export class Documents {
  private readonly written = new RecentCache<Written>(60_000);

  /** @param mayEdit whether documents can be saved */
  constructor(
    private readonly queries: Queries,
    private readonly lookup: DocumentLookup,
    private readonly uuids: LegacyUuids,
    private readonly mayEdit: boolean,
    private readonly decoder: ValueDecoder = UNDECODED,
  ) {}

  async read(
    target: Target | undefined,
    part: string | undefined,
    range: Range,
    signal: AbortSignal,
  ): Promise<DocumentPart> {
    const { decoded = false, lines = false } = range;
    const key = `${decoded} ${lines} ${cacheKey(target?.db, target?.collection, target?.id)}`;
    const known = part || range.offset > 0 ? this.written.get(key) : undefined;
    const document = known ?? (await this.write(target, range, signal));
    const documentPart = partOfBytes(document.bytes, part, range);
    const isWhole = documentPart.bytes.length === document.bytes.length;
    // Only documents with several parts are kept.
    if (isWhole) this.written.clear();
    else this.written.set(key, document);
    return {
      ...documentPart,
      language: "json",
      ...(isWhole && document.isExact ? { writable: true } : {}),
      ...(document.decodable ? { decodable: true } : {}),
      ...(document.warning ? { warning: document.warning } : {}),
      ...(lines && document.display),
    };
  }

  /** Rejects if there is no such document. */
  async require(target: DocumentTarget, signal: AbortSignal): Promise<FoundDocument> {
    const found = await this.lookup.find(target, signal);
    if (found) return found;
    throw parseLocator(target.id) ? notLocated(target) : noDocument(target, requireId(target));
  }

  private async write(
    target: Target | undefined,
    { decoded, lines: isForDisplay }: Range,
    signal: AbortSignal,
  ): Promise<Written> {
    if (isCollection(target)) return { bytes: laidOut(await describe(this.queries, target, signal)), isExact: false };
    if (!isDocument(target)) throw notADocument();
    const { document, isEditable, isIndexed, warning } = await this.require(target, signal);
    const fields = await decodeFields(document, fullName(target), new DocumentDecoder(this.decoder, signal));
    // Programs get plain Extended JSON.
    const uuids = isForDisplay ? this.uuids.annotate(document, fullName(target)) : undefined;
    if (decoded) return { bytes: laidOut(document, new Map([...fields, ...(uuids ?? [])])), isExact: false, warning };
    const bytes = laidOut(document, uuids);
    return {
      bytes,
      warning,
      display: {
        facts: [
          verbatim(fullName(target)),
          size(document.length),
          plural(countElements(document), "1 field", "{0} fields"),
        ],
        // Each read would repeat a refused request for the collection's statistics, which the server may log.
        ...(isIndexed && !this.queries.isDenied(target) && { rereading: "noTrace" }),
      },
      decodable: fields.size > 0,
      isExact: this.mayEdit && isEditable && bytes.length <= MAX_SAVED_BYTES && isExact(document, bytes),
    };
  }
}

/** A document as `decode` reads it. @param collection `shop.orders` */
export const readDecodedJson = async (
  document: Buffer,
  collection: string,
  decoder: ValueDecoder,
  signal: AbortSignal,
) => laidOut(document, await decodeFields(document, collection, new DocumentDecoder(decoder, signal)));

export const laidOut = (bytes: Buffer, replaced?: Replaced): Buffer =>
  Buffer.concat([layOutJson(writeDocument(bytes, undefined, replaced).bytes), Buffer.from("\n")]);

/** False for what JSON cannot say: text that is not UTF-8, or a field that is really called `$oid`. */
export function isExact(document: Buffer, written: Uint8Array): boolean {
  try {
    return parseDocument(Buffer.from(written).toString()).equals(document);
  } catch (error) {
    if (isFailure(error)) return false;
    throw error;
  }
}

export function requireId(target: DocumentTarget): BsonValue {
  const id = parseId(target.id);
  if (id) return id;
  if (!parseLocator(target.id))
    throw new Failure({ code: "invalid", what: text("“{0}” is not the _id of a document.", shown(target.id)) });
  throw new Failure({
    code: "invalid",
    what: text("This document of {0} cannot be changed here.", fullName(target)),
    why: text("It has no unique, indexed _id, so a change could reach another document."),
    fix: text("Use mongosh, with a filter that matches only this document."),
  });
}

export function noDocument(target: CollectionName, id: BsonValue): Failure {
  return new Failure({
    code: "notFound",
    what: text("{0} has no document with the _id {1}.", fullName(target), shown(idText(id))),
    fix: SEE_CURRENT_STATE,
  });
}

/** What the server knows about a collection: how it was created, its indexes and its numbers. */
async function describe(queries: Queries, target: CollectionName, signal: AbortSignal): Promise<Buffer> {
  const known = await queries.collection(target, signal);
  if (!known) throw noCollection(target);
  const type = textIn(valueAt(known, "type")) || "collection";
  const isView = type === "view";
  const [indexes, [numbers]] = await Promise.all([
    isView ? [] : queries.indexes(target, signal).catch(orFailure(signal)),
    isView ? [] : queries.statistics(target.db, [target.collection], signal),
  ]);
  return encodeDocument({
    collection: fullName(target),
    type,
    options: valueAt(known, "options"),
    indexes: isView ? undefined : isFailure(indexes) ? { unknown: indexes.message } : indexes,
    statistics: isFailure(numbers) ? { unknown: numbers.message } : numbers && { ...numbers },
  });
}

export const noCollection = (target: CollectionName): Failure =>
  new Failure({
    code: "notFound",
    what: text("There is no collection {0}.", fullName(target)),
    fix: SEE_CURRENT_STATE,
  });
