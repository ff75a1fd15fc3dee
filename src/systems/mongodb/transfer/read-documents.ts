import { showBeginning } from "../../../core/bytes";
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
import type { Definition } from "./definition";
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

const MAX_NAME_BYTES = 200;

/** The name of a document in a plan or a report. */
export const showKey = (key: string): string => showBeginning(Buffer.from(key, "latin1"), MAX_NAME_BYTES);

export interface DocumentBatch {
  /** undefined in a file of another program */
  readonly source: CollectionName | undefined;
  readonly documents: InputDocument[];
}

export interface ReadOptions extends Pick<ImportOptions, "as"> {
  /** Gets the first item of a file without a summary, as BSON. */
  readonly onFirst?: (item: Buffer) => void;
  /** Gets the definition of a collection, before the batch with its first documents. */
  readonly onDefinition?: (source: CollectionName, definition: Definition) => void;
  /** Other documents are not even parsed. */
  readonly isWanted?: (index: number) => boolean;
  /** The most documents in a batch. */
  readonly batchSize?: number;
  /** Completes a document. A failure that it throws gets the number of the line. */
  readonly prepare?: (document: Buffer, index: number) => Buffer;
}

/** The documents of an export or of mongoexport, in batches of one collection each. */
export async function* readDocuments(
  input: ImportInput,
  signal: AbortSignal,
  options: ReadOptions = {},
): AsyncGenerator<DocumentBatch> {
  const { isWanted, batchSize = BATCH.documents } = options;
  const parser = new DocumentParser(input, options);
  let batches = new Batches();
  let index = -1;
  for await (const page of input.summary ? input.readLines(signal) : readJsonValues(input, signal))
    for (const { number: line, bytes } of page) {
      index++;
      if (isWanted?.(index) === false) continue;
      parser.parseInto(batches, bytes, line, index);
      if (batches.documents < batchSize && batches.bytes < BATCH.bytes) continue;
      yield* batches.list();
      batches = new Batches();
    }
  yield* batches.list();
}

/** Turns the items of one file into documents. A failure names the line. */
class DocumentParser {
  private readonly reader = new ExtendedJsonReader();

  constructor(
    private readonly input: ImportInput,
    private readonly options: ReadOptions,
  ) {}

  parseInto(batches: Batches, json: Buffer, line: number, index: number): void {
    const { input, options, reader } = this;
    const item = this.parseJson(json, line);
    try {
      if (index === 0 && !input.summary) options.onFirst?.(item);
      const source = this.isExported(item) ? parseExportLine(item) : undefined;
      if (source && "definition" in source) {
        options.onDefinition?.(source, source.definition);
        return;
      }
      const written = source?.document ?? item;
      const document = options.prepare?.(written, index) ?? written;
      if (document.length > MAX_DOCUMENT_BYTES) throw tooLarge();
      const id = valueAt(document, "_id") ?? NULL;
      batches.add(source, { line, index, document, id, key: identifyKey(id), unknownTag: reader.unknownTag });
    } catch (error) {
      throw this.nameLine(error, line);
    }
  }

  private parseJson(json: Buffer, line: number): Buffer {
    try {
      return this.reader.read(json);
    } catch (error) {
      // An item may span several lines.
      throw this.nameLine(error, line + this.reader.countLinesRead());
    }
  }

  /** Whether an item is a line of an export, which names the collection of its document. */
  private isExported(item: Buffer): boolean {
    const { as } = this.options;
    if (as) return as === "export";
    return Boolean(this.input.summary) || isExportLine(item);
  }

  private nameLine(error: unknown, line: number): unknown {
    return isFailure(error) ? badLine(this.input, line, error.what) : error;
  }
}

/** The documents that are passed on together, in one batch for each collection. */
class Batches {
  documents = 0;
  bytes = 0;
  private readonly byCollection = new Map<string, DocumentBatch>();
  /** The batch of the last document, which is usually that of the next one too. */
  private last: DocumentBatch | undefined;

  add(source: CollectionName | undefined, item: InputDocument): void {
    if (!this.last || !isSameCollection(source, this.last.source)) this.last = findBatch(this.byCollection, source);
    this.last.documents.push(item);
    this.documents++;
    this.bytes += item.document.length;
  }

  list(): Iterable<DocumentBatch> {
    return this.byCollection.values();
  }
}

const isSameCollection = (one: CollectionName | undefined, other: CollectionName | undefined): boolean =>
  one && other ? !Buffer.compare(one.collection, other.collection) && !Buffer.compare(one.db, other.db) : one === other;

/** Copies the names, which would otherwise keep their whole line in memory. */
const findBatch = (batches: Map<string, DocumentBatch>, name: CollectionName | undefined): DocumentBatch =>
  getOrCreate(batches, cacheKey(name?.db, name?.collection), () => ({
    source: name && { db: Buffer.from(name.db), collection: Buffer.from(name.collection) },
    documents: [],
  }));
