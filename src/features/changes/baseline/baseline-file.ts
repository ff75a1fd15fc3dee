// The YAML of a baseline. An update edits the parsed document, so comments, order and spelling stay.

import { type Document, isCollection, isMap, isNode, isScalar, isSeq, LineCounter, Pair, Scalar, YAMLMap } from "yaml";
import { getOrCreate } from "../../../core/collections/group-by";
import { isRecord } from "../../../core/collections/is-record";
import { same } from "../../../core/collections/same";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { isMarked } from "./compare-run";
import { alignDatabases } from "./database";
import { type ParsedYaml, parseYaml } from "./parse-yaml";
import { FILE_KEYS, type Path, type Plain, type ReportProblem, readPlain, SHAPE_KEYS, toPlain, VERSION } from "./plain";
import { addBackground, compileIgnored, listExclusions, type RunShapes } from "./run-shapes";
import type { Baseline } from "./shape";
import { CONFLICT, findConflict, findSlip } from "./slips";
import { reportImpossibleLines } from "./unused-lines";
import { EMPTY_BASELINE, type UpdateOptions, updateBaseline } from "./update";

/** The largest file that is read or written. The parser blocks for about a second at this size. */
export const MAX_FILE_BYTES = 1024 * 1024;
/** The most problems that are listed, since YAML that is no baseline has one in each line. */
const MAX_PROBLEMS = 100;

const NEW_FILE = `# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: ${VERSION}
`;

export interface FileProblem {
  /** The line of the problem, counted from 1. */
  readonly line: number;
  /** The offset at which the wrong text begins. It reaches to `end`. */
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
  /** The mistakes in the file, in their order. If there are any, `baseline` is incomplete. */
  readonly problems: FileProblem[] = [];
  private readonly parsed?: ParsedYaml;
  private readonly lines = new LineCounter();
  /** The content with each lone CR replaced by LF, since the YAML library would take it for text. */
  private readonly source: string;
  /** The items of each mapping that was searched, by name. */
  private readonly indexes = new Map<YAMLMap, ReadonlyMap<string, Pair>>();

  /** Parses the content of a file. Without content, it starts a new file. */
  constructor(private readonly content: string = NEW_FILE) {
    this.source = content.replaceAll(/\r(?!\n)/g, "\n");
    const conflict = findConflict(this.source);
    if (conflict >= 0) {
      const line = this.source.slice(0, conflict).split("\n").length;
      this.problems.push({ line, start: conflict, end: conflict + 7, why: CONFLICT });
      return;
    }
    this.parsed = parseYaml(this.source, this.lines, (range, why) => this.report(range, why));
    if (this.parsed && !this.problems.length) {
      const report: ReportProblem = (path, why, isName) => this.report(this.locate(path, isName), why);
      this.baseline = readPlain(this.parsed.document.toJS(), report);
      reportImpossibleLines(this.baseline, report);
    }
    this.problems = this.nameSlips().sort((one, other) => one.start - other.start);
  }

  /** Lists the patterns that `ignore` keeps from being compared. That may be intended, so the file stays valid. */
  listIgnored(): readonly FileProblem[] {
    const isIgnored = compileIgnored(this.baseline, {});
    return [...this.baseline.shapes.keys()]
      .filter(isIgnored)
      .map((pattern) =>
        this.toProblem(
          this.locate(["changes", pattern], true),
          text("{0} is not compared, since “ignore” covers it. Remove the pattern, or narrow “ignore”.", pattern),
        ),
      );
  }

  /** The entries that `ignore` lacks for the places that the user has excluded from a run. */
  listMissingExclusions(run: RunShapes): readonly string[] {
    return listExclusions(this.baseline, alignDatabases(this.baseline, run));
  }

  /** Whether another file expects the same of the places that a run has marked. */
  agreesWith(other: BaselineFile, run: RunShapes): boolean {
    const listMarked = ({ baseline }: BaselineFile) =>
      toPlain({ ignore: [], shapes: new Map([...baseline.shapes].filter(([pattern]) => isMarked(run, pattern))) });
    return same(listMarked(this), listMarked(other));
  }

