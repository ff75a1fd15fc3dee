// The options and indexes of a collection or view, as an export has them: {"options":{…},"indexes":[…]}.
import { orNothing } from "../../../core/failure";
import { type BsonElement, documentIn, documentsIn, readElements, textIn, valueAt } from "../bson/elements";
import { sortFields } from "../bson/sort-fields";
import { encodeDocument, encodeValue, joinElements } from "../bson/write";
import type { CollectionName } from "../client/queries";
import type { ReadContext } from "./find-stored";

export interface Definition {
  /** As `create` takes them. */
  readonly options: Buffer;
  /** As `createIndexes` takes them, without the index that every collection has. */
  readonly indexes: readonly Buffer[];
}

const EMPTY = encodeDocument({});

/** Returns undefined if the collection does not exist. */
export async function readDefinition(
  { queries, signal }: ReadContext,
  name: CollectionName,
): Promise<Definition | undefined> {
  const info = await queries.collection(name, signal);
  if (!info) return undefined;
  const isView = textIn(valueAt(info, "type")) === "view";
  return toDefinition(info, isView ? [] : ((await queries.indexes(name, signal).catch(orNothing)) ?? []));
}

/** @param info The entry of `listCollections`. */
export function toDefinition(info: Buffer, listed: readonly Buffer[]): Definition {
  const options = documentIn(valueAt(info, "options")) ?? EMPTY;
  const isCreated = (index: Buffer) => nameIndex(index) !== "_id_" && !valueAt(index, "clustered");
  // A new index gets the collation of its collection unless it names one, while the list leaves out the simple one.
  const simple: BsonElement = { name: Buffer.from("collation"), ...encodeValue({ locale: "simple" }) };
  const toPortable = (index: Buffer) =>
    joinElements([
      // Before MongoDB 4.4, `ns` has the name of the collection.
      ...readElements(index).filter(({ name }) => `${name}` !== "ns"),
      ...(valueAt(options, "collation") && !valueAt(index, "collation") ? [simple] : []),
    ]);
  return { options, indexes: listed.filter(isCreated).map(toPortable) };
}

export const nameIndex = (index: Buffer): string => textIn(valueAt(index, "name"));

export const isView = ({ options }: Definition): boolean => valueAt(options, "viewOn") !== undefined;

/** Whether the first insert would create the same collection. */
export const isDefault = ({ options, indexes }: Definition): boolean => options.equals(EMPTY) && !indexes.length;

export const encodeDefinition = ({ options, indexes }: Definition): Buffer => encodeDocument({ options, indexes });

export const decodeDefinition = (document: Buffer): Definition => ({
  options: documentIn(valueAt(document, "options")) ?? EMPTY,
  indexes: documentsIn(valueAt(document, "indexes")),
});

export interface DefinitionDifference {
  readonly hasOtherOptions: boolean;
  /** The wanted indexes whose names are free. */
  readonly missing: readonly Buffer[];
  /** The names of the present indexes that are not wanted like this. */
  readonly others: readonly string[];
}

export function compareDefinitions(wanted: Definition, present: Definition): DefinitionDifference {
  const names = present.indexes.map(nameIndex);
  return {
    hasOtherOptions: !sortFields(wanted.options).equals(sortFields(present.options)),
    missing: wanted.indexes.filter((index) => !names.includes(nameIndex(index))),
    others: present.indexes.filter((index) => !wanted.indexes.some((one) => isSameIndex(one, index))).map(nameIndex),
  };
}

/** Only the order of the key's fields matters, and servers list the others in different orders. */
function isSameIndex(one: Buffer, other: Buffer): boolean {
  const [key, otherKey] = [one, other].map((index) => documentIn(valueAt(index, "key")) ?? EMPTY);
  return sortFields(one).equals(sortFields(other)) && key?.equals(otherKey ?? EMPTY) === true;
}
