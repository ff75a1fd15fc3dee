// Chooses the columns that a scan needs, and presents their vectors as its batches.

import {
  type Batch,
  type ItemVector,
  type LeafVector,
  listPositions,
  NULL_SLOT,
  type ScanRequest,
  type Vector,
  WHOLE_CELL,
} from "../../column-scan";
import { buildListLeaf, findListRoute, hasFewItems, type ListRoute, type TypeTree } from "../../list-paths";
import { findMapLeaves } from "../../map-leaves";
import { buildAbsentLeaf, ENTRY_NAMES, findLeafText, findMember } from "../../struct-paths";
import { mayShow, type ScalarKind } from "../../value-letters";
import { followSlots, type OrcVector } from "./columns";
import type { Selection, StripeBatch } from "./cursor";
import { listMembers, type OrcType, withInner } from "./types";

const NESTED: ReadonlySet<unknown> = new Set(["struct", "array", "map", "uniontype"]);

const SCALARS: Readonly<Partial<Record<OrcType["kind"], ScalarKind>>> = {
  boolean: "boolean",
  tinyint: "integer",
  smallint: "integer",
  int: "integer",
  bigint: "integer",
  float: "float",
  double: "float",
  decimal: "decimal",
  date: "time",
  timestamp: "time",
  timestamp_ntz: "time",
  "timestamp with local time zone": "time",
};

export interface ScanPlan {
  readonly selection: Selection;
  /** @param from the first position that is wanted */
  buildBatch(batch: StripeBatch, from: number): Batch;
}

/** @param roots the ids of the table's columns */
export function planScan(
  types: readonly OrcType[],
  roots: readonly number[],
  request: ScanRequest,
): ScanPlan | undefined {
  const { columns, paths, text, isTransient = false } = request;
  if (!columns.every((column) => column in roots)) return undefined;
  const plans = columns.map((column) => planColumn(types, roots[column] as number, paths?.get(column) ?? WHOLE_CELL));
  const searched =
    text === undefined ? undefined : roots.flatMap((id, column) => planSearch(types, id, column, text) ?? []);
  const ids = new Set([...plans, ...(searched ?? [])].flatMap((plan) => plan.ids));
  return {
    selection: { roots: roots.filter((id) => ids.has(id)), ids: [...ids], isTransient, stopsEarly: true },
    buildBatch({ first, end, vectors }, from) {
      const count = end - first - from;
      const find = (id: number): OrcVector => {
        const vector = vectors.get(id) as OrcVector;
        return from === 0
          ? vector
          : { ...vector, slots: vector.slots?.subarray(from) ?? listPositions(from, from + count) };
      };
      const buildLeaves = (id: number, leaves: Routes) =>
        new Map(
          leaves.map(([path, route]) => [
            path,
            route === "absent" ? buildAbsentLeaf(count) : followRoute(find(id), route),
          ]),
        );
      const positions = listPositions(from, from + count + 1);
      const lookUpKeys = (id: number, keyPaths: readonly string[]) => {
        const [keys, items] = listItems(vectors.get(id) as OrcVector, positions, ids);
        return keys && items && findMapLeaves({ keys, items }, keyPaths);
      };
      const buildList = (id: number, { types: route, endsAtList }: ListRoute<number>): LeafVector | undefined => {
        const found = followLists(vectors.get(id) as OrcVector, positions, route.slice(1));
        const items = found && { ...found, endsAtList };
        if (!items || !endsAtList) return items && buildListLeaf(items);
        return { ...(route.length > 2 ? followRoute(find(id), route.slice(1, -1)) : toVector(find(id))), items };
      };
      return {
        count,
        vectors: plans.map(({ id, leaves, lists, keyPaths }) => {
          const found = buildLeaves(id, leaves);
          for (const [path, route] of lists) {
            const vector = buildList(id, route);
            if (vector) found.set(path, vector);
          }
          return found.get("") ?? { ...toVector(find(id)), leaves: keyPaths ? lookUpKeys(id, keyPaths) : found };
        }),
        searched: searched?.map(({ id, column, prefilter }) => ({
          ...toVector(find(id)),
          column,
          prefilter: prefilter && {
            text: prefilter.text,
            leaves: listItems(vectors.get(id) as OrcVector, positions, prefilter.ids),
          },
        })),
        gaps: [],
      };
    },
  };
}

const toVector = ({ values, slots }: OrcVector): Vector => ({ values, slots });

/** The ids of the members that lead from a struct to a scalar. */
type Route = readonly number[] | "absent";
type Routes = readonly (readonly [path: string, route: Route])[];

