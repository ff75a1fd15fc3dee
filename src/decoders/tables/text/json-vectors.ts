import { type LeafVector, NULL_SLOT, type SearchedVector, type TextRanges, type Vector } from "../../column-scan";
import { KIND } from "../../json/layout";
import type { JsonMember } from "../../json/plan";
import { type JsonCells, readJsonCell } from "../../json/scanner";
import { buildListLeaf, hasFewItems, startsAtList } from "../../list-paths";
import type { Arrays } from "../../scratch";
import { ENTRY_NAMES, findLeafText } from "../../struct-paths";
import { collectNotes, joinNotedKinds } from "./json-items";

/** Successive records that the scanner has accepted. */
export interface JsonRun {
  /** the index of the first in `notes` */
  readonly first: number;
  readonly count: number;
  /** the scanner's notes about these records */
  readonly notes: Int32Array;
  /** The records themselves. Those that are shown with other punctuation are irregular. */
  readonly records: TextRanges;
  readonly arrays: Arrays;
  findCells(member: JsonMember): JsonCells;
}

const UNQUOTED = KIND.number | KIND.boolean | KIND.object | KIND.list;

const NESTED = KIND.object | KIND.list;
const STRING = KIND.text | KIND.escaped;

const splitPath = (path: string): readonly string[] => path.split(".").slice(1);

/** Keeps the members that `buildColumn` needs for a path. */
export function keepColumnPath(column: JsonMember, path: string): void {
  column.keepPath(splitPath(path));
  let member: JsonMember | undefined = column;
  for (const name of splitPath(path)) {
    for (const entryName of ENTRY_NAMES) member?.keep(entryName);
    member = member?.members.get(name);
  }
}

/** The vector of a column. Unlike that of a struct, it has whole cells besides its leaves. */
export function buildColumn(run: JsonRun, column: JsonMember, paths: readonly string[]): Vector {
  const leaves = new Map<string, LeafVector>();
  for (const path of paths) {
    const leaf = path === "" ? undefined : findLeaf(run, column, splitPath(path));
    const vector = leaf ? buildVector(run, run.findCells(leaf), true) : findList(run, column, splitPath(path));
    if (vector) leaves.set(path, vector);
  }
  const items = leaves.get("")?.items;
  leaves.delete("");
  return { ...buildVector(run, run.findCells(column), false), items, leaves: leaves.size > 0 ? leaves : undefined };
}

/** The vector of a path, if in each record it is one of `findListRoute` or leads to nothing. */
function findList(run: JsonRun, member: JsonMember, path: readonly string[], isInList = false): LeafVector | undefined {
  const { notes, first, count, arrays, records } = run;
  const [name, ...rest] = path;
  const cells = run.findCells(member);
  const [own, noted] = [joinKinds(cells), joinNotedKinds(notes, member)];
  const endsAtList = !isInList;
  const isOdd =
    name === undefined
      ? noted & NESTED || (endsAtList ? (own | KIND.null) !== (KIND.list | KIND.null) : own)
      : (own | noted) & STRING;
  if (isOdd) return undefined;
  const { offsets, isLevel, ...found } = collectNotes(notes, member, first, count, arrays);
  if (!hasFewItems(offsets)) return undefined;
  if (name === undefined) {
    const items = { ...buildVector(run, { ...found, bytes: records.bytes }, true), offsets, endsAtList };
    if (!isLevel) return undefined;
    return endsAtList ? { ...buildVector(run, cells, true), items } : buildListLeaf(items);
  }
  const occurs = (one: JsonMember | undefined) => one && (joinNotedKinds(notes, one) || joinKinds(run.findCells(one)));
  const hasList = Boolean((own | noted) & KIND.list);
  // A list of keys and values may stand for a map.
  if (hasList && (startsAtList(`.${name}`) || ENTRY_NAMES.every((one) => occurs(member.members.get(one)))))
    return undefined;
  const inner = [...member.detours].some(occurs) ? undefined : member.members.get(name);
  return inner && findList(run, inner, rest, isInList || hasList);
}

/** The member at which a path ends, if in each record it leads through objects alone, to a scalar or to nothing. */
function findLeaf(run: JsonRun, member: JsonMember, [name, ...rest]: readonly string[]): JsonMember | undefined {
  const kinds = joinKinds(run.findCells(member));
  if (name === undefined) return kinds & NESTED ? undefined : member;
  // Text may be JSON that has the field.
  if (kinds & (KIND.list | STRING)) return undefined;
  if ([...member.detours].some((detour) => joinKinds(run.findCells(detour)))) return undefined;
  const inner = member.members.get(name);
  return inner && findLeaf(run, inner, rest);
}

function joinKinds({ kinds }: JsonCells): number {
  let all = 0;
  for (let at = 0; at < kinds.length; at++) all |= kinds[at] as number;
  return all;
}

function buildVector(run: JsonRun, cells: JsonCells, isLeaf: boolean): LeafVector {
  const { arrays } = run;
  const { kinds } = cells;
  const count = kinds.length;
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
