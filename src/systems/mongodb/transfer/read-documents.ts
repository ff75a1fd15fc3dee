import { getOrCreate } from "../../../core/collections/group-by";
import type { ImportInput, ImportOptions } from "../../../core/contract/transfer";
import { isFailure } from "../../../core/failure";
import { readJsonValues } from "../../kit/transfer/json-values";
import { badLine } from "../../kit/transfer/lines";
import type { BsonValue } from "../bson/elements";
import { valueAt } from "../bson/elements";
import { type CollectionName, cacheKey } from "../client/queries";
import { identifyKey } from "../documents/id";
import { MAX_DOCUMENT_BYTES } from "../edits/typed-document";
import { NULL } from "../listing/keys";
import { ExtendedJsonReader, tooLarge } from "./extended-json";
import { isExportLine, parseExportLine } from "./lines";

export const BATCH = { documents: 1_000, bytes: 1024 * 1024 };

export interface InputDocument {
  readonly line: number;
  /** its position among the documents of the file, from 0 */
  readonly index: number;
  readonly document: Buffer;
  /** null if it has none, as in a view */
  readonly id: BsonValue;
  /** equal for values of `_id` that the server takes for equal, apart from collations and decimals */
  readonly key: string;
  readonly unknownTag?: string;
}

export interface DocumentBatch {
  /** undefined in a file of another program */
  readonly source: CollectionName | undefined;
  readonly documents: InputDocument[];
}

export interface ReadOptions extends Pick<ImportOptions, "as"> {
  /** Gets the first item of a file without a summary, as BSON. */
  readonly onFirst?: (item: Buffer) => void;
  /** Other documents are not even parsed. */
  readonly isWanted?: (index: number) => boolean;
  /** Max documents of a batch. */
  readonly batchSize?: number;
  /** Completes a document. A failure that it throws gets the number of the line. */
  readonly prepare?: (document: Buffer, index: number) => Buffer;
}

/** The documents of an export or of mongoexport, in batches of one collection each. */
export async function* readDocuments(
  input: ImportInput,
  signal: AbortSignal,
  { as, onFirst, isWanted, prepare, batchSize = BATCH.documents }: ReadOptions = {},
): AsyncGenerator<DocumentBatch> {
  const reader = new ExtendedJsonReader();
  const batches = new Map<string, DocumentBatch>();
  let batch: DocumentBatch | undefined;
  let [index, count, size] = [-1, 0, 0];
  for await (const page of input.summary ? input.readLines(signal) : readJsonValues(input, signal))
    for (const { number: line, bytes } of page) {
      index++;
      if (isWanted?.(index) === false) continue;
      let parsed: Buffer | undefined;
      try {
        parsed = reader.read(bytes);
        if (index === 0 && !input.summary) onFirst?.(parsed);
        const isExported = as ? as === "export" : input.summary || isExportLine(parsed);
        const source = isExported ? parseExportLine(parsed) : undefined;
        const written = source?.document ?? parsed;
        const document = prepare?.(written, index) ?? written;
        if (document.length > MAX_DOCUMENT_BYTES) throw tooLarge();
        if (!batch || !isSameCollection(source, batch.source)) batch = findBatch(batches, source);
        const id = valueAt(document, "_id") ?? NULL;
        batch.documents.push({ line, index, document, id, key: identifyKey(id), unknownTag: reader.unknownTag });
        size += document.length;
      } catch (error) {
        throw isFailure(error) ? badLine(input, line + (parsed ? 0 : reader.countLinesRead()), error.what) : error;
      }
      if (++count < batchSize && size < BATCH.bytes) continue;
      yield* batches.values();
      batches.clear();
      [batch, count, size] = [undefined, 0, 0];
    }
  yield* batches.values();
}

const isSameCollection = (one: CollectionName | undefined, other: CollectionName | undefined): boolean =>
  one && other ? !Buffer.compare(one.collection, other.collection) && !Buffer.compare(one.db, other.db) : one === other;

/** Copies the names, which would otherwise keep their whole line in memory. */
const findBatch = (batches: Map<string, DocumentBatch>, name: CollectionName | undefined): DocumentBatch =>
  getOrCreate(batches, cacheKey(name?.db, name?.collection), () => ({
    source: name && { db: Buffer.from(name.db), collection: Buffer.from(name.collection) },
    documents: [],
  }));
