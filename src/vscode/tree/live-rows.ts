import { findPollStop } from "../../connections/connection-state";
import { type Address, containsAddress } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import type { Connection } from "../../core/contract/system";
import type { Clock } from "../../core/deadline";
import { Follower } from "../../observer/live/follower";
import type { Sessions } from "../../observer/sessions";
import type { Badges } from "./badges";
import type { Branch } from "./branch";
import { AGE_TICK_MS } from "./moving-ages";
import { PaintBudget } from "./paint-budget";
import { RowChanges } from "./row-changes";
import {
  addressOfRow,
  type ConnectionRow,
  connectionOf,
  isFolder,
  isWithin,
  keepJoined,
  type NodeRow,
  type Row,
  rowId,
} from "./rows";

/** Milliseconds without a confirmation after which rows show their age. */
export const STALE_MS = 20_000;
/** Milliseconds for which a tooltip delays the repaint that would close it, or move its row. */
export const TOOLTIP_DELAY_MS = 5_000;

/** The oldest visible rows of a connection. */
export interface StaleRows {
  readonly connection: Connection;
  /** milliseconds since they were read */
  readonly age: number;
}

interface LiveContext {
  readonly clock: Clock;
  readonly sessions: Pick<Sessions, "probe" | "state" | "find">;
  readonly badges: Badges;
  /** the visibly expanded branches, parents first; none while the view is hidden */
  listBranches(): readonly Branch[];
  /** whether the settings let the tree follow this connection */
  mayFollow(connection: Connection): boolean;
  /** whether the setting is "never". No row then appears unasked, so the age is in the Overview row */
  isOff(): boolean;
  repaint(rows: readonly Row[]): void;
  showAge(stale: readonly StaleRows[]): void;
}

/** Keeps the visible rows of the tree up to date, or else says how old they are. */
export class LiveRows {
  readonly budget: PaintBudget;
  private readonly followers = new Map<ConnectionRow, Follower>();
  private readonly following = new Set<Connection>();
  /** connections that get one round as soon as they are visible */
  private readonly outdated = new WeakSet<ConnectionRow>();
  private readonly closing = new AbortController();
  private changes = new RowChanges();
  private tooltip?: { readonly row: Row; readonly cancel: () => void };
  private isDelayed = false;
  private cancelTick?: () => void;

  constructor(private readonly context: LiveContext) {
    this.budget = new PaintBudget(context.clock);
  }

  isFollowing(connection: Connection): boolean {
    return this.following.has(connection);
  }

  /** @param shown the connections that are expanded in a visible view, and have been connected */
  setShown(shown: readonly ConnectionRow[]): void {
    for (const [row, follower] of this.followers) {
      if (shown.includes(row)) continue;
      follower.stop();
      this.followers.delete(row);
      // Its rows get old meanwhile.
      if (this.following.delete(row.connection)) this.outdated.add(row);
    }
    for (const row of shown) this.follow(row);
    this.scheduleTick();
  }

  /** Asks for one round at the next `setShown`, also where the tree does not follow the server. */
  setOutdated(row: ConnectionRow): void {
    this.outdated.add(row);
  }

  /** Reads the rows that count these items again, such as the topic of a new record. */
  async updateAbove(rows: Iterable<Row>, changed: readonly Address[]): Promise<void> {
    for (const row of [...rows]) {
      if (row.type !== "node" || !row.node.expandable) continue;
      const old = row.node;
      if (!changed.some((address) => containsAddress(old.address, address))) continue;
      // A row that cannot be read keeps the age of its level.
      const node = await this.context.sessions.find(old.address, this.closing.signal).catch(() => undefined);
      if (node?.detail && row.node === old) this.changes.setNode(row, keepJoined(row, node));
    }
    this.paint();
  }

  /** Reads these rows again. Returns false if one is gone, or cannot be read. */
  async updateItems(rows: readonly NodeRow[]): Promise<boolean> {
    const { sessions } = this.context;
    const nodes = await Promise.all(
      rows.map(({ node }) => sessions.find(node.address, this.closing.signal).catch(() => undefined)),
    );
    for (const [index, row] of rows.entries()) {
      const node = nodes[index];
      if (node) this.changes.setNode(row, keepJoined(row, node));
    }
    // The user expects this change, so no tooltip delays it.
    this.setTooltip();
    this.paint();
    return !nodes.includes(undefined);
  }

