import type { Clock } from "../../core/deadline";
import { english, isAge, isExpiry, renderAll, type Text } from "../../core/text";
import { isWithin, type NodeRow, type Row } from "./rows";
import { getShownDetail } from "./same-node";

export const AGE_TICK_MS = 10_000;
/** How long a tooltip is assumed to stay open. VS Code reports that one opens, but not that it closes. */
export const TOOLTIP_MS = 60_000;
/** Rows that are repainted in one tick; the others follow in the next ones. VS Code's cost grows with their square. */
const MAX_REPAINTED = 500;

interface AgeContext {
  readonly clock: Clock;
  /** the rows whose parents are all expanded */
  shownRows(): Iterable<Row>;
  repaint(rows: Row[]): void;
}

/** Repaints the rows whose age or TTL has changed, while their view is visible. Makes no requests. */
export class MovingAges {
  /** when each row with an age was last painted */
  private readonly paintedAt = new WeakMap<Row, number>();
  private tooltip?: { readonly row: Row; readonly openedAt: number };
  private cancelTick?: () => void;
  private isVisible = true;

  constructor(private readonly context: AgeContext) {}

  painted(row: Row): void {
    if (!showsAge(row)) return;
    this.paintedAt.set(row, this.context.clock.now());
    this.schedule();
  }

  /** Repainting a row, or one above it, would close its tooltip. @param row absent: no tooltip is open */
  setTooltip(row?: Row): void {
    this.tooltip = row && { row, openedAt: this.context.clock.now() };
  }

  setVisible(isVisible: boolean): void {
    this.isVisible = isVisible;
    this.setTooltip();
    this.tick();
  }

  /** Also for rows that are shown again: VS Code keeps what it painted before their parent was collapsed. */
  schedule(): void {
    if (this.isVisible) this.cancelTick ??= this.context.clock.after(AGE_TICK_MS, () => this.tick());
  }

  /** A TTL waits less than an age, since a countdown that stands still misleads. */
  private keepsTooltip(row: NodeRow, now: number): boolean {
    const wait = getShownDetail(row.node).some(isExpiry) ? AGE_TICK_MS : TOOLTIP_MS;
    return this.tooltip !== undefined && now < this.tooltip.openedAt + wait && isWithin(this.tooltip.row, row);
  }

  private tick(): void {
    this.cancelTick?.();
    this.cancelTick = undefined;
    if (!this.isVisible) return;
    const now = this.context.clock.now();
    const stale: Row[] = [];
    for (const row of this.context.shownRows()) {
      const paintedAt = this.paintedAt.get(row);
      if (paintedAt === undefined || !showsAge(row)) continue;
      this.schedule();
      if (agesAt(row, paintedAt) === agesAt(row, now) || this.keepsTooltip(row, now)) continue;
      this.paintedAt.set(row, now);
      if (stale.push(row) === MAX_REPAINTED) break;
    }
    if (stale.length) this.context.repaint(stale);
  }
}

const isMoving = (part: Text): boolean => isAge(part) || isExpiry(part);

const showsAge = (row: Row): row is NodeRow => row.type === "node" && getShownDetail(row.node).some(isMoving);

/** An age changes at the same moments in every language. */
const agesAt = ({ node }: NodeRow, now: number): string | undefined =>
  renderAll(getShownDetail(node).filter(isMoving), { ...english(), now });
