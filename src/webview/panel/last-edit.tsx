import { useLayoutEffect } from "preact/hooks";
import { Note } from "../shared/controls";
import type { PanelProps } from "./model";

/** The line below a table that says what the last edit did, and undoes it. */
export function LastEdit({ model, frame: { lastEdit } }: PanelProps) {
  const undo = lastEdit?.undo;
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const { key, target, ctrlKey, metaKey, shiftKey, altKey } = event;
      const isUndo = key.toLowerCase() === "z" && (ctrlKey || metaKey) && !shiftKey && !altKey;
      if (!isUndo || !(target instanceof Element) || target.matches("input, textarea")) return;
      // VS Code listens at the window, and would undo the typing in the search box.
      event.stopPropagation();
      event.preventDefault();
      if (undo && !event.repeat) model.act(undo.id, "");
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, [model, undo]);
  return (
    <Note icon="info" content={lastEdit?.text}>
      {undo ? (
        <button type="button" class="link" title={undo.title} onClick={() => model.act(undo.id, "")}>
          {undo.label}
        </button>
      ) : null}
    </Note>
  );
}
