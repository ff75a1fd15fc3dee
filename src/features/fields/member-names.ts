// Decides whether the names in the objects of a field are data, such as product IDs, which collapse into one `*`.

import { detach } from "../../core/bytes";
import { isIdentifier } from "../../core/names/name-patterns";
import type { Decoded } from "../../core/values/decoded";

/** A longer name is data. */
export const MAX_NAME_LENGTH = 100;

const LIMITS = {
  /** So many names that are UUIDs, hashes or e-mail addresses are data. */
  opaqueNames: 2,
  /** So many names with digits are data if each is in less than half of the objects, unlike `p50` and `p99`. */
  sparseIdNames: 8,
  /** So many names with digits are data in any case. */
  idNames: 100,
  /** So many names of any kind are data. The value itself may have more, since a topic may mix many kinds of events. */
  names: 200,
  namesAtTop: 1_000,
};

const OPAQUE = /^[\da-f]{16,}$|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|@[^@.]*\./i;
/** Protobuf without a schema has such names. */
const FIELD_NUMBER = /^[1-9]\d?$/;

/** Whether a name may be data. */
const isDataName = (name: Decoded): boolean =>
  typeof name !== "string" ||
  name.length > MAX_NAME_LENGTH ||
  (/[\d@/]/.test(name) && (name.includes("/") || isIdentifier(name)));

/** Whether the keys of one map are data, if nothing is known about the other maps of its field. */
export function hasDataKeys(keys: Iterable<Decoded>, size: number): boolean {
  if (size > LIMITS.names) return true;
  let data = 0;
  for (const key of keys) if (isDataName(key)) data++;
  return data * 2 > size;
}

/** Which new names belong to `*`: none, those that look like IDs, or all. */
export type Collapse = "none" | "ids" | "all";

/** Watches the names in the objects of one field. */
export class MemberNames {
  collapse: Collapse = "none";
  /** Whether each name looks like an ID. */
  private readonly known = new Map<string, boolean>();
  private objects = 0;
  private ids = 0;
  private opaque = 0;
  /** How often a name that looks like an ID was in an object. */
  private idUses = 0;

  constructor(private readonly isTop: boolean) {}

  isCollapsed(name: Decoded): boolean {
    if (typeof name !== "string" || name === "*" || name.length > MAX_NAME_LENGTH) return true;
    return this.collapse === "all" || (this.collapse === "ids" && isDataName(name));
  }

  /** Notes the names of an object. Returns true if `collapse` has changed. */
  noteObject(object: ReadonlyMap<Decoded, Decoded>): boolean {
    const before = this.collapse;
    this.objects++;
    for (const name of object.keys()) {
      if (this.collapse === "all") break;
      this.note(name);
    }
    const isSparse = this.ids >= LIMITS.sparseIdNames && 2 * this.idUses < this.ids * this.objects;
    if (this.collapse === "none" && isSparse) this.collapse = "ids";
    // A stray name without a digit is one more ID, if there were only IDs so far.
    if (before === "none" && this.collapse === "ids" && !this.isTop && this.ids === this.known.size)
      this.collapse = "all";
    return this.collapse !== before;
  }

  note(name: Decoded): void {
    if (typeof name !== "string" || this.isCollapsed(name)) return;
    let isId = this.known.get(name);
    if (isId === undefined) {
      isId = isDataName(name) && !FIELD_NUMBER.test(name);
      this.known.set(detach(name), isId);
      if (isId) this.ids++;
      if (isId && OPAQUE.test(name)) this.opaque++;
      if (this.opaque >= LIMITS.opaqueNames || this.ids > LIMITS.idNames) this.collapse = "ids";
      if (this.known.size - this.ids > (this.isTop ? LIMITS.namesAtTop : LIMITS.names)) this.collapse = "all";
    }
    if (isId) this.idUses++;
  }
}
