import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Chip, onEnter, TextBox } from "../../shared/controls";
import { CountChips, CountMenu, type CountProps } from "../../shared/count-controls";
import { usePanel } from "../hooks";
import type { PanelModel, PanelState } from "../model";
import type { SearchChoices } from "../protocol/search";
import { EVERYTHING } from "./choices";
import { ConditionMenu } from "./condition-menu";
import { ColumnMenu, RangeMenu } from "./range-menu";

interface SearchBarProps {
  readonly model: PanelModel;
  readonly state: PanelState;
}

/** What to search for. Enter begins a search; every other choice does at once. */
export function SearchBar({ model, state: { choices, taken, status, frame } }: SearchBarProps) {
  const { words } = usePanel();
  const { search = EVERYTHING } = choices;
  const [typed, setTyped] = useState(model.typed);
  // `useEffect` would run after the next paint, and erase what was typed by then.
  useLayoutEffect(() => setTyped(model.typed), [search.text]);
  const bar = useRef<HTMLElement>(null);
  // The box gets the focus only when the page has it: after a click in a tree, the focus stays there.
  useEffect(() => {
    const focusBox = () => {
      if (document.hasFocus() && document.activeElement === document.body) bar.current?.querySelector("input")?.focus();
    };
    focusBox();
    window.addEventListener("focus", focusBox);
    return () => window.removeEventListener("focus", focusBox);
  }, []);
  const change = (to: Partial<SearchChoices>) => model.search({ ...search, ...to });
  const begin = () => change({ text: typed });
  const { conditions, key, matchCase, count } = search;
  // A count has no rows to take fields from, so those of the last rows are offered.
  const seen = useRef<readonly string[]>([]);
  if (taken?.search && !taken.search.groups) seen.current = taken.search.fields;
  const fields = seen.current;
  const counting: CountProps = { count, words, onChange: (next) => model.count(next) };
  const hasRange = !frame?.withoutRange || search.from.kind !== "open" || search.to.kind !== "open";
  const isSearching = status.state === "searching";
  const profiler = frame?.profiler;
  const isSummary = count !== undefined && !count.group && count.by.join() === profiler?.by.join();
  return (
    <search ref={bar}>
      <div class="tools">
        <TextBox
          icon="search"
          label={profiler ? words.filter : words.searchText}
          value={typed}
          onInput={(text) => {
            model.typed = text;
            setTyped(text);
          }}
          onKeyDown={onEnter(begin)}
        >
          <button
            type="button"
            class="icon-button"
            aria-label={words.matchCase}
            aria-pressed={matchCase}
            title={words.matchCase}
            onClick={() => change({ matchCase: !matchCase, text: typed })}
          >
            Aa
          </button>
        </TextBox>
        {isSearching ? (
          <button type="button" class="button" onClick={() => model.choose({ paused: true })}>
            {words.stop}
          </button>
        ) : (
          <button type="button" class="button" onClick={begin}>
            {words.search}
          </button>
        )}
        {profiler ? (
          <button
            type="button"
            class={`text-button ${isSummary ? "chosen" : ""}`}
            aria-pressed={isSummary}
            onClick={() => model.count(isSummary ? undefined : { by: profiler.by, onlyDuplicates: false })}
          >
            {profiler.summary}
          </button>
        ) : (
          <button type="button" class="text-button" onClick={() => model.post({ type: "places" })}>
            {words.places}
          </button>
        )}
        {hasRange ? <RangeMenu search={search} problem={status.problem} onChange={change} /> : null}
        <ConditionMenu fields={fields} onAdd={change} search={search} />
        {count && !count.group ? null : <ColumnMenu fields={fields} search={search} onChange={change} />}
        {frame?.withoutCount ? null : <CountMenu fields={[...new Set([...fields, "key", "value"])]} {...counting} />}
      </div>
      {conditions.length || key || count ? (
        <ul class="tools conditions">
          {key ? (
            <Chip
              text={`key = ${key}`}
              title={words.exactKey}
              removeLabel={words.removeChip}
              onRemove={() => change({ key: "" })}
            />
          ) : null}
          {conditions.map((condition) => (
            <Chip
              key={condition}
              text={condition}
              removeLabel={words.removeChip}
              onRemove={() => change({ conditions: conditions.filter((other) => other !== condition) })}
            />
          ))}
          <CountChips {...counting} />
        </ul>
      ) : null}
    </search>
  );
}
