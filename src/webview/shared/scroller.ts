import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  computeScrollTop,
  isCompressed,
  lastTop,
  ROW_HEIGHT,
  type RowRange,
  rowsToDraw,
  topAfter,
  visibleRows,
} from "./scroll-geometry";

interface ScrollerOptions {
  /** the element that scrolls; it has one child */
  readonly scroller: RefObject<HTMLElement | null>;
  /**
   * An element as high as all rows, anywhere in the scroller, which the browser moves. Without it the rows are pinned:
   * the caller places them by `view.top`, so there can be more than fit into the highest element of a browser.
   */
  readonly body?: RefObject<HTMLElement | null>;
  readonly count: number;
  /** height in pixels of a sticky header */
  readonly header?: number;
  /** called after rendering and scrolling */
  readonly onVisible?: (rows: RowRange) => void;
}

/** The visible area below the header: `top` in rows, with a fraction, and the rest in pixels. */
interface View {
  readonly top: number;
  readonly left: number;
  readonly width: number;
  readonly height: number;
}

/** Decides which of many rows of equal height to draw, and renders the component again when that changes. */
export function useScroller(options: ScrollerOptions) {
  const { scroller, body, count, header = 0, onVisible } = options;
  const view = useRef<View>({ top: 0, left: 0, width: 0, height: 0 });
  /** the scroll position that `view` belongs to */
  const position = useRef(0);
  const [, render] = useState<View>();
  const compressed = !body && isCompressed(count);

  const extent = () => ({ height: Math.max(0, (scroller.current?.clientHeight ?? 0) - header), count });
  const visible = () => visibleRows({ ...view.current, top: -view.current.top * ROW_HEIGHT }, ROW_HEIGHT, count);
  const toDraw = () => (body ? rowsToDraw(visible(), count) : visible());
  const drawn = toDraw();

  const readTop = (element: HTMLElement): number => {
    const rows = body?.current?.getBoundingClientRect();
    if (rows) return (element.getBoundingClientRect().top + header - rows.top) / ROW_HEIGHT;
    // A compressed scroll bar is too coarse to tell the row, so it only counts when it has moved.
    const { top } = view.current;
    return element.scrollTop === position.current ? top : topAfter(top, element.scrollTop, extent());
  };

  const update = (element: HTMLElement, top = readTop(element)) => {
    const thumb = computeScrollTop(top, extent());
    if (compressed && Math.abs(thumb - element.scrollTop) > 1) element.scrollTop = thumb;
    position.current = element.scrollTop;
    const width = element.clientWidth;
    const { height } = extent();
    const resized = width !== view.current.width || height !== view.current.height;
    view.current = { top, left: element.scrollLeft, width, height };
    const { from, to } = toDraw();
    if (!body || resized || from !== drawn.from || to !== drawn.to) render(view.current);
    onVisible?.(visible());
  };

  /** Makes this row the first visible one, as far as possible. */
  const scrollToRow = (row: number) => {
    const element = scroller.current;
    if (!element) return;
    if (body) {
      element.scrollTop += Math.round((row - readTop(element)) * ROW_HEIGHT);
      update(element);
    } else {
      const top = Math.max(0, Math.min(row, lastTop(extent())));
      element.scrollTop = computeScrollTop(top, extent());
      update(element, top);
    }
  };

  /** Scrolls until the row is visible. Pinned rows stop at a whole row, as in a spreadsheet. */
  const reveal = (row: number) => {
    if (!scroller.current) return;
    const top = readTop(scroller.current);
    const fit = Math.max(1, extent().height / ROW_HEIGHT);
    const minTop = row + 1 - (body ? fit : Math.floor(fit));
    if (row < top) scrollToRow(row);
    else if (top < minTop) scrollToRow(minTop);
  };

  // The listeners outlive this render.
  const latest = useRef({ update, scrollToRow });
  latest.current = { update, scrollToRow };

  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const measure = () => latest.current.update(element);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    // Other content can move the body without any scrolling.
    if (body && element.firstElementChild) observer.observe(element.firstElementChild);
    element.addEventListener("scroll", measure, { passive: true });
    measure();
    return () => {
      observer.disconnect();
      element.removeEventListener("scroll", measure);
    };
  }, [scroller, body]);

  // The wheel moves by rows even if one pixel of the scroll bar stands for many.
  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element || !compressed) return;
    const onWheel = (event: WheelEvent) => {
      if (event.ctrlKey || event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) return;
      event.preventDefault();
      const rows = event.deltaMode === WheelEvent.DOM_DELTA_LINE ? event.deltaY : event.deltaY / ROW_HEIGHT;
      latest.current.scrollToRow(view.current.top + rows);
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => element.removeEventListener("wheel", onWheel);
  }, [scroller, compressed]);

  // A table may turn out to have fewer rows than were scrolled to.
  useLayoutEffect(() => {
    if (!body && view.current.top > lastTop(extent())) scrollToRow(view.current.top);
  }, [count]);

  useEffect(() => onVisible?.(visible()));

  const page = Math.max(1, Math.floor(view.current.height / ROW_HEIGHT) - 1);
  return { view: view.current, drawn, page, reveal, scrollToRow };
}
