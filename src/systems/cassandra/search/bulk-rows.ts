import type { ValueDecoder } from "../../../core/contract/decoding";
import type { Decoded } from "../../../core/decoded";
import { decodedJson, decodedLine } from "../../../core/decoded-json";
import { DocumentDecoder } from "../../kit/decoded-value";
import type { BulkItem, BulkPage, ReadBulkPage } from "../../kit/search/bulk-count";
import { parseGeneratedJson } from "../../kit/search/read-value";
import type { BulkRequest } from "../../kit/search/walk-options";
import type { Cell } from "../client/frames";
import { keyText } from "../client/keys";
import { BULK_ROWS } from "../client/select";
import { decodeCell } from "../client/values";
import { decodeRow, listColumns, MAX_JSON_LENGTH } from "../documents/document";
import type { RowSet } from "../tree/target";
import type { View } from "../tree/view";
import { narrowRows } from "./narrowed-rows";
import type { ReadRowPage } from "./planned-rows";

const NO_BYTES = new Uint8Array();

/** Reads the rows and columns that a count needs. */
export function readBulkRows(
  view: View,
  target: RowSet,
  request: BulkRequest,
  decoder: ValueDecoder | undefined,
): ReadBulkPage {
  return async (signal) => {
    const { columns, read: readFirst } = await narrowRows(view, target, request, BULK_ROWS, signal);
    const all = listColumns(columns);

    function pick(cells: readonly Cell[], names: ReadonlySet<string>): Decoded | undefined {
      const fields = new Map<Decoded, Decoded>();
      for (const [index, { name, type }] of all.entries()) {
        if (!names.has(name)) continue;
        const value = decodeCell(cells[index] ?? null, type, columns.own);
        if (type.name === "blob" && value !== null) return undefined;
        const field =
          typeof value === "string" || Number.isSafeInteger(value)
            ? value
            : parseGeneratedJson(decodedLine(value, MAX_JSON_LENGTH));
        if (field === undefined) return undefined;
        fields.set(name, field);
      }
      return fields;
    }

    function toItem(cells: readonly Cell[]): BulkItem {
      // A row without a clustering key is a whole partition, which may have only static columns.
      const clusteringAt = columns.partition.length;
      const isPartition = !columns.clustering.length || cells[clusteringAt] === null;
      const [key, keyAt] = isPartition ? [columns.partition, 0] : [columns.clustering, clusteringAt];
      // COMPACT STORAGE allows a clustering key without its last columns.
      const values = cells.slice(keyAt, keyAt + key.length).filter((cell) => cell !== null);
      return {
        name: Buffer.from(keyText(key.slice(0, values.length), values)),
        stored: NO_BYTES,
        pick: (names) => pick(cells, names),
        async readJson(inner) {
          const row = await decodeRow(target, columns, cells, decoder && new DocumentDecoder(decoder, inner));
          return Buffer.from(`${decodedJson(row, { maxLength: MAX_JSON_LENGTH })}\n`);
        },
      };
    }

    async function readPage(read: ReadRowPage, inner: AbortSignal): Promise<BulkPage> {
      const { rows, bytes, isNarrowed, next } = await read(inner);
      return {
        length: rows.length,
        bytes,
        isNarrowed,
        item: (index) => toItem(rows[index] ?? []),
        next: next && ((later) => readPage(next, later)),
      };
    }

    return readPage(readFirst, signal);
  };
}
