import { getOrCreate } from "../../core/collections/group-by";
import { toWildcard } from "../../core/names/name-patterns";
import { addSum, emptySum, type UsageSum } from "./usage-sum";

/**
 * Max patterns that are counted separately, and max levels in all of them, which bounds the memory.
 * @limit Views | Key analysis: patterns | {count}
 */
const MAX_PATTERNS = 20_000;
const MAX_NODES = 60_000;
/** What follows this many levels or bytes of a name is one `*`. */
const MAX_LEVELS = 16;
const MAX_NAME_BYTES = 512;
/** More different words than this in one place are data, such as user names: at the end of a name, and elsewhere. */
const MAX_ENDINGS = 100;
const MAX_PREFIXES = 500;

/** The pattern of all keys whose own patterns were too many to count. */
export const OTHER_PATTERNS = "…";

/** A prefix of patterns, or with `sum` a whole one. */
interface PatternNode {
  /** The next levels of names that go on, and of those that end there. */
  inner?: Siblings;
  last?: Siblings;
  sum?: UsageSum;
}

const SIDES = ["inner", "last"] as const;
type Side = (typeof SIDES)[number];

/** Words (`cart`) and templates (`task-*`) are counted apart, so that many of one form do not hide the other. */
const FORMS = ["words", "templates"] as const;
type Form = (typeof FORMS)[number];

const findForm = (level: string): Form => (level.includes("*") ? "templates" : "words");

/** The levels in one place, and their number by form. It is infinite once they have been merged into `*`. */
interface Siblings extends Record<Form, number> {
  readonly nodes: Map<string, PatternNode>;
}

/**
 * Sums up keys by pattern: `user:42:cart` is in `user:*:cart`. One name does not tell whether `ada` in `user:ada:cart`
 * is an identifier, so a place also becomes `*` when it has had too many different words.
 */
export class PatternTree {
  private readonly root: PatternNode = {};
  private readonly others = emptySum();
  /** The number of nodes on each side. */
  private readonly size = { inner: 0, last: 0 };
  private listed: ReadonlyMap<string, UsageSum> | undefined;

  constructor(private readonly delimiter: string) {}

  get sums(): ReadonlyMap<string, UsageSum> {
    if (this.listed) return this.listed;
    const sums = new Map<string, UsageSum>(this.others.count ? [[OTHER_PATTERNS, { ...this.others }]] : []);
    // Two nodes can read the same, as with the delimiter `*`.
    for (const [pattern, sum] of this.list(this.root, "")) addSum(getOrCreate(sums, pattern, emptySum), sum);
    this.listed = sums;
    return sums;
  }

  add(name: Uint8Array, sum: UsageSum): void {
    this.listed = undefined;
    const node = this.findNode(name);
    if (node) node.sum ??= emptySum();
    addSum(node?.sum ?? this.others, sum);
  }

  /** Undefined if the name has a new pattern, and the tree is full. */
  private findNode(bytes: Uint8Array): PatternNode | undefined {
    const { delimiter, size } = this;
    const isCut = bytes.length > MAX_NAME_BYTES;
    const name = (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes)).toString("utf8", 0, MAX_NAME_BYTES);
    const isFull = size.last >= MAX_PATTERNS || size.inner + size.last >= MAX_NODES;
    let node: PatternNode | undefined = this.root;
    for (let depth = 0, start = 0, above = ""; node; depth++) {
      const end = delimiter ? name.indexOf(delimiter, start) : -1;
      if (depth === MAX_LEVELS || (end < 0 && isCut)) return this.descend(node, "last", "*", isFull);
      const side = end < 0 ? "last" : "inner";
      const part = end < 0 ? name.slice(start) : name.slice(start, end);
      const siblings: Siblings = getSiblings(node, side);
      // A known word needs no analysis.
      const known = siblings.words ? siblings.nodes.get(part) : undefined;
      const level = known ? part : toWildcard(part);
      if (end < 0)
        return known ?? this.descend(node, side, depth === 1 && isOnlyId(above, level) ? "*" : level, isFull);
      node = known ?? this.descend(node, side, level, isFull);
      above = level;
      start = end + delimiter.length;
    }
    return undefined;
  }

  /** Returns the child for a level, and creates it if there is room. */
  private descend(parent: PatternNode, side: Side, level: string, isFull: boolean): PatternNode | undefined {
    const siblings = getSiblings(parent, side);
    const known = siblings.nodes.get(level);
    if (known) return known;
    const form = findForm(level);
    if (level !== "*" && siblings[form] >= this.findLimit(parent, side, form)) {
      this.collapse(parent, side, form);
      return siblings.nodes.get("*");
    }
    if (isFull) return undefined;
    const node = {};
    siblings.nodes.set(level, node);
    if (level !== "*") siblings[form]++;
    this.size[side]++;
    return node;
  }

  private findLimit(parent: PatternNode, side: Side, form: Form): number {
    if (parent !== this.root) return side === "last" ? MAX_ENDINGS : MAX_PREFIXES;
    // The templates of the first level come from unrelated programs.
    return form === "words" ? MAX_PREFIXES : MAX_NODES;
  }

  /** Merges all children of one form into `*`. */
  private collapse(parent: PatternNode, side: Side, form: Form): void {
    const siblings = getSiblings(parent, side);
    if (siblings[form] === Number.POSITIVE_INFINITY) return;
    siblings[form] = Number.POSITIVE_INFINITY;
    this.descend(parent, side, "*", false);
    for (const [level, node] of siblings.nodes) {
      if (level === "*" || findForm(level) !== form) continue;
      siblings.nodes.delete(level);
      this.move(node, parent, side, "*");
    }
  }

  /** Adds a detached node, with all below it, to a child of `parent`. */
  private move(node: PatternNode, parent: PatternNode, side: Side, level: string): void {
    const target = this.descend(parent, side, level, false);
    this.size[side]--;
    if (!target) return;
    if (node.sum) {
      target.sum ??= emptySum();
      addSum(target.sum, node.sum);
    }
    for (const below of SIDES) {
      for (const form of FORMS)
        if (node[below]?.[form] === Number.POSITIVE_INFINITY) this.collapse(target, below, form);
      for (const [next, child] of node[below]?.nodes ?? []) this.move(child, target, below, next);
    }
  }

  private *list(node: PatternNode, prefix: string): Generator<readonly [string, UsageSum]> {
    for (const [level, { sum }] of node.last?.nodes ?? []) if (sum) yield [prefix + level, sum];
    for (const [level, child] of node.inner?.nodes ?? []) yield* this.list(child, prefix + level + this.delimiter);
  }
}

/** In `user:ada`, the second of two levels must be the identifier. In `7:cart` and `cache:user-7`, it names a kind. */
const isOnlyId = (first: string, second: string): boolean => !first.includes("*") && !/[^A-Za-z]\*|\*./.test(second);

function getSiblings(parent: PatternNode, side: Side): Siblings {
  parent[side] ??= { nodes: new Map(), words: 0, templates: 0 };
  return parent[side];
}
