import { type LeafVector, NULL_SLOT, type SearchedVector, type TextRanges, type Vector } from "../../column-scan";
import { KIND } from "../../json/layout";
import type { JsonMember } from "../../json/plan";
import { type JsonCells, readJsonCell } from "../../json/scanner";
import type { Arrays } from "../../scratch";
import { findLeafText } from "../../struct-paths";

/** Successive records that the scanner has accepted. */
export interface JsonRun {
  readonly count: number;
  /** The records themselves. Those that are shown with other punctuation are irregular. */
  readonly records: TextRanges;
  readonly arrays: Arrays;
  findCells(member: JsonMember): JsonCells;
}

const UNQUOTED = KIND.number | KIND.boolean | KIND.object | KIND.list;

export const splitPath = (path: string): readonly string[] => path.split(".").slice(1);

/** The vector of a column. Unlike that of a struct, it has whole cells besides its leaves. */
export function buildColumn(run: JsonRun, column: JsonMember, paths: readonly string[]): Vector {
  const leaves = new Map<string, LeafVector>();
  for (const path of paths) {
    const leaf = path === "" ? undefined : findLeaf(run, column, splitPath(path));
    if (leaf) leaves.set(path, buildVector(run, leaf, true));
  }
  return { ...buildVector(run, column, false), leaves: leaves.size > 0 ? leaves : undefined };
}

/** The member at which a path ends, if in each record it leads through objects alone, to a scalar or to nothing. */
function findLeaf(run: JsonRun, member: JsonMember, [name, ...rest]: readonly string[]): JsonMember | undefined {
  const kinds = joinKinds(run.findCells(member));
  if (name === undefined) return kinds & (KIND.object | KIND.list) ? undefined : member;
  // Text may be JSON that has the field.
  if (kinds & (KIND.list | KIND.text | KIND.escaped)) return undefined;
  if ([...member.detours].some((detour) => joinKinds(run.findCells(detour)))) return undefined;
  const inner = member.members.get(name);
  return inner && findLeaf(run, inner, rest);
}

function joinKinds({ kinds }: JsonCells): number {
  let all = 0;
  for (let at = 0; at < kinds.length; at++) all |= kinds[at] as number;
  return all;
}

function buildVector(run: JsonRun, member: JsonMember, isLeaf: boolean): LeafVector {
  const { count, arrays } = run;
  const cells = run.findCells(member);
  const { kinds } = cells;
  const all = joinKinds(cells);
  const hasAbsent = kinds.includes(0);
  const text = all & KIND.text ? toRanges(run, cells, KIND.text) : undefined;
  const json = all & UNQUOTED ? toRanges(run, cells, UNQUOTED) : undefined;
  return {
    values: { count, value: (slot) => readJsonCell(cells, slot), text, json, arrays },
    slots: all & KIND.null || (isLeaf && hasAbsent) ? listSlots(kinds, isLeaf, arrays) : undefined,
    isAbsent: hasAbsent ? (at) => kinds[at] === 0 : undefined,
  };
}

function listSlots(kinds: Uint8Array, isLeaf: boolean, arrays: Arrays): Int32Array {
  const slots = arrays.int32(kinds.length);
  for (let at = 0; at < kinds.length; at++)
    slots[at] = kinds[at] === KIND.null || (isLeaf && !kinds[at]) ? NULL_SLOT : at;
  return slots;
}

/** Ranges in which values of other kinds are irregular. */
function toRanges({ records, arrays }: JsonRun, { bytes, kinds, starts, ends }: JsonCells, kind: number): TextRanges {
  let irregular: Uint8Array | undefined;
  for (let at = 0; at < kinds.length; at++) {
    if ((kinds[at] as number) & kind) continue;
    irregular ??= arrays.uint8(kinds.length);
    irregular[at] = 1;
    if (kinds[at] === 0) starts[at] = ends[at] = records.starts[at] as number;
  }
  return { bytes, starts, ends, irregular };
}

/** Text that may span an escape or a space between tokens. Elsewhere, a colon that separates follows a quote. */
const SPANS_TOKENS = /[[\]{}",\\\p{Cc}]|^:/u;

/** The vector of whole records for a search. */
export function buildSearched({ count, records }: JsonRun, needle: string): SearchedVector {
  const { bytes, starts, ends } = records;
  const value = (slot: number) => bytes.toString(undefined, starts[slot], ends[slot]);
  const stored = { values: { count, value, text: { ...records, irregular: undefined } } };
  if (!records.irregular || !SPANS_TOKENS.test(needle)) return stored;
  // Text without punctuation may also be searched in other forms, such as Base64.
  const piece = /[[\]{}":,\\]/.test(needle) ? findLeafText(needle.replace(/\p{Cc}/gu, ","), []) : undefined;
  return { values: { count, value, text: records }, prefilter: piece ? { text: piece, leaves: [stored] } : undefined };
}
