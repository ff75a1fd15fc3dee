import type { ValueDecoder } from "../../../core/contract/decoding";
import type { Decoded } from "../../../core/decoded";
import { UNDECODED } from "../../kit/decoded-value";
import { BULK_PAGE, type BulkItem, type BulkPage, type ReadBulkPage } from "../../kit/search/bulk-count";
import { pickFields } from "../bson/decoded";
import { valueAt } from "../bson/elements";
import type { CollectionName, Queries } from "../client/queries";
import { readDecodedJson } from "../documents/documents";
import { idText } from "../documents/id";
import { fullName } from "../tree/target";
import { BatchReader, MAX_BATCH, type Position } from "./batches";
import { findLayout } from "./layout";

/** Reads all documents of a collection or view for a count, in the same batches as a listing. */
export function readBulkDocuments(
  queries: Queries,
  name: CollectionName,
  decoder: ValueDecoder = UNDECODED,
): ReadBulkPage {
  const collection = fullName(name);

  async function readPage(position: Position, size: number, signal: AbortSignal): Promise<BulkPage> {
    const { entries, next, nextSize, gap } = await readBulkBatch(queries, name, position, size, signal);
    return {
      length: entries.length,
      bytes: entries.reduce((sum, { document }) => sum + document.length, 0),
      item: (index) => new BulkDocument(entries[index]?.document as Buffer, collection, decoder),
      gap,
      next: next && ((inner) => readPage(next, nextSize, inner)),
    };
  }

  return (signal) => readPage({}, BULK_PAGE.items, signal);
}

/** @param wanted the `nextSize` of the previous batch */
export async function readBulkBatch(
  queries: Queries,
  name: CollectionName,
  position: Position,
  wanted: number | undefined,
  signal: AbortSignal,
) {
  const size = wanted ?? BULK_PAGE.items;
  const layout = await findLayout(queries, name, signal);
  const fitting = Math.max(1, Math.floor(BULK_PAGE.bytes / layout.average));
  // Without an index, each query may compute or skip much more than it returns.
  const isIndexed = layout.kind === "indexed" || layout.kind === "clustered";
  const reader = new BatchReader(queries, name, layout, undefined, signal);
  const batch = await reader.read(position, isIndexed ? Math.min(size, fitting) : size);
  return { ...batch, layout, nextSize: isIndexed ? size : Math.min(2 * size, MAX_BATCH) };
}

class BulkDocument implements BulkItem {
  constructor(
    readonly stored: Buffer,
    private readonly collection: string,
    private readonly decoder: ValueDecoder,
  ) {}

  get name(): Uint8Array {
    const id = valueAt(this.stored, "_id");
    return Buffer.from(id ? idText(id) : "");
  }

  pick(names: ReadonlySet<string>): Decoded | undefined {
    return pickFields(this.stored, names);
  }

  readJson(signal: AbortSignal): Promise<Uint8Array> {
    return readDecodedJson(this.stored, this.collection, this.decoder, signal);
  }
}
