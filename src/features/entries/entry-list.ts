import { type Entry, type EntryPage, type EntryRequest, listContents } from "../../core/contract/entries";
import { asFailure, Failure, hasCode } from "../../core/failure";
import { same } from "../../core/same";
import { type Text, text } from "../../core/text";
import type { MonitorState, Subscription } from "../subscription";

export type EntryQuery = Omit<EntryRequest, "cursor">;

export interface EntriesSnapshot extends Pick<EntryPage, "type" | "total" | "edits"> {
  readonly takenAt: number;
  readonly query: EntryQuery;
  readonly entries: readonly Entry[];
  /** number of earlier entries that were dropped to make room */
  readonly dropped: number;
  /** "end": nothing follows · "more": continues when the last row is visible · "full": continues with `nextRows` */
  readonly rest: "end" | "more" | "full";
  /** how far a search has come, from 0 to 1 */
  readonly progress: number;
  readonly warning?: Text;
}

export const PAGE_ROWS = 200;
export const MAX_ROWS = 10_000;
const MAX_CHARACTERS = 32 * 1024 * 1024;

const DELETED = { entries: [], total: 0, edits: {}, dropped: 0, rest: "end" } as const;

/** The entries that were read since the last restart. */
class Rows {
  readonly byId = new Map<string, Entry>();
  characters = 0;
  progress = 0;
  warning: Text | undefined;
  takenAt = Date.now();
  /** undefined until the first page */
  last: EntryPage | undefined;

  constructor(
    readonly first?: string,
    readonly dropped = 0,
  ) {}

  get rest(): EntriesSnapshot["rest"] {
    if (this.last && this.last.cursor === undefined) return "end";
    return this.byId.size >= MAX_ROWS || this.characters >= MAX_CHARACTERS ? "full" : "more";
  }

  add(page: EntryPage): void {
    if (this.last && this.last.type !== page.type)
      throw new Failure({ code: "notFound", what: text("The key now holds a value of another type.") });
    for (const entry of page.entries) {
      this.byId.set(entry.id, entry);
      for (const content of listContents(entry)) this.characters += content?.text.length ?? 0;
    }
    this.progress += page.progress ?? 0;
    this.warning ??= page.warning;
    this.last = page;
  }
}

/** The rows of one collection that a panel shows. It reads more as the user scrolls, and keeps a bounded number. */
export class EntryList implements Subscription<EntriesSnapshot> {
  state: MonitorState<EntriesSnapshot> = { status: "waiting" };
  private query: EntryQuery = {};
  private rows = new Rows();
  private wanted = PAGE_ROWS;
  /** A reload is shown only when it has this many rows, so that the table keeps its position. */
  private shownFrom = 0;
  private running: AbortController | undefined;
  private paused = true;

  constructor(
    private readonly readPage: (request: EntryRequest, signal: AbortSignal) => Promise<EntryPage>,
    private readonly listener: (state: MonitorState<EntriesSnapshot>) => void,
  ) {}

  /** Changes the query, and starts over if it differs. */
  select(change: EntryQuery): void {
    const query = { ...this.query, ...change };
    if (same(query, this.query)) return;
    this.query = query;
    this.restart(new Rows(), PAGE_ROWS, 0);
  }

  /** Replaces the rows by those that follow them. */
  nextRows(): void {
    const { last, dropped, byId, progress } = this.rows;
    if (last?.cursor !== undefined)
      this.restart(Object.assign(new Rows(last.cursor, dropped + byId.size), { progress }), PAGE_ROWS, 0);
  }

  firstRows(): void {
    this.query = { ...this.query, start: undefined };
    this.restart(new Rows(), PAGE_ROWS, 0);
  }

  refresh(): void {
    const { first, dropped, byId } = this.rows;
    this.restart(new Rows(first, dropped), this.wanted, Math.max(byId.size, this.shownFrom));
  }

  read(): void {
    if (!this.state.snapshot && !this.running && !this.state.failure) void this.run();
  }

  set({ paused = this.paused }: { readonly paused?: boolean }): void {
    if (paused === this.paused) return;
    this.paused = paused;
    if (!paused) void this.run();
    else if (this.running) {
      this.dispose();
      this.publish("paused");
    }
  }

  setVisibleRows(ids: readonly string[]): void {
    const { snapshot, failure } = this.state;
    const last = snapshot?.entries.at(-1);
    if (this.running || this.paused || failure || this.rows.rest !== "more" || !last || !ids.includes(last.id)) return;
    this.wanted = this.rows.byId.size + PAGE_ROWS;
    void this.run();
  }

  dispose(): void {
    this.running?.abort();
    this.running = undefined;
  }

  private restart(rows: Rows, wanted: number, shownFrom: number): void {
    this.rows = rows;
    this.wanted = wanted;
    this.shownFrom = shownFrom;
    // Before the first read, the panel is still passing its choices.
    if (!this.paused || this.state.status !== "waiting") void this.run();
  }

  private get needsMore(): boolean {
    return this.rows.rest === "more" && this.rows.byId.size < this.wanted;
  }

  private async run(): Promise<void> {
    this.dispose();
    if (!this.needsMore) return;
    this.running = new AbortController();
    const { signal } = this.running;
    const { rows } = this;
    this.tell({ status: "searching", snapshot: this.state.snapshot });
    let failure: Failure | undefined;
    try {
      do {
        const page = await this.readPage({ ...this.query, cursor: rows.last?.cursor ?? rows.first }, signal);
        if (signal.aborted) return;
        rows.add(page);
        if (this.needsMore && rows.byId.size >= this.shownFrom) this.publish("searching");
        // A paused or hidden panel reads one page, to have something to show.
      } while (this.needsMore && !this.paused);
    } catch (error) {
      if (signal.aborted) return;
      failure = asFailure(error);
    }
    this.running = undefined;
    this.shownFrom = 0;
    if (rows.last && hasCode(failure, "notFound")) this.rows = new Rows();
    this.publish(failure ? "failed" : this.needsMore ? "paused" : "done", failure);
  }

  private publish(status: MonitorState<unknown>["status"], failure?: Failure): void {
    const { last, byId, takenAt, dropped, rest, progress, warning } = this.rows;
    if (!last) {
      const { snapshot } = this.state;
      // The rows of a deleted collection must not stay on the screen.
      this.tell({
        status,
        failure,
        snapshot: hasCode(failure, "notFound") && snapshot ? { ...snapshot, ...DELETED } : snapshot,
      });
      return;
    }
    const entries = [...byId.values()];
    // A sorted set is searched in the order of its hash table.
    if (last.type === "zset" && this.query.find)
      entries.sort((one, other) => (one.position ?? 0) - (other.position ?? 0));
    const { type, total, edits } = last;
    const snapshot = { type, total, edits, takenAt, query: this.query, entries, dropped, rest, progress, warning };
    this.tell({ status, failure, snapshot });
  }

  private tell(state: MonitorState<EntriesSnapshot>): void {
    this.state = state;
    this.listener(state);
  }
}
