import { getOrCreate } from "../../core/collections/group-by";
import { ANY_KIND, AT, ENTRY, HASH_FACTOR, MAX_CELLS, MAX_PLAN_BYTES, ROOT } from "./layout";

/** Names that make a path read their object in another way: as a reference, as Protobuf's `Any`, or as a list of .NET. */
const SPECIAL_NAMES = ["$reference", "$ref", "@type", "$values"];
const MAX_PATH_LENGTH = 16;

/** A member of a JSON object that a scan looks for, or the record itself. */
export class JsonMember {
  readonly members = new Map<string, JsonMember>();
  /** If one of these members is present, only the whole object tells what the paths in it mean. */
  readonly detours = new Set<JsonMember>();
  /** A value of another kind makes its record unusual. */
  kinds = ANY_KIND;
  /** true: a scan notes where its value is */
  isKept = false;
  /** true: a path ends here */
  isWhole = false;
  /** The index of its first record in the results of a scan. `compilePlan` sets it. */
  cell = 0;

  constructor(readonly name = "") {}

  add(name: string): JsonMember {
    return getOrCreate(this.members, name, () => new JsonMember(name));
  }

  keep(name: string): JsonMember {
    return Object.assign(this.add(name), { isKept: true });
  }

  /** Keeps what is needed to follow a path as conditions do, for which a name may have dots. */
  keepPath(path: readonly string[]): void {
    const [first, ...rest] = path;
    if (first === undefined || path.length > MAX_PATH_LENGTH) {
      this.isWhole = true;
      return;
    }
    const dotted = rest.map((_, at) => path.slice(0, at + 2).join("."));
    for (const name of [...dotted, ...SPECIAL_NAMES]) this.detours.add(this.keep(name));
    this.keep(first).keepPath(rest);
  }
}

/** Members as the kernel reads them: a hash table, followed by the names with their closing quotes. */
export interface JsonPlan {
  readonly bytes: Uint8Array;
  readonly mask: number;
  readonly maxRecords: number;
  /** the length of the results */
  readonly cells: number;
}

/** Undefined if there are too many members. */
export function compilePlan(root: JsonMember, wantedRecords: number): JsonPlan | undefined {
  const all = [{ member: root, parent: 0, name: Buffer.alloc(0) }];
  for (const [index, { member: outer }] of all.entries())
    for (const member of outer.members.values()) {
      const name = Buffer.from(JSON.stringify(member.name).slice(1, -1));
      all.push({ member, parent: ROOT + index, name });
    }
  const mask = 2 ** Math.ceil(Math.log2(2 * all.length)) - 1;
  let used = (mask + 1) * ENTRY.bytes;
  const size = all.reduce((sum, { name }) => sum + name.length + 1, used);
  if (size > MAX_PLAN_BYTES) return undefined;
  const bytes = Buffer.alloc(size);
  const maxRecords = Math.min(wantedRecords, Math.floor(MAX_CELLS / all.filter(({ member }) => member.isKept).length));
  // The cell 0 stands for a member that is not kept.
  let cells = 1;
  for (const [index, { member, parent, name }] of all.entries()) {
    if (member === root) continue;
    if (member.isKept) [member.cell, cells] = [cells, cells + maxRecords];
    const hash = hashName(name, parent);
    let slot = hash & mask;
    while (bytes.readInt32LE(slot * ENTRY.bytes + ENTRY.parent) !== 0) slot = (slot + 1) & mask;
    const set = (field: number, value: number) => bytes.writeInt32LE(value, slot * ENTRY.bytes + field);
    set(ENTRY.hash, hash);
    set(ENTRY.parent, parent);
    set(ENTRY.length, name.length);
    set(ENTRY.name, AT.plan + used);
    set(ENTRY.kinds, member.kinds);
    set(ENTRY.cell, member.cell);
    set(ENTRY.id, member.members.size > 0 ? ROOT + index : 0);
    used += name.copy(bytes, used);
    used += bytes.write('"', used);
  }
  return { bytes, mask, maxRecords, cells };
}

function hashName(name: Buffer, parent: number): number {
  let hash = Math.imul(parent, HASH_FACTOR);
  for (let at = 0; at <= name.length; at += 4) {
    const word = at < name.length ? name.readUIntLE(at, Math.min(4, name.length - at)) : 0;
    hash = Math.imul(hash ^ word, HASH_FACTOR);
    hash ^= hash >>> 15;
  }
  return hash;
}
