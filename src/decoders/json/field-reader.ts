import { isUtf8 } from "node:buffer";
import type { Decoded } from "../../core/values/decoded";
import { KIND } from "./layout";
import { compilePlan, JsonMember, type JsonPlan } from "./plan";
import { getJsonScanner, type JsonScanner, readJsonCell } from "./scanner";

/** Reads some fields of JSON objects. It checks the rest of each object without parsing it. */
export class JsonFieldReader {
  private readonly root = new JsonMember();
  private readonly plan: JsonPlan | undefined;

  constructor(paths: readonly (readonly string[])[]) {
    const { root } = this;
    for (const path of paths) root.keepPath(path);
    // Names with dots are usual in log records, and the record itself is never an `Any`.
    for (const member of root.detours) {
      member.isWhole = true;
      if (member.name !== "$reference") root.detours.delete(member);
    }
    this.plan = root.isWhole ? undefined : compilePlan(root, 1);
  }

  /** An object that has the same values at the paths as the whole one. Undefined if that has to be decoded in full. */
  read(bytes: Uint8Array, start = 0, end = bytes.length): Decoded | undefined {
    const scanner = getJsonScanner();
    const value = new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start);
    return this.plan && scanner?.scanValue(this.plan, value) && isUtf8(value)
      ? readMembers(scanner, this.root)
      : undefined;
  }
}

function readMembers(scanner: JsonScanner, { members, detours }: JsonMember): Decoded | undefined {
  const fields = new Map<Decoded, Decoded>();
  for (const member of members.values()) {
    const kind = scanner.kinds[member.cell];
    if (!kind) continue;
    if (detours.has(member)) return undefined;
    const pruned = kind === KIND.object && !member.isWhole ? readMembers(scanner, member) : undefined;
    fields.set(member.name, pruned ?? (readJsonCell(scanner, member.cell) as Decoded));
  }
  return fields;
}