  /** Further tooltips do not prolong a delay. @param row absent: no tooltip is open */
  setTooltip(row?: Row): void {
    if (row && this.isDelayed) return;
    this.tooltip?.cancel();
    this.tooltip = row && { row, cancel: this.context.clock.after(TOOLTIP_DELAY_MS, () => this.setTooltip()) };
    if (this.isDelayed) this.paint();
  }

  private showAge(): void {
    const { context } = this;
    const groups = Map.groupBy(context.isOff() ? context.listBranches() : [], ({ row }) => connectionOf(row));
    context.showAge(
      [...groups].flatMap(([connection, branches]) => {
        const age = this.getMaxAge(branches);
        return age ? { connection, age } : [];
      }),
    );
  }

  private getMaxAge(branches: readonly Branch[]): number | undefined {
    return Math.max(0, ...branches.map((branch) => this.getAge(branch) ?? 0)) || undefined;
  }

  private isLive({ row }: Branch): boolean {
    const connection = connectionOf(row);
    return this.isFollowing(connection) && this.context.sessions.state(connection).state === "connected";
  }

  private follow(row: ConnectionRow): void {
    const { connection } = row;
    const follower = getOrCreate(this.followers, row, () => this.createFollower(row));
    const isStopped = findPollStop(this.context.sessions.state(connection)) !== undefined;
    if (this.context.mayFollow(connection) && !isStopped) {
      this.following.add(connection);
      follower.start();
    } else if (this.following.delete(connection)) follower.stop();
    if (this.outdated.delete(row) && !isStopped) void follower.runRound();
  }

  private createFollower(row: ConnectionRow): Follower {
    const { clock, sessions, listBranches } = this.context;
    return new Follower({
      clock,
      probe: (levels, signal) => sessions.probe(addressOfRow(row), levels, signal),
      listLevels: () =>
        listBranches().flatMap((branch) => (isWithin(branch.row, row) && branch.toFollowed(() => this.changes)) || []),
      endRound: () => {
        this.updateAges();
        return this.budget.takePause();
      },
    });
  }

  private scheduleTick(): void {
    if (this.context.listBranches().length) {
      this.cancelTick ??= this.context.clock.after(AGE_TICK_MS, () => {
        this.cancelTick = undefined;
        this.updateAges();
        this.scheduleTick();
      });
    } else {
      this.cancelTick?.();
      this.cancelTick = undefined;
    }
    this.showAge();
  }

  /** A level has a note if it is an exception. Where all are old, the connection has one for them. */
  private updateAges(): void {
    const branches = this.context.listBranches();
    const listCovered = (branch: Branch) => {
      if (this.isLive(branch)) return [branch];
      const hasNote = branch.row.type === "connection" && !this.context.isOff();
      return hasNote ? branches.filter(({ row }) => isWithin(row, branch.row)) : [];
    };
    for (const branch of branches) branch.level.setAge(this.getMaxAge(listCovered(branch)), this.changes);
    this.showAge();
    this.paint();
  }

  /** In steps of ten seconds, and then of minutes. */
  private getAge({ readAt }: Branch): number | undefined {
    const age = readAt === undefined ? 0 : this.context.clock.now() - readAt;
    return age < STALE_MS ? undefined : age - (age % (age < 60_000 ? 10_000 : 60_000));
  }

  private paint(): void {
    if (this.closing.signal.aborted) return;
    const { changes, tooltip, context } = this;
    const changed = changes.listChanged();
    const rows = [...changes.outdated, ...changed];
    const mayMoveRows = changes.outdated.size > 0;
    this.isDelayed = tooltip !== undefined && (mayMoveRows || rows.some((row) => isWithin(tooltip.row, row)));
    if (this.isDelayed) return;
    this.changes = new RowChanges();
    if (rows.length === 0) return;
    // A folder would flicker with each lock that comes and goes, and its count already shows a change.
    const isItem = ({ node }: NodeRow) => !isFolder(node);
    context.badges.set([...changes.added].filter(isItem).map(rowId), "added");
    for (const [isSum, some] of Map.groupBy(changed.filter(isItem), ({ node }) => node.expandable))
      context.badges.set(some.map(rowId), "changed", isSum);
    context.repaint(rows);
  }

  dispose(): void {
    this.closing.abort();
    this.cancelTick?.();
    this.tooltip?.cancel();
    for (const follower of this.followers.values()) follower.stop();
  }
}
