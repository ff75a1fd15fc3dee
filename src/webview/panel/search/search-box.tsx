import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { IconButton, ModeButton, onEnter, TextBox } from "../../shared/controls";
import type { PanelProps } from "../model";
import type { SearchChoices } from "../protocol/search";
import { EVERYTHING } from "./choices";
import { isCondition } from "./is-condition";

/** The one box for a text or a condition. It shows which of them it understands, and Enter begins the search. */
export function SearchBox({ model, state, frame: { words, profiler } }: PanelProps) {
  const { search = EVERYTHING } = state.choices;
  const [typed, setTyped] = useState(model.typed);
  // `useEffect` would run after the next paint, and erase what was typed by then.
  useLayoutEffect(() => setTyped(model.typed), [search.text]);
  const box = useRef<HTMLDivElement>(null);
  const focus = () => box.current?.querySelector("input")?.focus();
  // The box gets the focus only when the page has it: after a click in a tree, the focus stays there.
  useEffect(() => {
    const focusBox = () => {
      if (document.hasFocus() && document.activeElement === document.body) focus();
    };
    focusBox();
    window.addEventListener("focus", focusBox);
    return () => window.removeEventListener("focus", focusBox);
  }, []);
  // The searched text keeps its meaning, which the user may have switched, or an earlier release has stored.
  const asCondition = typed === search.text ? search.isCondition === true : isCondition(typed);
  const type = (text: string) => {
    model.typed = text;
    setTyped(text);
  };
  const begin = (change: Partial<SearchChoices> = {}) => {
    const { isCondition: compares, ...next } = { ...search, text: typed, isCondition: asCondition, ...change };
    model.search(compares ? { ...next, isCondition: true } : next);
  };
  const clear = () => {
    type("");
    begin({ text: "", isCondition: false });
    focus();
  };
  const mode = asCondition
    ? { label: words.condition, title: words.switchToText }
    : { label: words.plainText, title: words.switchToCondition };
  return (
    <div class="search-box" ref={box}>
      <TextBox
        icon="search"
        label={profiler ? words.filter : words.searchText}
        value={typed}
        onInput={type}
        onKeyDown={onEnter(begin)}
      >
        {typed.trim() ? <ModeButton action={mode} onPress={() => begin({ isCondition: !asCondition })} /> : null}
        <button
          type="button"
          class="icon-button"
          aria-label={words.matchCase}
          aria-pressed={search.matchCase}
          title={words.matchCase}
          onClick={() => begin({ matchCase: !search.matchCase })}
        >
          Aa
        </button>
        {typed || search.text ? <IconButton icon="close" label={words.clearSearch} onPress={clear} /> : null}
      </TextBox>
    </div>
  );
}
