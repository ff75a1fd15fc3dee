import type { Decoded } from "../../../core/decoded";
import { type LeafVector, readCell, type Vector } from "../../column-scan";
import { buildAbsentLeaf, findMember } from "../../struct-paths";
import type { LevelVector } from "./decode-page";
import type { Field } from "./schema";

/** What a scan reads of one column. */
export interface ColumnPlan {
  /** the column, without the members that are not needed */
  readonly field: Field;
  /** the fields to read: the column itself unless it is a struct */
  readonly stored: readonly Field[];
  /** by requested path */
  readonly leaves: ReadonlyMap<string, Field | "absent">;
}

export const isStruct = ({ shape, repeated, fields }: Field): boolean =>
  shape === "struct" && !repeated && fields.length > 0;

/** The members of a struct, and of the structs in it. */
export const listMembers = (field: Field): readonly Field[] =>
  isStruct(field) ? field.fields.flatMap((member) => [member, ...listMembers(member)]) : [];

export function planColumn(whole: Field, paths: readonly string[]): ColumnPlan {
  if (!isStruct(whole)) return { field: whole, stored: [whole], leaves: new Map() };
  const leaves = new Map<string, Field | "absent">();
  for (const path of paths) {
    const leaf = findLeaf(whole, path);
    if (leaf) leaves.set(path, leaf);
  }
  const field = paths.every((path) => leaves.has(path)) ? prune(whole, new Set(leaves.values())) : whole;
  return { field, stored: listMembers(field).filter((member) => !isStruct(member)), leaves };
}

function findLeaf(field: Field, path: string): Field | "absent" | undefined {
  if (!isStruct(field)) return path === "" ? field : undefined;
  const found = findMember(field.fields, path);
  return typeof found === "object" ? findLeaf(found.member, found.rest) : found;
}

const prune = (field: Field, kept: ReadonlySet<unknown>): Field => ({
  ...field,
  fields: field.fields.flatMap((member) => (kept.has(member) ? member : [prune(member, kept)].filter(isStruct))),
});

/** The vector of a column. A struct is put together only for the rows whose cell is asked for. */
export function buildVector({ field, leaves }: ColumnPlan, count: number, find: (leaf: Field) => LevelVector): Vector {
  if (field.shape === "value") return find(field);
  const toLeaf = (leaf: Field): LeafVector => {
    const { values, slots, levels } = find(leaf);
    const parent = leaf.definition - (leaf.element.repetition_type === "REQUIRED" ? 0 : 1);
    return { values, slots, isAbsent: levels && ((at) => (levels[at] as number) < parent) };
  };
  return {
    values: { count, value: compileReader(field, find).read },
    leaves: new Map(
      [...leaves].map(([path, leaf]) => [path, leaf === "absent" ? buildAbsentLeaf(count) : toLeaf(leaf)]),
    ),
  };
}

interface CellReader extends Pick<LevelVector, "levels"> {
  readonly read: (at: number) => Decoded;
}

function compileReader(field: Field, find: (leaf: Field) => LevelVector): CellReader {
  if (field.shape === "value") {
    const vector = find(field);
    return { levels: vector.levels, read: (at) => readCell(vector, at) ?? null };
  }
  const members = field.fields.map((member) => ({ name: member.name, ...compileReader(member, find) }));
  const levels = members[0]?.levels;
  return {
    levels,
    read(at) {
      if (levels && (levels[at] as number) < field.definition) return null;
      const struct = new Map<Decoded, Decoded>();
      for (const { name, read } of members) struct.set(name, read(at));
      return struct;
    },
  };
}
