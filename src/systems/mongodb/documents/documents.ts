import { shown } from "../../../core/bytes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart, Range } from "../../../core/contract/system";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { layOutJson } from "../../../core/json-layout";
import { text } from "../../../core/text";
import { DocumentDecoder, UNDECODED } from "../../kit/decoded-value";
import { partOfBytes } from "../../kit/document-part";
import { RecentCache } from "../../kit/recent-cache";
import { type BsonValue, TYPE, textIn, valueAt } from "../bson/elements";
import { jsonOfValue, type Replaced } from "../bson/json";
import { parseDocument } from "../bson/parse";
import { encodeDocument } from "../bson/write";
import { type CollectionName, cacheKey, type Queries } from "../client/queries";
import { type DocumentTarget, fullName, isCollection, isDocument, notADocument, type Target } from "../tree/target";
import { decodeFields } from "./binary-fields";
import { idText, parseId } from "./id";

interface Written {
  readonly bytes: Uint8Array;
  /** true: the text says everything, so that it can be saved */
  readonly isExact: boolean;
  /** true: it shows the bytes of fields that could be decoded */
  readonly decodable?: boolean;
}

/** bytes of a text that can be saved: it is compared and sent as a whole */
const MAX_SAVED_BYTES = 4 * 1024 * 1024;

/** milliseconds for which listed documents are kept */
const LISTED = 5_000;

/** Documents as Extended JSON. One that is read in several parts is asked for and written only once. */
export class Documents {
  private readonly written = new RecentCache<Written>(60_000);

  private listed: { readonly documents: Map<string, Buffer>; readonly until: number } = {
    documents: new Map(),
    until: 0,
  };

  /** @param mayEdit whether documents can be saved */
  constructor(
    private readonly queries: Queries,
    private readonly mayEdit: boolean,
    private readonly decoder: ValueDecoder = UNDECODED,
  ) {}

  async read(
    target: Target | undefined,
    part: string | undefined,
    range: Range,
    signal: AbortSignal,
  ): Promise<DocumentPart> {
    const { decoded = false } = range;
    const key = `${decoded} ${cacheKey(target?.db, target?.collection, target?.id)}`;
    const known = part || range.offset > 0 ? this.written.get(key) : undefined;
    const document = known ?? (await this.write(target, decoded, signal));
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
    };
  }

  /** A search reads each document right after the page that lists it: these answer once, for a moment. */
  keep({ db, collection }: CollectionName, documents: readonly Buffer[]): void {
    const entries = documents.flatMap((document): [string, Buffer][] => {
      const id = valueAt(document, "_id");
      return id ? [[cacheKey(db, collection, Buffer.from(idText(id))), document]] : [];
    });
    this.listed = { documents: new Map(entries), until: performance.now() + LISTED };
  }

  private takeListed({ db, collection, id }: DocumentTarget): Buffer | undefined {
    const { documents, until } = this.listed;
    const key = cacheKey(db, collection, id);
    const found = documents.get(key);
    documents.delete(key);
    return performance.now() < until ? found : undefined;
  }

  private async write(target: Target | undefined, decoded: boolean, signal: AbortSignal): Promise<Written> {
    if (isCollection(target)) return { bytes: laidOut(await describe(this.queries, target, signal)), isExact: false };
    if (!isDocument(target)) throw notADocument();
    const document = this.takeListed(target) ?? (await findDocument(this.queries, target, signal));
    const fields = await decodeFields(document, fullName(target), new DocumentDecoder(this.decoder, signal));
    if (decoded) return { bytes: laidOut(document, fields), isExact: false };
    const bytes = laidOut(document);
    return {
      bytes,
      decodable: fields.size > 0,
      isExact: this.mayEdit && bytes.length <= MAX_SAVED_BYTES && isExact(document, bytes),
    };
  }
}

export const laidOut = (bytes: Buffer, replaced?: Replaced): Buffer =>
  Buffer.concat([layOutJson(Buffer.from(jsonOfValue({ type: TYPE.document, bytes }, replaced))), Buffer.from("\n")]);

/** False for what JSON cannot say: text that is not UTF-8, or a field that is really called `$oid`. */
function isExact(document: Buffer, written: Buffer): boolean {
  try {
    return parseDocument(written.toString()).equals(document);
  } catch (error) {
    if (isFailure(error)) return false;
    throw error;
  }
}

export function requireId(target: DocumentTarget): BsonValue {
  const id = parseId(target.id);
  if (!id) {
    const what = text("This document has no _id, so it has no address and cannot be opened.");
    throw new Failure({ code: "invalid", what });
  }
  return id;
}

export async function findDocument(queries: Queries, target: DocumentTarget, signal: AbortSignal): Promise<Buffer> {
  const id = requireId(target);
  const found = await queries.findOne(target, id, signal);
  if (found) return found;
  throw noDocument(target, id);
}

export function noDocument(target: CollectionName, id: BsonValue): Failure {
  return new Failure({
    code: "notFound",
    what: text("{0} has no document with the _id {1}.", fullName(target), shown(idText(id))),
    fix: text("Refresh to see the current documents."),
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
    fix: text("Refresh to see the current collections."),
  });
