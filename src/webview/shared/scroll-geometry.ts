/** pixels; the style sheet's --row says the same */
export const ROW_HEIGHT = 24;

/** Rows from `from` up to, and without, `to`. */
export interface RowRange {
  readonly from: number;
  readonly to: number;
}

/** The visible area in pixels: the offset of the first row from the top of the scroller, and the scroller's height. */
interface Viewport {
  readonly top: number;
  readonly height: number;
}

/** The rows that are at least partly visible. */
export function visibleRows({ top, height }: Viewport, rowHeight: number, count: number): RowRange {
  const clamp = (row: number) => Math.min(count, Math.max(0, row));
  const from = clamp(Math.floor(-top / rowHeight));
  return { from, to: Math.max(from, clamp(Math.ceil((height - top) / rowHeight))) };
}

const STEP = 8;

/** The rows to draw: somewhat more than are visible, in steps, so that most scrolling needs no new ones. */
export function rowsToDraw({ from, to }: RowRange, count: number): RowRange {
  return {
    from: Math.max(0, Math.floor(from / STEP) * STEP - STEP),
    to: Math.min(count, Math.ceil(to / STEP) * STEP + STEP),
  };
}

/** Browsers cannot draw elements higher than about 16 million pixels. In a higher table, the scroll bar is scaled. */
const MAX_HEIGHT = 12_000_000;

/** The size of the scroller, and the number of rows. */
interface Extent {
  /** height in pixels without the header */
  readonly height: number;
  readonly count: number;
}

export const tableHeight = (count: number): number => Math.min(count * ROW_HEIGHT, MAX_HEIGHT);

/** The largest possible first row. */
export const lastTop = ({ height, count }: Extent): number => Math.max(0, count - height / ROW_HEIGHT);

/** The scroll position in pixels at which the row `top` (with a fraction) is the first one. */
export function computeScrollTop(top: number, view: Extent): number {
  const whole = view.count * ROW_HEIGHT;
  if (whole <= MAX_HEIGHT) return top * ROW_HEIGHT;
  const last = lastTop(view);
  return last ? (top / last) * (MAX_HEIGHT - view.height) : 0;
}

/** Whether one pixel of the scroll bar stands for more than one pixel of rows. */
export const isCompressed = (count: number): boolean => count * ROW_HEIGHT > MAX_HEIGHT;

/**
 * The first row after the scroller has moved. In a scaled table, one pixel of the scroll bar stands for many rows.
 * There, short movements are taken as pixels of rows, so that a click beside the thumb moves by one page, and long
 * ones as a position in the table.
 * @param before the first row before the movement
 */
export function topAfter(before: number, scroll: number, view: Extent): number {
  const last = lastTop(view);
  if (!isCompressed(view.count)) return Math.min(last, scroll / ROW_HEIGHT);
  if (scroll <= 0) return 0;
  const moved = scroll - computeScrollTop(before, view);
  const isShort = Math.abs(moved) <= view.height;
  const top = isShort ? before + moved / ROW_HEIGHT : (scroll / (MAX_HEIGHT - view.height)) * last;
  return Math.min(last, Math.max(0, top));
}

/** The index that a navigation key leads to; undefined for other keys. */
export function keyTarget(
  key: string,
  { count, active, page }: { readonly count: number; readonly active: number; readonly page: number },
): number | undefined {
  const last = count - 1;
  const to = {
    ArrowDown: active + 1,
    ArrowUp: active < 0 ? last : active - 1,
    PageDown: active + page,
    PageUp: active - page,
    Home: 0,
    End: last,
  }[key];
  return to === undefined || count === 0 ? undefined : Math.max(0, Math.min(last, to));
}
