/** The texts that Ctrl+A selects after a click into them. */
const VALUES = "pre, dd";

/** Whether a letter was pressed with Ctrl or Cmd. A layout without Latin letters has the shortcut on the key's position. */
export const isShortcut = ({ key, code, ctrlKey, metaKey, altKey, shiftKey }: KeyboardEvent, letter: string): boolean =>
  (ctrlKey || metaKey) &&
  !altKey &&
  !shiftKey &&
  (/^[ -~]$/.test(key) ? key.toLowerCase() === letter : code === `Key${letter.toUpperCase()}`);

/**
 * Makes Ctrl+A select the text of an input or a value, and otherwise nothing: tables have only their visible rows in the
 * page, so the browser would select the buttons and headings around them.
 */
export function limitSelectAll(): void {
  document.addEventListener("keydown", (event) => {
    const { target } = event;
    if (!isShortcut(event, "a")) return;
    if (!(target instanceof Element) || target.matches("textarea, input:not([type=checkbox], [type=radio])")) return;
    event.preventDefault();
    // VS Code listens on the window, and would run its own Select All.
    event.stopPropagation();
    const selection = getSelection();
    const anchor = selection?.anchorNode;
    const value = (anchor instanceof Element ? anchor : anchor?.parentElement)?.closest(VALUES);
    // A click on a row or a button moves the focus, but leaves the caret in the value.
    if (value && target.contains(value)) selection?.selectAllChildren(value);
    else selection?.removeAllRanges();
  });
}
