import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { IconButton, ModeButton, onEnter, TextBox } from "../../shared/controls";
import { fill } from "../../shared/text";
import type { PanelProps } from "../model";
import type { SearchChoices } from "../protocol/search";
import { EVERYTHING } from "./choices";
import { getMeaning, guessMeaning, joinLines, withMeaning } from "./meaning";

/** The one box for a text, a pattern, a condition or a query. It shows which of them it understands, and Enter begins the search. */
export function SearchBox({ model, state, frame }: PanelProps) {
  const { words, search: { profiler, language, takesPatterns } = {} } = frame;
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
  const guessed = guessMeaning(typed, language, takesPatterns);
  const meaning = typed === search.text ? getMeaning(search) : guessed;
  const other = meaning !== "text" ? "text" : guessed === "text" ? "condition" : guessed;
  const type = (text: string) => {
    model.typed = text;
    setTyped(text);
  };
  const begin = (change: Partial<SearchChoices> = {}, as = meaning) =>
    model.search(withMeaning({ ...search, text: typed, ...change }, as));
  const clear = () => {
    type("");
    begin({ text: "" }, "text");
    focus();
  };
  const paste = (event: ClipboardEvent) => {
    const pasted = event.clipboardData?.getData("text/plain") ?? "";
    const input = event.target;
    if (!language || !pasted.includes("\n") || !(input instanceof HTMLInputElement)) return;
    const line = joinLines(pasted);
    if (meaning !== "statement" && guessMeaning(line, language) !== "statement") return;
    event.preventDefault();
    input.setRangeText(line, input.selectionStart ?? 0, input.selectionEnd ?? 0, "end");
    type(input.value);
  };
  const switchTo = {
    text: words.switchToText,
    condition: words.switchToCondition,
    statement: words.switchToStatement,
    pattern: words.switchToPattern,
  };
  const mode = {
    text: { label: words.plainText, title: switchTo[other] },
    pattern: { label: words.pattern, title: words.switchFromPattern },
    condition: { label: words.condition, title: switchTo.text },
    statement: { label: language?.name ?? words.statement, title: words.switchFromStatement },
  }[meaning];
  return (
    <div class={`search-box ${language ? "takes-queries" : ""}`} ref={box} onPaste={paste}>
      <TextBox
        icon="search"
        label={
          profiler
            ? words.filter
            : language
              ? fill(words.searchOrQuery, language.example)
              : fill(words.searchText, state.taken?.search?.example ?? "total > 100")
        }
        value={typed}
        onInput={type}
        onKeyDown={onEnter(() => begin())}
      >
        {typed.trim() ? <ModeButton action={mode} onPress={() => begin({}, other)} /> : null}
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
