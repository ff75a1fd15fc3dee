import { type Text, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { parseDecimal } from "../bson/decimal";
import { type BsonValue, readElements, TYPE } from "../bson/elements";
import type { ParsedDocument } from "../bson/parse";
import { doubleValue, int64Value, joinElements } from "../bson/write";
import { childPath, nameList, unmatched, valueKey } from "./fields";

/** The stored values that an edited value may come from. In an array there can be several, because items move. */
class Origins {
  readonly types: readonly number[];
  private readonly keys: ReadonlySet<string>;
  private fields?: ReadonlyMap<string, Origins>;
  private allItems?: Origins;

  constructor(readonly values: readonly BsonValue[]) {
    this.types = [...new Set(values.map(({ type }) => type))].filter((type) => type !== TYPE.null);
    this.keys = new Set(values.map(valueKey));
  }

  has(value: BsonValue): boolean {
    return this.keys.has(valueKey(value));
  }

  field(name: Buffer): Origins | undefined {
    this.fields ??= new Map(
      [...Map.groupBy(this.children(TYPE.document), (field) => field.name.toString())].map(([key, values]) => [
        key,
        new Origins(values),
      ]),
    );
    return this.fields.get(name.toString());
  }

  items(): Origins {
    this.allItems ??= new Origins(this.children(TYPE.array));
    return this.allItems;
  }

  private children(parentType: number) {
    return this.values.flatMap(({ type, bytes }) => (type === parentType ? readElements(bytes) : []));
  }
}

export const TYPE_NAMES = new Map<number, string>(Object.entries(TYPE).map(([name, type]) => [type, name]));

/**
 * Gives edited numbers the type that they had, where that is exact, and names every other change of type.
 * @param stored the document before the edit, or the neighbors of a new one
 */
export function keepTypes(
  stored: readonly Buffer[],
  { document, literals }: ParsedDocument,
): { after: Buffer; typeChanges: readonly Text[] } {
  const changes: string[] = [];

  const convertItems = (array: Buffer, origins: Origins, path: string): Buffer => {
    const [items, all] = [readElements(array), origins.items()];
    // Matching against the items of many arrays would take quadratic time.
    const comparable = origins.values.length === 1 ? all.values : [];
    const edited = new Set(unmatched(items, comparable));
    const replaced = unmatched(comparable, items);
    const from = replaced.length ? new Origins(replaced) : all;
    return joinElements(
      items.map((item) => (edited.has(item) ? { ...item, ...convert(item, from, childPath(path, item.name)) } : item)),
    );
  };

  const convertFields = (fields: Buffer, origins: Origins, path: string): Buffer =>
    joinElements(
      readElements(fields).map((field) => ({
        ...field,
        ...convert(field, origins.field(field.name), childPath(path, field.name)),
      })),
    );

  const convert = (value: BsonValue, origins: Origins | undefined, path: string): BsonValue => {
    if (!origins || origins.has(value) || value.type === TYPE.null) return value;
    const { types } = origins;
    if (types.includes(TYPE.binary) && isDecodedView(value))
      throw invalid(text("{0} is binary, and its decoded form cannot be saved. Write {1}.", path, 'BinData(0, "…")'));
    const digits = literals.get(value.bytes.byteOffset - document.byteOffset);
    const kept = digits !== undefined && types.length === 1 ? asType(digits, types[0]) : undefined;
    const { type, bytes } = kept ?? value;
    if (types.some((old) => old !== type))
      changes.push(`${path} (${types.map((old) => TYPE_NAMES.get(old)).join("/")} → ${TYPE_NAMES.get(type)})`);
    if (type === TYPE.document) return { type, bytes: convertFields(bytes, origins, path) };
    return { type, bytes: type === TYPE.array ? convertItems(bytes, origins, path) : bytes };
  };

  const after = convertFields(document, new Origins(stored.map((bytes) => ({ type: TYPE.document, bytes }))), "");
  return { after, typeChanges: changes.length ? [text("Types that change: {0}", nameList(changes))] : [] };
}

/** `{ "$gzip > json": … }`, copied from the decoded document. */
const isDecodedView = ({ type, bytes }: BsonValue): boolean =>
  type === TYPE.document && readElements(bytes)[0]?.name[0] === 0x24;

/** Undefined if the digits stay as they were parsed. */
function asType(digits: string, type: number | undefined): BsonValue | undefined {
  if (type === TYPE.decimal) {
    const bytes = parseDecimal(digits);
    return bytes && { type, bytes };
  }
  if (!/^[+-]?\d+$/.test(digits)) return undefined;
  if (type === TYPE.int64) return int64Value(BigInt(digits));
  return type === TYPE.double && BigInt(Number(digits)) === BigInt(digits) ? doubleValue(Number(digits)) : undefined;
}
