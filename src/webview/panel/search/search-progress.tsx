// The lines about what a search has left out, and how to continue there.
import { Icon } from "../../shared/icons";
import { usePanel } from "../hooks";
import type { PanelModel } from "../model";
import type { Status } from "../protocol/messages";
import { type SearchedPlace, type SearchView, SHOW_VALUES } from "../protocol/search";
import { TrailingLink } from "../trailing-link";
import type { Words } from "../words";
import { Histogram } from "./histogram";

interface ProgressProps {
  readonly model: PanelModel;
  /** absent until the search has begun */
  readonly search: SearchView | undefined;
}

interface CaveatsProps extends ProgressProps {
  readonly listsPlaces: boolean;
  readonly status: Status;
}

/** Below the toolbar. The caveats of several places arrive one by one and would move the rows, so `SearchNotes` has them. */
export function SearchCaveats({ model, search, listsPlaces, status }: CaveatsProps) {
  const { words } = usePanel();
  const { places = [], hidden, hint, hintLink, plan, unreadValues } = search ?? {};
  const only = places.length === 1 ? places[0] : undefined;
  const isRunning = status.state !== "notRunning";
  return (
    <>
      {plan !== undefined ? (
        <p class="search-state muted search-plan" role="status">
          {plan}
        </p>
      ) : null}
      {only && (needsAttention(only) || (only.state === "failed" && only.text && isRunning)) ? (
        <p class="search-state">
          {/* The strip below has the failure of the only place. */}
          <Icon name={only.state === "failed" ? "info" : chooseIcon(only)} />
          <PlaceProgress model={model} place={{ ...only, canContinue: only.canContinue && isRunning }} />
        </p>
      ) : null}
      {unreadValues ? (
        <p class="search-state">
          <Icon name="info" />
          <span>{unreadValues}</span>
          {[false, true].map((isAlways) => (
            <button
              key={isAlways}
              type="button"
              class="button secondary"
              onClick={() => model.post({ type: "more", place: SHOW_VALUES, ...(isAlways && { isAlways }) })}
            >
              {isAlways ? words.alwaysAllowTrace : words.showValues}
            </button>
          ))}
        </p>
      ) : null}
      {places.length > 1 && listsPlaces ? <PlaceList model={model} places={places} /> : null}
      {[hidden, hint].filter(Boolean).map((line) => (
        <p key={line} class="search-state" role="status">
          <Icon name="info" />
          {line}
          {line === hint ? (
            <TrailingLink link={hintLink} onAction={(action, row) => model.post({ type: "action", action, row })} />
          ) : null}
        </p>
      ))}
    </>
  );
}

/** Below the table: the places that have stopped early or skipped something, and the chart. */
export function SearchNotes({ model, search }: ProgressProps) {
  const { words } = usePanel();
  const { places = [] } = search ?? {};
  const stopped = places.filter(({ why, canContinue, traceAt }) => traceAt === undefined && (why || canContinue));
  const listed = places.length > 1 ? [...listTraceQuestions(places, words), ...stopped] : [];
  return (
    <>
      {listed.length ? <PlaceList model={model} places={listed.map((place) => ({ ...place, text: "" }))} /> : null}
      {search ? <Histogram model={model} search={search} /> : null}
    </>
  );
}

/** One entry for each connection that waits for permission to read values. */
export function listTraceQuestions(places: readonly SearchedPlace[], words: Words): readonly SearchedPlace[] {
  const questions = new Map<string, SearchedPlace>();
  for (const place of places) {
    const { traceAt: label } = place;
    if (label !== undefined)
      questions.set(label, questions.has(label) ? { ...place, label, why: words.namesOnly } : place);
  }
  return [...questions.values()];
}

const PlaceList = ({ model, places }: Pick<ProgressProps, "model"> & Pick<SearchView, "places">) => (
  <ul class="search-progress">
    {places.map((place) => (
      <li key={place.id} class="search-state">
        <Icon name={chooseIcon(place)} />
        <strong>{place.label}</strong>
        <PlaceProgress model={model} place={place} isNamed />
      </li>
    ))}
  </ul>
);

const ICONS = { searching: "search", enough: "info", paused: "info", complete: "ok", failed: "error" } as const;

const needsAttention = ({ state, why }: SearchedPlace): boolean => state === "paused" || why !== undefined;

/** A gap that continuing would not close is a warning. */
const chooseIcon = (place: SearchedPlace): string =>
  needsAttention(place) && !place.canContinue ? "warning" : ICONS[place.state];

interface PlaceProps {
  readonly model: PanelModel;
  readonly place: SearchedPlace;
  /** true if there are several, whose buttons must be told apart */
  readonly isNamed?: boolean;
}

function PlaceProgress({ model, place, isNamed }: PlaceProps) {
  const { words } = usePanel();
  const { id, state, text, progress, why, canContinue } = place;
  const asksAboutTrace = place.traceAt !== undefined;
  const isInToolbar = isNamed ? asksAboutTrace : state === "enough";
  const label = asksAboutTrace ? words.searchValues : state === "enough" ? words.loadMore : words.searchOn;
  return (
    <>
      {isNamed && text ? <span class="muted">{` · ${text}`}</span> : null}
      {isNamed && progress !== undefined && state === "searching" ? (
        <progress value={progress} aria-label={text} />
      ) : null}
      <span>{isNamed ? why && ` · ${why}` : (why ?? text)}</span>
      <TrailingLink link={place.link} onAction={(action, row) => model.post({ type: "action", action, row })} />
      {canContinue && !isInToolbar ? (
        <button
          type="button"
          class="button secondary"
          aria-label={isNamed ? `${label}: ${place.label}` : undefined}
          onClick={() => model.post({ type: "more", place: id })}
        >
          {label}
        </button>
      ) : null}
      {asksAboutTrace ? (
        <button
          type="button"
          class="button secondary"
          aria-label={isNamed ? `${words.alwaysAllowTrace}: ${place.label}` : undefined}
          onClick={() => model.post({ type: "more", place: id, isAlways: true })}
        >
          {words.alwaysAllowTrace}
        </button>
      ) : null}
    </>
  );
}
