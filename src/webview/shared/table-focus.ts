import { useLayoutEffect, useRef } from "preact/hooks";

/** Moves the focus to the rows of the page. */
export const focusTable = (): void =>
  document.querySelector<HTMLElement>(".list table")?.focus({ preventScroll: true });

/**
 * Gives the table the focus when the page gets it, and when the element that had it is removed. It never takes the focus
 * from outside the page, so a tree keeps it during a preview.
 * @param startsInBox true: the search box has the focus until the user has been in the table
 */
export function useTableFocus(startsInBox = false): void {
  const last = useRef<HTMLElement>(undefined);
  const isLost = () => document.hasFocus() && document.activeElement?.matches("body, [inert] *");
  useLayoutEffect(() => {
    // A click on a text also leaves the focus on the body, where it must stay for Ctrl+C.
    const isGone = last.current ? !last.current.isConnected || last.current.closest("[inert]") : !startsInBox;
    if (isGone && isLost()) focusTable();
  });
  useLayoutEffect(() => {
    const remember = ({ target }: Pick<Event, "target">) => {
      if (target instanceof HTMLElement) last.current = target;
    };
    const restore = () => {
      if (!isLost()) return;
      const wasInTable = last.current?.closest("table");
      if (wasInTable) last.current?.focus({ preventScroll: true });
      if (isLost() && (wasInTable || !startsInBox)) focusTable();
    };
    if (document.activeElement !== document.body) remember({ target: document.activeElement });
    window.addEventListener("focusin", remember);
    window.addEventListener("focus", restore);
    return () => {
      window.removeEventListener("focusin", remember);
      window.removeEventListener("focus", restore);
    };
  }, [startsInBox]);
}
