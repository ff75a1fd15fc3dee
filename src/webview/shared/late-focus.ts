/**
 * Keeps the page from taking the keyboard from a question.
 *
 * When a list or an input box closes, VS Code returns the focus in two steps. It focuses the frame around the page at
 * once, and later sends that frame a message, which calls the page's `window.focus`. The next question may open while
 * the message is on its way. So the call is ignored if the frame has got the focus and lost it again.
 *
 * The host cannot repair this afterwards: `workbench.action.focusQuickOpen` does not focus a question's input.
 */
export function ignoreLateFocus(): void {
  // VS Code replaces `window.parent`, and does not promise this way to the frame either.
  const outer = window.frameElement?.ownerDocument;
  if (!outer) return;
  const focus = window.focus.bind(window);
  let wasFocused = false;
  outer.defaultView?.addEventListener("focus", () => {
    wasFocused = true;
  });
  window.focus = () => {
    if (!wasFocused || outer.hasFocus()) focus();
    wasFocused = false;
  };
}
