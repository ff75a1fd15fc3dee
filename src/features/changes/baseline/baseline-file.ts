// The YAML of a baseline. An update edits the parsed document, so comments, order and spelling stay.

import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  Pair,
  parseDocument,
  Scalar,
  visit,
  YAMLMap,
} from "yaml";
import { isRecord } from "../../../core/is-record";
import { same } from "../../../core/same";
import { type Text, text } from "../../../core/text";
import { alignDatabases } from "./database";
import { FILE_KEYS, type Path, type Plain, readPlain, SHAPE_KEYS, toPlain, VERSION } from "./plain";
import { addBackground, type RunShapes } from "./run-shapes";
import type { Baseline } from "./shape";
import { EMPTY_BASELINE, type UpdateOptions, updateBaseline } from "./update";

/** A file for review is far smaller, and the parser blocks for about a second at this size. */
export const MAX_FILE_BYTES = 1024 * 1024;

const NEW_FILE = `# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: ${VERSION}
`;

export interface FileProblem {
  /** The first line is 1. */
  readonly line: number;
  /** The offsets of the text that is wrong. */
  readonly start: number;
  readonly end: number;
  readonly why: Text;
}

export interface FileUpdate extends Pick<UpdateOptions, "isMerge"> {
  /** Patterns to add to those that are ignored. */
  readonly ignore?: readonly string[];
  /** What was written after the run had ended, which later runs may or may not see. */
  readonly background?: RunShapes;
}

export class BaselineFile {
  readonly baseline: Baseline = EMPTY_BASELINE;
  /** In the order of the file. If there are any, `baseline` is incomplete. */
  readonly problems: FileProblem[] = [];
  private readonly document: Document;
  private readonly lines = new LineCounter();

  /** @param content absent: the file is new */
  constructor(private readonly content: string = NEW_FILE) {
    // In this schema all scalars are text, so that the type `null` and the field `1.0` stay as they are written.
    const options = { schema: "failsafe", prettyErrors: false, logLevel: "silent", lineCounter: this.lines } as const;
    this.document = parseDocument(content, options);
    for (const { pos, message } of this.document.errors.slice(0, 1))
      this.report(pos, text("This is invalid YAML: {0}.", message));
    if (!this.problems.length)
      visit(this.document, {
        Alias: (_, { range }) =>
          this.report(range, text("Aliases are not supported. Put text that begins with * in quotes.")),
      });
    if (this.problems.length) return;
    this.baseline = readPlain(this.document.toJS(), (path, why, isName) => this.report(this.locate(path, isName), why));
    this.problems.sort((one, other) => one.start - other.start);
  }

  /** The content with which the run passes. It is the old content if nothing had to change. */
  update(own: RunShapes, { isMerge, ignore = [], background }: FileUpdate = {}): string {
    const { baseline, content } = this;
    const hasComment = (pattern: string, field?: string) =>
      containsComment(this.findPair(["changes", pattern, ...(field === undefined ? [] : ["fields", field])]));
    const run = alignDatabases(baseline, own);
    const ignoring = { ...baseline, ignore: [...baseline.ignore, ...ignore] };
    let updated = updateBaseline(ignoring, run, { isMerge, hasComment });
    if (background)
      updated = updateBaseline(updated, alignDatabases(baseline, addBackground(own, background)), {
        isMerge: true,
        hasComment,
      });
    const [old, now] = [toPlain(baseline), toPlain(updated)];
    if (same(old, now)) return content;
    const document = this.document.clone();
    if (isMap(document.contents)) editMap(document, document.contents, old, now, 0);
    const written = document.toString({ lineWidth: 0 });
    return content.includes("\r\n") ? written.replaceAll(/\r?\n/g, "\r\n") : written;
  }

  private report(range: readonly number[] | null | undefined, why: Text): void {
    const [start = 0, end = start] = range ?? [];
    this.problems.push({ line: Math.max(1, this.lines.linePos(start).line), start, end, why });
  }

  private findPair(path: Path): Pair | undefined {
    const parent = path.length > 1 ? this.document.getIn(path.slice(0, -1), true) : this.document.contents;
    if (!isMap(parent)) return undefined;
    adoptFirstComment(parent);
    return findItem(parent, path.at(-1));
  }

  private locate(path: Path, isName = false): readonly number[] | null | undefined {
    const [name, value] = [this.findPair(path)?.key, this.document.getIn(path, true)];
    const isWritten = isScalar(value) && value.value;
    const node = isNode(name) && (isName || !isWritten) ? name : value;
    return isNode(node) && path.length ? node.range : undefined;
  }
}

const findItem = (map: YAMLMap, name: unknown): Pair | undefined => map.items.find((item) => getName(item) === name);

const getName = ({ key }: Pair): string => `${isScalar(key) ? key.value : key}`;

/** The library gives the comment above the first name to the mapping. It must stay with that name. */
function adoptFirstComment(map: YAMLMap): void {
  const key = map.items[0]?.key;
  if (!map.commentBefore || map.flow || !isNode(key)) return;
  key.commentBefore = [map.commentBefore, key.commentBefore].filter(Boolean).join("\n");
  map.commentBefore = undefined;
}

function containsComment(item: unknown): boolean {
  if (item instanceof Pair) return containsComment(item.key) || containsComment(item.value);
  if (!isNode(item)) return false;
  return Boolean(item.comment || item.commentBefore) || (isCollection(item) && item.items.some(containsComment));
}

/** The order of the names at each depth. Patterns, fields and groups are sorted. */
const ORDERS: readonly (readonly string[] | undefined)[] = [FILE_KEYS, undefined, SHAPE_KEYS];

/** Applies the differences between two contents to the mapping that has the first of them. */
function editMap(document: Document, map: YAMLMap, old: Plain, now: Plain, depth: number): void {
  const order = ORDERS[depth];
  const isBefore = (one: string, other: string) => (order ? order.indexOf(one) < order.indexOf(other) : one < other);
  const [olds, news] = [new Map(Object.entries(old)), new Map(Object.entries(now))];
  adoptFirstComment(map);
  if (!map.items.length) map.flow = false;
  for (const name of new Set([...olds.keys(), ...news.keys()])) {
    let [was, value, item] = [olds.get(name), news.get(name), findItem(map, name)];
    if (same(was, value)) continue;
    // An update removes nothing else that has a comment. A count that is absent is zero.
    if (value === undefined && containsComment(item)) value = isRecord(was) ? {} : "0";
    if (value === undefined) {
      map.items = map.items.filter((other) => other !== item);
      continue;
    }
    if (!item) {
      item = new Pair(new Scalar(name));
      const next = map.items.findLastIndex((other) => isBefore(getName(other), name)) + 1;
      map.items.splice(next, 0, item);
    }
    if (isRecord(value)) {
      const inner = isMap(item.value) ? item.value : Object.assign(new YAMLMap(), copyComment(item.value));
      item.value = inner;
      editMap(document, inner, isRecord(was) ? (was as Plain) : {}, value as Plain, depth + 1);
    } else if (typeof value === "string" && isScalar(item.value)) item.value.value = value;
    else if (isSeq(item.value) && Array.isArray(value))
      for (const added of value.slice(item.value.items.length)) item.value.add(document.createNode(added));
    else item.value = document.createNode(value);
  }
}

const copyComment = (node: unknown) => ({ commentBefore: isNode(node) ? node.comment : undefined });
