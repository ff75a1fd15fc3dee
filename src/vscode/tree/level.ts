import { containsAddress, formatAddress } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Gap } from "../../core/contract/coverage";
import type { Node, Page } from "../../core/contract/system";
import { coverageOf, coverageWarning, pendingGap } from "../../core/coverage";
import type { Failure } from "../../core/failure";
import { hasAllRows, type Listing } from "../../observer/live/list-again";
import type { RowChanges } from "./row-changes";
import { getPlaceId, keepJoined, type NodeRow, type Note, type NoteRow, type ParentRow, type Row } from "./rows";

/** Most rows below one row. Beyond that, a filter or "Go to…" is better than scrolling. */
export const MAX_ROWS = 5_000;

/** The rows below one row, built from pages. Makes no requests. */
export class Level {
  private readonly known = new Map<string, NodeRow>();
  private readonly notes = new Map<Note["kind"], NoteRow>();
  private nodes: NodeRow[] = [];
  private pinned: NodeRow[] = [];
  private note: Note | undefined;
  private partial: Note | undefined;
  private stale: Note | undefined;
  /** The filter with which the rows were listed. */
  private filter: string | undefined;
  private skipped: readonly Gap[] = [];

  constructor(readonly parent: ParentRow) {}

  get shown(): number {
    return this.nodes.length;
  }

  get cursor(): string | undefined {
    return this.note?.kind === "more" ? this.note.cursor : undefined;
  }

  get scanning(): boolean {
    return this.partial?.kind === "partial" && this.partial.partial.state === "scanning";
  }

  /** whether a scan waits for the user */
  get isPaused(): boolean {
    return this.partial?.kind === "partial" && this.partial.partial.state === "resume";
  }

  get hasFailed(): boolean {
    return this.note?.kind === "failure";
  }

  listNodes(): NodeRow[] {
    const shown = new Set(this.pinned.length ? this.nodes : []);
    return [...this.pinned.filter((row) => !shown.has(row)), ...this.nodes];
  }

  isPinned(row: NodeRow): boolean {
    return this.pinned.includes(row);
  }

  find(id: string): NodeRow | undefined {
    return this.known.get(id);
  }

  /** The row in a place; see `getPlaceId`. */
  findInPlace(id: string): NodeRow | undefined {
    return this.listNodes().find(({ node }) => getPlaceId(node) === id);
  }

  replace(page: Page, filter?: string): void {
    this.nodes = unique(page.nodes).map((node) => this.row(node));
    this.dropReplaced(page.nodes);
    this.skipped = [];
    this.stale = undefined;
    this.end(page, filter);
  }

  /** Like `replace`, and records which rows have changed or are new. */
  update({ page, kept: found }: Listing, filter: string | undefined, changes: RowChanges): void {
    const old = new Set(this.listNodes());
    const oldByPlace = new Map([...old].map(({ node }) => [getPlaceId(node), node]));
    const listed = new Set(page.nodes.map(getPlaceId));
    const kept = found
      .map((node) => {
        const row = this.find(formatAddress(node.address));
        return row ? keepJoined(row, node) : node;
      })
      .filter((node) => !listed.has(getPlaceId(node)));
    const { isPaused, stale } = this;
    const [hadMore, wasPartial] = [
      this.note?.kind === "more" || this.note?.kind === "full",
      this.partial || this.hasFailed,
    ];
    for (const node of [...page.nodes, ...kept]) {
      const row = this.find(formatAddress(node.address));
      if (row) changes.setNode(row, node);
    }
    this.record(changes, () => {
      const outside = kept.map((node) => this.row(node));
      this.pinned = this.pinned.filter((row) => outside.includes(row));
      const displaced = outside.filter((row) => !this.isPinned(row)).map(({ node }) => node);
      const left = page.left && Math.max(0, page.left - displaced.length);
      this.replace({ ...page, nodes: [...page.nodes, ...displaced], left }, filter);
      this.stale = stale;
      if (isPaused && this.nodes.length) this.stop();
    });
    if (wasPartial) return;
    // Rows after the last known one may have moved up from the next page.
    const end = hadMore ? this.nodes.findLastIndex((row) => old.has(row)) + 1 : undefined;
    for (const row of this.nodes.slice(0, end)) {
      if (old.has(row)) continue;
      // What is left of a folder is not new.
      const before = oldByPlace.get(getPlaceId(row.node));
      if (!before || !containsAddress(before.address, row.node.address)) changes.added.add(row);
    }
  }

  /** Shows or removes the note that says how many milliseconds ago the rows were read. */
  setAge(age: number | undefined, changes: RowChanges): void {
    const note: Note | undefined = age === undefined || this.hasFailed ? undefined : { kind: "stale", age };
    if (same(note, this.stale)) return;
    this.record(changes, () => {
      this.stale = note;
    });
  }

