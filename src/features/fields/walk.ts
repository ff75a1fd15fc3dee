// The one walk through a decoded value, and the type of what it meets. Fields, Changes and the columns of pages use it.
import { Decimal, type Decoded, hasOnlyNames, Tagged } from "../../core/values/decoded";
import type { FieldType } from "../../core/values/field-types";
import { readPhpList } from "../search/members";
import { openWrapper, readPickledState } from "../search/wrappers";

/** The most wrappers around a value, which may contain itself. */
const MAX_WRAPPERS = 6;

/** The tags of decoders and of MongoDB's Extended JSON that stand for a scalar. */
const TAG_TYPES: ReadonlyMap<string, FieldType> = new Map([
  ["oid", "objectId"],
  ["ObjectId", "objectId"],
  ["uuid", "uuid"],
  ["date", "date"],
  ["binary", "binary"],
  ["numberInt", "number"],
  ["numberLong", "number"],
  ["numberDouble", "number"],
  ["numberDecimal", "number"],
]);

/** A value with a tag. Extended JSON writes one as `{ "$oid": … }`. */
export function readTagged(value: Decoded): Tagged | undefined {
  if (!(value instanceof Map)) return value instanceof Tagged ? value : undefined;
  const name = value.size === 1 ? value.keys().next().value : undefined;
  return typeof name === "string" && name.startsWith("$") ? new Tagged(name.slice(1), value.get(name)) : undefined;
}

function findTagType(value: Decoded): FieldType | undefined {
  const tagged = readTagged(value);
  const type = tagged && TAG_TYPES.get(tagged.tag);
  const isComposite = (type === "date" || type === "binary") && tagged?.value instanceof Map;
  return isComposite || typeof tagged?.value === "string" ? type : undefined;
}

/** The type of a value as it is. One with a tag that stands for no scalar is "binary". */
export function findType(value: Decoded): FieldType {
  if (typeof value === "string") return "string";
  if (typeof value === "boolean") return "boolean";
  if (typeof value !== "object" || value instanceof Decimal) return "number";
  if (value === null) return "null";
  if (Array.isArray(value)) return "list";
  return findTagType(value) ?? (value instanceof Map ? "object" : "binary");
}

/** A value as a condition sees it: without the names of its format and class, and with PHP's arrays as lists. */
export function openContent(stored: Decoded): Decoded {
  let value = stored;
  for (let left = MAX_WRAPPERS; left > 0 && typeof value === "object" && value !== null; left--) {
    if (value instanceof Tagged && findTagType(value)) break;
    let inner = openWrapper(value);
    if (inner === undefined) inner = value instanceof Tagged ? openClass(value) : readPhpList(value);
    if (inner === undefined) break;
    value = inner;
  }
  return value;
}

const openClass = (tagged: Tagged): Decoded => readPickledState(tagged) ?? tagged.value;

/** What a walk does at each position. A `Position` is whatever its owner keeps there, such as a path. */
export interface ValueVisitor<Position> {
  /** Removes what is around an object or a list. Without it, values are taken as they are stored. */
  open?(stored: Decoded, position: Position): Decoded;
  /** Sees each value. It must return false at some depth, since a value may contain itself. */
  visit(position: Position, type: FieldType, value: Decoded, depth: number): boolean;
  /** The position of a member, or undefined to leave it out. */
  enterMember(position: Position, name: Decoded, depth: number): Position | undefined;
  /** The position of an item, or undefined to leave out the rest of the list. */
  enterItem(position: Position, index: number): Position | undefined;
}

/** Visits a value, and then its members or items if `visit` has returned true. */
export function walkValue<Position>(stored: Decoded, at: Position, visitor: ValueVisitor<Position>, depth = 0): void {
  const value = visitor.open && typeof stored === "object" ? visitor.open(stored, at) : stored;
  const type = findType(value);
  if (!visitor.visit(at, type, value, depth)) return;
  if (value instanceof Map) walkMembers(value, at, visitor, depth);
  else if (type === "list") {
    const list = value as readonly Decoded[];
    for (let index = 0; index < list.length; index++) {
      const inner = visitor.enterItem(at, index);
      if (inner === undefined) return;
      walkValue(list[index] ?? null, inner, visitor, depth + 1);
    }
  }
}

export function walkMembers<Position>(
  object: ReadonlyMap<Decoded, Decoded>,
  at: Position,
  visitor: ValueVisitor<Position>,
  depth: number,
): void {
  for (const [name, member] of object) {
    const inner = visitor.enterMember(at, name, depth);
    if (inner !== undefined) walkValue(member, inner, visitor, depth + 1);
  }
}

/**
 * Passes on the values that are cells if a value is laid out in columns: all but objects with named members.
 * @param maxNames Objects that are nested deeper stay one cell.
 * @param take It returns false to end the walk.
 */
export function walkCells(
  value: Decoded,
  maxNames: number,
  take: (names: readonly string[], cell: Decoded) => boolean,
): void {
  let wantsMore = true;
  walkValue<readonly string[]>(value, [], {
    visit(names, _type, inner) {
      if (inner instanceof Map && inner.size > 0 && hasOnlyNames(inner) && names.length < maxNames) return true;
      wantsMore = take(names, inner);
      return false;
    },
    enterMember: (names, name) => (wantsMore ? [...names, `${name}`] : undefined),
    enterItem: () => undefined,
  });
}
