// A line of an export: {"db":"shop","collection":"orders","document":{…}}. The document is Extended JSON if that gives
// the same bytes again. Otherwise the line has "bson":{"base64":"…"} instead. A line with "definition" comes before the
// documents of its collection.

import { shown } from "../../../core/bytes";
import { isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { parseLineBytes, toLineBytes } from "../../kit/transfer/lines";
import { type BsonValue, countElements, damaged, eachOffset, stringIn, TYPE, valueAt } from "../bson/elements";
import { writeDocument } from "../bson/json";
import { JsonBytes } from "../bson/json-bytes";
import type { CollectionName } from "../client/queries";
import { type Definition, decodeDefinition, encodeDefinition, nameIndex } from "./definition";
import { ExtendedJsonReader, MAX_DEPTH } from "./extended-json";

/** The JSON of a larger document could take six times its size, and nobody would read it. */
const MAX_JSON_DOCUMENT_BYTES = 2 * 1024 * 1024;
const FIELDS = ["db", "collection", "document", "bson", "definition"];

export class LineWriter {
  private readonly reader = new ExtendedJsonReader();
  private readonly json = new JsonBytes(1024);
  private readonly start: string;

  /** @param isCheckpoint true: nobody reads the lines, so they have only BSON, which takes a fraction of the time */
  constructor(
    { db, collection }: CollectionName,
    private readonly isCheckpoint = false,
  ) {
    this.start = `{"db":${formatName(db)},"collection":${formatName(collection)}`;
  }

  format(document: Buffer): string {
    const json =
      this.isCheckpoint || document.length > MAX_JSON_DOCUMENT_BYTES ? undefined : this.toExactJson(document);
    return json ? `${this.start},"document":${json}}` : `${this.start},"bson":${formatBase64(document)}}`;
  }

  formatDefinition(definition: Definition): string {
    const document = encodeDefinition(definition);
    return `${this.start},"definition":${this.toExactJson(document) ?? formatBase64(document)}}`;
  }

  /** Undefined for invalid UTF-8, a NaN with a payload, a field that is named like a type, and the like. */
  private toExactJson(document: Buffer): string | undefined {
    const { json, reader } = this;
    try {
      // The wrapper nests it as deeply as a line does.
      json.length = 0;
      json.addJson('{"":');
      writeDocument(document, json).addJson("}");
      const { bytes } = json;
      const read = reader.read(bytes);
      return read[4] === TYPE.document && document.compare(read, 6, read.length - 1) === 0
        ? bytes.toString("utf8", 4, bytes.length - 1)
        : undefined;
    } catch (error) {
      if (isFailure(error)) return undefined;
      throw error;
    }
  }
}

const formatBase64 = (bytes: Buffer): string => `{"base64":"${bytes.toString("base64")}"}`;

function formatName(name: Uint8Array): string {
  const value = toLineBytes(name);
  return typeof value === "string" ? JSON.stringify(value) : formatBase64(Buffer.from(value));
}

export type ExportLine = CollectionName & ({ readonly document: Buffer } | { readonly definition: Definition });

/** Recognizes a line that was taken out of its export. A stored document with these fields would also have an `_id`. */
export function isExportLine(line: Buffer): boolean {
  const has = (field: string) => valueAt(line, field) !== undefined;
  return !has("_id") && has("db") && has("collection") && (has("document") || has("bson") || has("definition"));
}

/** @param line as BSON. Throws a failure "invalid". */
export function parseExportLine(line: Buffer): ExportLine {
  const values: (BsonValue | undefined)[] = [];
  eachOffset(line, 0, line.length, (type, name, begin, end) => {
    const index = FIELDS.indexOf(line.toString("latin1", name, begin - 1));
    if (index < 0 || values[index])
      throw invalid(text("The field “{0}” is unknown or repeated.", shown(line.subarray(name, begin - 1))));
    values[index] = { type, bytes: line.subarray(begin, end) };
  });
  const [db, collection, json, bson] = [readBytes(values[0]), readBytes(values[1]), values[2], values[3]];
  const definition = values[4];
  if (db && collection && definition && !json && !bson)
    return { db, collection, definition: parseDefinition(definition) };
  const document = json?.type === TYPE.document ? json.bytes : readBytes(bson);
  if (!db || !collection || !document || (json && bson) || definition)
    throw invalid(text("It needs “db”, “collection”, and either “document” or “bson”."));
  try {
    if (bson) checkStructure(document, 0, document.length, 0);
  } catch {
    throw invalid(text("“bson” is not a BSON document."));
  }
  return { db, collection, document };
}

function parseDefinition(value: BsonValue): Definition {
  const document = (value.type === TYPE.document && (readBytes(value) ?? value.bytes)) || Buffer.alloc(0);
  try {
    checkStructure(document, 0, document.length, 0);
    const definition = decodeDefinition(document);
    const has = (field: string, type: number) => valueAt(document, field)?.type === type;
    if (has("options", TYPE.document) && has("indexes", TYPE.array) && definition.indexes.every(nameIndex))
      return definition;
  } catch (error) {
    if (!isFailure(error)) throw error;
  }
  throw invalid(text("“definition” needs “options”, and a list of “indexes” with their names."));
}

function readBytes(value: BsonValue | undefined): Buffer | undefined {
  if (value?.type !== TYPE.document || countElements(value.bytes) !== 1) return stringIn(value);
  const bytes = parseLineBytes({ base64: stringIn(valueAt(value.bytes, "base64"))?.toString("latin1") });
  return Buffer.isBuffer(bytes) ? bytes : undefined;
}

function checkStructure(bytes: Buffer, from: number, to: number, depth: number): void {
  if (depth > MAX_DEPTH) throw damaged();
  eachOffset(bytes, from, to, (type, _name, begin, end) => {
    if (type === TYPE.document || type === TYPE.array) checkStructure(bytes, begin, end, depth + 1);
    if (type === TYPE.string && bytes[end - 1] !== 0) throw damaged();
  });
}
