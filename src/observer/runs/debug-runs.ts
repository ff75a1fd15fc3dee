import type { Clock } from "../../core/deadline";
import type { RunState } from "../../features/changes/runs/current-mark";

/** The longest time for which a mark delays a launch. */
export const MAX_DELAY_MS = 3_000;
/** The longest delay of a restart without a launch. After 1 second, VS Code drops the trackers of all extensions. */
export const MAX_RESTART_DELAY_MS = 800;
/** A mark stops reading this long before the limit, so that it never reads while the program runs. */
const MARGIN_MS = 150;
/** How long a launch may take to start its session. A launch that is canceled or fails sends no event. */
export const STARTING_MS = 5_000;
/** How long a program must stand still before it is compared, so that stepping does not compare at each line. */
export const PAUSE_MS = 400;

export interface RunActions {
  /**
   * Takes the mark of a run within `limit` milliseconds, of which `getSpent` returns the used part. `getName` returns
   * the names of the programs that the run has started so far. Resolves with false if no mark was taken, and never
   * rejects.
   */
  mark(getSpent: () => number, limit: number, getName: () => string): Promise<boolean>;
  showChanges(run: RunState): void;
}

interface Session {
  /** The ID of the session's topmost ancestor, or its own. Sessions with the same root debug one program. */
  readonly root: string;
  isPaused?: boolean;
}

interface Run {
  readonly isMarked: Promise<boolean>;
  /** A promise that resolves when the program may start. */
  readonly released: Promise<void>;
  /** The time until which further launches belong to this run, even if it has no session yet. */
  startingUntil: number;
  /** The names of the programs that were started. */
  readonly programs: Set<string>;
  isRestarted?: boolean;
  /** True if a debugger was attached to a program, which may outlive its session. */
  isAttached?: boolean;
}

/**
 * Turns the events of a debugger into one mark for each run. A run lasts from a launch until its last session ends, so
 * it includes child sessions, the members of a compound, and whatever else is launched meanwhile.
 */
export class DebugRuns {
  private readonly sessions = new Map<string, Session>();
  private readonly failedRoots = new Set<string>();
  private run?: Run;
  private restartingUntil = 0;
  private cancelRefresh?: () => void;

  constructor(
    private readonly actions: RunActions,
    private readonly clock: Clock,
  ) {}

  get isRunning(): boolean {
    return this.sessions.size > 0;
  }

  /** Starts a run and its mark, unless the launch belongs to the current run. Resolves when the program may start. */
  beforeLaunch(): Promise<void> {
    const now = this.clock.now();
    const isActive = this.sessions.size > 0 || now < (this.run?.startingUntil ?? 0);
    if (!this.run || !isActive || now < this.restartingUntil) this.run = this.startRun(MAX_DELAY_MS);
    return this.run.released;
  }

  /**
   * Takes a new mark unless other programs are running, and resolves when the program may start. VS Code restarts
   * debuggers such as Python's with a new adapter, but without a launch.
   */
  async beforeRestart(id: string): Promise<void> {
    if (!this.isAlone(id)) return;
    this.run = this.startRun(MAX_RESTART_DELAY_MS);
    await this.run.released;
  }

  started(id: string, root: string, { name = id, isAttached = false } = {}): void {
    const { run } = this;
    this.sessions.set(id, { root });
    if (!run || id !== root) return;
    run.isRestarted ||= run.programs.has(name);
    run.isAttached ||= isAttached;
    run.programs.add(name);
  }

  /**
   * Notes a restart. js-debug then launches a new child session, which gets a new mark unless other programs need the
   * old one. An adapter that restarts by itself cannot be delayed, so it keeps the mark.
   */
  restarting(id: string): void {
    const root = this.sessions.get(id)?.root;
    if (root === undefined) return;
    if (this.run) this.run.isRestarted = true;
    if (this.isAlone(root)) this.restartingUntil = this.clock.now() + STARTING_MS;
  }

  /** Notes that the debugger could not start the program, so that the end of its session shows no changes. */
  failed(id: string): void {
    if (this.sessions.get(id)?.root === id) this.failedRoots.add(id);
  }

  paused(id: string): void {
    const session = this.sessions.get(id);
    if (!session) return;
    session.isPaused = true;
    this.cancelRefresh?.();
    this.cancelRefresh = this.clock.after(PAUSE_MS, () => this.refresh());
  }

  resumed(id: string): void {
    const session = this.sessions.get(id);
    if (session) session.isPaused = false;
    if (!this.isPaused) this.cancelRefresh?.();
  }

  /**
   * Notes the end of a session, and shows the changes if it was its program's last. It may be called more than once for
   * a session, and a parent and its children end in any order.
   */
  ended(id: string): void {
    const root = this.sessions.get(id)?.root;
    if (root === undefined) return;
    this.resumed(id);
    this.sessions.delete(id);
    if (this.run && this.sessions.size === 0) this.run.startingUntil = 0;
    if ([...this.sessions.values()].some((session) => session.root === root)) return;
    if (!this.failedRoots.delete(root)) this.refresh();
  }

  dispose(): void {
    this.cancelRefresh?.();
    this.run = undefined;
  }

  private get isPaused(): boolean {
    return [...this.sessions.values()].some(({ isPaused }) => isPaused);
  }

  private isAlone(root: string): boolean {
    return [...this.sessions.values()].every((session) => session.root === root);
  }

  private startRun(limit: number): Run {
    const { clock } = this;
    const startedAt = clock.now();
    this.cancelRefresh?.();
    this.restartingUntil = 0;
    const getName = () => [...run.programs].sort().join(", ");
    const isMarked = this.actions.mark(() => clock.now() - startedAt + MARGIN_MS, limit, getName);
    const released = new Promise<void>((resolve) => {
      const cancel = clock.after(limit - MARGIN_MS / 2, resolve);
      void isMarked.then(() => resolve()).then(cancel);
    }).then(() => {
      run.startingUntil = clock.now() + STARTING_MS;
    });
    const run: Run = { isMarked, released, programs: new Set(), startingUntil: Number.POSITIVE_INFINITY };
    return run;
  }

  private refresh(): void {
    const { run } = this;
    void run?.isMarked.then((isMarked) => {
      if (!isMarked || run !== this.run) return;
      const hasEnded = this.sessions.size === 0 && !run.isAttached;
      this.actions.showChanges({ isPaused: this.isPaused, isRestarted: run.isRestarted, hasEnded });
    });
  }
}
