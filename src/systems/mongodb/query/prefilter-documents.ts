import type { SearchFilter } from "../../../core/contract/search";
import { ByteList } from "../../kit/names/byte-list";
import { listTopNames } from "../../kit/search/bulk-count";
import { type CannotMatch, namesWithout, valuesWithout } from "../../kit/search/prefilter";
import type { Pass } from "../../kit/search/skipped";
import { pickFields } from "../bson/decoded";
import { valueAt } from "../bson/elements";
import { writeDocument } from "../bson/json";
import { JsonBytes } from "../bson/json-bytes";
import { idText } from "../documents/id";
import { isPlain } from "../documents/plain-document";

/** Rules out documents by the shortcuts of a filter, before any of them gets an address. */
export function prefilterDocuments(documents: readonly Buffer[], filter: SearchFilter, pass: Pass): CannotMatch {
  const { literal, projection, matchesName } = filter;
  if (pass === "names") return matchesName ? namesWithout(listNames(documents), literal) : () => true;
  if (projection) {
    const names = listTopNames(projection.paths.map((path) => path.join(".")));
    return (at) => {
      const document = documents[at] as Buffer;
      const fields = pickFields(document, names);
      return fields !== undefined && projection.excludes(fields) && isPlain(document);
    };
  }
  if (!literal || literal.missesTypedValues) return () => false;
  const names = listNames(documents);
  const texts = writeEach(documents, (document, out) => isPlain(document) && writeDocument(document, out));
  const nameLacks = namesWithout(names, literal);
  const textLacks = valuesWithout(names, texts, literal, undefined);
  return (at) => texts.size(at) > 0 && nameLacks(at) && textLacks(at);
}

/** A name that is not text is left empty, which rules nothing out. */
const listNames = (documents: readonly Buffer[]): ByteList =>
  writeEach(documents, (document, out) => {
    const id = valueAt(document, "_id");
    const name = id && idText(id);
    if (typeof name === "string") out.addJson(name);
  });

function writeEach(documents: readonly Buffer[], write: (document: Buffer, out: JsonBytes) => unknown): ByteList {
  const out = new JsonBytes(64 * documents.length);
  const list = new ByteList(out.bytes);
  for (const document of documents) {
    const start = out.length;
    write(document, out);
    list.push(start, out.length);
  }
  list.bytes = out.bytes;
  return list;
}
