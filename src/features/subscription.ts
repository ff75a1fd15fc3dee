import type { Failure } from "../core/failure";

/** The state of a monitor as one subscriber sees it. */
export interface MonitorState<S> {
  /**
   * "waiting": nothing was read yet · "live": read at the requested interval · "paused": this subscriber has paused ·
   * "backingOff": reads take long, so they are less frequent · "failed": the last read failed, see `failure` ·
   * "searching", "done": states of a search
   */
  readonly status: "waiting" | "live" | "paused" | "backingOff" | "failed" | "searching" | "done";
  /** the last good snapshot, also after a failure */
  readonly snapshot?: S;
  /** milliseconds since 1970 of the next read; absent while none is planned */
  readonly nextAt?: number;
  readonly failure?: Failure;
}

/** One subscriber: a panel, the rows of a tree, a watch. */
export interface Subscription<S> {
  /** what the listener was told last: a paused subscriber keeps its state while others are updated */
  readonly state: MonitorState<S>;
  /** A paused subscriber causes no reads and is told nothing, except what it asks for with `read`. */
  set(options: { readonly intervalMs?: number; readonly paused?: boolean; readonly isHidden?: boolean }): void;
  /** The rows that are visible or open: from the next read on, their details are read as well. */
  setVisibleRows(ids: readonly string[]): void;
  /** Reads at once, also when paused or backing off, but not after the user has disconnected. */
  read(): void;
  /** For a refresh by the user: reads at once, searches for new rows everywhere, and connects again. */
  refresh(): void;
  /** Repeats a read that has failed while its server was away. Unlike `refresh`, it repeats no rejected login. */
  recover?(): void;
  dispose(): void;
}

export interface SubscribeOptions<S> {
  readonly intervalMs: number;
  readonly listener: (state: MonitorState<S>) => void;
  /** true: it only follows known rows, as a watch does, so no new rows are searched for it */
  readonly background?: boolean;
  /** true: it only shows a summary that nobody has asked for, so the search for new rows may spare the server */
  readonly isSummary?: boolean;
  /** True if it lists the groups of a topic. Only its members show that a group without a commit is one of them. */
  readonly needsAssignments?: boolean;
}
