// What drivers and object mappers expect of a document, judged by the stored documents of its collection.

import { getOrCreate } from "../../../core/collections/group-by";
import { Failure, isFailure, orFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { findMissingNames, MIN_NEIGHBORS } from "../../kit/usual-format";
import { type BsonValue, documentsIn, readElements, TYPE, textIn, valueAt } from "../bson/elements";
import { encodeDocument } from "../bson/write";
import type { CollectionTarget } from "../tree/target";
import type { MongodbEditContext } from "./changes";
import { childPath, nameList, valueKey, visitValues } from "./fields";
import { TYPE_NAMES } from "./keep-types";
import { collectionInfo } from "./retention";

const MAX_SAMPLED_DOCUMENTS = 10;
const ENCRYPTED_SUBTYPE = 6;

/** The fields in which Spring Data, the .NET driver, MongoEngine, Mongoose and Mongoid store a document's class. */
const CLASS_FIELDS: readonly string[] = ["_class", "_t", "_cls", "__t", "_type"];

export interface Neighbors {
  /** those with the highest `_id`; empty if the user may not read them */
  readonly documents: readonly Buffer[];
  /** those with the lowest `_id`, if there are more; they show which fields are optional */
  readonly oldest: readonly Buffer[];
  /** the paths that the collection declares for Queryable Encryption */
  readonly encryptedPaths: readonly string[];
}

export async function readNeighbors(context: MongodbEditContext, target: CollectionTarget): Promise<Neighbors> {
  const { queries, signal } = context;
  const found = await collectionInfo(context, target);
  const info = found === "denied" ? undefined : found;
  const declared = documentsIn(valueAt(info, "options", "encryptedFields", "fields"));
  // Only a plain collection is known to have an index for this order.
  const isSorted = textIn(valueAt(info, "type")) === "collection";
  const read = async (order: 1 | -1): Promise<readonly Buffer[]> => {
    const query = {
      filter: encodeDocument({}),
      sort: isSorted ? { _id: order } : undefined,
      limit: MAX_SAMPLED_DOCUMENTS,
    };
    const sample = found && (await queries.find(target, query, signal).catch(orFailure(signal)));
    return !sample || isFailure(sample) ? [] : sample.documents;
  };
  const documents = await read(-1);
  return {
    documents,
    oldest: isSorted && documents.length === MAX_SAMPLED_DOCUMENTS ? await read(1) : [],
    encryptedPaths: declared.map((field) => textIn(valueAt(field, "path"))),
  };
}

/** The types at each path. Null fits every type, and the items of an array have its path with `[]`. */
function listTypes(document: Buffer): ReadonlyMap<string, ReadonlySet<string>> {
  const types = new Map<string, Set<string>>();
  const arrays = new Set<string>();
  visitValues(document, (value, path) => {
    if (value.type === TYPE.null) return;
    const isItem = arrays.has(path) && /^\d+$/.test(`${value.name}`);
    getOrCreate(types, isItem ? `${path}[]` : path, () => new Set<string>()).add(nameType(value));
    if (value.type === TYPE.array) arrays.add(path);
  });
  return types;
}

const ENCRYPTED = "encrypted";

/** Drivers read the subtypes of binary values as different types, such as the legacy and the standard UUID. */
function nameType({ type, bytes }: BsonValue): string {
  if (type !== TYPE.binary) return TYPE_NAMES.get(type) ?? `${type}`;
  return bytes[4] === ENCRYPTED_SUBTYPE ? ENCRYPTED : `BinData(${bytes[4]})`;
}

/**
 * Rejects clear text in an encrypted field, and returns how the document differs from its neighbors.
 * @param before the stored document; `keepTypes` reports the changes of its own fields
 */
export function compareWithNeighbors(document: Buffer, neighbors: Neighbors, before?: Buffer): readonly Text[] {
  const [own, old] = [listTypes(document), before && listTypes(before)];
  const sample = neighbors.documents.map(listTypes);
  const isMapped = sample.some((types) => CLASS_FIELDS.some((name) => types.has(name)));
  const exposed: string[] = [];
  const unusual: string[] = [];
  for (const [path, types] of own) {
    const oldTypes = old?.get(path);
    const stored = oldTypes ? [oldTypes] : sample.flatMap((other) => other.get(path) ?? []);
    const isEncrypted = neighbors.encryptedPaths.includes(path) || stored.some((other) => other.has(ENCRYPTED));
    const isNewClearText = [...types].some((type) => type !== ENCRYPTED && !oldTypes?.has(type));
    if (isEncrypted && isNewClearText) exposed.push(path);
    const usual = new Set(stored.flatMap((other) => [...other]));
    const other = [...types].filter((type) => !usual.has(type) && (isMapped || !isWiderNumber(type, usual)));
    if (stored.length >= MIN_NEIGHBORS && other.length)
      unusual.push(`${path} (${[...usual].join("/")} → ${other.join("/")})`);
  }
  if (exposed.length) throw clearText(exposed);
  const lacking = before ? listDeletedMarkers(document, before) : listLackingFields(document, neighbors);
  return [
    ...(unusual.length ? [text("Types that differ from those in other documents: {0}", nameList(unusual))] : []),
    ...(lacking.length
      ? [
          before
            ? text("Object mappers need these deleted fields to load or save the document: {0}", nameList(lacking))
            : text("It lacks fields that all checked documents have: {0}", nameList(lacking)),
        ]
      : []),
    ...(before ? versionEffects(document, before) : []),
  ];
}

/** The drivers of dynamic languages choose a number's type by its value: 10 is an int32, and 10.5 a double. */
const isWiderNumber = (type: string, usual: ReadonlySet<string>): boolean =>
  usual.has("int32") && (type === "double" || (type === "int64" && usual.has("double")));

const clearText = (paths: readonly string[]): Failure =>
  new Failure({
    code: "invalid",
    what: text("These fields are encrypted, and would be stored in clear text: {0}", nameList(paths)),
    why: text("Only a client with the encryption keys can write them."),
    fix: text("Leave them out or unchanged, or write the document with your application."),
  });

const listNames = (document: Buffer): readonly string[] =>
  readElements(document).map(({ name }) => childPath("", name));

/** A field is optional if a document lacks it or has null there. Mongoose needs no `__v`. */
function listLackingFields(document: Buffer, { documents, oldest }: Neighbors): readonly string[] {
  const listFilled = (other: Buffer) => listNames(other).filter((name) => valueAt(other, name)?.type !== TYPE.null);
  const isRequired = (name: string) =>
    name !== "__v" && documents.length >= MIN_NEIGHBORS && oldest.every((other) => listFilled(other).includes(name));
  return findMissingNames(listNames(document), documents.map(listFilled), 1).filter(
    (name) => CLASS_FIELDS.includes(name) || isRequired(name),
  );
}

const listDeletedMarkers = (document: Buffer, before: Buffer): readonly string[] =>
  [...CLASS_FIELDS, ...listVersionFields(before)].filter((name) => valueAt(before, name) && !valueAt(document, name));

/** The counters of optimistic locking. A field “version” can mean anything, except in a document of Spring Data. */
function listVersionFields(document: Buffer): readonly string[] {
  const names = ["__v", "_version", "lock_version", ...(valueAt(document, "_class") ? ["version"] : [])];
  return names.filter((name) => [TYPE.int32, TYPE.int64].some((type) => type === valueAt(document, name)?.type));
}

function versionEffects(document: Buffer, before: Buffer): readonly Text[] {
  if (document.equals(before)) return [];
  const isUnchanged = (name: string) => {
    const [old, now] = [valueAt(before, name), valueAt(document, name)];
    return old && now && valueKey(old) === valueKey(now);
  };
  // Mongoose's version protects only the positions in arrays.
  const stale = listVersionFields(before).filter(
    (name) => isUnchanged(name) && (name !== "__v" || listArrays(document) !== listArrays(before)),
  );
  return stale.map((name) =>
    text("{0} is not incremented, so a program that has already loaded the document can overwrite this change.", name),
  );
}

/** Equal for documents whose arrays have the same lengths. */
function listArrays(document: Buffer): string {
  const lengths: string[] = [];
  visitValues(document, ({ type, bytes }, path) => {
    if (type === TYPE.array) lengths.push(`${path}:${readElements(bytes).length}`);
  });
  return lengths.sort().join();
}

/** What else stops working if these documents change or are deleted: files of GridFS, and encrypted data. */
export function dependentEffects(target: CollectionTarget, documents: readonly Buffer[]): readonly Text[] {
  const have = (...names: readonly string[]) =>
    documents.some((document) => names.every((name) => valueAt(document, name)));
  const collection = Buffer.from(target.collection).toString();
  return [
    ...(collection.endsWith(".chunks") && have("files_id", "n", "data")
      ? [text("This is a chunk of a GridFS file, which drivers can read only if all its chunks are intact.")]
      : []),
    ...(have("keyMaterial", "masterKey")
      ? [text("This is a data key. Without it, the fields that were encrypted with it cannot be decrypted.")]
      : []),
  ];
}