  /** Runs a change, and records the least that must be repainted for it. */
  record(changes: RowChanges, change: () => void): void {
    const before = this.rows();
    const notes = new Map([...this.notes.values()].map((row) => [row, row.note]));
    change();
    const after = this.rows();
    if (after.length !== before.length || after.some((row, index) => row !== before[index]))
      changes.outdated.add(this.parent);
    else for (const [row, note] of notes) if (!same(note, row.note)) changes.outdated.add(row);
  }

  append(page: Page, filter?: string): void {
    const shown = new Set(this.nodes);
    for (const node of page.nodes) {
      const row = this.row(node);
      if (!shown.has(row)) this.nodes.push(row);
      shown.add(row);
    }
    this.dropReplaced(page.nodes);
    this.end(page, filter);
  }

  /** Adds the failure below the rows. Those of another filter are removed, since they would look like its matches. */
  fail(failure: Failure, filter = this.filter): void {
    if (filter !== this.filter) [this.nodes, this.pinned, this.stale] = [[], [], undefined];
    this.note = { kind: "failure", failure };
    this.partial = undefined;
  }

  /** Called when loading was cancelled because the rows were hidden. */
  stop(): void {
    if (this.nodes.length === 0) this.note = { kind: "stopped" };
    const partial = this.partial?.kind === "partial" ? this.partial.partial : undefined;
    if (partial?.state === "scanning") this.partial = { kind: "partial", partial: { ...partial, state: "resume" } };
  }

  /** Shows a node that was found by name although its page is not loaded. */
  pin(node: Node): NodeRow {
    const row = this.row(node);
    this.nodes = this.nodes.map((other) => (getPlaceId(other.node) === getPlaceId(node) ? row : other));
    if (!this.nodes.includes(row) && !this.pinned.includes(row)) this.pinned.push(row);
    this.dropReplaced([node]);
    return row;
  }

  rows(): Row[] {
    const rows: Row[] = [...(this.stale ? [this.noteRow(this.stale)] : []), ...this.listNodes()];
    for (const note of [this.partial, this.note]) if (note) rows.push(this.noteRow(note));
    return rows;
  }

  private end(page: Page, filter: string | undefined): void {
    this.filter = filter;
    // The pages are complete, so pinned rows that are not in them no longer exist.
    if (hasAllRows(page) && !filter) this.pinned = [];
    // What an earlier page skipped is still missing after the next one is loaded.
    const coverage = coverageOf(this.nodes.length, ...this.skipped, ...page.coverage.gaps);
    this.skipped = coverage.gaps.filter(({ state }) => state === "final");
    const pending = pendingGap(coverage);
    const why = page.repeatsGaps && this.nodes.length ? undefined : (coverageWarning(coverage) ?? pending?.why);
    this.partial = why && { kind: "partial", partial: { why, state: pending?.state ?? "final" } };
    if (page.next !== undefined) {
      this.note =
        this.nodes.length >= MAX_ROWS
          ? { kind: "full", shown: this.nodes.length, left: page.left }
          : { kind: "more", cursor: page.next, left: page.left };
    } else {
      this.note = this.nodes.length === 0 && !this.partial ? { kind: "empty", filter } : undefined;
    }
  }

  private row(node: Node): NodeRow {
    const id = formatAddress(node.address);
    const known = this.known.get(id);
    if (known) {
      known.node = node;
      return known;
    }
    const row: NodeRow = { type: "node", node, parent: this.parent };
    this.known.set(id, row);
    return row;
  }

  private noteRow(note: Note): NoteRow {
    const row = this.notes.get(note.kind) ?? { type: "note", parent: this.parent, note };
    row.note = note;
    this.notes.set(note.kind, row);
    return row;
  }

  /** Drops the rows whose places these nodes have taken. A folder beside its joined row would show an item twice. */
  private dropReplaced(nodes: readonly Node[]): void {
    const byPlace = new Map(nodes.map((node) => [getPlaceId(node), node]));
    const isKept = ({ node }: NodeRow) => (byPlace.get(getPlaceId(node)) ?? node) === node;
    this.nodes = this.nodes.filter(isKept);
    this.pinned = this.pinned.filter(isKept);
    this.forget();
  }

  /** Drops rows that no longer exist, so that memory does not grow over days of refreshes. */
  private forget(): void {
    const kept = new Set([...this.nodes, ...this.pinned]);
    for (const [id, row] of this.known) if (!kept.has(row)) this.known.delete(id);
  }
}

/** Removes duplicates: ids in a tree must be unique. */
function unique(nodes: readonly Node[]): Node[] {
  return [...new Map(nodes.map((node) => [formatAddress(node.address), node])).values()];
}
