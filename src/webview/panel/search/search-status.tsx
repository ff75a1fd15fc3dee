import { figure, fill } from "../../shared/text";
import type { LinesProps } from "../model";
import type { SearchedPlace } from "../protocol/search";
import { listTraceQuestions } from "./search-progress";

interface StatusProps extends LinesProps {
  /** True: each of several places has a line below the toolbar. */
  readonly listsPlaces: boolean;
  readonly onListPlaces: (lists: boolean) => void;
}

const isComplete = ({ state, why }: SearchedPlace): boolean => state === "complete" && !why;

/** The end of the toolbar: what was found, whether that is all, and the next step. Its tooltip says what was read. */
export function SearchStatus({
  model,
  state,
  frame: { words, locale },
  lines,
  listsPlaces,
  onListPlaces,
}: StatusProps) {
  const { taken, status, store } = state;
  const { places = [], speed } = taken?.search ?? {};
  const only = places.length === 1 ? places[0] : undefined;
  const isSearching = status.state === "searching";
  const isStopped = status.state === "paused" && places.some((place) => place.state === "searching");
  const [complete, all] = [figure(places.filter(isComplete).length, locale), figure(places.length, locale)];
  const questions = only ? [] : listTraceQuestions(places, words);
  // Rounding up would claim that everything was searched.
  const share =
    only?.progress === undefined
      ? undefined
      : fill(words.searchedShare, figure(Math.floor(only.progress * 100), locale));
  const texts = [
    taken?.summary,
    lines.length < store.rows.length && fill(words.shownRows, figure(lines.length, locale)),
    isSearching && !places[1] && (share ?? words.searchingNow),
    isStopped && (share ?? words.incomplete),
  ];
  return (
    <div class={`search-status ${places.length > 1 ? "several" : ""}`}>
      <span class="muted" title={[only?.text, speed].filter(Boolean).join(" · ")}>
        {texts.filter(Boolean).join(" · ")}
      </span>
      {places.length > 1 ? (
        <button type="button" class="link" aria-expanded={listsPlaces} onClick={() => onListPlaces(!listsPlaces)}>
          {complete === all ? fill(words.searchedAll, all) : fill(words.searchedSome, complete, all)}
        </button>
      ) : null}
      {questions.length ? (
        <button
          type="button"
          class="button"
          title={questions.map(({ label, why }) => `${label} · ${why}`).join("\n")}
          onClick={() => {
            for (const { id } of questions) model.post({ type: "more", place: id });
          }}
        >
          {words.searchValues}
        </button>
      ) : null}
      {/* It is one button in all states, so that it keeps the focus. */}
      {isSearching || isStopped || only?.state === "enough" ? (
        <button
          type="button"
          class="link"
          onClick={() => {
            if (isSearching || isStopped) model.choose({ paused: isSearching });
            else if (only) model.post({ type: "more", place: only.id });
          }}
        >
          {isSearching ? words.stop : isStopped ? words.searchOn : words.loadMore}
        </button>
      ) : null}
    </div>
  );
}