  /**
   * Returns the content with which the run passes, which is the old content if nothing had to change. Throws a
   * `Failure` if the result is too large.
   */
  update(own: RunShapes, { isMerge, ignore = [], background }: FileUpdate = {}): string {
    const { baseline, content, parsed } = this;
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
    if (same(old, now) || !parsed) return content;
    const document = parsed.document.clone();
    if (isMap(document.contents)) editMap(document, document.contents, old, now, 0);
    const lineEnd = /\r\n?/.exec(content)?.[0] ?? "\n";
    const written = (document.toString({ lineWidth: 0 }) + parsed.rest).replaceAll(/\r?\n/g, lineEnd);
    if (Buffer.byteLength(written) > MAX_FILE_BYTES)
      throw new Failure({
        code: "invalid",
        what: text("The baseline was not written, since it would be larger than 1 MB."),
        fix: text("Mark fewer places, or add the patterns that do not matter to “ignore”."),
      });
    return written;
  }

  private report(range: readonly number[] | null | undefined, why: Text): void {
    if (this.problems.length < MAX_PROBLEMS) this.problems.push(this.toProblem(range, why));
  }

  private toProblem(range: readonly number[] | null | undefined, why: Text): FileProblem {
    const [start = 0, end = start] = range ?? [];
    return { line: Math.max(1, this.lines.linePos(start).line), start, end, why };
  }

  /** Replaces the problems that a common typing mistake has caused with one that names the mistake. */
  private nameSlips(): FileProblem[] {
    const lines = this.problems.length ? this.source.split("\n") : [];
    const slips = new Map<number, FileProblem>();
    const others = this.problems.filter(({ line, end }) => {
      // After a slip, the parser often fails a line earlier or later.
      const reach = this.parsed ? 0 : 1;
      const last = Math.min(this.lines.linePos(Math.max(0, end - 1)).line, line + MAX_PROBLEMS);
      for (let at = Math.max(1, line - reach); at <= Math.max(line, last) + reach; at++) {
        const [typed = "", start = 0] = [lines[at - 1], this.lines.lineStarts[at - 1]];
        const why = slips.get(at)?.why ?? findSlip(typed);
        if (why) return !slips.set(at, { line: at, start, end: start + typed.length, why });
      }
      return true;
    });
    return [...others, ...slips.values()];
  }

  private findPair(path: Path): Pair | undefined {
    const parent = path.length > 1 ? this.findPair(path.slice(0, -1))?.value : this.parsed?.document.contents;
    return isMap(parent)
      ? getOrCreate(this.indexes, parent, () => indexItems(parent)).get(`${path.at(-1)}`)
      : undefined;
  }

  private locate(path: Path, isName = false): readonly number[] | null | undefined {
    const [pair, list] = [this.findPair(path), this.findPair(path.slice(0, -1))?.value];
    const value = isSeq(list) ? list.get(path.at(-1), true) : pair?.value;
    const isWritten = isScalar(value) && value.value;
    const node = pair && (isName || !isWritten) ? pair.key : value;
    return isNode(node) ? node.range : undefined;
  }
}

function indexItems(map: YAMLMap): ReadonlyMap<string, Pair> {
  adoptFirstComment(map);
  return new Map(map.items.map((item) => [getName(item), item]));
}

const getName = ({ key }: Pair): string => `${isScalar(key) ? key.value : key}`;

/** Attaches the comment above the first name to that name. The YAML library gives it to the whole mapping. */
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

/** Edits a mapping whose content is `old`, so that its content becomes `now`. */
function editMap(document: Document, map: YAMLMap, old: Plain, now: Plain, depth: number): void {
  const order = ORDERS[depth];
  const isBefore = (one: string, other: string) => (order ? order.indexOf(one) < order.indexOf(other) : one < other);
  const [olds, news] = [new Map(Object.entries(old)), new Map(Object.entries(now))];
  const [items, removed] = [indexItems(map), new Set<Pair | undefined>()];
  if (!map.items.length) map.flow = false;
  for (const name of new Set([...olds.keys(), ...news.keys()])) {
    let [was, value, item] = [olds.get(name), news.get(name), items.get(name)];
    if (same(was, value)) continue;
    // An update removes nothing else that has a comment. A count that is absent is zero.
    if (value === undefined && containsComment(item)) value = isRecord(was) ? {} : "0";
    if (value === undefined) {
      removed.add(item);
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
  map.items = map.items.filter((item) => !removed.has(item));
}

const copyComment = (node: unknown) => ({ commentBefore: isNode(node) ? node.comment : undefined });