function planColumn(types: readonly OrcType[], id: number, paths: readonly string[]) {
  const type = types[id];
  const isScalarMap = type?.kind === "map" && type.inner.every((inner) => !NESTED.has(types[inner]?.kind));
  const keyPaths = isScalarMap && paths.some(Boolean) ? paths : undefined;
  const leaves: Routes = paths.flatMap((path) => {
    const route = type?.kind === "struct" && findRoute(types, id, path);
    return route ? [[path, route] as const] : [];
  });
  const lists = paths.flatMap((path) => {
    const route = findListRoute(toTree(types), id, path);
    return route ? [[path, route] as const] : [];
  });
  const members = [
    ...leaves.flatMap(([, route]) => (route === "absent" ? [] : route)),
    ...lists.flatMap(([, route]) => route.types),
  ];
  const ids = leaves.length + lists.length === paths.length ? [id, ...members] : withInner(types, [id]);
  return { id, leaves, lists, keyPaths, ids };
}

const toTree = (types: readonly OrcType[]): TypeTree<number> => ({
  findItem: (id) => (types[id]?.kind === "array" ? types[id].inner[0] : undefined),
  listMembers: (id) =>
    types[id]?.kind === "struct" ? listMembers(types[id]).map(({ name, id: type }) => ({ name, type })) : undefined,
  isScalar: (id) => !NESTED.has(types[id]?.kind),
});

/** Like `listItems` for the one leaf at the end of a route. Undefined if there are too many items. */
function followLists(
  vector: OrcVector,
  positions: Int32Array,
  [id, ...rest]: readonly number[],
): (Vector & { readonly offsets: Int32Array }) | undefined {
  if (id === undefined) return { ...toVector(vector), offsets: positions };
  const offsets = findInnerOffsets(vector, positions);
  return hasFewItems(offsets) ? followLists(vector.inner?.get(id) as OrcVector, offsets, rest) : undefined;
}

function findRoute(types: readonly OrcType[], id: number, path: string): Route | undefined {
  const type = types[id];
  if (type?.kind !== "struct") return path === "" && !NESTED.has(type?.kind) ? [] : undefined;
  const found = findMember(listMembers(type), path);
  if (typeof found !== "object") return found;
  const rest = findRoute(types, found.member.id, found.rest);
  return typeof rest === "object" ? [found.member.id, ...rest] : rest;
}

function followRoute({ inner, slots: outer }: OrcVector, [id = 0, ...rest]: readonly number[]): LeafVector {
  const member = inner?.get(id) as OrcVector;
  const slots = outer ? followSlots(outer, member.slots) : member.slots;
  if (rest.length > 0) return followRoute({ ...member, slots }, rest);
  return { values: member.values, slots, isAbsent: outer && ((at) => outer[at] === NULL_SLOT) };
}

interface SearchPlan {
  readonly id: number;
  readonly column: number;
  readonly ids: readonly number[];
  /** `ids`: the leaves that can contain the text */
  readonly prefilter?: { readonly text: string; readonly ids: ReadonlySet<number> };
}

/** Undefined if the column cannot contain the text. */
function planSearch(types: readonly OrcType[], id: number, column: number, wanted: string): SearchPlan | undefined {
  const mayContain = (leaf: number, text: string) => mayShow(SCALARS[types[leaf]?.kind ?? "string"], text);
  const plan = { id, column, ids: withInner(types, [id]) };
  if (!NESTED.has(types[id]?.kind)) return mayContain(id, wanted) ? plan : undefined;
  const inner = plan.ids.flatMap((one) => types[one] ?? []);
  const names = inner.flatMap((type) =>
    type.kind === "struct" ? listMembers(type).map(({ name }) => name) : type.kind === "map" ? ENTRY_NAMES : [],
  );
  const text = findLeafText(wanted, names);
  if (text === undefined || inner.some(({ kind }) => kind === "uniontype")) return plan;
  return { ...plan, prefilter: { text, ids: new Set(plan.ids.filter((leaf) => mayContain(leaf, text))) } };
}

/** The wanted leaves of a nested vector. @param positions where each row starts in it, and where the last ends */
function listItems(outer: OrcVector, positions: Int32Array, wanted: ReadonlySet<number>): ItemVector[] {
  const offsets = findInnerOffsets(outer, positions);
  return [...(outer.inner ?? [])].flatMap(([id, vector]) => {
    if (vector.inner) return listItems(vector, offsets, wanted);
    return wanted.has(id) ? { ...toVector(vector), offsets } : [];
  });
}

/** Translates positions in a nested vector to those in the vectors inside it. */
const findInnerOffsets = ({ slots, offsets }: OrcVector, positions: Int32Array): Int32Array =>
  followSlots(followSlots(positions, slots && countPresent(slots)), offsets);

/** By position, the number of values before it that are not null. */
function countPresent(slots: Int32Array): Int32Array {
  const counts = new Int32Array(slots.length + 1);
  for (let at = 0; at < slots.length; at++) counts[at + 1] = (counts[at] as number) + +(slots[at] !== NULL_SLOT);
  return counts;
}
