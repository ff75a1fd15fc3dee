// A row is plain if a search finds nothing in it but its JSON, and has no gap for it. It then needs no decoder.
import { usesShortcuts } from "../../../core/shortcuts";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import type { Content, DecodedContent } from "../../kit/search/items";
import { decodeDocument, isMarkName } from "../../kit/search/read-value";
import type { Cell } from "../client/frames";
import type { ResultColumns } from "../client/result-columns";
import { decodeCell } from "../client/values";
import { MAX_JSON_LENGTH } from "../documents/document";
import { toJsonField } from "./picked-fields";

/** Larger and deeper rows are left to the JSON parser, which has a budget. */
const [MAX_BYTES, MAX_DEPTH] = [256 * 1024, 32];

export const formatRow = (row: Decoded): string => `${decodedJson(row, { maxLength: MAX_JSON_LENGTH })}\n`;

/** Returns undefined if the row is not plain. */
export function readPlainRow({ all, own }: ResultColumns, cells: readonly Cell[]): PlainRow | undefined {
  const size = cells.reduce((sum, cell) => sum + (cell?.length ?? 0), 0);
  if (size > MAX_BYTES || !usesShortcuts()) return undefined;
  const row = new Map<Decoded, Decoded>();
  let index = 0;
  for (const { name, type } of all) {
    const value = decodeCell(cells[index++] ?? null, type, own);
    if (!isPlainField(name, value, 0)) return undefined;
    row.set(name, value);
  }
  return new PlainRow(row, size);
}

/** A name that begins with `$` may be taken for the format of a decoded field. */
const isPlainField = (name: Decoded, value: Decoded, depth: number): boolean =>
  (typeof name === "string" ? name[0] !== "$" && !isMarkName(name) : isPlain(name, depth)) && isPlain(value, depth);

function isPlain(value: Decoded, depth: number): boolean {
  if (typeof value !== "object") return true;
  if (value instanceof Uint8Array || depth >= MAX_DEPTH) return false;
  if (value instanceof Map) return [...value].every(([name, inner]) => isPlainField(name, inner, depth + 1));
  return !Array.isArray(value) || value.every((item) => isPlain(item, depth + 1));
}

/** A plain row as a filter sees it. Conditions on fields and printed hits never need its JSON. */
class PlainRow implements Content {
  private json: string | undefined;
  private encoded: Buffer | undefined;

  constructor(
    private readonly row: ReadonlyMap<Decoded, Decoded>,
    readonly size: number,
  ) {}

  get text(): string {
    this.json ??= formatRow(this.row);
    return this.json;
  }

  get bytes(): Buffer {
    this.encoded ??= Buffer.from(this.text);
    return this.encoded;
  }

  writeBeginning(length: number): string {
    return `${decodedJson(this.row, { maxLength: length })}\n`;
  }

  async decode(signal: AbortSignal): Promise<DecodedContent> {
    let fields: Map<Decoded, Decoded> | undefined;
    for (const [name, value] of this.row) {
      const field = toJsonField(value);
      if (field === undefined) return decodeDocument(this.text, [], signal);
      if (field === value) continue;
      fields ??= new Map(this.row);
      fields.set(name, field);
    }
    return { value: fields ?? this.row };
  }
}
