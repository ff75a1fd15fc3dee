import type { Decoded } from "../../../core/values/decoded";
import { Budget } from "../../budget";
import { type ItemVector, type LeafVector, readCell, type Vector } from "../../column-scan";
import { findListRoute, type ListRoute } from "../../list-paths";
import { findMapLeaves } from "../../map-leaves";
import { buildAbsentLeaf, findMember } from "../../struct-paths";
import { assemble } from "./assemble";
import type { Leaf } from "./chunk";
import type { LevelVector } from "./decode-page";
import type { ListRows } from "./list-pages";
import { buildListVector, FIELD_TREE } from "./list-vector";
import { collectLeaves, type Field } from "./schema";

/** What a scan reads of one column. */
export interface ColumnPlan {
  /** the column, without the members that are not needed */
  readonly field: Field;
  /** the leaves to read */
  readonly stored: readonly Field[];
  /** by requested path */
  readonly leaves: ReadonlyMap<string, Field | "absent">;
  /** by requested path: those with lists, and their stored leaves */
  readonly lists?: ReadonlyMap<string, ListRoute<Field> & { readonly leaf: Field }>;
  /** of a map of scalars: the requested paths, which may name its keys */
  readonly keyPaths?: readonly string[];
}

/** The rows of a batch in the open pages of its leaves. */
export interface LeafSlices {
  readonly count: number;
  findFlat(leaf: Field): LevelVector;
  /** of a leaf in a list or a map; `from` is the batch's first row in `rows` */
  findList(leaf: Field): { readonly rows: ListRows; readonly from: number };
}

export const { isScalar } = FIELD_TREE;

const isStruct = ({ shape, repeated, fields }: Field): boolean => shape === "struct" && !repeated && fields.length > 0;

const isScalarMap = ({ shape, repeated, fields: [entry] }: Field): boolean =>
  shape === "map" && !repeated && entry?.fields.length === 2 && entry.fields.every(isScalar);

/** The fields inside a field, at all depths. */
export const listMembers = (field: Field): readonly Field[] =>
  field.fields.flatMap((member) => [member, ...listMembers(member)]);

export function planColumn(whole: Field, paths: readonly string[]): ColumnPlan {
  const keyPaths = isScalarMap(whole) && paths.some(Boolean) ? paths : undefined;
  const leaves = new Map<string, Field | "absent">();
  const lists = new Map<string, ListRoute<Field> & { readonly leaf: Field }>();
  for (const path of paths) {
    const leaf = isStruct(whole) ? findLeaf(whole, path) : undefined;
    if (leaf) leaves.set(path, leaf);
    const route = findListRoute(FIELD_TREE, whole, path);
    const stored = route && collectLeaves(whole).find(({ first }) => first === route.types.at(-1)?.first);
    if (stored) lists.set(path, { ...route, leaf: stored });
  }
  const kept = new Set([...leaves.values(), ...[...lists.values()].map(({ leaf }) => leaf)]);
  const field = paths.every((path) => leaves.has(path) || lists.has(path)) ? prune(whole, kept) : whole;
  return { field, stored: collectLeaves(field), leaves, lists, keyPaths };
}

/** Plans a column of which only whole cells are read. */
export const planCells = (field: Field): ColumnPlan => ({ field, stored: collectLeaves(field), leaves: new Map() });

function findLeaf(field: Field, path: string): Field | "absent" | undefined {
  if (!isStruct(field)) return path === "" && isScalar(field) ? field : undefined;
  const found = findMember(field.fields, path);
  return typeof found === "object" ? findLeaf(found.member, found.rest) : found;
}

function prune(field: Field, kept: ReadonlySet<unknown>): Field {
  if (field.shape === "value") return field;
  const fields = field.fields
    .map((member) => prune(member, kept))
    .filter((member) => kept.has(member) || member.fields.length > 0);
  return { ...field, fields, first: fields[0]?.first ?? field.first };
}

/** The vector of a column. A nested value is put together only for the rows whose cell is asked for. */
export function buildVector({ field, leaves, lists, keyPaths }: ColumnPlan, slices: LeafSlices): Vector {
  const { count, findFlat: find } = slices;
  if (isScalar(field)) return find(field);
  const hasLists = collectLeaves(field).some(({ repetition }) => repetition > 0);
  const toLeaf = (leaf: Field): LeafVector => {
    const { values, slots, levels } = find(leaf);
    const parent = leaf.definition - (leaf.element.repetition_type === "REQUIRED" ? 0 : 1);
    return { values, slots, isAbsent: levels && ((at) => (levels[at] as number) < parent) };
  };
  const found = new Map(
    [...leaves].map(([path, leaf]) => [path, leaf === "absent" ? buildAbsentLeaf(count) : toLeaf(leaf)]),
  );
  for (const [path, route] of lists ?? []) {
    const vector = buildListVector(route, slices.findList(route.leaf), count);
    if (vector) found.set(path, vector);
  }
  return (
    found.get("") ?? {
      values: { count, value: hasLists ? compileAssembler(field, slices) : compileReader(field, find).read },
      leaves: keyPaths ? lookUpKeys(field, keyPaths, slices) : found,
    }
  );
}

export function listItems(leaf: Field, { count, findFlat, findList }: LeafSlices): readonly ItemVector[] {
  if (leaf.repetition === 0) return [findFlat(leaf)];
  const { rows, from } = findList(leaf);
  return rows.listItems(from, from + count);
}

/** Undefined if a row continues in another page. */
function lookUpKeys(map: Field, paths: readonly string[], slices: LeafSlices): Vector["leaves"] {
  const [keys, items, continued] = collectLeaves(map).flatMap((leaf) => listItems(leaf, slices));
  return keys && items && !continued ? findMapLeaves({ keys, items }, paths) : undefined;
}

function compileAssembler(field: Field, { findFlat, findList }: LeafSlices): (at: number) => Decoded {
  const stored = collectLeaves(field);
  const readers = stored.map((leaf): ((at: number) => Leaf) => {
    if (leaf.repetition > 0) {
      const { rows, from } = findList(leaf);
      return (at) => rows.read(from + at);
    }
    const vector = findFlat(leaf);
    return (at) => ({
      definition: [vector.levels?.[at] ?? leaf.definition],
      repetition: [],
      values: [readCell(vector, at) ?? null],
    });
  });
  // `ListPages` has limited the size of each row.
  const budget = new Budget({ values: Number.POSITIVE_INFINITY, time: Number.POSITIVE_INFINITY });
  return (at) => {
    const leaves: Leaf[] = [];
    for (const [nth, read] of readers.entries()) leaves[(stored[nth] as Field).first - field.first] = read(at);
    return assemble(field, leaves, 1, budget)[0] ?? null;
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
